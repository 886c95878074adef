// The keys of records that clients see, in backups.
#pragma once

namespace dockherd::model {

inline constexpr const char* acme_account_key = "certificate/account";

}  // namespace dockherd::model
