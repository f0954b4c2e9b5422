// Encodes the list of the splits and merges of protection groups that have been logged but not yet
// carried out in a base store. It is part of the manifest. Older releases stored it in the file
// `splits` (docs/internals/formats/base.md).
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
/// Returns the contents of the file `splits` for this list.
std::string EncodeGroupChanges(const std::vector<GroupChange>& changes);
/// Parses the contents of the file `splits`. Returns DataLoss if they are corrupt.
StatusOr<std::vector<GroupChange>> DecodeGroupChanges(std::string_view bytes);

}  // namespace sixfold::storage
