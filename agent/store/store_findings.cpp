#include "agent/store/store_findings.hpp"

#include "base/text.hpp"

namespace dockherd::agent {

std::vector<StoreFinding> findings_of(const StoreHealth& health) {
  std::vector<StoreFinding> findings;
  if (!health.former_name.empty()) {
    findings.push_back({"has the disk of " + health.former_name + ", which the herd considers lost",
                        "If the host was renamed, do not forget it or fail it over. Set "
                        "\"hostname\" in its conf.json to " +
                            health.former_name + ", and restart its agent."});
  } else if (!health.awaited_hosts.empty()) {
    const std::vector<std::string> hosts(health.awaited_hosts.begin(), health.awaited_hosts.end());
    StoreFinding& finding = findings.emplace_back();
    finding.text = "cannot change some services, jobs or volumes without " + join(hosts) +
                   ", which may have newer versions of them";
    finding.advice = "Bring the missing hosts back. For a host that is gone for good, run:";
    for (const std::string& host : hosts) finding.commands.push_back("dockherd forget " + host);
  }
  if (!health.write_failure.empty())
    findings.push_back({"cannot store records: " + health.write_failure,
                        "Check its disk, and free some space if it is full."});
  for (const std::string& file : health.damaged_files)
    findings.push_back({"has set a damaged database aside",
                        "Records that no other host had may be missing. Check \"dockherd ls\", "
                        "deploy or restore what is missing, and then run on that host:",
                        {"rm " + file + "*"},
                        false});
  if (!health.conflict_files.empty()) {
    StoreFinding& finding = findings.emplace_back();
    finding.text = "had records that were replaced by others of the same name";
    finding.advice =
        "This happens when a name is created on both sides of a network split, or when a host is "
        "restored from an old snapshot. The replaced definitions are saved in files on that host. "
        "Deploy again what you still need, and then run there:";
    for (const std::string& file : health.conflict_files) finding.commands.push_back("rm " + file);
    finding.is_problem = false;
  }
  if (health.has_records_in_labels)
    findings.push_back({"keeps its records in Docker volumes, where a prune can erase them",
                        "Give its agent a writable stateDirectory without a file named "
                        "\"downgrade\", and restart it.",
                        {},
                        false});
  return findings;
}

}  // namespace dockherd::agent
