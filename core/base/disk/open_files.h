// Reads and raises the limit on the number of files that the process may have open.
#pragma once

#include <cstdint>

namespace sixfold {

/// Raises the soft limit to the hard limit, ignoring failure. Services start with a soft limit of
/// 1024, which is too low because storage needs three descriptors for each protection group (key
/// range) of each copy.
void RaiseOpenFileLimit();

/// Returns the number of descriptors that this process may have open now.
uint64_t OpenFileLimit();

}  // namespace sixfold
