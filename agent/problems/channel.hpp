// The record of a notification channel. Pure.
#pragma once

#include "base/json_structs.hpp"
#include "model/channel_keys.hpp"

namespace dockherd::agent {

using model::channels_prefix;

enum class ChannelType {
  webhook,
  slack,
  discord,
  ntfy,
  mail,
  heartbeat,  ///< It gets a request at intervals instead of messages.
};
NLOHMANN_JSON_SERIALIZE_ENUM(ChannelType, {{ChannelType::webhook, "webhook"},
                                           {ChannelType::slack, "slack"},
                                           {ChannelType::discord, "discord"},
                                           {ChannelType::ntfy, "ntfy"},
                                           {ChannelType::mail, "mail"},
                                           {ChannelType::heartbeat, "heartbeat"}})

struct Channel {
  std::string id, name;
  ChannelType type = ChannelType::webhook;
  json sealed;         ///< Its URL; see trust::seal().
  std::string server;  ///< The host in that URL, for display.
  std::string sender;  ///< For mail, like the recipients.
  std::vector<std::string> recipients;
};
DOCKHERD_JSON_STRUCT(Channel, id, name, type, sealed, server, sender, recipients)

struct OpenChannel {
  Channel channel;
  std::string url;
};

/// Reads the fields of the action add-channel. Without a type, the URL decides. No error quotes the
/// URL.
Result<OpenChannel> read_channel(const json& fields);

}  // namespace dockherd::agent
