// The records of services as values, each read once for each version.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "agent/controllers/services/service.hpp"
#include "agent/store/store.hpp"
#include "model/service_settings.hpp"

namespace dockherd::agent {

class ServiceBook {
 public:
  struct Entry {
    Store::Version record;
    std::shared_ptr<const Service> service;
  };

  ServiceBook(Herd& herd, Store& store);

  /// By name, also those that are removed and still have tasks. A record that cannot be read is
  /// logged and left out.
  const std::map<std::string, Entry>& all() const { return entries_; }
  const Entry* find(const std::string& name) const;
  /// The hosts that have tasks or volumes of any service.
  const std::set<std::string>& used_hosts();
  /// The service that has the name by its label container_name_extension; null: none.
  const Service* with_container_name(const std::string& name);

  /// With the service's name.
  Signal<const std::string&> changed;

 private:
  void refresh();

  Herd& herd_;
  Store& store_;
  std::map<std::string, Entry> entries_;
  std::map<std::string, Store::Version> read_;  // By key.
  std::optional<std::set<std::string>> used_hosts_;
  std::optional<std::map<std::string, std::shared_ptr<const Service>>> by_container_name_;
};

}  // namespace dockherd::agent
