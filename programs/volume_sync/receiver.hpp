// Changes a folder as the sender's records say.
#pragma once

#include "programs/volume_sync/records.hpp"

namespace dockherd::volume_sync {

/// Returns at the end of the pass, when all of it is on the disk. It may have been applied in part
/// before.
void receive_pass(RecordReader& input, int root);

}  // namespace dockherd::volume_sync
