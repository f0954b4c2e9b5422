// Sorts many byte-string keys by their heads (see key_head.h). Each pass skips the bytes that all
// keys of a range share and sorts it by the next eight, so comparisons never read the keys.
#pragma once

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "core/base/work_monitor.h"
#include "core/engine/txn/key_head.h"

namespace sixfold::txn {
namespace internal {

/// A range of slots whose keys, padded with zeros, are equal before `offset`.
template <typename Slot>
struct UnsortedSlots {
  std::span<Slot> slots;
  size_t offset;
};

/// Sorts `range` by its next eight significant bytes, and adds the ranges that remain to `*rest`.
template <typename Slot>
void SortByHeads(UnsortedSlots<Slot> range, std::vector<UnsortedSlots<Slot>>* rest) {
  const std::span<Slot> slots = range.slots;
  const auto tail = [&range](const Slot& slot) {
    return slot.key().substr(std::min(range.offset, slot.key().size()));
  };
  // The heads of keys that have ended are all zero. Such keys differ only in their length.
  if (std::ranges::all_of(slots, [&](const Slot& slot) { return tail(slot).empty(); })) {
    std::ranges::sort(slots, {},
                      [](const Slot& slot) { return std::pair(slot.key().size(), slot.order()); });
    return;
  }
  std::string_view common = tail(slots.front());
  for (const Slot& slot : slots) common = common.substr(0, CommonPrefixBytes(common, tail(slot)));
  const size_t offset = range.offset + common.size();
  for (Slot& slot : slots) slot.head = KeyHead(slot.key(), offset);
  std::ranges::sort(slots, {}, &Slot::head);
  for (size_t begin = 0, end = 0; begin < slots.size(); begin = end) {
    while (end < slots.size() && slots[end].head == slots[begin].head) ++end;
    if (end - begin > 1)
      rest->push_back({slots.subspan(begin, end - begin), offset + sizeof(uint64_t)});
  }
}

}  // namespace internal

/// Sorts `slots` by key(), and those with equal keys by order(). It overwrites the member `head` of
/// each slot. If the thread's WorkMonitor throws, the slots are left in an unspecified order.
template <typename Slot>
void SortByKey(std::span<Slot> slots) {
  std::vector<internal::UnsortedSlots<Slot>> rest;
  if (slots.size() > 1) rest.push_back({slots, 0});
  while (!rest.empty()) {
    const internal::UnsortedSlots<Slot> range = rest.back();
    rest.pop_back();
    CountWork(range.slots.size());
    internal::SortByHeads(range, &rest);
  }
}

}  // namespace sixfold::txn
