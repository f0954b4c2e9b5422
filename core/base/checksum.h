// Provides XXH3-64, the checksum of log batches, superblocks and row values.
#pragma once

#include <cstdint>
#include <string_view>

namespace sixfold {

/// Returns the XXH3-64 checksum of `bytes`.
uint64_t Checksum64(std::string_view bytes);
/// Returns the checksum of `bytes` with a seed. Pass an earlier checksum as the seed to chain them.
uint64_t Checksum64(std::string_view bytes, uint64_t seed);

/// Hashes the std::string keys of a container so that they can be looked up by string_view.
struct StringHash {
  using is_transparent = void;
  size_t operator()(std::string_view bytes) const { return Checksum64(bytes); }
};
/// Compares keys for containers that use StringHash.
struct StringEq {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const { return a == b; }
};

}  // namespace sixfold
