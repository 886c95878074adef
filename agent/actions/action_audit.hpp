// The audit record of an action: who did what. Pure.
#pragma once

#include <string>
#include <vector>

#include "agent/actions/actions.hpp"
#include "http_api/action_api.hpp"

namespace dockherd::agent {

/// What the action itself says, but never its bodies and headers, as they may hold secrets.
http_api::AuditEntry record_of(const Action& action);

/// Completes the record with what is known at the end: the reply's own record, and its status.
http_api::AuditEntry completed(http_api::AuditEntry record, const http_api::ActionReply& reply);

/// Several names as one text, without those that would make it too long.
std::string names_for_record(const std::vector<std::string>& names);

}  // namespace dockherd::agent
