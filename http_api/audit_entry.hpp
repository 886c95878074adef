// One call in the record of who did what. Plain values.
#pragma once

#include <string>

namespace dockherd::http_api {

struct AuditEntry {
  std::string action;     ///< "POST /containers/web/start", or "start-container".
  std::string container;  ///< An id, a name, or "bulk:" and its label; may be empty.
  std::string node;       ///< The host, or hosts, that did it; empty: not known.
  int status = 0;         ///< HTTP's; 0: it ended without an answer.
  bool changes = false;   ///< It changes something; other calls are recorded only when refused.
  std::string name = {};  ///< Of the object, where neither `action` nor `container` has it.
};

}  // namespace dockherd::http_api
