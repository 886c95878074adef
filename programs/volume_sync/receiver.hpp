// Changes a folder as the sender's records say.
#pragma once

namespace dockherd::volume_sync {

/// Returns at the end of the round, when all of it is on the disk.
void receive_round(int root);

}  // namespace dockherd::volume_sync
