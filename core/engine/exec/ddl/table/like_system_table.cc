#include "core/engine/exec/ddl/table/like_system_table.h"

#include <algorithm>

#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;

bool IsLogTable(const TableDef& table) {
  return table.schema == "mysql" && (table.name == "general_log" || table.name == "slow_log");
}

std::string_view EngineLike(const TableDef& source) {
  if (IsLogTable(source)) return "CSV";
  const auto large = [](const ColumnDef& column) { return types::IsLargeObject(column.type); };
  return std::ranges::any_of(source.columns, large) ? "InnoDB" : "MEMORY";
}

ColumnDef ColumnLike(const ColumnDef& source, const types::Collation* collation, bool defaults) {
  ColumnDef column;
  column.name = source.name;
  column.type = source.type;
  const bool is_text = column.type.IsString() && !column.type.collation->IsBinary();
  if (is_text) column.type.collation = collation;
  if (!defaults || column.type.nullable || types::IsLargeObject(column.type)) return column;
  if (is_text) column.default_literal = "";
  if (column.type.IsInteger()) column.default_literal = "0";
  return column;
}

}  // namespace

std::optional<TableDef> LikeSystemTable(SessionContext& session, const DdlName& source,
                                        const DdlName& name, bool temporary) {
  const plan::VirtualTables& tables = session.virtual_tables();
  if (tables.FindView(source.schema, source.table) != nullptr)
    throw MakeError(ErrorCode::kWrongObject, source.schema, source.table, "BASE TABLE");
  const plan::VirtualTable* found = tables.Find(source.schema, source.table);
  if (found == nullptr) return std::nullopt;
  const TableDef& like = *found->definition();
  if (found->is_view())
    throw MakeError(ErrorCode::kWrongObject, like.schema, like.name, "BASE TABLE");
  if (like.schema == "performance_schema") throw MakeError(ErrorCode::kWrongPerfschemaUsage);
  if (like.schema == "mysql" && !IsLogTable(like))
    throw MakeError(ErrorCode::kReservedTablespaceName, name.table, "mysql");
  TableBuilder builder(session, name.schema, name.table);
  TableDef& table = builder.table();
  table.temporary = temporary;
  table.engine = EngineLike(like);
  table.collation = types::FindCollation("utf8mb3_general_ci");
  for (const ColumnDef& column : like.columns)
    table.columns.push_back(ColumnLike(column, table.collation, !IsLogTable(like)));
  return builder.Finish();
}

}  // namespace sixfold::exec
