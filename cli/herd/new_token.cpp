#include "cli/herd/new_token.hpp"

#include <algorithm>

#include "trust/token.hpp"
#include "trust/users_file.hpp"

namespace dockherd::cli {

namespace {

std::string next_token_id(const trust::User& user) {
  for (std::size_t number = 1;; ++number) {
    std::string id = "t" + std::to_string(number);
    const bool taken =
        std::ranges::any_of(user.tokens, [&id](const auto& token) { return token.id == id; });
    if (!taken) return id;
  }
}

}  // namespace

NewToken new_token_for(const trust::User& user) {
  const std::string text = trust::new_token();
  return {text,
          {next_token_id(user), trust::hash_of(text),
           trust::token_time(std::chrono::system_clock::now())}};
}

Result<trust::Users> users_in(const json& settings) {
  if (!settings.contains("users"))
    return Error(errc::declined,
                 R"(this herd has no users: give each host a users file, "users" in conf.json)");
  return trust::parse_users(dump_json(json{{"users", settings.at("users")}}));
}

}  // namespace dockherd::cli
