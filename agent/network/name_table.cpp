#include "agent/network/name_table.hpp"

#include "agent/network/linked_hosts.hpp"

namespace dockherd::agent {

void NameTable::apply(const NamesUpdate& update, TimePoint now) {
  if (update.is_first) {
    for (auto& [id, host] : hosts_) host.inherited = host.inherited.value_or(now);
    has_inherited_askers_ = !askers_.empty();
    askers_told_at_.reset();
  }
  if (update.networks) networks_ = *update.networks;
  if (update.declared) {
    DeclaredNames names = told_declared_ = *update.declared;
    if (has_inherited_askers_)
      names.insert(directory_.declared().begin(), directory_.declared().end());
    directory_.set_declared(std::move(names));
  }
  if (update.askers) {
    told_askers_ = *update.askers;
    askers_told_at_ = askers_told_at_.value_or(now);
    if (!has_inherited_askers_) askers_.clear();
    for (const auto& [id, asker] : told_askers_) askers_.insert_or_assign(id, asker);
  }
  for (const auto& [id, names] : update.hosts) {
    if (names.is_gone) {
      directory_.remove_node(id);
      hosts_.erase(id);
      continue;
    }
    hosts_.try_emplace(id, Host{names.hostname, now}).first->second.inherited.reset();
    directory_.apply(id, names.all);
    if (names.is_away) directory_.set_away(id);
  }
  drop_inherited(now);
}

void NameTable::drop_inherited(TimePoint now) {
  if (has_inherited_askers_ && askers_told_at_ &&
      now - *askers_told_at_ >= LinkedHosts::handed_over_in) {
    has_inherited_askers_ = false;
    askers_ = told_askers_;
    directory_.set_declared(told_declared_);
  }
  std::set<std::string> succeeded;
  for (const auto& [id, host] : hosts_) {
    if (!host.inherited && now - host.first_told >= LinkedHosts::handed_over_in)
      succeeded.insert(host.hostname);
  }
  for (auto each = hosts_.begin(); each != hosts_.end();) {
    const auto& [id, host] = *each;
    if (host.inherited &&
        (succeeded.contains(host.hostname) || now - *host.inherited > LinkedHosts::kept_for)) {
      directory_.remove_node(id);
      each = hosts_.erase(each);
      continue;
    }
    if (host.inherited && now - *host.inherited >= LinkedHosts::handed_over_in &&
        !directory_.is_away(id))
      directory_.set_away(id);
    ++each;
  }
}

NamesUpdate NameTable::everything() const {
  NamesUpdate update{true, networks_, askers_, {}, directory_.declared()};
  for (const auto& [id, host] : hosts_)
    update.hosts[id] = {host.hostname, directory_.is_away(id), false, directory_.snapshot(id)};
  return update;
}

}  // namespace dockherd::agent
