#include "core/engine/txn/deferred_keys.h"

#include <utility>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/key_sort.h"

namespace sixfold::txn {

bool DeferredKeys::Overlaps(std::string_view begin, std::string_view end) const {
  return std::ranges::any_of(prefixes_, [&](std::string_view prefix) {
    return (end.empty() || prefix < end) && (begin < prefix || begin.starts_with(prefix));
  });
}

void DeferredKeys::Add(KeyTree::Item* item, size_t change) {
  slots_.push_back({.item = item, .change = change});
  if (!HasIndexOf(item->key)) prefixes_.push_back(IndexPrefixOf(item->key));
}

void DeferredKeys::RemoveFrom(size_t change) {
  while (!slots_.empty() && slots_.back().change >= change) slots_.pop_back();
  if (slots_.empty()) *this = {};
}

std::vector<DeferredKeys::Slot> DeferredKeys::TakeSorted() {
  prefixes_.clear();
  SortByKey(std::span(slots_));
  return std::exchange(slots_, {});
}

}  // namespace sixfold::txn
