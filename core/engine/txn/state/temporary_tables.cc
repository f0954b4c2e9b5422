#include "core/engine/txn/state/temporary_tables.h"

#include "core/engine/txn/encoding/keyspace.h"

namespace sixfold::txn {

catalog::TablePtr TemporaryTables::Find(std::string_view schema, std::string_view table) const {
  if (tables_.empty()) return nullptr;
  const auto it = tables_.find({std::string(schema), std::string(table)});
  return it == tables_.end() ? nullptr : it->second;
}

std::vector<catalog::TablePtr> TemporaryTables::All() const {
  std::vector<catalog::TablePtr> out;
  for (const auto& [name, table] : tables_) out.push_back(table);
  return out;
}

void TemporaryTables::Put(catalog::TablePtr table) {
  std::pair<std::string, std::string> name{table->schema, table->name};
  erased_.erase(table->id);
  tables_[std::move(name)] = std::move(table);
}

void TemporaryTables::Erase(std::string_view schema, std::string_view table) {
  const auto erased = tables_.extract({std::string(schema), std::string(table)});
  if (!erased.empty()) erased_.insert(erased.mapped()->id);
}

void TemporaryTables::Compact() {
  if (!erased_.empty()) {
    storage::CommitRequest request;
    for (const TableId table : std::exchange(erased_, {})) {
      request.dropped_prefixes.push_back(TablePrefix(table));
      auto_increment_.erase(table.value());
    }
    volume_.Commit(request, [](storage::CommitOutcome, Lsn) {});
  }
  volume_.DiscardOldVersions();
}

}  // namespace sixfold::txn
