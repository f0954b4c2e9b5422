// The error that a client gets when the volume refuses its commit.
#pragma once

#include "core/engine/types/error/sql_error.h"

namespace sixfold::storage {
class VolumeWriter;
}

namespace sixfold::txn {

/// Returns ER_DISK_FULL (1021), naming the directory, if `writer` refused the commit for lack of
/// disk space. Otherwise, or if `writer` is null, returns ER_READ_ONLY_MODE (1836).
SqlError CommitRefusedError(storage::VolumeWriter* writer);

}  // namespace sixfold::txn
