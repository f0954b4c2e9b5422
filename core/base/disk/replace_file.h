// Files that a crash leaves whole: ReplaceFile gives the old one or the new one, SyncDirectory
// keeps the names of those that were made otherwise.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

/// Writes a file beside it and renames that. A link stays one; owner and permissions stay those of
/// the file that is there, a new one has `new_mode`. Durable when it returns; blocks.
Status ReplaceFile(const std::string& path, std::string_view bytes, unsigned new_mode = 0600);
/// Only where the file still holds `expected`; Aborted where somebody else has changed it.
Status ReplaceFileIf(const std::string& path, std::string_view expected, std::string_view bytes);
/// Makes durable which files the directory has. Blocks.
Status SyncDirectory(const std::string& directory);

}  // namespace sixfold
