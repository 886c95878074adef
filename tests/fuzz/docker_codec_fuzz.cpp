// Whatever a daemon may answer: lists, events, inspections, versions, errors, pulls.
#include "docker_client/docker_codec.hpp"

#include <algorithm>

#include "docker_client/container_stats.hpp"
#include "herd_api/metrics_text.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace docker_codec_fuzz {

namespace {

using namespace dockherd;
using namespace dockherd::docker_client;

/// An entry of a list is a slice of the body, and reads the same alone.
void check_list(std::string_view body) {
  const auto list = decode_container_list(body);
  if (!list) return;
  for (const ContainerSummary& summary : *list) {
    const auto again = decode_container_summary(summary.raw);
    fuzz::require(again && !again->id.empty() && again->id == summary.id);
    fuzz::require(again->names == summary.names && again->labels == summary.labels);
    fuzz::require(body.contains(summary.raw));
  }
}

void check_lines(std::string_view text) {
  deliver_lines(text, [](std::string_view line) {
    fuzz::require(!line.empty() && !line.contains('\n'));
    const auto event = decode_event(line);
    fuzz::require(!event || (!event->type.empty() && !event->action.empty()));
  });
}

/// Whatever a name holds, a metric with it is one line, and the value is where it ends.
void check_stats(std::string_view body) {
  const auto stats = decode_container_stats(body);
  if (!stats) return;
  fuzz::require(stats->working_set_bytes <= stats->memory_bytes);
  herd_api::MetricsText metrics;
  metrics.begin("a", herd_api::MetricType::gauge, "A.");
  metrics.add({{"name", stats->name}}, 7);
  const std::string text = metrics.take();
  fuzz::require(std::count(text.begin(), text.end(), '\n') == 3 && text.ends_with("\"} 7\n"));
}

}  // namespace

void run_input(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  check_list(text);
  check_lines(text);
  check_stats(text);
  if (const auto version = decode_version(text)) fuzz::require(!version->api_version.empty());
  (void)parse_docker_time(text);
  (void)error_message(text);
  (void)pull_failure(text);
  if (const auto id = created_id(text)) fuzz::require(!id->empty());
}

const dockherd::fuzz::Target target("docker_codec", run_input);

}  // namespace docker_codec_fuzz
