// Implements the partition clauses of ALTER TABLE: changes to the list of partitions, partition
// maintenance, and EXCHANGE PARTITION.
#pragma once

#include <cstdint>
#include <vector>

#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/partition/partition_builder.h"
#include "core/engine/exec/result_sink.h"

namespace sixfold::exec {

/// The effect of a partitioning change on existing rows.
struct PartitionChange {
  bool rebuild = false;     // True if all rows must be redistributed.
  bool redefined = false;   // True for PARTITION BY and REMOVE PARTITIONING.
  bool drops_rows = false;  // True for DROP PARTITION and TRUNCATE PARTITION.
  /// The stores (partitions or subpartitions) whose rows move to new partitions, as ordinals in the
  /// old definition.
  std::vector<uint32_t> moved;
};

/// Returns true if AlterPartitions() handles the action.
bool ChangesPartitions(sql::AlterAction action);
/// Applies one partition item to `builder`, and records its effect on the rows of `table` in
/// `change`. Throws SqlError if the item is not valid for the table.
void AlterPartitions(SessionContext& session, const catalog::TableDef& table,
                     const sql::AlterItem& item, PartitionBuilder* builder,
                     PartitionChange* change);

/// Throws SqlError unless the table is partitioned and has all the partitions that `item` names.
void RequireNamedPartitions(const catalog::TableDef& table, const sql::AlterItem& item);

/// Swaps the rows of one partition with those of a nonpartitioned table, by copying both. Throws
/// ER_ROW_DOES_NOT_MATCH_PARTITION (1737) if validation is on and a row does not belong in the
/// partition.
StatementResult ExchangePartition(SessionContext& session, const catalog::TablePtr& table,
                                  const sql::AlterItem& item);

}  // namespace sixfold::exec
