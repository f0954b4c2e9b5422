// Tables of the eight-bit character sets and their collations.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace sixfold::types {

/// 256 entries each.
struct EightBitSet {
  std::string_view charset;
  const char16_t* to_unicode;  // FFFF: the byte stands for nothing
  const char* upper;
  const char* lower;
};

/// Null for ascii and for sets of other kinds.
const EightBitSet* FindEightBitSet(std::string_view charset);

/// The weight of each byte in a collation, by its id; null where it has no such table.
const unsigned char* ByteOrderOf(uint16_t collation);

}  // namespace sixfold::types
