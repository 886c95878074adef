// Two documents, divided by a zero byte: a template and a create request that overrides it.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "agent/actions/template_render.hpp"
#include "base/commented_json.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace template_render_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  using namespace dockherd::agent;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto divider = text.find('\0');
  const auto body = parse_commented_json(text.substr(0, divider));
  TemplateOverrides overrides;
  if (divider != std::string_view::npos) {
    const auto request = parse_json(text.substr(divider + 1));
    if (!request) return;
    const JsonReader reader(*request);
    overrides = read_overrides(reader);
    if (!reader.ok()) return;
  }
  TemplateVariables variables;
  variables.n = 7;
  variables.hostname = "host";
  variables.template_name = "web";
  variables.bulk = "b";
  const auto name = render_name(overrides, variables);
  if (name && !name->empty() && !is_container_name(*name)) std::abort();
  if (!body) return;
  const auto rendered = render_template(*body, overrides, variables);
  if (rendered) dump_json(*rendered);
}

const dockherd::fuzz::Target target("template_render", run_input);

}  // namespace template_render_fuzz
