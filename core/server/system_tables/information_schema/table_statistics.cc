// mysql.innodb_table_stats and mysql.innodb_index_stats. They present the optimizer's statistics in
// MySQL's format, for the tables that are declared with ENGINE=InnoDB.
#include <algorithm>

#include "core/engine/types/names.h"
#include "core/server/system_tables/size_estimates.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using catalog::IndexDef;
using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

/// Calls `visit(table, store, name)` for each InnoDB table, or for each of its partitions if it is
/// partitioned. `name` has InnoDB's format, such as "t#p#p0#sp#p0sp1".
template <typename Visit>
void ForEachStore(Session& session, const VirtualHints& hints, Visit visit) {
  ForEachTable(
      session, hints.Names("database_name"), {}, [&](const TableDef& table, bool is_virtual) {
        if (is_virtual || !EqualNames(table.engine, "InnoDB") || IsVirtualSchema(table.schema))
          return;
        const catalog::Partitioning& partitioning = table.partitioning;
        if (!partitioning.active()) return visit(table, table, table.name);
        const bool sub = partitioning.sub_by.method != catalog::PartitionMethod::kNone;
        for (uint32_t i = 0; i < partitioning.store_count(); ++i) {
          const std::string& partition =
              partitioning.partitions[i / partitioning.stores_per_partition()].name;
          std::string name = table.name + "#p#" + LowerName(partition);
          if (sub) name += "#sp#" + LowerName(partitioning.store(i).name);
          visit(table, *table.stores[i], name);
        }
      });
}

constexpr Column kTableStats[] = {{"database_name", Type::kText, 64, false},
                                  {"table_name", Type::kText, 199, false},
                                  {"last_update", Type::kDatetime, 0, false},
                                  {"n_rows", Type::kUint, 0, false},
                                  {"clustered_index_size", Type::kUint, 0, false},
                                  {"sum_of_other_index_sizes", Type::kUint, 0, false}};

void FillTableStats(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachStore(
      session, hints, [&](const TableDef& table, const TableDef& store, const std::string& name) {
        const uint64_t rows = CatalogOf(session).EstimatedRows(store);
        row.Text(table.schema).Text(name).Datetime(LocalDatetime(session, table.create_time_s));
        row.Uint(rows)
            .Uint(IndexPages(session, store, 0))
            .Uint(SecondaryIndexPages(session, store))
            .Send();
      });
}

constexpr Column kIndexStats[] = {{"database_name", Type::kText, 64, false},
                                  {"table_name", Type::kText, 199, false},
                                  {"index_name", Type::kText, 64, false},
                                  {"last_update", Type::kDatetime, 0, false},
                                  {"stat_name", Type::kText, 64, false},
                                  {"stat_value", Type::kUint, 0, false},
                                  {"sample_size", Type::kUint},
                                  {"stat_description", Type::kText, 1024, false}};

/// Returns the columns that identify an index entry: the index's own columns, followed by those of
/// the primary key if the index is not unique.
std::vector<std::string> DistinctParts(const TableDef& table, const IndexDef& index) {
  std::vector<std::string> names;
  const auto add = [&](const IndexDef& from) {
    for (const catalog::KeyPart& part : from.parts) {
      const std::string& name = table.columns[part.column].name;
      if (!std::ranges::contains(names, name)) names.push_back(name);
    }
  };
  add(index);
  if (index.unique() && !index.parts.empty()) return names;
  if (!table.implicit_row_id) add(table.indexes[0]);
  if (table.implicit_row_id) names.emplace_back("DB_ROW_ID");
  return names;
}

void FillIndexStats(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachStore(
      session, hints, [&](const TableDef& table, const TableDef& store, const std::string& name) {
        const uint64_t rows = CatalogOf(session).EstimatedRows(store);
        const auto send = [&](const IndexDef& index, std::string_view stat, uint64_t value,
                              bool sampled, std::string_view about) {
          row.Text(table.schema)
              .Text(name)
              .Text(table.implicit_row_id && &index == &table.indexes[0]
                        ? std::string_view("GEN_CLUST_INDEX")
                        : std::string_view(index.name));
          row.Datetime(LocalDatetime(session, table.create_time_s)).Text(stat).Uint(value);
          sampled ? row.Uint(1) : row.Null();
          row.Text(about).Send();
        };
        for (const IndexDef& index : table.indexes) {
          if (!index.stored()) continue;
          const std::vector<std::string> names = DistinctParts(table, index);
          std::string columns;
          for (size_t part = 0; part < names.size(); ++part) {
            columns += (part == 0 ? "" : ",") + names[part];
            const double values = part < index.parts.size()
                                      ? DistinctValues(session, store, index, part + 1, rows)
                                      : static_cast<double>(rows);
            send(index, fmt::format("n_diff_pfx{:02}", part + 1), static_cast<uint64_t>(values),
                 true, columns);
          }
          const uint64_t pages =
              IndexPages(session, store, static_cast<uint32_t>(&index - table.indexes.data()));
          send(index, "n_leaf_pages", pages, false, "Number of leaf pages in the index");
          send(index, "size", pages, false, "Number of pages in the index");
        }
      });
}

constexpr VirtualTableSpec kTableStatistics[] = {
    {"mysql", "innodb_table_stats", kTableStats, FillTableStats},
    {"mysql", "innodb_index_stats", kIndexStats, FillIndexStats},
};

}  // namespace

std::span<const VirtualTableSpec> TableStatistics() { return kTableStatistics; }

}  // namespace sixfold::server
