#include "core/engine/txn/lock/key_intervals.h"

#include <iterator>

namespace sixfold::txn {
namespace {

/// Returns true if the upper end of `interval` does not exclude `key`.
bool ReachesKey(const KeyInterval& interval, std::string_view key) {
  if (interval.high.empty()) return true;
  const int order = key.compare(interval.high);
  return order < 0 || (order == 0 && interval.closed);
}

/// Returns true if `a` ends at or after the end of `b`.
bool ReachesEndOf(const KeyInterval& a, const KeyInterval& b) {
  if (a.high.empty() || b.high.empty()) return a.high.empty();
  const int order = b.high.compare(a.high);
  return order < 0 || (order == 0 && (a.closed || !b.closed));
}

}  // namespace

void KeyIntervals::Add(KeyInterval interval) {
  if (!interval.high.empty() && interval.low >= interval.high) return;
  auto next = ends_.upper_bound(interval.low);
  auto merged = next == ends_.begin() ? ends_.end() : std::prev(next);
  const auto extend = [&merged](const KeyInterval& other) {
    if (ReachesEndOf(IntervalOf(*merged), other)) return;
    merged->second.high = other.high;
    merged->second.closed = other.closed;
  };
  if (merged != ends_.end() && ReachesKey(IntervalOf(*merged), interval.low)) {
    extend(interval);
  } else {
    merged =
        ends_.emplace_hint(next, interval.low, End{std::string(interval.high), interval.closed});
  }
  while (next != ends_.end() && ReachesKey(IntervalOf(*merged), next->first)) {
    extend(IntervalOf(*next));
    next = ends_.erase(next);
  }
}

std::optional<KeyInterval> KeyIntervals::Find(std::string_view key) const {
  const auto next = ends_.lower_bound(key);
  if (next == ends_.begin()) return std::nullopt;
  const KeyInterval interval = IntervalOf(*std::prev(next));
  return ReachesKey(interval, key) ? std::optional(interval) : std::nullopt;
}

std::optional<KeyInterval> KeyIntervals::FindOverlap(std::string_view low,
                                                     std::string_view high) const {
  const auto next = ends_.lower_bound(high);
  if (next == ends_.begin()) return std::nullopt;
  const KeyInterval interval = IntervalOf(*std::prev(next));
  return interval.high.empty() || interval.high > low ? std::optional(interval) : std::nullopt;
}

bool KeyIntervals::Covers(KeyInterval interval) const {
  const auto next = ends_.upper_bound(interval.low);
  return next != ends_.begin() && ReachesEndOf(IntervalOf(*std::prev(next)), interval);
}

}  // namespace sixfold::txn
