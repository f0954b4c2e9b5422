// Decides by majority vote which rows are correct when copies differ. The function is pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>

namespace sixfold::storage {

struct CopyVote {
  bool readable = false;  // True if the copy could read all rows of the range.
  uint64_t hash = 0;
};

/// Returns the hash that more readable copies have than any other. Returns nullopt if there is a
/// tie or no copy is readable.
inline std::optional<uint64_t> MajorityHash(std::span<const CopyVote> votes) {
  std::map<uint64_t, size_t> counts;
  for (const CopyVote& vote : votes) counts[vote.hash] += vote.readable;
  std::optional<uint64_t> best;
  size_t most = 0;
  for (const auto& [hash, count] : counts) {
    if (count == most) best.reset();
    if (count <= most) continue;
    most = count;
    best = hash;
  }
  return best;
}

}  // namespace sixfold::storage
