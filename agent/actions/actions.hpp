// The JSON actions: one table of names and decoders for clients, and one for actions between
// agents. Pure: text in, typed value out. Must not know how an action is carried out.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "agent/actions/template_render.hpp"
#include "base/error.hpp"
#include "base/json_fields.hpp"
#include "base/resources.hpp"
#include "config/rebalancing.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

/// create-container, create-raw-container.
struct CreateAction {
  bool raw = false;           ///< create-raw-container.
  std::string template_name;  ///< Exactly one of template_name, image (in overrides) and body is
  std::optional<json> body;   ///< the source; `image` beside another source overrides it.
  TemplateOverrides overrides;
  std::optional<std::uint32_t> instances;  ///< Absent: one, answered by one envelope.
  bool start = false;
  std::vector<std::pair<std::string, std::string>> headers;  ///< For Docker, as X-Registry-Auth.
  std::string key;       ///< Idempotency-Key: a repeat creates nothing twice; empty: none.
  bool dry_run = false;  ///< Says where they would go, and creates nothing.
};

enum class ContainerOperation {
  start,
  stop,
  restart,
  kill,
  pause,
  unpause,
  inspect,
  remove,
  shutdown
};

/// Selects containers by their properties. A container has to match all that are given.
struct ContainerSelection {
  std::vector<std::string> labels;  ///< "app=web", or "app": whatever its value is.
  std::string template_name;        ///< The template that they were created from.
  std::string hostname;
  std::string name;   ///< * stands for any letters, ? for one.
  std::string state;  ///< Docker's: "running", "exited"…

  bool operator==(const ContainerSelection&) const = default;
};

/// The actions about containers that exist.
struct ContainerAction {
  ContainerOperation operation = ContainerOperation::inspect;
  std::vector<std::string> ids;              ///< Full ids, unique prefixes, names or "HOST/NAME".
  bool several = false;                      ///< Given as `ids` or `select`: answered by a list.
  std::optional<ContainerSelection> select;  ///< Instead of ids; never between agents.
  std::optional<std::uint32_t> expect;       ///< Nothing is done when another number is selected.
  bool dry_run = false;                      ///< Says what is selected, and does nothing.
  std::optional<std::uint32_t> timeout;      ///< Seconds of grace (stop, restart, shutdown).
  std::optional<std::string> signal;         ///< kill; the first one of stop, restart, shutdown.
  bool force = false;                        ///< delete.
  bool volumes = false;                      ///< delete, shutdown: anonymous volumes too.
  std::optional<trust::Principal> user;      ///< For whom it is done; clients cannot set it.
};

enum class ListShape { both, flat, nodes };

/// list-containers, list-images.
struct ListAction {
  bool images = false;
  bool all = false;                     ///< Every host.
  std::optional<std::string> hostname;  ///< One host. Neither: this host.
  std::string filters;                  ///< Docker's, JSON text; empty: none.
  ListShape shape = ListShape::both;
  std::optional<trust::Principal> user;  ///< For whom it is done; clients cannot set it.
  /// Between agents only: the tag of the list that the sender has, or empty; see list_memory.
  std::optional<std::string> known;
};

/// list-nodes.
struct ListNodesAction {};

/// list-templates: those of the host that is asked.
struct ListTemplatesAction {};

/// whoami.
struct WhoamiAction {};

/// cordon and uncordon. Between agents they have their older names, unregister and register.
struct CordonAction {
  bool schedulable = true;
  std::optional<std::string> hostname;  ///< Absent: this host.
};

/// forget: a lost host does not come back.
struct ForgetAction {
  std::string hostname;
};

/// Whether the new container starts before the old one stops.
enum class MoveOrder { unsaid, start_first, stop_first };

struct MoveOptions {
  std::string to;  ///< A hostname; empty: the herd chooses.
  MoveOrder order = MoveOrder::unsaid;
  bool force = false;         ///< Move it even if it loses folders or devices of its host.
  std::int64_t parallel = 2;  ///< It starts when fewer than this are leaving its host.
  bool interrupts = true;     ///< It may have downtime.
  bool together = false;      ///< Containers that share a volume with it go along.
  bool precopies = true;      ///< Volumes are copied while it runs, too.
  /// An update, to this image; empty: to what its tag means now. It stays on its host unless `to`
  /// is set.
  std::optional<std::string> image;

  /// With `image`: the new container's whole create body. Null: it has the old one's settings. Only
  /// controllers set it.
  json specification;

  bool stays() const { return image && to.empty(); }
};

/// What becomes of the containers of a host that is switched off.
enum class Eviction { keep, stop, move };

enum class MoveOperation {
  list,
  move,
  drain,
  update,
  rebalance,
  switch_off,
  switch_on,
  warnings,
  roll,
  list_updates,
  cancel_updates
};

/// The actions of docs/guides/moving.md and docs/guides/resources.md.
struct MoveAction {
  MoveOperation operation = MoveOperation::list;
  std::string subject;           ///< A container or a hostname; empty: all hosts.
  std::vector<std::string> ids;  ///< The containers of a rolling update.
  std::string update;            ///< The id of a rolling update; empty: all.
  MoveOptions options;
  config::Rebalancing bounds;
  Eviction eviction = Eviction::keep;
  bool dry_run = false;
  std::optional<trust::Principal> user;  ///< For whom it is done; clients cannot set it.

  bool is_about_a_container() const {
    return operation == MoveOperation::move || operation == MoveOperation::update;
  }
  bool lists() const {
    return operation == MoveOperation::list || operation == MoveOperation::warnings ||
           operation == MoveOperation::list_updates;
  }
  bool is_about_rolling_updates() const { return operation >= MoveOperation::roll; }
};

/// The actions of docs/guides/jobs.md and docs/guides/clusters.md, those about settings, and "work"
/// between agents. The names of the fields are checked; whoever serves the action reads their
/// values.
struct WorkloadAction {
  std::string operation;
  json fields = json::object();
  bool changes = false;  ///< Also set when it gives access that viewers do not have.
};

/// Between agents only: creates one container on the host that gets it.
struct CreateOneAction {
  json body = json::object();  ///< Docker's create body.
  std::string name;            ///< Empty: Docker chooses.
  bool start = false;
  std::vector<std::pair<std::string, std::string>> headers;
  std::optional<std::uint64_t> max_load;  ///< Decline when this host has, or will have, more.
  std::string platform;                   ///< Docker's, as "linux/arm64"; empty: none.
  bool pull = true;                       ///< A missing image is pulled; else it is an error.
  /// The version that the body is written for, as "1.40"; empty: the newest.
  std::string api_version;
  std::optional<trust::Principal> user;  ///< For whom it is created. Nothing: for an agent itself.
  bool once = false;   ///< The body has a KeyMark: an existing container with it is the answer.
  bool again = false;  ///< This host was asked before, with an unknown result.
  /// It takes the place of a container of this host and has its settings, so the host need not have
  /// room and may be cordoned. Only for ActionExecutor::create_here().
  bool in_place = false;
  /// Mounts that the agent adds once the user's rights are checked. Only for create_here(), too.
  std::vector<json> agent_mounts;
  /// It was accepted earlier, so it may go on using operators' objects. Only for create_here().
  bool was_accepted = false;
};

/// Between agents only: what list-nodes and image errors ask of each host.
struct NodeInfoAction {};
struct HasImageAction {
  std::string image;
};
/// Between agents only: how many containers the receiver could take. See create_preview.
struct RoomForAction {
  std::string host_config;  ///< Docker's, JSON text.
  std::uint32_t instances = 1;
};
/// Between agents only: the sender's status has changed; answered once the receiver has stored it.
struct StatusAction {
  std::string status;  ///< JSON text, see encode_status().
};

/// Between agents only: the receiver keeps a name for one create until it hears of its end. See
/// name_claims.
struct ClaimNameAction {
  std::string name;
  std::string token;              ///< Identifies this claim.
  bool ends_with_sender = false;  ///< The claim ends soon after the sender is gone.
};

/// Between agents only: what a user has on the host that gets it. See quota_arbiter.
struct UsageAction {
  std::string user;
};
/// Between agents only: the receiver checks whether the user's quota for the whole herd has room
/// for this much more, and reserves it until it hears how the create ended. See quota_arbiter.
struct ClaimQuotaAction {
  std::string user;
  std::string token;  ///< Identifies this claim.
  Resources asked;
};

/// Between agents only: the receiver checks whether a create under this key may begin, and says
/// what it knows of earlier ones. See create_keys.
struct ClaimKeyAction {
  std::string key;
  std::string token;  ///< Identifies this claim.
};
/// Between agents only: which containers of the receiver's daemon were created under the key.
struct FindKeyAction {
  std::string key;
  std::string user;
};

using Action =
    std::variant<CreateAction, ContainerAction, ListAction, ListNodesAction, ListTemplatesAction,
                 WhoamiAction, CordonAction, CreateOneAction, NodeInfoAction, HasImageAction,
                 RoomForAction, StatusAction, ClaimNameAction, UsageAction, ClaimQuotaAction,
                 ClaimKeyAction, FindKeyAction, ForgetAction, MoveAction, WorkloadAction>;

/// Who sent the action. Clients cannot use the actions between agents.
enum class ActionOrigin { client, agent };

/// The action in `text`. Errors name the field; an unknown action lists those that exist.
/// `unknown`: what to do with unknown fields, as an agent of a newer version may send some.
Result<Action> decode_action(std::string_view text, ActionOrigin origin,
                             UnknownKeys unknown = UnknownKeys::refused);

/// Says for whom it is done. False for an action that has no place for that.
bool set_user(Action& action, const trust::Principal& user);

std::string encode_action(const ContainerAction& action);
std::string encode_action(const ListAction& action);
std::string encode_action(const CordonAction& action);
std::string encode_action(const MoveAction& action);
std::string encode_action(const CreateOneAction& action);
std::string encode_action(const NodeInfoAction& action);
std::string encode_action(const HasImageAction& action);
std::string encode_action(const RoomForAction& action);
std::string encode_action(const StatusAction& action);
std::string encode_action(const ClaimNameAction& action);
std::string encode_action(const UsageAction& action);
std::string encode_action(const ClaimQuotaAction& action);
std::string encode_action(const ClaimKeyAction& action);
std::string encode_action(const FindKeyAction& action);

/// The action name of a container action ("stop-container").
std::string_view action_name(ContainerOperation operation);
std::string_view action_name(MoveOperation operation);

/// True for the names of actions about containers that exist: those that take an `id`.
bool is_container_action(std::string_view name);

/// Docker's own grace time when neither request nor container say another.
inline constexpr std::chrono::seconds default_grace{10};

/// True when Docker gives the container time to end by itself.
bool has_grace(ContainerOperation operation);

/// All but inspections.
bool changes_container(ContainerOperation operation);

/// How much longer than a quick task the action may take: the grace time where it has one. Without
/// `timeout` that is the container's own, `stop_timeout`.
std::chrono::seconds extra_time(const ContainerAction& action,
                                std::chrono::seconds stop_timeout = default_grace);

/// The grace time that a container was created with, from its inspection: Config.StopTimeout, or
/// Docker's own. At most longest_grace, also where Docker would wait for ever.
std::chrono::seconds stop_timeout_of(const json& inspection);

}  // namespace dockherd::agent
