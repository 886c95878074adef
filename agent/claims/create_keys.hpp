// Creates that a client may repeat without making anything twice (Idempotency-Key).
//
// Three things work together. Each container has its key and its number in the bulk as labels, and
// a repeat asks every daemon for them before it creates. Two agents, chosen by the key (its
// arbiters), let only one request under a key go on at a time, and remember for an hour which host
// each container was given to; so when the result of the first try is unknown, the repeat goes to
// that host and to no other. And there the container's name is the same as before, so the daemon
// itself refuses a second one while the first is still being created.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/key_labels.hpp"
#include "agent/actions/replies.hpp"
#include "agent/claims/key_arbiter.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/notice_codec.hpp"
#include "docker_client/docker.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

/// A container that was created under a key before.
struct KeyedContainer {
  std::string id;
  NodeId node;
  std::string host;    ///< The host's name; it may be lost by now.
  bool begun = false;  ///< It has been started.
};

class CreateKeys {
 public:
  CreateKeys(Herd& herd, docker_client::Docker& docker);
  CreateKeys(const CreateKeys&) = delete;
  CreateKeys& operator=(const CreateKeys&) = delete;

  /// One request under a key. While this lives, no other request under the key goes on.
  class Use {
   public:
    virtual ~Use() = default;
    /// Call this before you ask that host for the container, and with an empty name when the
    /// container was certainly not created.
    virtual void give(std::uint32_t item, const std::string& hostname) = 0;

    KeyMark mark_of(std::uint32_t item) const;

    std::string key;
    std::string user;
    std::string request;                           ///< See KeyMark.
    std::map<std::uint32_t, KeyedContainer> made;  ///< By number.
    /// Given to a host before, with an unknown result: host by number.
    std::map<std::uint32_t, std::string> given;
  };

  /// `request` is the text of the request. Fails with 409 while another goes on under the key, 422
  /// when the key was used for another request, 503 when it cannot be known whether something has
  /// been created. Waits while agents come and go: an agent that was just started, or was cut off
  /// and sees itself alone for a moment, would decide without knowing anything.
  asio::awaitable<Result<std::shared_ptr<Use>>> begin(std::string key, std::string request,
                                                      trust::Principal caller);

  /// As an arbiter.
  ActionReply decide(const NodeId& from, const ClaimKeyAction& action) {
    return arbiter_.decide(from, action);
  }
  Result<void> noted(const NodeId& from, const std::string& notice) {
    return arbiter_.noted(from, notice);
  }
  void on_joined(const NodeId& peer);
  /// The agent is still there, but the last notices did not reach it.
  void tell_again(const NodeId& peer);
  void on_lost(const NodeId& peer, bool said_goodbye);
  /// As any host: what its daemon has under the key.
  asio::awaitable<ActionReply> find(FindKeyAction action, TimePoint deadline);

 private:
  class Held;

  std::set<NodeId> newcomers() const;
  asio::awaitable<Result<bool>> claim_of(NodeId arbiter, std::shared_ptr<Held> held);
  asio::awaitable<Result<void>> claim(std::shared_ptr<Held> held);
  asio::awaitable<Result<std::shared_ptr<Held>>> claim_at_rest(std::string key);
  asio::awaitable<Result<void>> find_made(std::shared_ptr<Use> use);
  Result<void> take_found(Use& use, const KeyedContainer& place, const std::string& body) const;
  Result<void> arbiter_silence(const Use& use, const std::vector<std::string>& silent) const;
  void tell(const std::vector<NodeId>& arbiters, const json& notice);
  void tell_now(const std::vector<NodeId>& arbiters, const std::string& text);
  asio::awaitable<void> say_again(std::vector<NodeId> arbiters, std::string text);
  void tell_new_arbiters();

  Herd& herd_;
  docker_client::Docker& docker_;
  KeyArbiter arbiter_;
  const TimePoint started_;
  TimePoint settled_at_;                // Until then we may not see all arbiters.
  std::map<NodeId, TimePoint> joined_;  // Other agents, and when they joined.
  std::map<std::string, Held*> live_;   // Requests that go on here, by token.
  std::shared_ptr<CreateKeys*> alive_ = std::make_shared<CreateKeys*>(this);
};

}  // namespace dockherd::agent
