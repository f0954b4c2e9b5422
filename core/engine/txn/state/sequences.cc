#include "core/engine/txn/state/sequences.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/txn/transaction_manager.h"

namespace sixfold::txn {

uint64_t Sequences::ReserveAutoIncrement(const catalog::TableDef& table, uint64_t count,
                                         uint64_t increment, uint64_t offset) {
  if (table.temporary) {
    uint64_t& taken = context_.temporary_tables()->AutoIncrement(table.id);
    taken = std::max(taken, table.initial_auto_increment - 1);
    return TakeAutoIncrementValues(&taken, count, increment, offset);
  }
  context_.RequireWritable();
  uint64_t last = 0;
  const uint64_t first = manager_.TakeAutoIncrement(table, count, increment, offset, &last);
  RecordHighest(SequenceKind::kAutoIncrement, table.id.value(), last);
  return first;
}

void Sequences::ReturnAutoIncrement(const catalog::TableDef& table, uint64_t from,
                                    uint64_t reserved_to) {
  if (table.temporary) {
    uint64_t& taken = context_.temporary_tables()->AutoIncrement(table.id);
    if (taken == reserved_to) taken = from - 1;
    return;
  }
  const uint64_t id = table.id.value();
  if (!manager_.LowerSequence(SequenceKind::kAutoIncrement, id, reserved_to, from - 1)) return;
  for (UsedSequence& used : used_) {
    if (used.kind == SequenceKind::kAutoIncrement && used.id == id) used.last = from - 1;
  }
}

void Sequences::AdvanceAutoIncrement(const catalog::TableDef& table, uint64_t value) {
  if (value < table.initial_auto_increment) return;  // the counter begins above it
  if (table.temporary) {
    uint64_t& taken = context_.temporary_tables()->AutoIncrement(table.id);
    taken = std::max(taken, value);
    return;
  }
  if (manager_.RaiseSequence(SequenceKind::kAutoIncrement, table.id.value(), value)) {
    RecordHighest(SequenceKind::kAutoIncrement, table.id.value(), value);
  }
}

uint64_t Sequences::NewRowId(const catalog::TableDef& table) {
  if (table.temporary) return context_.temporary_tables()->NewRowId();
  uint64_t last = 0;
  const uint64_t counter =
      (table.partitioned_table_id != TableId() ? table.partitioned_table_id : table.id).value();
  const uint64_t id = manager_.TakeNumbers(SequenceKind::kRowId, counter, 1, &last);
  RecordHighest(SequenceKind::kRowId, counter, last);
  return id;
}

uint64_t Sequences::NewBlobId() { return manager_.NewStoredId(); }

uint64_t Sequences::NewDefinitionId() {
  uint64_t last = 0;
  const uint64_t id = manager_.TakeNumbers(SequenceKind::kIds, 0, 1, &last);
  RecordHighest(SequenceKind::kIds, 0, last);
  return id;
}

void Sequences::RecordHighest(SequenceKind kind, uint64_t id, uint64_t last) {
  for (UsedSequence& used : used_) {
    if (used.kind != kind || used.id != id) continue;
    used.last = std::max(used.last, last);
    return;
  }
  used_.push_back({kind, id, last});
}

void Sequences::Collect(const WriteSet& changes, storage::CommitRequest* request,
                        std::vector<std::string>* bytes) const {
  CHECK_LE(bytes->size() + 2 * used_.size(), bytes->capacity());
  for (const UsedSequence& s : used_) {
    std::string key = SequenceKey(s.kind, s.id);
    // A DDL statement may have set the counter itself.
    if (const auto* entry = changes.Find(key); entry != nullptr && entry->newest != nullptr) {
      continue;
    }
    bytes->push_back(std::move(key));
    bytes->push_back(EncodeSequence(s.last));
    request->mutations.push_back(
        {storage::MutationKind::kMax, (*bytes)[bytes->size() - 2], bytes->back()});
  }
}

}  // namespace sixfold::txn
