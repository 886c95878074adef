// This host's share of the herd's problems: what controllers have found wrong with its containers.
// list-warnings shows these entries as they are, and the leader lists those that last. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace dockherd::agent {

struct FaultKind {
  enum class Affects { container, routes, standby, data };

  std::string_view name;  ///< The `kind` in list-warnings.
  Affects affects;
  std::string_view remedy;
};

namespace fault_kinds {

using Affects = FaultKind::Affects;

inline constexpr FaultKind health{
    "health", Affects::container,
    "Look at its log, and at the results of its health check in \"docker inspect\"."},
    disk{"disk", Affects::container, "Delete some of its files, or raise its disk limit."},
    bandwidth{"bandwidth", Affects::container,
              "Check that dockherd-net runs on its host, or remove its bandwidth limit."},
    label{"label", Affects::container, "Correct the label, and recreate the container."},
    names{"names", Affects::container,
          "Recreate it through the herd. If the warning stays, add a herd-wide network that is not "
          "internal."},
    image{"image", Affects::container,
          "Deploy it again, so that all its tasks run the same image."},
    volumes{"volumes", Affects::container,
            "Check that it has the data that you expect. If it does, restart its service."},
    routes{"routes", Affects::routes, "Correct its dockherd.http labels, and deploy it again."},
    unserved_route{"unserved route", Affects::routes,
                   "See who has the route in \"dockherd ports\", and correct its labels."},
    closed_port{"closed port", Affects::routes,
                "Look at its log to see which port and address it listens on."},
    passwords{"passwords", Affects::routes,
              "Create or correct the secret with the route's passwords."},
    standby{"standby", Affects::standby,
            "Correct the volume's labels with \"dockherd volume label\"."},
    data{"data", Affects::data, "Choose which of the two copies to keep."};

}  // namespace fault_kinds

struct ContainerFault {
  FaultKind kind;
  std::string owner, text;
};

/// By the container's id, and then by the kind's name.
using ContainerFaults = std::map<std::string, std::map<std::string_view, ContainerFault>>;

}  // namespace dockherd::agent
