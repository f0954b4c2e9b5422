// A blocked Bloom filter for consecutive keys of a sorted run (Putze, Sanders and Singler, "Cache-,
// hash- and space-efficient Bloom filters", 2007). About 1% of its answers are false positives.
//
// It consists of lines of eight u64 words. The hash of a key selects a line, and one bit in each of
// its first seven words. The last word is the XXH3 of the others, so a lookup verifies only the
// line that it reads.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace sixfold::storage {

uint64_t RunFilterHash(std::string_view key);

/// Returns the filter to store under `name` for the keys with these hashes.
std::string BuildRunFilter(std::string_view name, std::span<const uint64_t> hashes);

/// Returns false if the filter proves that it does not have the key. A corrupt filter proves
/// nothing.
bool RunFilterMayContain(std::string_view name, std::string_view filter, uint64_t hash);

/// Returns true if the filter was built for this name.
bool RunFilterHasName(std::string_view name, std::string_view filter);

}  // namespace sixfold::storage
