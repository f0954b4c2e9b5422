#include "core/engine/txn/online_ddl/entry_run.h"

#include <algorithm>
#include <span>

#include "core/base/check.h"
#include "core/engine/txn/key_sort.h"

namespace sixfold::txn {

void EntryRun::Add(std::string_view key, std::string_view value) {
  DCHECK(taken_ == 0 && !key.empty());
  char* const data = static_cast<char*>(arena_.Allocate(key.size() + value.size(), 1));
  std::copy_n(value.data(), value.size(), std::copy_n(key.data(), key.size(), data));
  slots_.push_back(
      {0, data, static_cast<uint32_t>(key.size()), static_cast<uint32_t>(value.size())});
  bytes_ += slots_.back().bytes();
}

void EntryRun::Sort() { SortByKey(std::span(slots_)); }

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
