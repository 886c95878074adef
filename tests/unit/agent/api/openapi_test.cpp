// The description of the API says what the program takes: its actions, their fields, its paths.
#include "herd_api/openapi.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "agent/actions/actions.hpp"
#include "herd_api/herd_routes.hpp"
#include "http_api/routes.hpp"

namespace dockherd::agent {

namespace {

using Words = std::set<std::string>;

/// The error for a word that is not known lists those that are.
Words expected_words(const Error& error) {
  const std::string begin = "expected one of ";
  const auto at = error.message.find(begin);
  if (at == std::string::npos) return {"no list in: " + error.message};
  std::string list = error.message.substr(at + begin.size());
  list = list.substr(0, list.find(" ("));
  Words words;
  while (!list.empty()) {
    const auto end = std::min(list.find(", "), list.size());
    words.insert(list.substr(0, end));
    list.erase(0, end + 2 > list.size() ? list.size() : end + 2);
  }
  return words;
}

Words keys_of(const json& object) {
  Words keys;
  for (const auto& [key, value] : object.items()) keys.insert(key);
  return keys;
}

const json& described() {
  static const json document = herd_api::openapi_document("1.2.3");
  return document;
}

const json& schema_of(const std::string& name) {
  return described().at("components").at("schemas").at(name);
}

Words described_actions() {
  return keys_of(schema_of("Verb").at("discriminator").at("mapping"));
}

}  // namespace

TEST(OpenApi, has_every_action_and_no_other) {
  const auto refused = decode_action(R"({"action":"?"})", ActionOrigin::client);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(described_actions(), expected_words(refused.error()))
      << "herd_api/openapi_actions.json and the table in agent/actions/actions.cpp must have the "
         "same "
         "actions";
}

TEST(OpenApi, has_every_field_of_an_action_and_no_other) {
  for (const std::string& operation : described_actions()) {
    const json request{{"action", operation}, {"no such field", 1}};
    const auto refused = decode_action(dump_json(request), ActionOrigin::client);
    ASSERT_FALSE(refused.has_value()) << operation;
    EXPECT_EQ(keys_of(schema_of(operation).at("properties")), expected_words(refused.error()))
        << operation << ": herd_api/openapi_actions.json and its decoder must have the same fields";
  }
}

TEST(OpenApi, has_examples_that_the_decoder_takes_with_each_field_in_one) {
  for (const std::string& operation : described_actions()) {
    Words shown;
    for (const json& example : schema_of(operation).at("examples")) {
      const auto action = decode_action(dump_json(example), ActionOrigin::client);
      EXPECT_TRUE(action.has_value()) << dump_json(example) << ": " << action.error().message;
      shown.merge(keys_of(example));
    }
    EXPECT_EQ(shown, keys_of(schema_of(operation).at("properties"))) << operation;
  }
}

TEST(OpenApi, has_every_path_and_no_other) {
  Words served{"GET /", "POST /"};
  EXPECT_EQ(http_api::allowed_methods("/"), "GET, HEAD, POST");
  for (const herd_api::HerdRoute& route : herd_api::herd_routes()) {
    served.insert(std::string(route.method) + " " + std::string(route.path));
  }
  Words paths;
  for (const auto& [path, methods] : described().at("paths").items()) {
    for (std::string method : keys_of(methods)) {
      for (char& c : method) c = static_cast<char>(std::toupper(c));
      paths.insert(fmt::format("{} {}", method, path));
    }
  }
  EXPECT_EQ(paths, served) << "herd_api/openapi_paths.json and herd_routes.cpp";
}

/// Every reference leads somewhere.
void check_references(const json& part) {
  if (part.is_object()) {
    if (const auto reference = part.find("$ref"); reference != part.end()) {
      const std::string target = reference->get<std::string>().substr(1);
      EXPECT_TRUE(described().contains(json::json_pointer(target))) << target;
    }
  }
  if (part.is_structured()) {
    for (const json& inner : part) check_references(inner);
  }
}

TEST(OpenApi, is_one_document_of_this_version) {
  EXPECT_EQ(described().at("openapi"), "3.1.0");
  EXPECT_EQ(described().at("info").at("version"), "1.2.3");
  check_references(described());
}

}  // namespace dockherd::agent
