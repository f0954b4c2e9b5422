// Which rows are right where copies differ. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>

namespace sixfold::storage {

struct CopyVote {
  bool sound = false;  // all its rows could be read
  uint64_t hash = 0;
};

/// The hash that more of the sound copies have than any other one. Nothing: that is undecided.
inline std::optional<uint64_t> MostAgreed(std::span<const CopyVote> votes) {
  std::map<uint64_t, size_t> counts;
  for (const CopyVote& vote : votes) counts[vote.hash] += vote.sound;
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
