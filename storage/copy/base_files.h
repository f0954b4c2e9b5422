// Creates the directory of a base store (base_store.h), and distinguishes a new base store from one
// that has lost files.
//
// The directory is built under another name and then renamed, so it always appears complete. A
// directory that has some of the files but lacks others is therefore corrupt. It is never taken
// for a new or a smaller base store.
#pragma once

#include <string>

#include "core/base/status.h"
#include "storage/copy/base_store.h"

namespace sixfold::storage {

/// Creates an empty base store at LSN 0 if the directory does not exist or is empty. Returns
/// DataLoss if the directory has other files but no group map.
Status CreateBaseIfAbsent(const BaseOptions& options);

/// Returns DataLoss if a file that must accompany this group map is missing or empty.
Status CheckBaseFiles(const std::string& base_directory, const GroupMap& map);

}  // namespace sixfold::storage
