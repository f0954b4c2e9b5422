// Replaces files atomically and durably. After a crash, a file has either its old or its new
// contents.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

/// Replaces the contents of `path` by writing a temporary file in the same directory and renaming
/// it. If `path` is a symbolic link, its target is replaced. An existing file keeps its mode and,
/// if permitted, its owner; a new file gets `new_mode`. Blocks until the change is durable.
Status ReplaceFile(const std::string& path, std::string_view bytes, unsigned new_mode = 0600);
/// Replaces the file as ReplaceFile() does, but only if it still contains `expected`. Returns
/// Aborted otherwise. The comparison and the rename are not one atomic step.
Status ReplaceFileIf(const std::string& path, std::string_view expected, std::string_view bytes);
/// Works like RemovePath(), but also removes the temporary file that an interrupted replacement has
/// left beside `path`. Neither has to exist. Blocks until the change is durable.
Status RemoveDurably(const std::string& path);
/// Blocks until the creation, renaming and removal of entries in `directory` are durable.
Status SyncDirectory(const std::string& directory);

}  // namespace sixfold
