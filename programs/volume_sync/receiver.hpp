// Changes a folder as the sender's records say.
#pragma once

#include <functional>

#include "programs/volume_sync/records.hpp"

namespace dockherd::volume_sync {

/// Returns at the end of the pass, when all of it is on the disk. It may have been applied in part
/// before. `on_progress` is called after every few records, and after the last one.
void receive_pass(RecordReader& input, int root, const std::function<void()>& on_progress = [] {});

}  // namespace dockherd::volume_sync
