// AsciiOrder compares printable ASCII text through a table with one byte for each character.
//
// The table is derived from the collation itself. It exists for collations that have one level and
// no contractions, and that give each printable ASCII character exactly one weight. In those, the
// first pair of different characters decides the order, whatever follows.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "core/engine/types/text/collation.h"

namespace sixfold::types {

/// The order of the printable ASCII characters in one collation. Immutable.
class AsciiOrder {
 public:
  /// Returns the order of `collation`, or null if it has none. The object is never destroyed.
  static const AsciiOrder* Of(const Collation& collation);

  /// Returns the position of a printable ASCII character in the order, from 1, or 0 for any other
  /// byte. Equal characters have the same rank.
  uint8_t rank(char byte) const { return ranks_[static_cast<uint8_t>(byte)]; }
  /// Returns the rank that stands for the positions after the end of a string.
  uint8_t padding() const { return collation_.pad_space ? rank(' ') : 0; }

  /// Returns the same as Collation::Compare(), for any strings.
  int Compare(std::string_view a, std::string_view b) const {
    const size_t common = std::min(a.size(), b.size());
    for (size_t i = 0; i < common; ++i) {
      const uint8_t left = rank(a[i]), right = rank(b[i]);
      if (left == 0 || right == 0) return collation_.Compare(a.substr(i), b.substr(i));
      if (left != right) return left < right ? -1 : 1;
    }
    return a.size() == b.size() ? 0 : collation_.Compare(a.substr(common), b.substr(common));
  }

 private:
  explicit AsciiOrder(const Collation& collation);

  const Collation& collation_;
  std::array<uint8_t, 256> ranks_{};
};

}  // namespace sixfold::types
