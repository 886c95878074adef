#include "agent/controllers/services/service_book.hpp"

#include "model/service_extensions.hpp"

namespace dockherd::agent {

ServiceBook::ServiceBook(Herd& herd, Store& store) : herd_(herd), store_(store) {
  store.changed().connect([this] { refresh(); });
}

const ServiceBook::Entry* ServiceBook::find(const std::string& name) const {
  const auto found = entries_.find(name);
  return found == entries_.end() ? nullptr : &found->second;
}

void ServiceBook::refresh() {
  std::vector<std::string> names;
  const std::vector<Store::Version> records = store_.all(services_prefix);
  for (const Store::Version& record : records) {
    if (std::exchange(read_[record->key], record) == record) continue;
    const std::string& name = names.emplace_back(record->key.substr(services_prefix.size()));
    entries_.erase(name);
    if (auto service = service_from(record->body, record->key)) {
      entries_[name] = {record, std::make_shared<const Service>(*std::move(service))};
    } else {
      herd_.log->error("a service cannot be read error={}", loggable(service.error().message, 256));
    }
  }
  if (read_.size() > records.size()) {
    std::erase_if(read_, [&](const auto& each) {
      if (store_.find(each.first) != nullptr) return false;
      entries_.erase(names.emplace_back(each.first.substr(services_prefix.size())));
      return true;
    });
  }
  if (names.empty()) return;
  used_hosts_.reset();
  by_container_name_.reset();
  for (const std::string& name : names) changed.emit(name);
}

const std::set<std::string>& ServiceBook::used_hosts() {
  if (used_hosts_) return *used_hosts_;
  std::set<std::string>& hosts = used_hosts_.emplace();
  for (const auto& [name, entry] : entries_)
    hosts.insert(entry.service->used.begin(), entry.service->used.end());
  return hosts;
}

const Service* ServiceBook::with_container_name(const std::string& name) {
  if (!by_container_name_) {
    by_container_name_.emplace();
    for (const auto& [key, entry] : entries_) {
      const std::string own = model::extension_text(entry.service->current().service_labels,
                                                    model::container_name_extension);
      if (!own.empty() && !entry.service->is_removed)
        by_container_name_->emplace(own, entry.service);
    }
  }
  const auto found = by_container_name_->find(name);
  return found == by_container_name_->end() ? nullptr : found->second.get();
}

}  // namespace dockherd::agent
