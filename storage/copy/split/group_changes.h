// Reads and writes the file `splits` of a base store (docs/internals/formats/base.md). It lists, in
// log order, the splits and merges of protection groups that have been logged but not yet carried
// out in this base store.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "storage/log/record.h"

namespace sixfold::storage {

/// Reads the file `splits`. Returns an empty list if it does not exist, and DataLoss if it is
/// corrupt.
StatusOr<std::vector<GroupChange>> LoadGroupChanges(const std::string& base_directory);
/// Replaces the file `splits` atomically and durably.
Status StoreGroupChanges(const std::string& base_directory,
                         const std::vector<GroupChange>& changes);
/// Returns the contents of the file `splits` for this list.
std::string EncodeGroupChanges(const std::vector<GroupChange>& changes);
/// Parses the contents of the file `splits`. Returns DataLoss if they are corrupt.
StatusOr<std::vector<GroupChange>> DecodeGroupChanges(std::string_view bytes);

}  // namespace sixfold::storage
