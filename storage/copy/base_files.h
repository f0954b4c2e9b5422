// Creates, upgrades and opens the files of a base store (base_store.h), and distinguishes a new
// base store from one that has lost files.
//
// The directory is built under another name and then renamed, so it always appears complete. A
// directory that has some of the files but lacks others is therefore corrupt. It is never taken
// for a new or a smaller base store.
#pragma once

#include <memory>

#include "core/base/status.h"
#include "storage/copy/base_store.h"

namespace sixfold::storage {

/// Opens the manifest and the groups, and fails as BaseStore::Open() describes. Creates an empty
/// base store at LSN 0 if the directory does not exist or is empty.
StatusOr<std::shared_ptr<GroupTable>> OpenBaseFiles(const BaseOptions& options);

}  // namespace sixfold::storage
