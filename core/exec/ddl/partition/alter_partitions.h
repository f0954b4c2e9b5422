// ALTER TABLE … PARTITION: the changes of a table's list of partitions, its maintenance statements,
// and EXCHANGE.
#pragma once

#include <cstdint>
#include <vector>

#include "core/exec/ddl/ddl_internal.h"
#include "core/exec/ddl/partition/partition_draft.h"
#include "core/exec/result_sink.h"

namespace sixfold::exec {

/// What a change of partitions asks of the rows.
struct PartitionChange {
  bool rebuild = false;         // all have to find their place anew
  bool redefined = false;       // … by PARTITION BY or REMOVE PARTITIONING
  bool drops_rows = false;      // DROP and TRUNCATE PARTITION
  std::vector<uint32_t> moved;  // stores (of the old definition) whose rows go to new partitions
};

/// True for the items AlterPartitions() takes.
bool ChangesPartitions(sql::AlterAction action);
void AlterPartitions(SessionContext& session, const catalog::TableDef& table,
                     const sql::AlterItem& item, PartitionDraft* draft, PartitionChange* change);

/// ANALYZE, CHECK, OPTIMIZE and REPAIR PARTITION answer with rows; the others, with nothing to do,
/// with none.
StatementResult MaintainPartitions(const catalog::TableDef& table, const sql::AlterItem& item,
                                   ResultSink& sink);

/// Swaps the rows of one partition and of a table that is not partitioned.
StatementResult ExchangePartition(SessionContext& session, const catalog::TablePtr& table,
                                  const sql::AlterItem& item);

}  // namespace sixfold::exec
