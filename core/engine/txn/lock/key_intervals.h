// KeyIntervals is a set of keys that is stored as ordered intervals. The lock table uses one for
// the range locks that one owner holds in one index in one mode.
//
// Invariant: no two intervals overlap, and none starts at the closed end of another. Every lookup
// therefore examines one interval and takes logarithmic time.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold::txn {

/// The interval (low, high), or (low, high] if it is closed. An empty bound means no bound.
struct KeyInterval {
  std::string_view low, high;
  bool closed = false;
};

class KeyIntervals {
 public:
  /// Adds the keys of `interval`, and merges it with the intervals that it overlaps or continues.
  void Add(KeyInterval interval);
  /// Returns the interval that contains `key`, if any. It is valid until the next Add().
  std::optional<KeyInterval> Find(std::string_view key) const;
  /// Returns true if the set contains all of `interval`.
  bool Covers(KeyInterval interval) const;

  /// Returns the last interval that has keys in common with (low, high), if any. `high` must not be
  /// empty.
  std::optional<KeyInterval> FindOverlap(std::string_view low, std::string_view high) const;

  size_t size() const { return ends_.size(); }
  /// Calls `visit` with each interval, in key order.
  template <typename Visit>
  void ForEach(Visit visit) const {
    for (const auto& entry : ends_) visit(IntervalOf(entry));
  }

 private:
  struct End {
    std::string high;
    bool closed;
  };
  using Ends = std::map<std::string, End, std::less<>>;

  static KeyInterval IntervalOf(const Ends::value_type& entry) {
    return {entry.first, entry.second.high, entry.second.closed};
  }

  Ends ends_;  // The upper end of each interval, by its lower end.
};

}  // namespace sixfold::txn
