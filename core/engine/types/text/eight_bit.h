// The lookup tables of the eight-bit character sets and their collations.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace sixfold::types {

/// The tables of one character set. Each has 256 entries, indexed by byte.
struct EightBitSet {
  std::string_view charset;
  const char16_t* to_unicode;  // The code point, or 0xFFFF if the byte is unassigned.
  const char* upper;
  const char* lower;
};

/// Returns the tables of the named character set, or null for ascii, binary and the multibyte sets.
const EightBitSet* FindEightBitSet(std::string_view charset);

/// Returns the 256 byte weights of the collation with this ID, or null if it has no such table. The
/// ID must not exceed 99.
const unsigned char* EightBitWeightsOf(uint16_t collation);

}  // namespace sixfold::types
