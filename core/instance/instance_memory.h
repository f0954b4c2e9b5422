// Determines the memory of an instance.
#pragma once

#include <cstdint>

namespace sixfold::instance {

/// Returns the memory that a value of the setting `memory_bytes` stands for. 0 means physical RAM,
/// capped at 16 GiB.
uint64_t EffectiveMemoryBytes(uint64_t memory_bytes);

}  // namespace sixfold::instance
