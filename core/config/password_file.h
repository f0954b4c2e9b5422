// Files that hold one secret on their first line, such as master_password_file.
#pragma once

#include <string>

#include "core/base/random.h"
#include "core/base/status.h"

namespace sixfold {

/// The first line of the file. NotFound where there is no such file; any other trouble, an empty
/// first line included, is another error that names the file.
StatusOr<std::string> ReadPasswordFile(const std::string& path);

/// Makes up a password of 24 letters and digits (142 bits) and writes it to a new file that only
/// its owner may read, durable when the call returns. Never touches a file that is there.
StatusOr<std::string> CreatePasswordFile(const std::string& path, Random& random);

}  // namespace sixfold
