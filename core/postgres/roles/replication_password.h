// The readers log in to the writer with a random password, which is a row of the volume. The row
// also names the volume, so that a clone does not use the password of its source.
#pragma once

#include <string>

#include "core/base/uuid.h"
#include "storage/files/volume_files.h"

namespace sixfold::postgres {

/// Returns the password at the newest applied LSN, or NotFound if this volume has none yet.
StatusOr<std::string> ReadReplicationPassword(storage::VolumeReader& reader, const Uuid& volume);
/// Returns the existing password, or adds a new one to the next commit.
StatusOr<std::string> EnsureReplicationPassword(storage::VolumeReader& reader, const Uuid& volume,
                                                storage::files::VolumeFiles& files);

}  // namespace sixfold::postgres
