// Finds the write-ahead log among the files of the volume. A position is an LSN of PostgreSQL: a
// byte offset in the WAL. See "WAL Internals" in the PostgreSQL manual.
#pragma once

#include <cstdint>
#include <span>

#include "storage/files/file_snapshot.h"

namespace sixfold::postgres {

struct WalRange {
  uint64_t begin = 0;  // The start of the oldest segment.
  uint64_t end = 0;    // The position after the last byte that is not zero. It is 0 without WAL.
};

/// Ignores the files that are not segments.
WalRange WalRangeOf(std::span<const storage::files::LogEnd> files);
/// Returns the range of the newest `max_files` files.
StatusOr<WalRange> ReadWalRange(storage::ReadView& view, size_t max_files = SIZE_MAX);

}  // namespace sixfold::postgres
