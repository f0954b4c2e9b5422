#include "core/engine/txn/state/pending_changes.h"

#include "core/base/check.h"
#include "core/engine/txn/freshness.h"

namespace sixfold::txn {
namespace {

/// More changed keys than this count as "everything", since nearly all slots would advance anyway.
constexpr size_t kMaxSlots = 100'000;

}  // namespace

void PendingChanges::Put(std::string_view key, std::string_view value) {
  permanent_.Put(key, value, statements_.number());
  RecordChangedKey(key);
}

void PendingChanges::Delete(std::string_view key) {
  permanent_.Delete(key, statements_.number());
  RecordChangedKey(key);
}

void PendingChanges::ChangeDeferred(const storage::Mutation& change) {
  permanent_.ChangeDeferred(change, statements_.number());
  RecordChangedKey(change.key);
}

void PendingChanges::DropPrefix(std::string_view prefix) {
  CHECK(!prefix.empty(), "an empty prefix would drop the whole volume");
  permanent_.DropPrefix(prefix);
}

void PendingChanges::RecordChangedKey(std::string_view key) {
  if (core_.everything_changed) return;
  core_.slots.push_back(Freshness::SlotOf(key));
  if (core_.slots.size() > kMaxSlots) {
    core_.everything_changed = true;
    core_.slots = {};
  }
}

void PendingChanges::Undo(ChangeMark mark) {
  permanent_.Undo(mark.permanent);
  temporary_.Undo(mark.temporary);
  binlog_.Undo(mark.binlog);
}

void PendingChanges::Clear() {
  permanent_.Clear();
  temporary_.Clear();
  binlog_.Undo(0);
}

void PendingChanges::AddPrecommittedPrefixes(const std::vector<std::string>& prefixes) {
  precommitted_prefixes_.insert(precommitted_prefixes_.end(), prefixes.begin(), prefixes.end());
}

}  // namespace sixfold::txn
