// Generates the values of UUID_SHORT(), which have 8 bits that identify their origin, 32 bits of
// seconds and a counter of 24 bits. The functions are thread-safe.
#pragma once

#include <cstdint>

namespace sixfold::exec {

/// Returns the next value. Its origin is the low byte of `connection`, unless one has been set.
uint64_t NextUuidShort(uint64_t connection, uint64_t seconds);

/// Makes all later values of this process carry `origin`, which must differ between the instances
/// that write to one volume. If the origin changes, the counter continues from `random`, because
/// another process may have used that origin in the same second.
void SetUuidShortOrigin(uint8_t origin, uint64_t random);

}  // namespace sixfold::exec
