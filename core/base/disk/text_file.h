// Reads and writes a small file in one piece. The functions block on the disk.
#pragma once

#include <string>

#include "core/base/status.h"

namespace sixfold {

/// Returns the contents of a file, or NotFound if it does not exist.
StatusOr<std::string> ReadTextFile(const std::string& path);

/// Calls ReplaceFile() unless the file has these contents already.
Status UpdateTextFile(const std::string& path, const std::string& text);

}  // namespace sixfold
