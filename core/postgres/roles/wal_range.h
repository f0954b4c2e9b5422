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
/// Returns the range of all segments.
StatusOr<WalRange> ReadWalRange(storage::ReadView& view);
/// Returns the range of the segments that were created last, which is cheaper. It can end too
/// early, because processes of PostgreSQL can create segments in the wrong order.
StatusOr<WalRange> ReadNewestWalRange(storage::ReadView& view);

}  // namespace sixfold::postgres
