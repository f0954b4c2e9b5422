#include "core/txn/online_ddl/entry_run.h"

#include <algorithm>
#include <span>

#include "core/base/check.h"
#include "core/base/work_monitor.h"
#include "core/txn/key_head.h"

namespace sixfold::txn {

void EntryRun::Add(std::string_view key, std::string_view value) {
  DCHECK(taken_ == 0 && !key.empty());
  char* const data = static_cast<char*>(arena_.Allocate(key.size() + value.size(), 1));
  std::copy_n(value.data(), value.size(), std::copy_n(key.data(), key.size(), data));
  slots_.push_back(
      {0, data, static_cast<uint32_t>(key.size()), static_cast<uint32_t>(value.size())});
  bytes_ += slots_.back().bytes();
}

void EntryRun::Sort() {
  std::vector<Unsorted> rest;
  if (slots_.size() > 1) rest.push_back({0, slots_.size(), 0});
  while (!rest.empty()) {
    const Unsorted range = rest.back();
    rest.pop_back();
    CountWork(range.end - range.begin);
    SortByHeads(range, &rest);
  }
}

void EntryRun::SortByHeads(Unsorted range, std::vector<Unsorted>* rest) {
  const std::span<Slot> slots(slots_.data() + range.begin, range.end - range.begin);
  const auto tail = [&range](const Slot& slot) {
    return slot.key().substr(std::min<size_t>(range.offset, slot.key_bytes));
  };
  // The heads of keys that have ended are all zero. Such keys differ only in their length.
  if (std::ranges::all_of(slots, [&](const Slot& slot) { return tail(slot).empty(); })) {
    std::ranges::sort(slots, {}, &Slot::key_bytes);
    return;
  }
  std::string_view common = tail(slots.front());
  for (const Slot& slot : slots) common = common.substr(0, CommonPrefixBytes(common, tail(slot)));
  const size_t offset = range.offset + common.size();
  for (Slot& slot : slots) slot.head = KeyHead(slot.key(), offset);
  std::ranges::sort(slots, {}, &Slot::head);
  for (size_t begin = range.begin, end = begin; begin < range.end; begin = end) {
    while (end < range.end && slots_[end].head == slots_[begin].head) ++end;
    if (end - begin > 1) rest->push_back({begin, end, offset + sizeof(Slot::head)});
  }
}

void EntryRun::TakeInto(size_t bytes, std::vector<storage::Mutation>* mutations) {
  for (size_t freed = 0; freed < bytes && !empty();) {
    const Slot& slot = slots_[taken_++];
    const std::string_view value(slot.data + slot.key_bytes, slot.value_bytes);
    const auto kind = value.empty() ? storage::MutationKind::kDelete : storage::MutationKind::kPut;
    mutations->push_back({kind, slot.key(), value});
    freed += slot.bytes();
  }
}

}  // namespace sixfold::txn
