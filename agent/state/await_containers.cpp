#include "agent/state/await_containers.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "base/ids.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds news_limit{500};
constexpr std::chrono::milliseconds first_look{5};
constexpr std::size_t full_id_digits = 64;

/// The reference without a leading "HOST/".
std::string_view plain_id(std::string_view reference) {
  const auto slash = reference.rfind('/');
  return slash == reference.npos ? reference : reference.substr(slash + 1);
}

/// A container that was removed counts as known: there is nothing to wait for.
bool is_known(const Herd& herd, std::string_view id) {
  return herd.directory.had(id) || !herd.directory.resolve(id).candidates.empty();
}

}  // namespace

asio::awaitable<void> await_unseen_containers(const Herd& herd,
                                              std::vector<std::string> references) {
  const TimePoint begun = herd.clock.now();
  std::erase_if(references, [&herd, begun](const std::string& reference) {
    const std::string_view id = plain_id(reference);
    return id.size() != full_id_digits || !looks_like_container_id(id) || is_known(herd, id) ||
           herd.nodes.lost_with(id, begun);
  });
  // Look less and less often, as thousands of the references may be of removed containers.
  for (Duration look = first_look; !references.empty(); look *= 2) {
    if (herd.clock.now() - begun >= news_limit) co_return;
    co_await herd.clock.sleep_until(std::min(herd.clock.now() + look, begun + news_limit));
    std::erase_if(references, [&herd](const std::string& reference) {
      return is_known(herd, plain_id(reference));
    });
  }
}

}  // namespace dockherd::agent
