// The free pages of a group's file, and giving their disk space back. LMDB keeps the pages that a
// transaction freed in its file, to write them anew one day; a group that lost most of its rows
// would keep its size for ever. Runs of such pages become holes in the file instead.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/status.h"

namespace sixfold::storage {

class LmdbEnv;
class LmdbReadTxn;

/// Which of the first `pages` pages of the file hold nothing that the transaction sees.
StatusOr<std::vector<bool>> FreePagesOf(LmdbReadTxn& read, size_t pages);

/// Makes holes of the pages that transactions up to `last` freed. Returns how many bytes later ones
/// freed, which are for the next time. Nothing, and nothing is done, while a reader may still see
/// what the pages were, or fewer than two transactions followed: a crash may need them. Has the
/// writer's lock meanwhile.
StatusOr<std::optional<size_t>> PunchFreePages(const std::shared_ptr<LmdbEnv>& env, size_t last);

/// What the environment's file takes of its disk.
StatusOr<size_t> AllocatedBytes(const LmdbEnv& env);

}  // namespace sixfold::storage
