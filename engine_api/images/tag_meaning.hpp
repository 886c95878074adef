// Which image a tag means in the herd when hosts have different ones under it, as after a build
// that one of them has missed. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine_api/herd/herd_port.hpp"
#include "engine_api/herd/host_answer.hpp"

namespace dockherd::engine_api {

/// False for an id and for a name with a digest, whose meaning cannot change.
bool is_tag(std::string_view image);

/// `answers`: of `hosts`, to an inspection of the tag. Returns the indices of the hosts that have
/// the image that the tag means for their architecture, in their order.
///
/// That is the image that got the tag last, where the daemons' records tell: they have one such
/// time for all tags of an image, and the classic store has none for a pull or a load. Else it is
/// the image of the most hosts, and then the youngest.
std::vector<std::size_t> hosts_up_to_date(std::span<const HerdNode> hosts,
                                          std::span<const HostAnswer> answers);

/// The inspection of the first of these hosts, with the "RepoDigests" of all that have the same
/// image: a copy from another host has none.
std::string inspection_with_digests(std::span<const HostAnswer> answers,
                                    const std::vector<std::size_t>& hosts);

}  // namespace dockherd::engine_api
