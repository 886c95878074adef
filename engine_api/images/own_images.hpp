// Operators' own images: those below their name, as ann/tool:1.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine_api/herd/api_context.hpp"

namespace dockherd::engine_api {

/// On a built or saved image. Such an image is pruned when it has lost its last name.
inline constexpr const char* image_maker_label = "dockherd.made-by";

/// Pure.
bool is_own_image(std::string_view name, const std::string& user);

/// Whether an operator may make one more image of that name, with that many bytes. Fails with 403.
asio::awaitable<Result<void>> check_own_image(ApiContext& context, std::string user,
                                              std::string name, std::int64_t bytes);

/// Checks an operator's build, commit, tag or removal, and limits a build. Other calls pass.
asio::awaitable<Result<void>> admit_image_change(ApiContext& context, ApiRequest& request);

/// Gives a project's token an admin's role for the calls about images that a deploy needs: to
/// inspect and pull any image, and to build, tag and remove the project's own. Other calls stay a
/// monitor's.
Result<void> admit_project_token(ApiRequest& request);

}  // namespace dockherd::engine_api
