// Generates the text of keys and passwords with the kernel's secure generator.
#pragma once

#include <string>

namespace sixfold::signature {

/// Returns `length` letters of both cases and digits.
std::string RandomAlphanumeric(size_t length);
/// Returns `length` capital letters and digits, as in the ID of an access key.
std::string RandomUppercase(size_t length);

}  // namespace sixfold::signature
