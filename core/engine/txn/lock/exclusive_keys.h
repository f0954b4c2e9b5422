// ExclusiveKeys is a compact set of keys. The lock table uses one for the exclusive record locks
// that a large transaction holds in one index. A key takes a fraction of the memory and time of an
// ordinary record lock, and the whole set is freed without visiting its keys.
//
// A key that is removed keeps its memory until the set is destroyed.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "core/base/arena.h"
#include "core/engine/txn/key_tree.h"

namespace sixfold::txn {

class ExclusiveKeys {
 public:
  /// Adds `key`. Returns false if the set already contains it.
  bool Add(std::string_view key);
  /// Removes `key`, which the set must contain.
  void Remove(std::string_view key);
  bool Contains(std::string_view key) const;
  /// Returns the lowest key between `low` and `high`, both excluded. An empty `high` means no
  /// bound.
  std::optional<std::string_view> FirstBetween(std::string_view low, std::string_view high) const;

  size_t size() const { return size_; }
  /// Returns true if more keys have been removed than are left.
  bool is_mostly_removed() const { return tree_.size() > 2 * size_; }
  /// Calls `visit` with each key, in key order.
  template <typename Visit>
  void ForEach(Visit visit) const {
    tree_.AnyFrom({}, [&visit](const KeyTree::Item& item) {
      if (IsPresent(item)) visit(item.key);
      return false;
    });
  }

 private:
  struct Key : KeyTree::Item {
    bool present = true;
  };

  static bool IsPresent(const KeyTree::Item& item) { return static_cast<const Key&>(item).present; }

  Arena arena_;
  KeyTree tree_{arena_};
  size_t size_ = 0;
};

}  // namespace sixfold::txn
