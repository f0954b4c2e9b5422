#include "core/engine/txn/online_ddl/build_index.h"

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/encoding/duplicate_text.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/online_ddl/build_log.h"
#include "core/engine/txn/online_ddl/entry_loader.h"
#include "core/engine/txn/online_ddl/unfinished_keys.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/index_entry_builder.h"
#include "core/engine/txn/table/multi_entry_index.h"
#include "core/engine/txn/table/table_store.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// Iterates over the keys that start with a prefix, in a view that includes all acknowledged
/// commits. It periodically releases the LMDB read transaction.
class IndexWalk {
 public:
  IndexWalk(const TransactionParts& transaction, const catalog::TableDef& table, std::string prefix)
      : transaction_(transaction),
        table_(table),
        prefix_(std::move(prefix)),
        changes_(TableStore(transaction, table).changes()),
        view_(&Open()),
        cursor_(*view_, &changes_, kSeeAllStatements, prefix_, PrefixEnd(prefix_)) {}

  /// Moves to the first entry on the first call, and to the next entry on later calls. Returns
  /// false at the end.
  bool Next() {
    transaction_.context.CheckInterrupted();
    if (++steps_ == 1) {
      Seek(prefix_);
    } else {
      if (steps_ % kStepsPerClockCheck == 0) PauseExpiredViews();
      if (generation_ == Slot().generation()) {
        cursor_.Next();
      } else {
        Seek(key_);
        if (cursor_.Valid() && cursor_.key() == key_) cursor_.Next();
      }
    }
    if (cursor_.Valid()) key_ = cursor_.key();
    return cursor_.Valid();
  }
  /// Returns the current key, which is valid until the next call of Next().
  const std::string& key() const { return key_; }
  /// Returns the current value, which is valid until the view is released.
  std::string_view value() const { return cursor_.value(); }
  storage::ReadView& view() const { return *view_; }
  const WriteSet& changes() const { return changes_; }

 private:
  static constexpr size_t kStepsPerClockCheck = 256;

  ViewSlot& Slot() {
    return table_.temporary ? transaction_.views.TemporarySlot() : transaction_.views.latest();
  }
  storage::ReadView& Open() {
    return table_.temporary ? Slot().Use() : transaction_.views.NewestView();
  }
  void Seek(std::string_view target) {
    view_ = &Open();
    generation_ = Slot().generation();
    cursor_.SeekForward(target);
  }
  void PauseExpiredViews() {
    if (!table_.temporary) transaction_.views.PauseExpired();
  }

  const TransactionParts& transaction_;
  const catalog::TableDef& table_;
  const std::string prefix_;
  const WriteSet& changes_;
  storage::ReadView* view_;
  MergedCursor cursor_;
  uint64_t generation_ = 0;
  size_t steps_ = 0;
  std::string key_;
};

/// Builds the indexes of one table, or of one store of a partitioned table. Its BuildLog is open
/// for the lifetime of this object.
class StoreBuild {
 public:
  StoreBuild(const TransactionParts& transaction, IndexEntryBuilder entries, uint64_t log_bytes_max)
      : transaction_(transaction),
        log_(std::make_shared<BuildLog>(std::move(entries), log_bytes_max)),
        entries_(log_->entries()),
        table_(entries_.table()) {
    if (!table_.temporary) transaction_.context.manager().change_logs().Open(table_, log_);
  }
  ~StoreBuild() {
    if (!table_.temporary) transaction_.context.manager().change_logs().Close(table_.id);
  }
  StoreBuild(const StoreBuild&) = delete;
  StoreBuild& operator=(const StoreBuild&) = delete;

  void Fill() {
    EntryLoader loader(transaction_, table_);
    IndexWalk walk(transaction_, table_, IndexPrefix(table_.id, table_.indexes[0].id));
    IndexEntryBuilder::Buffers buffers;
    while (walk.Next()) {
      log_->RequireNoOverflow();
      entries_.ForEachKey(walk.view(), walk.changes(), walk.key(), walk.value(), &buffers,
                          [&](std::string_view key) { loader.Put(key, walk.key()); });
      loader.SubmitIfDue();
    }
    loader.Finish();
    for (const uint32_t i : entries_.indexes()) {
      if (table_.indexes[i].unique()) CheckUnique(table_.indexes[i]);
    }
  }

  /// Corrects the entries of the logged rows. Other transactions must no longer be able to change
  /// rows.
  void CatchUp() {
    EntryLoader loader(transaction_, table_);
    std::map<std::string, const catalog::IndexDef*> unique_values;
    for (auto& [clustered_key, outdated] : log_->Take()) {
      for (const std::string& key : CurrentKeys(clustered_key)) {
        outdated.erase(key);
        if (const catalog::IndexDef& index = IndexOf(key); index.unique())
          unique_values.emplace(ValuesOf(key, clustered_key), &index);
        loader.Put(key, clustered_key);
      }
      for (const std::string& key : outdated) loader.Delete(key);
      loader.SubmitIfDue();
    }
    loader.Finish();
    for (const auto& [values, index] : unique_values) CheckValues(*index, values);
  }

  void AddPrefixes(std::vector<std::string>* prefixes) const {
    for (const uint32_t i : entries_.indexes())
      prefixes->push_back(IndexPrefix(table_.id, table_.indexes[i].id));
  }

 private:
  static std::string_view ValuesOf(std::string_view key, std::string_view clustered_key) {
    return key.substr(0, key.size() - ClusteredSuffix(clustered_key).size());
  }

  const catalog::IndexDef& IndexOf(std::string_view key) const {
    const auto index = std::ranges::find_if(table_.indexes, [&](const catalog::IndexDef& one) {
      return key.starts_with(IndexPrefix(table_.id, one.id));
    });
    CHECK(index != table_.indexes.end());
    return *index;
  }

  /// Returns the keys of the row's current index entries, or none if the row no longer exists.
  std::vector<std::string> CurrentKeys(std::string_view clustered_key) {
    transaction_.context.CheckInterrupted();
    transaction_.views.PauseExpired();
    storage::ReadView& view = transaction_.views.NewestView();
    const WriteSet& changes = transaction_.changes.permanent();
    std::string_view stored;
    if (!MergedGet(view, &changes, kSeeAllStatements, clustered_key, &stored)) return {};
    return entries_.KeysOf(view, changes, clustered_key, stored);
  }

  /// Throws ER_DUP_ENTRY (1062) if more than one entry has these values.
  void CheckValues(const catalog::IndexDef& index, const std::string& values) {
    IndexWalk walk(transaction_, table_, values);
    CHECK(walk.Next());
    if (walk.Next()) ThrowDuplicate(index, walk, ClusteredKeyOf(table_, walk.key(), walk.value()));
  }

  /// Checks the index for duplicates, ignoring the entries of logged rows.
  void CheckUnique(const catalog::IndexDef& index) {
    IndexWalk walk(transaction_, table_, IndexPrefix(table_.id, index.id));
    std::string previous, previous_row;
    while (walk.Next()) {
      std::string row = ClusteredKeyOf(table_, walk.key(), walk.value());
      const std::string_view values = ValuesOf(walk.key(), row);
      if (values == previous) {
        if (log_->Has(row)) continue;
        if (!log_->Has(previous_row)) ThrowDuplicate(index, walk, row);
      }
      previous = values;
      previous_row = std::move(row);
    }
  }

  /// Throws ER_DUP_ENTRY (1062) for the row, unless one of its values in the index is NULL.
  void ThrowDuplicate(const catalog::IndexDef& index, const IndexWalk& walk,
                      std::string_view clustered_key) const {
    log_->RequireNoOverflow();
    std::string_view stored;
    CHECK(MergedGet(walk.view(), &walk.changes(), kSeeAllStatements, clustered_key, &stored));
    Arena arena;
    const auto row = entries_.Decode(walk.view(), walk.changes(), stored, &arena);
    if (HasNullIn(table_, index, row)) return;
    throw MakeError(ErrorCode::kDupEntry, DuplicateText(table_, index, row),
                    table_.name + "." + index.name);
  }

  const TransactionParts& transaction_;
  const std::shared_ptr<BuildLog> log_;
  const IndexEntryBuilder& entries_;
  const catalog::TableDef& table_;
};

}  // namespace

void BuildIndexEntries(const TransactionParts& transaction, const catalog::TablePtr& table,
                       std::span<const uint32_t> indexes, const BuildOptions& options) {
  std::vector<uint32_t> stored;
  for (const uint32_t i : indexes) {
    if (table->indexes.at(i).has_entries()) stored.push_back(i);
  }
  if (stored.empty()) return;
  std::deque<StoreBuild> builds;
  for (const catalog::TablePtr& store : catalog::PhysicalTables(table))
    builds.emplace_back(transaction, IndexEntryBuilder(store, stored), options.log_bytes_max);
  if (table->temporary) return builds.front().Fill();
  std::vector<std::string> prefixes;
  for (const StoreBuild& build : builds) build.AddPrefixes(&prefixes);
  UnfinishedKeys unfinished(transaction, *table, std::move(prefixes));
  transaction.metadata_locks.Downgrade(*table, options.lock);
  for (StoreBuild& build : builds) build.Fill();
  transaction.metadata_locks.UpgradeToExclusive(*table);
  for (StoreBuild& build : builds) build.CatchUp();
  unfinished.Finish();
}

}  // namespace sixfold::txn
