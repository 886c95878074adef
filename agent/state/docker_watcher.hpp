// Follows this host's daemon: puts its events and its list of containers into the table, the
// directory, the bus (an endpoint per container), and tells the other hosts. The only writer of
// this host's own part of the directory.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "agent/state/container_table.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/list_freshness.hpp"
#include "agent/state/reservations.hpp"
#include "base/backoff.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// Notice to all agents about the sender's containers; see bus/PROTOCOL.md.
inline constexpr std::string_view topic_containers = "containers";
/// Notice to all agents about the sender itself: encode_status().
inline constexpr std::string_view topic_status = "status";
/// Notice to one agent: view_sum() of the sender, for the receiver to compare.
inline constexpr std::string_view topic_sum = "sum";
/// Notice to one agent: the sender's view of it is wrong or incomplete, it is to send all again.
inline constexpr std::string_view topic_resend = "resend";

/// Notice to all agents: a lost host does not come back, {"hostname"}.
inline constexpr std::string_view topic_forgotten = "forgotten";

/// Lifecycle: start() spawns its loops into herd.tasks; they end when that group closes.
class DockerWatcher {
 public:
  DockerWatcher(Herd& herd, docker_client::Docker& docker, Reservations& reservations);

  void start();

  /// A container was just created here. The herd knows it before this returns.
  void adopt(const std::string& id, const std::string& name);
  /// A container was just changed or removed here. The next list() waits until the table shows it.
  void touch(const std::string& id);
  void removed(const std::string& id);

  /// Docker said that the container's process has ended. Its list may show the container as running
  /// for a while, so it is read again until it agrees; see ListFreshness::ended.
  void stopped(const std::string& id);

  /// The container was just renamed here. The herd knows it before this returns.
  void renamed(const std::string& id, const std::string& name);

  /// The list of this host's containers as of now (see ContainerTable::action_list), or why the
  /// daemon cannot be asked.
  asio::awaitable<Result<engine_api::OwnList>> list(TimePoint deadline);

  /// The same as ContainerTable::herd_list.
  asio::awaitable<Result<engine_api::OwnList>> herd_list(engine_api::NodeView node,
                                                         engine_api::NameStyle style, bool all,
                                                         TimePoint deadline);
  /// Returns when the table has everything that happened before this call. It does not wait for
  /// later changes: on a busy host there is always one.
  asio::awaitable<Result<void>> catch_up(TimePoint deadline);

  /// The notice that tells a new peer all of this host's containers.
  std::string snapshot() const;

  std::int64_t created_nano(const std::string& id) const { return table_.created_nano(id); }

  std::size_t size() const { return table_.size(); }
  std::size_t running() const { return table_.running(); }

 private:
  asio::awaitable<void> follow();
  asio::awaitable<void> learn_facts();
  asio::awaitable<void> list_twice();
  asio::awaitable<void> list_all_at_intervals();
  asio::awaitable<void> look_when_needed();
  asio::awaitable<void> wait_for_wake();
  asio::awaitable<Result<void>> carry_out(const ListFreshness::Look& look);
  void take_answer(const ListFreshness::Look& look, std::vector<ContainerSummary> listed);
  void note_failure(const ListFreshness::Look& look, const Error& error);
  void wake();
  void tell_listed(const ContainerSummary& summary);

  class Reader;
  void refresh_status_texts();

  void on_event(std::string_view line);
  void on_stream_open();
  void note_surroundings(const docker_client::DockerEvent& event);
  void set_daemon_up();
  void set_daemon_down(const std::string& why);
  void apply(const TableChanges& changes);
  TimePoint call_deadline() const;

  Herd& herd_;
  docker_client::Docker& docker_;
  Reservations& reservations_;
  ContainerTable table_;
  ListFreshness freshness_;
  TimePoint all_listed_{};  // When the daemon last listed all containers.
  bool streaming_ = false;
  bool has_seen_a_change_ = false;  // Since the last turn of list_all_at_intervals().
  Backoff retry_;
  asio::experimental::channel<void(boost::system::error_code)> wake_;
  std::vector<Reader*> readers_;  // They wait for the next answer.
};

}  // namespace dockherd::agent
