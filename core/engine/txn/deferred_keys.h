// DeferredKeys lists the changes of a write set that are not in its tree yet. Inserting random keys
// into a large tree takes several cache misses each; sorting them first costs about half as much.
//
// It remembers which indexes the keys belong to, so that a search of another index need not wait
// for them to be inserted.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "core/engine/txn/key_tree.h"

namespace sixfold::txn {

class DeferredKeys {
 public:
  struct Slot {
    uint64_t head = 0;  // Used by SortByKey().
    KeyTree::Item* item = nullptr;
    size_t change = 0;  // The number of earlier changes in the write set.

    std::string_view key() const { return item->key; }
    size_t order() const { return change; }
  };

  bool empty() const { return slots_.empty(); }
  /// Returns true if the keys must be taken before another one is added.
  bool full() const { return slots_.size() >= kMaxKeys; }
  /// Returns true if a listed key may be in the index of `key`.
  bool HasIndexOf(std::string_view key) const {
    return std::ranges::any_of(prefixes_, [key](auto prefix) { return key.starts_with(prefix); });
  }
  /// Returns true unless `key` belongs to a further index, and the limit on indexes is reached.
  bool Accepts(std::string_view key) const {
    return prefixes_.size() < kMaxIndexes || HasIndexOf(key);
  }
  /// Returns true if a listed key may be in [begin, end). An empty `end` means no bound.
  bool Overlaps(std::string_view begin, std::string_view end) const;

  /// Adds the key of an index entry. `change` must not be lower than in the previous call.
  void Add(KeyTree::Item* item, size_t change);
  /// Removes the keys whose change is at least `change`.
  void RemoveFrom(size_t change);
  /// Removes all keys and returns them in key order. Equal keys are in the order of their changes.
  std::vector<Slot> TakeSorted();

 private:
  /// These limit the duration of a sort, and the cost that each search of the write set pays.
  static constexpr size_t kMaxKeys = size_t{1} << 21;
  static constexpr size_t kMaxIndexes = 16;

  std::vector<Slot> slots_;
  std::vector<std::string_view> prefixes_;  // They point into keys. Empty if `slots_` is.
};

}  // namespace sixfold::txn
