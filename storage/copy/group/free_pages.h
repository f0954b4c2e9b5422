// Finds the free pages of a protection group's LMDB file and returns their disk space to the file
// system.
//
// LMDB keeps freed pages in its file for later reuse, so a group that has lost most of its rows
// would never shrink. Instead, holes are punched in the file where there are runs of free pages.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/status.h"

namespace sixfold::storage {

class LmdbEnv;
class LmdbReadTxn;

/// Returns one flag for each of the first `pages` pages, which is true if the page is free as the
/// LMDB transaction `read` sees the file.
StatusOr<std::vector<bool>> FreePagesOf(LmdbReadTxn& read, size_t pages);

/// Punches holes for the pages that transactions up to `last` have freed. Returns the bytes that
/// later transactions have freed, which are left for the next call. Holds LMDB's write lock while
/// it runs.
///
/// Does nothing and returns nullopt if a reader may still see the pages, or if fewer than two
/// transactions have followed `last`, because crash recovery may need the pages.
StatusOr<std::optional<size_t>> PunchFreePages(const std::shared_ptr<LmdbEnv>& env, size_t last);

/// Returns the disk space that is allocated to the environment's data file, in bytes.
StatusOr<size_t> AllocatedBytes(const LmdbEnv& env);

}  // namespace sixfold::storage
