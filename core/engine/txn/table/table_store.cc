#include "core/engine/txn/table/table_store.h"

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/state/past_views.h"
#include "core/engine/txn/state/transaction_parts.h"

namespace sixfold::txn {

TableStore::TableStore(const TransactionParts& transaction, const catalog::TableDef& table)
    : statements_(transaction.statements),
      pending_(transaction.changes),
      views_(transaction.views),
      temporary_(table.temporary),
      changes_(temporary_ ? &transaction.changes.temporary() : &transaction.changes.permanent()) {
  if (!table.as_of) return;
  past_ = views_.Past().At(*table.as_of);
  changes_ = &past_->no_changes();
}

ViewSlot& TableStore::Snapshot() const {
  if (past_ != nullptr) return past_->slot();
  return temporary_ ? views_.TemporarySlot() : views_.Snapshot();
}

ViewSlot& TableStore::Latest() const {
  if (past_ != nullptr) return past_->slot();
  return temporary_ ? views_.TemporarySlot() : views_.latest();
}

storage::ReadView& TableStore::LatestView() const {
  if (past_ != nullptr) return past_->slot().Use();
  return temporary_ ? views_.TemporarySlot().Use() : views_.LatestView();
}

void TableStore::Put(std::string_view key, std::string_view value) const {
  if (!temporary_) return pending_.Put(key, value);
  changes_->Put(key, value, statements_.number());
}

void TableStore::Delete(std::string_view key) const {
  if (!temporary_) return pending_.Delete(key);
  changes_->Delete(key, statements_.number());
}

void TableStore::ChangeDeferred(const storage::Mutation& change) const {
  if (!temporary_) return pending_.ChangeDeferred(change);
  changes_->ChangeDeferred(change, statements_.number());
}

void TableStore::RecordChangedKey(std::string_view key) const {
  if (!temporary_) pending_.RecordChangedKey(key);
}

}  // namespace sixfold::txn
