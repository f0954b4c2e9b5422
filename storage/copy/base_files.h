// Creation of a base store's directory, and the checks that tell a new base from one that has lost
// files.
//
// A base directory appears complete, by a rename. Therefore a directory that has some of a base's
// files but lacks others is corrupt, and is never taken for a new or a smaller base.
#pragma once

#include <string>

#include "core/base/status.h"
#include "storage/copy/base_store.h"

namespace sixfold::storage {

/// Creates an empty base at LSN 0 if the directory does not exist or is empty. Returns DataLoss if
/// the directory has other files but no group map.
Status CreateBaseIfAbsent(const BaseOptions& options);

/// Returns DataLoss if a file that must accompany this group map is missing or empty.
Status CheckBaseFiles(const std::string& base_directory, const GroupMap& map);

}  // namespace sixfold::storage
