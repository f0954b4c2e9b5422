#include "core/engine/txn/lock/exclusive_keys.h"

#include <utility>

#include "core/base/check.h"

namespace sixfold::txn {

bool ExclusiveKeys::Add(std::string_view key) {
  const KeyTree::Position position = tree_.Find(key);
  if (!position.found) {
    Key* const added = arena_.New<Key>();
    added->key = arena_.Copy(key);
    tree_.Insert(position, added);
  } else if (std::exchange(static_cast<Key*>(position.lower_bound)->present, true)) {
    return false;
  }
  ++size_;
  return true;
}

void ExclusiveKeys::Remove(std::string_view key) {
  const KeyTree::Position position = tree_.Find(key);
  CHECK(position.found && IsPresent(*position.lower_bound));
  static_cast<Key*>(position.lower_bound)->present = false;
  --size_;
}

bool ExclusiveKeys::Contains(std::string_view key) const {
  const KeyTree::Position position = tree_.Find(key);
  return position.found && IsPresent(*position.lower_bound);
}

std::optional<std::string_view> ExclusiveKeys::FirstBetween(std::string_view low,
                                                            std::string_view high) const {
  std::optional<std::string_view> first;
  tree_.AnyFrom(low, [&](const KeyTree::Item& item) {
    if (!high.empty() && item.key >= high) return true;
    if (IsPresent(item) && item.key != low) first = item.key;
    return first.has_value();
  });
  return first;
}

}  // namespace sixfold::txn
