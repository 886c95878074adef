// The JSON verbs: ONE table of action names and decoders, and one of those between agents. Pure:
// text in, typed value out. Must not know how a verb is carried out.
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
#include "base/json_reader.hpp"
#include "base/resources.hpp"
#include "config/rebalancing.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

/// create-container, create-raw-container.
struct CreateVerb {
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

enum class ContainerAction {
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
  std::string template_name;        ///< What they were made from.
  std::string hostname;
  std::string name;   ///< * stands for any letters, ? for one.
  std::string state;  ///< Docker's: "running", "exited"…

  bool operator==(const ContainerSelection&) const = default;
};

/// The verbs about containers that exist.
struct ContainerVerb {
  ContainerAction action = ContainerAction::inspect;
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
struct ListVerb {
  bool images = false;
  bool all = false;                     ///< Every node.
  std::optional<std::string> hostname;  ///< One node. Neither: this node.
  std::string filters;                  ///< Docker's, JSON text; empty: none.
  ListShape shape = ListShape::both;
  std::optional<trust::Principal> user;  ///< For whom it is done; clients cannot set it.
  /// Between agents only: the tag of the list that the sender has, or empty; see list_memory.
  std::optional<std::string> known;
};

/// list-nodes.
struct ListNodesVerb {};

/// list-templates: those of the node that is asked.
struct ListTemplatesVerb {};

/// whoami.
struct WhoamiVerb {};

/// register, unregister.
struct PoolVerb {
  bool in_pool = true;
  std::optional<std::string> hostname;  ///< Absent: this node.
};

/// forget: a lost host does not come back.
struct ForgetVerb {
  std::string hostname;
};

/// Whether the new container starts before the old one stops.
enum class MoveOrder { unsaid, start_first, stop_first };

struct MoveOptions {
  std::string to;  ///< A hostname; empty: the herd chooses.
  MoveOrder order = MoveOrder::unsaid;
  bool force = false;         ///< Also without what it has of its host.
  std::int64_t parallel = 2;  ///< It begins when fewer containers are leaving its host.
  bool interrupts = true;     ///< It may stand still.
  bool together = false;      ///< Containers that share a volume with it go along.
  bool precopies = true;      ///< Volumes are copied while it runs, too.
  /// An update, to this image; empty: to what its tag means now. It stays on its host unless `to`
  /// is set.
  std::optional<std::string> image;

  bool stays() const { return image && to.empty(); }
};

/// What becomes of the containers of a host that is switched off.
enum class Guests { keep, stop, move };

enum class MoveAction { list, move, drain, update, rebalance, switch_off, switch_on, warnings };

/// The verbs of docs/moving.md and docs/resources.md.
struct MoveVerb {
  MoveAction action = MoveAction::list;
  std::string subject;  ///< A container or a hostname; empty: all hosts.
  MoveOptions options;
  config::Rebalancing bounds;
  Guests guests = Guests::keep;
  bool dry_run = false;
  std::optional<trust::Principal> user;  ///< For whom it is done; clients cannot set it.

  bool is_about_a_container() const {
    return action == MoveAction::move || action == MoveAction::update;
  }
  bool lists() const { return action == MoveAction::list || action == MoveAction::warnings; }
};

/// The verbs of docs/jobs.md and docs/clusters.md, those about settings, and "work" between agents.
/// The names of the fields are checked; whoever serves the verb reads their values.
struct WorkVerb {
  std::string action;
  json fields = json::object();
  bool changes = false;  ///< Or gives access that viewers do not have.
};

/// Between agents only: creates one container on the node that gets it.
struct CreateOneVerb {
  json body = json::object();  ///< Docker's create body.
  std::string name;            ///< Empty: Docker chooses.
  bool start = false;
  std::vector<std::pair<std::string, std::string>> headers;
  std::optional<std::uint64_t> max_load;  ///< Decline when this node has, or will have, more.
  std::string platform;                   ///< Docker's, as "linux/arm64"; empty: none.
  bool pull = true;                       ///< A missing image is pulled; else it is an error.
  std::string api_version;  ///< In which the body is written, "1.40"; empty: the newest.
  std::optional<trust::Principal> user;  ///< For whom. Nothing: for an agent itself.
  bool once = false;   ///< The body has a KeyMark: an existing container with it is the answer.
  bool again = false;  ///< This node was asked before, with an unknown result.
};

/// Between agents only: what list-nodes and image errors ask of each node.
struct NodeInfoVerb {};
struct HasImageVerb {
  std::string image;
};
/// Between agents only: how many containers the receiver could take. See create_preview.
struct RoomForVerb {
  std::string host_config;  ///< Docker's, JSON text.
  std::uint32_t instances = 1;
};
/// Between agents only: the sender's status has changed; answered once the receiver has stored it.
struct StatusVerb {
  std::string status;  ///< JSON text, see encode_status().
};

/// Between agents only: the receiver keeps a name for one create until it hears of its end. See
/// name_claims.
struct ClaimNameVerb {
  std::string name;
  std::string token;  ///< Identifies this claim.
};

/// Between agents only: what a user has on the node that gets it. See quota_judge.
struct UsageVerb {
  std::string user;
};
/// Between agents only: the receiver judges whether the user's quota for the whole herd has room
/// for this much more, and reserves it until it hears how the create ended. See quota_judge.
struct ClaimQuotaVerb {
  std::string user;
  std::string token;  ///< Identifies this claim.
  Resources asked;
};

/// Between agents only: the receiver judges whether a create under this key may begin, and says
/// what it knows of earlier ones. See create_keys.
struct ClaimKeyVerb {
  std::string key;
  std::string token;  ///< Identifies this claim.
};
/// Between agents only: which containers of the receiver's daemon were created under the key.
struct FindKeyVerb {
  std::string key;
  std::string user;
};

using Verb = std::variant<CreateVerb, ContainerVerb, ListVerb, ListNodesVerb, ListTemplatesVerb,
                          WhoamiVerb, PoolVerb, CreateOneVerb, NodeInfoVerb, HasImageVerb,
                          RoomForVerb, StatusVerb, ClaimNameVerb, UsageVerb, ClaimQuotaVerb,
                          ClaimKeyVerb, FindKeyVerb, ForgetVerb, MoveVerb, WorkVerb>;

/// Who sent the verb. Clients cannot use the actions between agents.
enum class VerbOrigin { client, agent };

/// The verb in `text`. Errors name the field; an unknown action lists those that exist. `unknown`:
/// what to do with unknown fields, as an agent of a newer version may send some.
Result<Verb> decode_verb(std::string_view text, VerbOrigin origin,
                         UnknownKeys unknown = UnknownKeys::refused);

std::string encode_verb(const ContainerVerb& verb);
std::string encode_verb(const ListVerb& verb);
std::string encode_verb(const PoolVerb& verb);
std::string encode_verb(const MoveVerb& verb);
std::string encode_verb(const CreateOneVerb& verb);
std::string encode_verb(const NodeInfoVerb& verb);
std::string encode_verb(const HasImageVerb& verb);
std::string encode_verb(const RoomForVerb& verb);
std::string encode_verb(const StatusVerb& verb);
std::string encode_verb(const ClaimNameVerb& verb);
std::string encode_verb(const UsageVerb& verb);
std::string encode_verb(const ClaimQuotaVerb& verb);
std::string encode_verb(const ClaimKeyVerb& verb);
std::string encode_verb(const FindKeyVerb& verb);

/// The action name of a container verb ("stop-container").
std::string_view action_name(ContainerAction action);
std::string_view action_name(MoveAction action);

/// True for the names of verbs about containers that exist: those that take an `id`.
bool is_container_action(std::string_view name);

/// Docker's own grace time when neither request nor container say another.
inline constexpr std::chrono::seconds default_grace{10};
inline constexpr std::chrono::seconds longest_grace{3600};

/// True when Docker gives the container time to end by itself.
bool has_grace(ContainerAction action);

/// All but inspections.
bool changes_container(ContainerAction action);

/// How much longer than a quick task the action may take: the grace time where it has one. Without
/// `timeout` that is the container's own, `stop_timeout`.
std::chrono::seconds extra_time(const ContainerVerb& verb,
                                std::chrono::seconds stop_timeout = default_grace);

/// The grace time that a container was made with, from its inspection: Config.StopTimeout, or
/// Docker's own. At most longest_grace, also where Docker would wait for ever.
std::chrono::seconds stop_timeout_of(const json& inspection);

}  // namespace dockherd::agent
