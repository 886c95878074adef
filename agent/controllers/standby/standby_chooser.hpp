// Which hosts could take a group's containers over, and gives a standby what they will need.
#pragma once

#include <map>
#include <string>
#include <vector>
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/runtime/volume_book.hpp"

namespace dockherd::agent {

class StandbyChooser {
 public:
  StandbyChooser(Herd& herd, const Daemons& daemons, const VolumeBook& book,
                 const ServiceBook& services, SwarmHosts& hosts, HostChooser& chooser,
                 ImageCheck& images)
      : herd_(herd),
        daemons_(daemons),
        book_(book),
        services_(services),
        hosts_(hosts),
        chooser_(chooser),
        images_(images) {}

  /// The hosts that could become a standby, best first: those that the containers' rules allow, and
  /// then those with the fewest copies.
  asio::awaitable<std::vector<std::string>> candidates(GroupVersion group);
  asio::awaitable<Result<void>> bring_images(GroupVersion group, std::string host);
  /// Fails when the containers could not start there.
  asio::awaitable<Result<void>> check(GroupVersion group, std::string host);

 private:
  /// By host, why its containers may not go there. Their networks are created on the others.
  asio::awaitable<std::map<std::string, std::string>> refusals(GroupVersion group);

  Herd& herd_;
  const Daemons& daemons_;
  const VolumeBook& book_;
  const ServiceBook& services_;
  SwarmHosts& hosts_;
  HostChooser& chooser_;
  ImageCheck& images_;
};

}  // namespace dockherd::agent
