// How many files a process may have open.
#pragma once

#include <cstdint>

namespace sixfold {

/// As many as the hard limit allows, from now on: each protection group of a base takes three, and
/// services start with a soft limit of 1024.
void AllowManyOpenFiles();

/// Returns the number of descriptors that this process may have open now.
uint64_t OpenFileLimit();

}  // namespace sixfold
