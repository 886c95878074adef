#include "agent/actions/create_reply.hpp"

#include "agent/actions/replies.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "docker_client/docker_codec.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

CreateReply read_create_reply(int status, const std::string& body, const std::string& hostname) {
  CreateReply reply;
  reply.status = status;
  reply.host = hostname;
  reply.envelope = status == 200 ? body : with_envelope(ActionReply(status, body), hostname);
  const auto document = parse_json(body);
  if (!document || !document->is_object()) {
    reply.error = body;
    return reply;
  }
  if (status != 200) {
    reply.code = code_of(body);
    reply.error = find_text(*document, "error");
    if (reply.error.empty()) reply.error = body;
    reply.missing_image = find_text(*document, "image_missing");
    const json* load = find_member(*document, "load");
    if (load != nullptr && load->is_number_unsigned()) reply.load = load->get<std::size_t>();
    return reply;
  }
  const json& created = member_at(*document, {"Response", "Body"});
  if (created.is_null()) return reply;
  reply.id = find_text(created, "Id");
  reply.docker_body = dump_json(created);
  return reply;
}

CreateReply failed_create(const Error& error) {
  return read_create_reply(http_api::http_status(error), error_envelope(error), error.node);
}

void add_warnings(CreateReply& reply, const std::vector<std::string>& warnings) {
  auto envelope = ObjectText::sliced(reply.envelope);
  auto response = envelope ? ObjectText::sliced(envelope->find("Response")) : std::nullopt;
  if (warnings.empty() || !response) return;
  reply.docker_body = docker_client::with_warnings(reply.docker_body, warnings);
  response->set("Body", reply.docker_body);
  envelope->set("Response", response->text());
  reply.envelope = envelope->text();
}

}  // namespace dockherd::agent
