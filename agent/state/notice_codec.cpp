#include "agent/state/notice_codec.hpp"

#include "base/ids.hpp"
#include "base/json_fields.hpp"
#include "base/limits.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_names = 64;

}  // namespace

std::string encode_containers(const ContainersNotice& notice) {
  json put = json::array();
  for (const auto& [id, names] : notice.put) put.push_back(json{{"id", id}, {"names", names}});
  json text{{"put", std::move(put)}};
  if (notice.all) text["all"] = true;
  if (!notice.all || !notice.removed.empty()) text["removed"] = notice.removed;
  if (notice.sum) text["sum"] = *notice.sum;
  return dump_json(text);
}

Result<ContainersNotice> decode_containers(const std::string& text) {
  const JsonReader reader(parse_json(text));
  ContainersNotice notice;
  reader.read("all", notice.all);
  for (const json& item : reader.list("put")) {
    const JsonReader entry = reader.element(item, "put");
    std::string id = entry.string("id").value_or("");
    entry.expect(looks_like_container_id(id), "id", "a container's id");
    if (!reader.ok()) break;
    notice.put.emplace_back(std::move(id), entry.strings("names", most_names));
  }
  notice.removed = reader.strings("removed", limits::json_bytes);
  notice.sum = reader.string("sum");
  return reader.result(std::move(notice));
}

std::string encode_released_name(const ReleasedName& released) {
  return dump_json(
      json{{"name", released.name}, {"token", released.token}, {"used", released.used}});
}

Result<ReleasedName> decode_released_name(const std::string& text) {
  const JsonReader reader(parse_json(text));
  return reader.result(ReleasedName{.name = reader.required("name", "a name"),
                                    .token = reader.required("token", "a token of the claim"),
                                    .used = reader.boolean("used") == true});
}

std::string encode_released_grant(const ReleasedGrant& released) {
  return dump_json(json{{"user", released.user}, {"token", released.token}});
}

Result<ReleasedGrant> decode_released_grant(const std::string& text) {
  const JsonReader reader(parse_json(text));
  return reader.result(ReleasedGrant{.user = reader.required("user", "a user's name"),
                                     .token = reader.required("token", "a token of the claim")});
}

KeyPlaces key_places_in(const json& body) {
  KeyPlaces places;
  const json* given = find_member(body, "given");
  if (given == nullptr || !given->is_object() || given->size() > limits::instances) return places;
  for (const auto& [item, host] : given->items()) {
    const auto number = parse_json(item);
    const bool is_item =
        number && number->is_number_unsigned() && number->get<std::uint64_t>() <= limits::instances;
    if (is_item && host.is_string()) places[number->get<std::uint32_t>()] = host;
  }
  return places;
}

std::string encode_key_news(const KeyNews& news) {
  json text{{"key", news.key}};
  if (news.token) text["token"] = *news.token;
  if (news.ended) text["ended"] = true;
  if (!news.given.empty()) {
    json& given = text["given"] = json::object();
    for (const auto& [item, host] : news.given) given[std::to_string(item)] = host;
  }
  return dump_json(text);
}

Result<KeyNews> decode_key_news(const std::string& text) {
  const JsonReader reader(parse_json(text));
  return reader.result(KeyNews{.key = reader.required("key", "a key"),
                               .token = reader.string("token"),
                               .given = key_places_in(reader.whole()),
                               .ended = reader.boolean("ended") == true});
}

std::string encode_superseded(const SupersededNotice& notice) {
  return dump_json(
      json{{"ids", notice.ids}, {"by", notice.by}, {"name", notice.name}, {"owner", notice.owner}});
}

Result<SupersededNotice> decode_superseded(const std::string& text) {
  const JsonReader reader(parse_json(text));
  SupersededNotice notice;
  notice.ids = reader.strings("ids", limits::ids_per_request);
  reader.require(reader.has("ids"), "ids", "the ids of containers");
  reader.read("by", notice.by);
  reader.expect(looks_like_container_id(notice.by), "by", "a container's id");
  reader.read("name", notice.name);
  reader.read("owner", notice.owner);
  return reader.result(std::move(notice));
}

}  // namespace dockherd::agent
