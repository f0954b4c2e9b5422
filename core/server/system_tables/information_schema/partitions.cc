// information_schema.PARTITIONS. It has one row for each partition or subpartition, and one for
// each table that is not partitioned.
#include "core/engine/exec/ddl/show_create/show_partitions.h"
#include "core/server/system_tables/size_estimates.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using catalog::PartitionFunction;
using catalog::PartitionMethod;
using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

void SendRows(Session& session, const TableDef& rows_of, std::string_view comment,
              const VirtualHints& hints, VirtualRow& row) {
  AppendSizes(session, rows_of, hints, row);
  row.Datetime(LocalDatetime(session, rows_of.create_time_s)).Nulls(3);
  row.Text(comment).Text("").Null().Send();
}

void FillPartitionsOf(Session& session, const TableDef& table, const VirtualHints& hints,
                      VirtualRow& row) {
  const catalog::Partitioning& partitioning = table.partitioning;
  if (!partitioning.active()) {
    row.Text("def").Text(table.schema).Text(table.name).Nulls(9);
    return SendRows(session, table, "", hints, row);
  }
  const bool sub = partitioning.sub_by.method != PartitionMethod::kNone;
  const uint32_t each = partitioning.stores_per_partition();
  for (uint32_t i = 0; i < partitioning.store_count(); ++i) {
    const catalog::PartitionDef& partition = partitioning.partitions[i / each];
    const catalog::PartitionStore& store = partitioning.store(i);
    row.Text("def").Text(table.schema).Text(table.name).Text(partition.name);
    sub ? row.Text(store.name) : row.Null();
    row.Uint(i / each + 1);
    sub ? row.Uint(i % each + 1) : row.Null();
    row.Text(exec::PartitionMethodText(partitioning.by));
    sub ? row.Text(exec::PartitionMethodText(partitioning.sub_by)) : row.Null();
    row.Text(exec::PartitionExpressionText(table, partitioning.by));
    sub ? row.Text(exec::PartitionExpressionText(table, partitioning.sub_by)) : row.Null();
    row.TextOrNull(exec::PartitionValuesText(partition, partitioning.by.method));
    SendRows(session, *table.stores[i], store.comment.empty() ? partition.comment : store.comment,
             hints, row);
  }
}

constexpr Column kPartitions[] = {{"TABLE_CATALOG", Type::kText, 64, false},
                                  {"TABLE_SCHEMA", Type::kText, 64, false},
                                  {"TABLE_NAME", Type::kText, 64, false},
                                  {"PARTITION_NAME", Type::kText, 64},
                                  {"SUBPARTITION_NAME", Type::kText, 64},
                                  {"PARTITION_ORDINAL_POSITION", Type::kUint32},
                                  {"SUBPARTITION_ORDINAL_POSITION", Type::kUint32},
                                  {"PARTITION_METHOD", Type::kText, 13},
                                  {"SUBPARTITION_METHOD", Type::kText, 13},
                                  {"PARTITION_EXPRESSION", Type::kText, 2048},
                                  {"SUBPARTITION_EXPRESSION", Type::kText, 2048},
                                  {"PARTITION_DESCRIPTION", Type::kLongText},
                                  {"TABLE_ROWS", Type::kUint},
                                  {"AVG_ROW_LENGTH", Type::kUint},
                                  {"DATA_LENGTH", Type::kUint},
                                  {"MAX_DATA_LENGTH", Type::kUint},
                                  {"INDEX_LENGTH", Type::kUint},
                                  {"DATA_FREE", Type::kUint},
                                  {"CREATE_TIME", Type::kDatetime},
                                  {"UPDATE_TIME", Type::kDatetime},
                                  {"CHECK_TIME", Type::kDatetime},
                                  {"CHECKSUM", Type::kInt},
                                  {"PARTITION_COMMENT", Type::kLongText},
                                  {"NODEGROUP", Type::kText, 256},
                                  {"TABLESPACE_NAME", Type::kText, 268}};

void FillPartitions(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Names("TABLE_SCHEMA"), hints.Names("TABLE_NAME"),
               [&](const TableDef& table, bool is_virtual) {
                 if (is_virtual) return;
                 FillPartitionsOf(session, table, hints, row);
               });
}

constexpr VirtualTableSpec kPartitionTables[] = {
    {kInformationSchema, "PARTITIONS", kPartitions, FillPartitions},
};

}  // namespace

std::span<const VirtualTableSpec> PartitionInformation() { return kPartitionTables; }

}  // namespace sixfold::server
