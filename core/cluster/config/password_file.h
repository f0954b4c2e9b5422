// Reads and creates files that hold one secret on their first line, such as `master_password_file`.
#pragma once

#include <string>

#include "core/base/random.h"
#include "core/base/status.h"

namespace sixfold {

/// Returns the first line of the file. Returns NotFound if the file does not exist, and
/// InvalidArgument if it is unreadable or its first line is empty.
StatusOr<std::string> ReadPasswordFile(const std::string& path);

/// Generates a password of 24 letters and digits (142 bits), writes it to a new file with mode
/// 0600, syncs the file and returns the password. Returns AlreadyExists, and changes nothing, if
/// the file exists.
StatusOr<std::string> CreatePasswordFile(const std::string& path, Random& random);

}  // namespace sixfold
