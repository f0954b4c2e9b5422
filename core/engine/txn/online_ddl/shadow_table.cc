#include "core/engine/txn/online_ddl/shadow_table.h"

#include <algorithm>

#include "core/engine/txn/online_ddl/unfinished_keys.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/partitioned_table.h"
#include "core/engine/txn/table/volume_table_writer.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kShadowPartBytes = 4 << 20;

}  // namespace

ShadowTable::ShadowTable(const TransactionParts& owner, catalog::TablePtr table)
    : owner_(owner), table_(std::move(table)) {}

ShadowTable::~ShadowTable() = default;

VolumeTableWriter& ShadowTable::WriterFor(std::span<const types::Value> row) {
  if (transaction_ == nullptr) {
    transaction_ = VolumeTransaction::BeginHelper(owner_.context);
    transaction_->parts().metadata_locks.set_writes_hidden_table();
    transaction_->parts().views.NewestView();  // Includes the parts committed earlier.
    writers_.resize(std::max<size_t>(1, table_->stores.size()));
  }
  const bool whole = table_->stores.empty();
  const uint32_t store = whole ? 0 : RequireStoreOf(*table_, row);
  std::unique_ptr<VolumeTableWriter>& writer = writers_[store];
  if (writer == nullptr) {
    writer = std::make_unique<VolumeTableWriter>(transaction_->parts(),
                                                 whole ? table_ : table_->stores[store]);
    writer->set_foreign_key_checks(false);
  }
  return *writer;
}

WriteResult ShadowTable::Insert(std::span<const types::Value> row, uint64_t row_id, Arena* arena) {
  row_id_max_ = std::max(row_id_max_, row_id);
  return WriterFor(row).InsertAs(row, row_id, arena);
}

void ShadowTable::Delete(std::span<const types::Value> row, uint64_t row_id, Arena* arena) {
  WriterFor(row).Delete(row, types::Value::Uint(row_id), arena);
}

bool ShadowTable::IsFull() const {
  return transaction_ != nullptr &&
         transaction_->parts().changes.permanent().bytes() >= kShadowPartBytes;
}

void ShadowTable::Commit() {
  if (transaction_ == nullptr) return;
  writers_.clear();
  CommitUnfinished(*transaction_);
  transaction_.reset();
  if (!table_->implicit_row_id) return;
  owner_.context.manager().RaiseSequence(SequenceKind::kRowId, table_->id.value(), row_id_max_);
  owner_.sequences.RecordHighest(SequenceKind::kRowId, table_->id.value(), row_id_max_);
}

void ShadowTable::ReleaseExpiredViews() {
  if (transaction_ != nullptr) transaction_->ReleaseExpiredViews();
}

}  // namespace sixfold::txn
