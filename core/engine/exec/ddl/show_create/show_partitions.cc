#include "core/engine/exec/ddl/show_create/show_partitions.h"

#include "core/engine/exec/ddl/partition/partition_rules.h"
#include "core/engine/sql/printer.h"

namespace sixfold::exec {

using catalog::PartitionDef;
using catalog::PartitionFunction;
using catalog::Partitioning;
using catalog::PartitionMethod;
using catalog::PartitionStore;
using catalog::PartitionSyntax;
using catalog::TableDef;

namespace {

/// Returns the name, quoted only if necessary.
std::string PartitionName(std::string_view name) {
  if (!sql::NeedsQuotes(name)) return std::string(name);
  std::string quoted;
  sql::AppendIdentifier(&quoted, name);
  return quoted;
}

std::string Options(const TableDef& table, std::string_view comment,
                    const catalog::RowLimits& rows) {
  std::string text;
  if (rows.max_rows != 0) text += fmt::format(" MAX_ROWS = {}", rows.max_rows);
  if (rows.min_rows != 0) text += fmt::format(" MIN_ROWS = {}", rows.min_rows);
  if (!comment.empty()) {
    text += " COMMENT = ";
    sql::AppendString(&text, comment);
  }
  return text + " ENGINE = " + table.engine;
}

std::string FunctionClause(const TableDef& table, const PartitionFunction& function) {
  const std::string columns = PartitionExpressionText(table, function);
  std::string algorithm;
  if (function.method == PartitionMethod::kKey && function.key_algorithm == 1)
    algorithm = "/*!50611 ALGORITHM = 1 */ ";
  if (function.by_columns) {
    std::string bare;  // COLUMNS lists quote names only if necessary.
    for (const uint32_t column : function.columns)
      bare += (bare.empty() ? "" : ",") + PartitionName(table.columns[column].name);
    return fmt::format("{}  COLUMNS({})", PartitionMethodName(function.method), bare);
  }
  if (function.method == PartitionMethod::kKey) {
    std::string bare;
    for (const uint32_t column : function.columns) {
      if (!function.primary_key)
        bare += (bare.empty() ? "" : ",") + PartitionName(table.columns[column].name);
    }
    return fmt::format("{}KEY {}({})", function.linear ? "LINEAR " : "", algorithm, bare);
  }
  return fmt::format("{}{} ({})", function.linear ? "LINEAR " : "",
                     PartitionMethodName(function.method), columns);
}

std::string PartitionClause(const TableDef& table, const PartitionDef& partition) {
  const Partitioning& partitioning = table.partitioning;
  std::string text = "PARTITION " + PartitionName(partition.name);
  if (partitioning.by.method == PartitionMethod::kRange) {
    const std::string values = PartitionValuesText(partition, partitioning.by.method);
    const bool bare = !partitioning.by.by_columns && values == "MAXVALUE";
    text += bare ? " VALUES LESS THAN MAXVALUE" : fmt::format(" VALUES LESS THAN ({})", values);
  } else if (partitioning.by.method == PartitionMethod::kList) {
    text += fmt::format(" VALUES IN ({})", PartitionValuesText(partition, partitioning.by.method));
  }
  if (!partitioning.sub_listed) return text + Options(table, partition.comment, partition.rows);
  text += "\n (";
  for (const PartitionStore& store : partition.stores) {
    if (&store != &partition.stores.front()) text += ",\n  ";
    text += "SUBPARTITION " + PartitionName(store.name) + Options(table, store.comment, store.rows);
  }
  return text + ")";
}

}  // namespace

std::string PartitionMethodText(const PartitionFunction& function) {
  return fmt::format("{}{}{}", function.linear ? "LINEAR " : "",
                     PartitionMethodName(function.method), function.by_columns ? " COLUMNS" : "");
}

std::string PartitionExpressionText(const TableDef& table, const PartitionFunction& function) {
  if (!function.expression.empty()) return function.expression;
  std::string names;
  for (const uint32_t column : function.columns) {
    if (function.primary_key) break;
    if (!names.empty()) names += ',';
    sql::AppendIdentifier(&names, table.columns[column].name);
  }
  return names;
}

std::string PartitionValuesText(const PartitionDef& partition, PartitionMethod method) {
  std::string text;
  for (const catalog::PartitionValue& value : partition.values) {
    std::string tuple;
    for (const std::string& item : value.texts) tuple += (tuple.empty() ? "" : ",") + item;
    const bool in_list = method == PartitionMethod::kList && value.texts.size() > 1;
    if (!text.empty()) text += ',';
    text += in_list ? "(" + tuple + ")" : tuple;
  }
  return text;
}

std::string PartitioningText(const TableDef& table) {
  const Partitioning& partitioning = table.partitioning;
  std::string text =
      fmt::format("/*!{} PARTITION BY {}", partitioning.by.by_columns ? 50500 : 50100,
                  FunctionClause(table, partitioning.by));
  if (partitioning.sub_by.method != PartitionMethod::kNone) {
    text += "\nSUBPARTITION BY " + FunctionClause(table, partitioning.sub_by);
    if (!partitioning.sub_listed)
      text += fmt::format("\nSUBPARTITIONS {}", partitioning.stores_per_partition());
  }
  if (partitioning.given == PartitionSyntax::kOmitted) return text + " */";
  if (partitioning.given == PartitionSyntax::kByCount)
    return text + fmt::format("\nPARTITIONS {} */", partitioning.partitions.size());
  text += "\n(";
  for (const PartitionDef& partition : partitioning.partitions) {
    if (&partition != &partitioning.partitions.front()) text += ",\n ";
    text += PartitionClause(table, partition);
  }
  return text + ") */";
}

}  // namespace sixfold::exec
