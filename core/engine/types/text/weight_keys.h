// Compares and hashes sequences of weights, and encodes them as sort keys. The weights come from a
// cursor, whose method `bool Next(uint32_t*)` returns the next weight of a string. A weight takes
// `Cursor::kBytes` bytes (1, 2 or 3) and is stored big-endian.
//
// There are three sort key formats:
//
//   NO PAD bytes  each byte, with 00 escaped as 00 FF; then the terminator 00 00
//   NO PAD UCA    for each level: its weights, which are never zero, then 0000
//   PAD SPACE     each weight, with spaces encoded as follows:
//                   n spaces before a weight below space:  space, 1, n (4 bytes)
//                   end of string and trailing spaces:     space, 2
//                   n spaces before a weight above space:  space, 3, ~n (4 bytes)
//
// The flag 1, 2 or 3 tells whether the rest of the string sorts before, equal to or after an
// endless run of spaces. Runs with the same flag are ordered by their length field.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/bytes.h"

namespace sixfold::types {

/// Returns -1, 0 or 1 if `a` is less than, equal to or greater than `b`.
inline int Sign(uint32_t a, uint32_t b) { return a < b ? -1 : a > b; }

/// Compares two weight sequences and returns -1, 0 or 1. If `pad_space` is true, the shorter
/// sequence is padded with the weight `space`.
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

/// Hashes a sequence of weights incrementally. If `pad_space` is true, it ignores trailing spaces.
/// Four weights are packed into one word before they are mixed, because mixing is the slow step.
class WeightHash {
 public:
  WeightHash(bool pad_space, uint32_t space) : pad_space_(pad_space), space_(space) {}
  void Add(uint32_t weight) {
    if (pad_space_ && weight == space_) {
      ++spaces_;
      return;
    }
    for (; spaces_ > 0; --spaces_) Pack(space_);
    Pack(weight);
  }
  /// Has the same effect as calling Add() for each of the four weights.
  void AddFour(uint16_t a, uint16_t b, uint16_t c, uint16_t d) {
    if (packed_ == 0 && spaces_ == 0 && !(pad_space_ && d == space_)) {
      Mix(uint64_t{a} << 48 | uint64_t{b} << 32 | uint64_t{c} << 16 | d);
      return;
    }
    for (const uint16_t weight : {a, b, c, d}) Add(weight);
  }
  uint64_t Finish() const {
    uint64_t h = (hash_ ^ word_) * 0x9E3779B97F4A7C15ull + packed_;
    h = (h ^ h >> 32) * 0xD6E8FEB86659FD93ull;
    return h ^ h >> 32;
  }

 private:
  void Pack(uint32_t weight) {
    word_ = std::rotl(word_, 16) ^ weight;
    if (++packed_ < 4) return;
    Mix(word_);
    word_ = packed_ = 0;
  }
  void Mix(uint64_t word) {
    // Fold the high half of the product back in, so that the first weight affects the low bits.
    const auto product = static_cast<unsigned __int128>(hash_ ^ word) * 0x9E3779B97F4A7C15ull;
    hash_ = static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64);
  }

  const bool pad_space_;
  const uint32_t space_;
  uint64_t hash_ = 0x2545F4914F6CDD1Dull;
  uint64_t word_ = 0;    // The weights that have not been mixed yet.
  uint32_t packed_ = 0;  // The number of those weights.
  size_t spaces_ = 0;    // The spaces that count only if another weight follows.
};

/// Appends `weight` as kBytes big-endian bytes.
template <int kBytes>
void PutWeight(uint32_t weight, std::string* out) {
  if constexpr (kBytes >= 3) out->push_back(static_cast<char>(weight >> 16));
  if constexpr (kBytes >= 2) out->push_back(static_cast<char>(weight >> 8));
  out->push_back(static_cast<char>(weight));
}

/// Appends the encoding of `run` spaces that are followed by the weight `next`.
template <int kBytes>
void PutSpaceRun(uint32_t space, uint32_t next, uint32_t run, std::string* out) {
  const bool above = next > space;
  PutWeight<kBytes>(space, out);
  out->push_back(above ? 3 : 1);
  PutBigEndian32(out, above ? ~run : run);
}

/// Appends all weights of `cursor` without escapes or a terminator.
template <typename Cursor>
void AppendBareWeights(Cursor cursor, std::string* out) {
  for (uint32_t weight; cursor.Next(&weight);) PutWeight<Cursor::kBytes>(weight, out);
}

/// Appends a sort key in the PAD SPACE format.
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

/// Returns `text` without trailing 0x20 bytes.
inline std::string_view TrimSpaces(std::string_view text) {
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

}  // namespace sixfold::types
