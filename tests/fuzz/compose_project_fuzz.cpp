// Any text as the Compose file of a project, as an env file, and as a bundle of files.
#include "compose/project_loader.hpp"
#include "compose/translation/project_specs.hpp"
#include "model/spec_validation.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace compose_project_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  const std::string text(fuzz::text_of(data, size));
  std::set<std::string> unset;
  compose::Variables variables;
  compose::read_env_file(text, {}, variables, unset);
  if (const auto files = model::files_in_bundle(text)) {
    for (const auto& file : *files) fuzz::require(!("/" + file.name + "/").contains("/../"));
  }
  const compose::FileReader read = [&text](const compose::Path& file) -> Result<std::string> {
    if (file != "/shop/compose.yaml") return Error(errc::not_found, "no such file");
    return text;
  };
  const auto files = compose::find_project_files({}, "/shop", {{"A", "a"}}, read);
  const auto project = files ? compose::load_project(*files, read) : files.error();
  if (!project) return;
  compose::ProjectFacts facts;
  facts.directory = "/shop";
  const auto specs = compose::specs_of_project(project->model, facts);
  if (!specs) return;
  // Or `up` would find a change each time.
  for (const json& spec : specs->services)
    fuzz::require(model::read_service_spec(spec).value() == spec);
}

const dockherd::fuzz::Target target("compose_project", run_input);

}  // namespace compose_project_fuzz
