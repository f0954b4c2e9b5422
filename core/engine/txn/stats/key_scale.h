// Defines KeyScale, which interpolates between two keys of an index.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "core/base/bytes.h"

namespace sixfold::txn {

/// Maps the keys between `first` and `last` to numbers, using the eight bytes that follow their
/// common prefix.
class KeyScale {
 public:
  KeyScale(std::string_view first, std::string_view last)
      : common_(first.begin(), std::ranges::mismatch(first, last).in1),
        low_(Word(first)),
        width_(static_cast<double>(Word(last) - low_)) {}

  /// Returns the position of `key` as a fraction of the range. KeyAt() is the inverse.
  double FractionAt(std::string_view key) const {
    return width_ == 0 ? 1 : static_cast<double>(Word(key) - low_) / width_;
  }
  std::string KeyAt(double part) const {
    std::string key = common_;
    PutBigEndian64(&key, low_ + static_cast<uint64_t>(width_ * part));
    return key;
  }

 private:
  uint64_t Word(std::string_view key) const {
    std::string word(key.substr(std::min(common_.size(), key.size()), 8));
    word.resize(8, '\0');
    return LoadBigEndian64(word.data());
  }

  const std::string common_;
  const uint64_t low_;
  const double width_;
};

}  // namespace sixfold::txn
