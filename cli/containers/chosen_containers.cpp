#include "cli/containers/chosen_containers.hpp"

#include <map>
#include <set>

#include "base/text.hpp"
#include "cli/containers/cluster_members.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

std::vector<ChosenContainer> read_chosen(const json& answer) {
  std::vector<ChosenContainer> found;
  std::set<std::string> ids;  // The user may name a container twice: by name and by id.
  std::map<std::string, std::size_t> bearers;
  for (const json& item : list_member(answer, "containers")) {
    const json& body = member(member(item, "Response"), "Body");
    ChosenContainer container;
    container.id = text_member(body, "Id");
    if (container.id.empty() || !ids.insert(container.id).second) continue;
    const std::string name = text_member(body, "Name");
    container.shown = name.substr(name.rfind('/') + 1);
    container.host = text_member(item, "dockerInstance");
    container.has_terminal = member(member(body, "Config"), "Tty") == true;
    ++bearers[container.shown];
    found.push_back(std::move(container));
  }
  for (ChosenContainer& container : found) {
    if (bearers[container.shown] > 1) container.shown = container.host + "/" + container.shown;
  }
  return found;
}

std::vector<std::string> inspection_errors(const json& answer, bool are_selected) {
  std::vector<std::string> errors;
  for (const json& item : list_member(answer, "containers")) {
    const std::string error = text_member(item, "error");
    if (error.empty() || (are_selected && number_member(item, "statusCode") == 404)) continue;
    errors.push_back(text_member(item, "id") + ": " + error);
  }
  return errors;
}

Result<ChosenContainers> find_chosen(HerdClient& herd, SelectionFlags selection) {
  selection.references = with_members_resolved(herd, selection.references);
  const auto request = selection_of(selection);
  if (!request) return request.error();
  json question = *request;
  question["action"] = "inspect-container";
  const auto answer = herd.action(question);
  if (!answer) return answer.error();
  ChosenContainers chosen;
  chosen.found = read_chosen(*answer);
  const std::vector<std::string> reasons = inspection_errors(*answer, selection.selects());
  if (chosen.found.empty()) {
    return Error(errc::not_found, reasons.empty() ? "no container is there" : join(reasons, "; "));
  }
  for (const std::string& each : reasons) complain(each, exit_code::failed);
  chosen.all = reasons.empty();
  if (remark_missing(*answer)) chosen.all = false;
  return chosen;
}

}  // namespace dockherd::cli
