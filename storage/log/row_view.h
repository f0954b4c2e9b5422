// Defines RowView, the form in which cursors return rows, and the test that ends a forward scan.
#pragma once

#include <algorithm>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/ids.h"

namespace sixfold::storage {

/// One stored version of a row. It does not own its bytes.
struct RowView {
  std::string_view key;
  std::string_view value;
  Lsn lsn;  // The LSN of the commit that wrote this version.
};

/// Returns true if `key` sorts before `limit`, or if `limit` is empty. A scan asks this for each
/// row, and its keys are short, so the comparison is inline.
inline bool IsBelowLimit(std::string_view key, std::string_view limit) {
  const size_t common = std::min(key.size(), limit.size());
  size_t at = 0;
  for (; at + 8 <= common; at += 8) {
    const uint64_t left = LoadBigEndian64(key.data() + at);
    const uint64_t right = LoadBigEndian64(limit.data() + at);
    if (left != right) return left < right;
  }
  for (; at < common; ++at) {
    const auto left = static_cast<uint8_t>(key[at]), right = static_cast<uint8_t>(limit[at]);
    if (left != right) return left < right;
  }
  return key.size() < limit.size() || limit.empty();
}

}  // namespace sixfold::storage
