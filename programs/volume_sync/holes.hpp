// Makes restored files sparse again. restic before 0.15 writes their holes out as zeros.
#pragma once

namespace dockherd::volume_sync {

/// Frees the long runs of zeros in all files below the folder. Contents and times stay the same.
/// Nothing else may write to the files meanwhile.
void dig_holes(int folder);

}  // namespace dockherd::volume_sync
