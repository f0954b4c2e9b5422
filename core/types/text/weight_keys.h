// Comparison, hashes and sort keys over sequences of weights. A cursor gives the weights of a text
// one after another: `bool Next(uint32_t*)`, each of `kBytes` bytes.
//
// Sort keys, W being the bytes of a weight (1, 2 or 3, big-endian):
//   NO PAD bytes   each byte, 00 as 00 FF; then 00 00
//   NO PAD UCA     weights of level 1, 0000, weights of level 2, 0000, ...; weights are never zero
//   PAD SPACE      each weight; a run of n spaces before a weight x as: space, flag, n (4 bytes)
//                  with flag 1 where x < space and flag 3 (and ~n) where x > space; the end, with
//                  all trailing spaces, as: space, 2
// The run's flag says on which side of "spaces for ever" the string leaves the run; among those
// that leave to the same side the length decides.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/bytes.h"

namespace sixfold::types {

inline int Sign(uint32_t a, uint32_t b) { return a < b ? -1 : a > b; }

template <typename Cursor>
int CompareCursors(Cursor a, Cursor b, bool pad_space, uint32_t space) {
  for (;;) {
    uint32_t weight_a = 0;
    uint32_t weight_b = 0;
    const bool more_a = a.Next(&weight_a);
    const bool more_b = b.Next(&weight_b);
    if (!more_a && !more_b) return 0;
    if (!pad_space && more_a != more_b) return more_a ? 1 : -1;
    if (!more_a) weight_a = space;
    if (!more_b) weight_b = space;
    if (weight_a != weight_b) return Sign(weight_a, weight_b);
  }
}

// Mixes weights one at a time; trailing spaces leave no trace where the collation pads.
class WeightHash {
 public:
  WeightHash(bool pad_space, uint32_t space) : pad_space_(pad_space), space_(space) {}
  void Add(uint32_t weight) {
    if (pad_space_ && weight == space_) {
      ++spaces_;
      return;
    }
    for (; spaces_ > 0; --spaces_) Mix(space_);
    Mix(weight);
  }
  uint64_t Finish() const {
    uint64_t h = hash_ ^ hash_ >> 32;
    h *= 0xD6E8FEB86659FD93ull;
    return h ^ h >> 32;
  }

 private:
  void Mix(uint32_t weight) {
    hash_ = (hash_ ^ weight) * 0x9E3779B97F4A7C15ull;
    hash_ ^= hash_ >> 29;
  }

  const bool pad_space_;
  const uint32_t space_;
  uint64_t hash_ = 0x2545F4914F6CDD1Dull;
  size_t spaces_ = 0;
};

template <int kBytes>
void PutWeight(uint32_t weight, std::string* out) {
  if constexpr (kBytes >= 3) out->push_back(static_cast<char>(weight >> 16));
  if constexpr (kBytes >= 2) out->push_back(static_cast<char>(weight >> 8));
  out->push_back(static_cast<char>(weight));
}

template <int kBytes>
void PutSpaceRun(uint32_t space, uint32_t next, uint32_t run, std::string* out) {
  const bool above = next > space;
  PutWeight<kBytes>(space, out);
  out->push_back(above ? 3 : 1);
  PutBigEndian32(out, above ? ~run : run);
}

template <typename Cursor>
void AppendBareWeights(Cursor cursor, std::string* out) {
  for (uint32_t weight; cursor.Next(&weight);) PutWeight<Cursor::kBytes>(weight, out);
}

template <typename Cursor>
void AppendPaddedKey(Cursor cursor, uint32_t space, std::string* out) {
  constexpr int kBytes = Cursor::kBytes;
  uint32_t run = 0;
  for (uint32_t weight; cursor.Next(&weight);) {
    if (weight == space) {
      ++run;
      continue;
    }
    if (run > 0) PutSpaceRun<kBytes>(space, weight, run, out);
    run = 0;
    PutWeight<kBytes>(weight, out);
  }
  PutWeight<kBytes>(space, out);
  out->push_back(2);
}

inline std::string_view TrimSpaces(std::string_view text) {
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

}  // namespace sixfold::types
