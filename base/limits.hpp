// Every bound of the program. A queue, buffer or wait that has none is a fault.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace dockherd::limits {

using std::chrono::milliseconds;

// JSON from outside.
inline constexpr std::size_t json_depth = 64;        ///< Nested arrays and objects.
inline constexpr std::size_t json_bytes = 4u << 20;  ///< One document.

// HTTP.
inline constexpr std::size_t http_header_bytes = 16u << 10;
inline constexpr std::size_t http_body_bytes = json_bytes;
inline constexpr std::size_t unused_body_bytes = 4096;  ///< Of a request that needs no body.
inline constexpr std::size_t http_connections = 1024;
inline constexpr milliseconds http_header_timeout{10'000};  ///< From the first to the last byte.
inline constexpr milliseconds http_body_timeout{60'000};    ///< From the header's end to the last.
inline constexpr milliseconds http_idle_timeout{75'000};    ///< Between requests.
inline constexpr milliseconds http_write_timeout{30'000};   ///< While the client reads nothing.
/// When the client is gone: how long its call may be idle before the upstream connection is closed.
inline constexpr milliseconds http_gone_grace{30'000};
/// Data that is unacknowledged for this long, with nothing received, means the other end is gone.
inline constexpr milliseconds http_longest_silence{30'000};

inline constexpr std::size_t idle_upstreams = 64;  ///< Connections kept open, for each upstream.
inline constexpr std::size_t upstream_response_bytes = 512u << 20;  ///< When it is read whole.

// Bus.
inline constexpr std::size_t bus_message_bytes = 16u
                                                 << 20;  ///< A larger frame ends its connection.
inline constexpr std::size_t bus_frames = 2;  ///< In one message: ZRE's and the content; no others
                                              ///< are read.
inline constexpr std::size_t bus_peer_queue_bytes = 32u << 20;  ///< Unsent, per peer.
inline constexpr int bus_messages_per_turn = 256;  ///< From one socket, before others have a turn.
inline constexpr int bus_linger_ms = 100;  ///< For queued messages to leave when a socket closes.
inline constexpr std::size_t bus_peers = 1024;
inline constexpr std::size_t bus_groups_per_peer = 65'536;
inline constexpr std::size_t bus_headers_per_peer = 256;
inline constexpr std::size_t bus_pending_requests = 65'536;
inline constexpr std::size_t bus_requests_per_peer = 8'192;  ///< Being served for one peer.
inline constexpr std::size_t bus_requests_to_peer = 512;     ///< Unanswered requests of callers.
/// When more than this is unsent to one peer, nothing large is queued for it: even after one more
/// message of the greatest size there must be room for the messages that keep the herd together.
inline constexpr std::size_t bus_crowded_bytes = 12u << 20;
inline constexpr std::size_t bus_small_reply_bytes = 4u << 10;  ///< Queued in any case.
inline constexpr std::size_t bus_pending_sightings = 1024;  ///< Endpoints dialled, no HELLO yet.
inline constexpr std::size_t gossip_tuples = 4096;

// Docker.
/// The list of a host with some thousand containers has 10 MB, and labels can be of any size.
inline constexpr std::size_t docker_response_bytes = 512u << 20;
/// Path and query of a call. dockerd accepts a header of up to 1 MiB, libcurl hardly more.
inline constexpr std::size_t docker_target_bytes = 512u << 10;
inline constexpr std::size_t docker_connections = 128;      ///< Concurrent calls to the daemon.
inline constexpr std::size_t docker_idle_connections = 16;  ///< Kept open for the next call.
inline constexpr std::size_t docker_calls_waiting = 512;    ///< Waiting for one of those to end.
inline constexpr std::size_t docker_own_looks = 8;          ///< For an agent's own calls.
/// Concurrent calls for metrics: dockerd 20.10 answers all of them at the end of the same second.
inline constexpr std::size_t docker_statistics_at_once = 64;
inline constexpr std::size_t docker_event_bytes = 1u << 20;  ///< One event.
inline constexpr std::size_t kept_events = 4'096;  ///< From this host's daemon, and from the herd.
inline constexpr std::size_t kept_event_bytes = 2u << 20;
inline constexpr std::chrono::seconds docker_inspect_timeout{10};  ///< For an agent's own calls.
inline constexpr std::chrono::seconds docker_retry{1};  ///< After such a call has failed.

// One call to many hosts.
inline constexpr std::size_t hosts_at_once = 256;
inline constexpr std::chrono::seconds host_connect_timeout{5};
inline constexpr std::size_t stream_piece_bytes = 1u << 20;  ///< Decoded; larger than one read.
inline constexpr std::size_t refusal_bytes = 1u << 20;       ///< An error response, read whole.
inline constexpr std::chrono::seconds refusal_timeout{30};

// Actions.
inline constexpr std::uint32_t instances = 10'000;  ///< One bulk.
inline constexpr std::size_t ids_per_request = 10'000;
inline constexpr std::size_t creates_per_node = 8;  ///< In flight to one host, per bulk.
inline constexpr std::size_t pulls = 32;            ///< At once; each holds a call to the daemon.
inline constexpr std::size_t template_bytes = 1u << 20;
/// Specifications of other hosts' containers, kept here to run them again if their host fails.
inline constexpr std::size_t specification_bytes = 64u << 20;
inline constexpr std::size_t name_collisions_shown = 100;  ///< At once, in a list or in the log.
inline constexpr std::size_t create_keys = 4'096;          ///< Remembered by their arbiter.
/// How long to wait for the agent that is the arbiter of names, keys or quotas. If it does not
/// answer it may be lost, and another agent decides.
inline constexpr milliseconds arbiter_answers_in{1'000};
inline constexpr std::size_t arbiters_asked = 2;
/// The longest that a container is given to stop.
inline constexpr std::chrono::seconds longest_grace{3600};
/// How long a claim lasts when its create never reports an end, or its result is unknown.
inline constexpr std::chrono::seconds longest_create{60};

// Placement by the Docker API.
inline constexpr std::size_t rule_bytes = 512;           ///< One expression, "node==h2".
inline constexpr std::size_t rules = 256;                ///< On one container.
inline constexpr std::size_t rule_subject_bytes = 1024;  ///< What a regex is matched against.
inline constexpr milliseconds arbitration_time{50};  ///< For all rules of a create, on all hosts.
inline constexpr std::size_t awaiting_a_verdict = 1024;  ///< Creates with rules.
/// Concurrent creates whose rules look at every container of the herd.
inline constexpr std::size_t looks_at_all_containers = 4;

inline constexpr milliseconds drain{3'000};  ///< Requests in flight when stopping.

}  // namespace dockherd::limits
