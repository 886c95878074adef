// A task with its service and its host, which give its placeholders their values. Pure.
#pragma once

#include "agent/controllers/services/service.hpp"
#include "agent/controllers/services/service_host.hpp"
#include "model/placeholders.hpp"

namespace dockherd::agent {

/// Borrows all three.
struct TaskContext {
  const Service& service;
  const ServiceTask& task;
  const ServiceHost& host;
};

std::string with_placeholders(std::string_view text, const TaskContext& context);

}  // namespace dockherd::agent
