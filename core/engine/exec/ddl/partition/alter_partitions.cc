#include "core/engine/exec/ddl/partition/alter_partitions.h"

#include <algorithm>

#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/partition/partition_rules.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/bind/named_partitions.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using catalog::PartitionDef;
using catalog::Partitioning;
using catalog::PartitionMethod;
using catalog::TableDef;
using sql::AlterAction;

namespace {

bool IsHashOrKey(const Partitioning& partitioning) {
  return partitioning.by.method == PartitionMethod::kHash ||
         partitioning.by.method == PartitionMethod::kKey;
}

/// Returns the ordinals of the named partitions in ascending order. Throws
/// ER_DROP_PARTITION_NON_EXISTENT (1507) if a name is unknown or repeated.
std::vector<uint32_t> FindPartitions(const Partitioning& partitioning, const sql::AlterItem& item,
                                     std::string_view action) {
  std::vector<uint32_t> found;
  for (uint32_t p = 0; p < partitioning.partitions.size(); ++p) {
    const bool named = std::any_of(
        item.partitions.begin(), item.partitions.end(),
        [&](std::string_view name) { return EqualNames(partitioning.partitions[p].name, name); });
    if (named || item.all_partitions) found.push_back(p);
  }
  if (!item.all_partitions && found.size() != item.partitions.size())
    throw MakeError(ErrorCode::kDropPartitionNonExistent, std::string(action));
  return found;
}

void AddPartitions(SessionContext& session, const sql::AlterItem& item, PartitionBuilder* builder,
                   PartitionChange* change) {
  Partitioning& partitioning = builder->partitioning();
  if (IsHashOrKey(partitioning)) {
    const uint64_t count =
        std::max<uint64_t>(item.partition_count, item.partition_definitions.size());
    if (count == 0) throw MakeError(ErrorCode::kAddPartitionNoNewPartition);
    change->rebuild = true;
    if (item.partition_count != 0) return builder->AddDefaultPartitions(count);
  } else if (item.partition_definitions.empty()) {
    throw MakeError(ErrorCode::kPartitionsMustBeDefinedError,
                    std::string(PartitionMethodName(partitioning.by.method)));
  }
  for (PartitionDef& partition : builder->Build(session, item.partition_definitions)) {
    if (partition.stores.size() != partitioning.stores_per_partition())
      throw MakeError(ErrorCode::kAddPartitionSubpartError);
    partitioning.partitions.push_back(std::move(partition));
  }
}

void DropPartitions(const sql::AlterItem& item, Partitioning* partitioning) {
  if (IsHashOrKey(*partitioning)) throw MakeError(ErrorCode::kOnlyOnRangeListPartition, "DROP");
  const std::vector<uint32_t> dropped = FindPartitions(*partitioning, item, "DROP");
  if (dropped.size() == partitioning->partitions.size())
    throw MakeError(ErrorCode::kDropLastPartition);
  for (auto p = dropped.rbegin(); p != dropped.rend(); ++p)
    partitioning->partitions.erase(partitioning->partitions.begin() + *p);
}

/// Clears the ids of the truncated stores, so that they are replaced with new, empty ones.
void TruncatePartitions(const TableDef& table, const sql::AlterItem& item,
                        Partitioning* partitioning) {
  std::vector<uint32_t> stores;
  if (!item.all_partitions) stores = plan::StoresOf(table, item.partitions);
  for (uint32_t i = 0; i < partitioning->store_count(); ++i) {
    if (!item.all_partitions && !std::binary_search(stores.begin(), stores.end(), i)) continue;
    const uint32_t each = partitioning->stores_per_partition();
    partitioning->partitions[i / each].stores[i % each].id = TableId();
  }
}

void CoalescePartitions(const sql::AlterItem& item, Partitioning* partitioning,
                        PartitionChange* change) {
  if (!IsHashOrKey(*partitioning)) throw MakeError(ErrorCode::kCoalesceOnlyOnHashPartition);
  if (item.partition_count == 0) throw MakeError(ErrorCode::kCoalescePartitionNoPartition);
  if (item.partition_count >= partitioning->partitions.size())
    throw MakeError(ErrorCode::kDropLastPartition);
  partitioning->partitions.resize(partitioning->partitions.size() - item.partition_count);
  change->rebuild = true;
}

void ReorganizePartitions(SessionContext& session, const TableDef& table,
                          const sql::AlterItem& item, PartitionBuilder* builder,
                          PartitionChange* change) {
  Partitioning& partitioning = builder->partitioning();
  if (item.partitions.empty()) {
    if (!IsHashOrKey(partitioning)) throw MakeError(ErrorCode::kReorgNoParamError);
    return;
  }
  if (item.partitions.size() > partitioning.partitions.size())
    throw MakeError(ErrorCode::kReorgPartitionNotExist);
  const std::vector<uint32_t> old = FindPartitions(partitioning, item, "REORGANIZE");
  if (IsHashOrKey(partitioning) && old.size() != item.partition_definitions.size())
    throw MakeError(ErrorCode::kReorgHashOnlyOnSameNo);
  const bool range = partitioning.by.method == PartitionMethod::kRange;
  if (range && old.back() - old.front() + 1 != old.size())
    throw MakeError(ErrorCode::kConsecutiveReorgPartitions);
  std::vector<PartitionDef> created = builder->Build(session, item.partition_definitions);
  const bool last = old.back() + 1 == partitioning.partitions.size();
  const auto& old_bound = partitioning.partitions[old.back()].values;
  if (range && last) builder->SetMinimumEnd(old_bound[0]);
  if (range && !last) builder->SetExactEnd(created.back().name, old_bound[0]);
  for (const uint32_t p : old) {
    for (uint32_t i = 0; i < partitioning.stores_per_partition(); ++i)
      change->moved.push_back(p * table.partitioning.stores_per_partition() + i);
  }
  const auto at = old.front();
  for (auto p = old.rbegin(); p != old.rend(); ++p)
    partitioning.partitions.erase(partitioning.partitions.begin() + *p);
  partitioning.partitions.insert(partitioning.partitions.begin() + at,
                                 std::make_move_iterator(created.begin()),
                                 std::make_move_iterator(created.end()));
}

/// Returns true if the tables have the same columns and indexes, ignoring ids, as EXCHANGE
/// PARTITION requires.
bool SameColumnsAndKeys(const TableDef& a, const TableDef& b) {
  const auto visible = [](const TableDef& table) {
    std::vector<const catalog::ColumnDef*> columns;
    for (const auto& column : table.columns) {
      if (!column.hidden) columns.push_back(&column);
    }
    return columns;
  };
  const auto columns_a = visible(a), columns_b = visible(b);
  if (columns_a.size() != columns_b.size() || a.indexes.size() != b.indexes.size()) return false;
  for (size_t i = 0; i < columns_a.size(); ++i) {
    const catalog::ColumnDef &x = *columns_a[i], &y = *columns_b[i];
    if (!EqualNames(x.name, y.name) || !SameStoredValues(x.type, y.type) ||
        !SameStoredValues(y.type, x.type) || x.type.nullable != y.type.nullable ||
        x.auto_increment != y.auto_increment || x.generated != y.generated ||
        x.generated_stored != y.generated_stored) {
      return false;
    }
  }
  for (size_t i = 0; i < a.indexes.size(); ++i) {
    const catalog::IndexDef &x = a.indexes[i], &y = b.indexes[i];
    if (x.kind != y.kind || !EqualNames(x.name, y.name) || x.parts.size() != y.parts.size())
      return false;
    for (size_t p = 0; p < x.parts.size(); ++p) {
      if (!EqualNames(a.columns[x.parts[p].column].name, b.columns[y.parts[p].column].name) ||
          x.parts[p].prefix_length != y.parts[p].prefix_length) {
        return false;
      }
    }
  }
  return true;
}

void CheckExchange(const TableDef& table, const TableDef& other) {
  if (other.partitioning.active())
    throw MakeError(ErrorCode::kPartitionExchangePartTable, other.name);
  if (other.engine != table.engine) throw MakeError(ErrorCode::kMixHandlerError);
  if (other.temporary) throw MakeError(ErrorCode::kPartitionExchangeTempTable, other.name);
  if (!other.foreign_keys.empty() || !other.referenced_by.empty())
    throw MakeError(ErrorCode::kPartitionExchangeForeignKey, other.name);
  const auto format = [](const TableDef& of) {
    return of.row_format.empty() ? "DYNAMIC" : of.row_format;
  };
  if (format(table) != format(other))
    throw MakeError(ErrorCode::kPartitionExchangeDifferentOption, "ROW_FORMAT");
  if (!SameColumnsAndKeys(table, other)) throw MakeError(ErrorCode::kTablesDifferentMetadata);
}

/// Copies rows for WITH VALIDATION. Throws ER_ROW_DOES_NOT_MATCH_PARTITION (1737) if a row does not
/// belong in `stores`.
void CopyMatchingRows(SessionContext& session, const catalog::TablePtr& from,
                      const catalog::TablePtr& to, std::span<const uint32_t> stores) {
  try {
    CopyRows(session, from, to, {.to_stores = stores, .by_name = true});
  } catch (const SqlError& error) {
    const bool elsewhere = error.code() == ErrorCode::kNoPartitionForGivenValue ||
                           error.code() == ErrorCode::kRowDoesNotMatchGivenPartitionSet;
    if (elsewhere) throw MakeError(ErrorCode::kRowDoesNotMatchPartition);
    throw;
  }
}

}  // namespace

bool ChangesPartitions(AlterAction action) {
  return action >= AlterAction::kPartitionBy && action <= AlterAction::kReorganizePartition;
}

void AlterPartitions(SessionContext& session, const TableDef& table, const sql::AlterItem& item,
                     PartitionBuilder* builder, PartitionChange* change) {
  if (item.action == AlterAction::kPartitionBy) {
    change->rebuild = change->redefined = true;
    return builder->Define(session, *item.partitioning);
  }
  Partitioning& partitioning = builder->partitioning();
  if (!partitioning.active()) throw MakeError(ErrorCode::kPartitionMgmtOnNonpartitioned);
  switch (item.action) {
    case AlterAction::kRemovePartitioning:
      change->rebuild = change->redefined = true;
      return builder->Remove();
    case AlterAction::kAddPartition:
      return AddPartitions(session, item, builder, change);
    case AlterAction::kDropPartition:
      change->drops_rows = true;
      return DropPartitions(item, &partitioning);
    case AlterAction::kTruncatePartition:
      change->drops_rows = true;
      return TruncatePartitions(table, item, &partitioning);
    case AlterAction::kCoalescePartition:
      return CoalescePartitions(item, &partitioning, change);
    default:
      return ReorganizePartitions(session, table, item, builder, change);
  }
}

void RequireNamedPartitions(const TableDef& table, const sql::AlterItem& item) {
  if (!table.partitioning.active()) throw MakeError(ErrorCode::kPartitionMgmtOnNonpartitioned);
  if (!item.all_partitions) FindPartitions(table.partitioning, item, item.new_name);
}

StatementResult ExchangePartition(SessionContext& session, const catalog::TablePtr& table,
                                  const sql::AlterItem& item) {
  const DdlName other_name = ResolveDdlName(session, item.table);
  txn::CatalogWriter& writer = session.transaction().catalog_writer();
  if (!table->partitioning.active()) throw MakeError(ErrorCode::kPartitionMgmtOnNonpartitioned);
  writer.LockTable(other_name.schema, other_name.table);
  const catalog::TablePtr other = RequireTable(session, other_name);
  CheckExchange(*table, *other);
  const std::vector<uint32_t> stores = plan::StoresOf(*table, item.partitions);
  if (stores.size() != 1) throw MakeError(ErrorCode::kPartitionInsteadOfSubpartition);

  // Both sides get new stores. The old ones are dropped when the new definitions are written.
  TableDef changed = *table;
  const uint32_t each = changed.partitioning.stores_per_partition();
  changed.partitioning.partitions[stores[0] / each].stores[stores[0] % each].id = TableId();
  const catalog::TablePtr partitioned = writer.PrepareStores(std::move(changed));
  if (item.flag) {
    CopyMatchingRows(session, other, partitioned, stores);
  } else {
    CopyRows(session, other, partitioned->stores[stores[0]], {.by_name = true});
  }
  TableDef swapped = *other;
  ResetIds(&swapped);
  swapped.name = fmt::format("#sql-{}", session.connection_id().value());
  const catalog::TablePtr created = writer.CreateTable(std::move(swapped));
  CopyRows(session, table, created, {.from_stores = stores, .by_name = true});
  // The incoming rows bring their counter along, and neither table's counter goes back.
  const uint64_t other_next = writer.PeekAutoIncrement(*other);
  const uint64_t table_next = std::max(writer.PeekAutoIncrement(*table), other_next);
  writer.SetAutoIncrement(*writer.ReplaceTable(*table, *partitioned), table_next);
  writer.DropTable(*other);
  TableDef named = *created;
  named.name = other->name;
  writer.SetAutoIncrement(*writer.ReplaceTable(*created, std::move(named)), other_next);
  return {.info = FormatError(ErrorCode::kInsertInfo, 0, 0, 0)};
}

}  // namespace sixfold::exec
