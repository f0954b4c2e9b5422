// Abbreviates byte-string keys to integers, so that most comparisons need not read the keys.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/bytes.h"

namespace sixfold::txn {

/// Returns the eight bytes of `key` from `offset` on as a big-endian number, padded with zeros. Of
/// two keys that have the same bytes before `offset`, the one with the lower head is the lower key.
/// Equal heads do not imply equal keys.
inline uint64_t KeyHead(std::string_view key, size_t offset) {
  if (offset + sizeof(uint64_t) <= key.size()) return LoadBigEndian64(key.data() + offset);
  uint64_t head = 0;
  for (size_t at = offset; at < key.size(); ++at)
    head |= uint64_t{static_cast<uint8_t>(key[at])} << (56 - 8 * (at - offset));
  return head;
}

/// Returns the number of leading bytes that the keys have in common.
inline size_t CommonPrefixBytes(std::string_view a, std::string_view b) {
  return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

}  // namespace sixfold::txn
