// information_schema.COLUMNS and COLUMN_STATISTICS.
#include "core/server/system_tables/information_schema/columns.h"

#include "core/base/bytes.h"
#include "core/engine/catalog/literal_default.h"
#include "core/engine/exec/statement.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/result_type.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using catalog::IndexDef;
using catalog::IndexKind;
using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr Column kColumns[] = {{"TABLE_CATALOG", Type::kText, 64, false},
                               {"TABLE_SCHEMA", Type::kText, 64, false},
                               {"TABLE_NAME", Type::kText, 64, false},
                               {"COLUMN_NAME", Type::kText, 64},
                               {"ORDINAL_POSITION", Type::kUint32, 0, false},
                               {"COLUMN_DEFAULT", Type::kLongText},
                               {"IS_NULLABLE", Type::kText, 3, false},
                               {"DATA_TYPE", Type::kLongText},
                               {"CHARACTER_MAXIMUM_LENGTH", Type::kInt},
                               {"CHARACTER_OCTET_LENGTH", Type::kInt},
                               {"NUMERIC_PRECISION", Type::kUint},
                               {"NUMERIC_SCALE", Type::kUint},
                               {"DATETIME_PRECISION", Type::kUint32},
                               {"CHARACTER_SET_NAME", Type::kText, 64},
                               {"COLLATION_NAME", Type::kText, 64},
                               {"COLUMN_TYPE", Type::kLongText, 0, false},
                               {"COLUMN_KEY", Type::kText, 3, false},
                               {"EXTRA", Type::kText, 256},
                               {"PRIVILEGES", Type::kText, 154},
                               {"COLUMN_COMMENT", Type::kLongText, 0, false},
                               {"GENERATION_EXPRESSION", Type::kLongText, 0, false},
                               {"SRS_ID", Type::kUint}};

std::string_view ColumnKey(const TableDef& table, uint32_t ordinal) {
  std::string_view key;
  for (const IndexDef& index : table.indexes) {
    if (table.implicit_row_id && &index == &table.indexes[0]) continue;
    for (size_t part = 0; part < index.parts.size(); ++part) {
      if (index.parts[part].column != ordinal) continue;
      if (index.kind == IndexKind::kPrimary) return "PRI";
      if (part != 0) continue;
      if (index.kind == IndexKind::kUnique && index.parts.size() == 1) {
        // A unique key over NOT NULL columns stands in for a missing primary key.
        if (&index == &table.indexes[0]) return "PRI";
        key = "UNI";
      } else if (key.empty()) {
        key = "MUL";
      }
    }
  }
  return key;
}

std::string ColumnExtra(const catalog::ColumnDef& column) {
  std::string extra;
  const auto add = [&extra](std::string_view word) {
    if (!extra.empty()) extra += ' ';
    extra += word;
  };
  if (column.auto_increment) add("auto_increment");
  if (column.default_expression) add("DEFAULT_GENERATED");
  if (column.on_update) add("on update " + *column.on_update);
  if (column.generated) add(column.generated_stored ? "STORED GENERATED" : "VIRTUAL GENERATED");
  if (column.invisible) add("INVISIBLE");
  return extra;
}

struct NumericShape {
  int precision = -1;
  int scale = -1;
};

NumericShape ShapeOf(const types::DataType& type) {
  using types::TypeId;
  switch (type.id) {
    case TypeId::kTinyInt:
      return {3, 0};
    case TypeId::kSmallInt:
      return {5, 0};
    case TypeId::kMediumInt:
      return {7, 0};
    case TypeId::kInt:
      return {10, 0};
    case TypeId::kBigInt:
      return {type.is_unsigned ? 20 : 19, 0};
    case TypeId::kFloat:
      return type.scale < 31 ? NumericShape{static_cast<int>(type.length), type.scale}
                             : NumericShape{12, -1};
    case TypeId::kDouble:
      return type.scale < 31 ? NumericShape{static_cast<int>(type.length), type.scale}
                             : NumericShape{22, -1};
    case TypeId::kDecimal:
      return {type.precision, type.scale};
    case TypeId::kBit:
      return {static_cast<int>(type.length), -1};
    default:
      return {};
  }
}

/// Returns the session's privileges on the column, in the format of COLUMNS.PRIVILEGES. An empty
/// string means that the session cannot see the column.
std::string ColumnPrivileges(Session& session, std::string_view schema, std::string_view table,
                             std::string_view column) {
  using enum catalog::Privilege;
  if (IsVirtualSchema(schema)) return "select";
  const BoundAccount& bound = session.server().accounts().Bound(session);
  std::string names;
  for (const catalog::Privilege privilege : {kSelect, kInsert, kUpdate, kReferences}) {
    if (!bound.set->Has(bound.account, bound.active_roles, privilege, schema, table, column))
      continue;
    if (!names.empty()) names += ',';
    names += LowerName(catalog::PrivilegeName(privilege));
  }
  return names;
}

/// Returns the column's literal default. MySQL shows a binary one in hexadecimal, up to its first
/// zero byte.
std::string LiteralDefaultText(const catalog::ColumnDef& column) {
  std::string text = catalog::DefaultAsDefined(column);
  const bool binary = column.type.IsString() &&
                      (column.type.collation == nullptr || column.type.collation->IsBinary());
  if (!binary || text.empty()) return text;
  return "0x" + ToUpperHex(text.substr(0, text.find('\0')));
}

void FillColumn(const TableDef& table, uint32_t ordinal, std::string_view privileges,
                VirtualRow& row) {
  const catalog::ColumnDef& column = table.columns[ordinal];
  row.Text("def").Text(table.schema).Text(table.name).Text(column.name).Uint(ordinal + 1);
  if (column.default_literal && !types::IsLargeObject(column.type)) {
    row.Text(LiteralDefaultText(column));
  } else if (column.default_expression) {
    row.Text(ExpressionText(*column.default_expression));
  } else {
    row.Null();
  }
  row.Text(column.type.nullable ? "YES" : "NO").Text(types::DataTypeName(column.type));
  FillTypeColumns(column.type, row);
  row.Text(types::ColumnTypeText(column.type)).Text(ColumnKey(table, ordinal));
  row.Text(ColumnExtra(column)).Text(privileges).Text(column.comment);
  row.Text(ExpressionText(column.generated.value_or("")));
  const std::optional<uint32_t> srid =
      column.type.id == types::TypeId::kGeometry ? geometry::SridOf(column.type) : std::nullopt;
  srid ? row.Uint(*srid) : row.Null();
  row.Send();
}

void FillViewColumn(const catalog::ViewDef& view, const plan::ResultColumn& column, size_t position,
                    std::string_view privileges, VirtualRow& row) {
  const types::DataType type = plan::TypeToStore(column);
  row.Text("def").Text(view.schema).Text(view.name).Text(column.name).Uint(position);
  row.Null().Text(type.nullable ? "YES" : "NO").Text(types::DataTypeName(type));
  FillTypeColumns(type, row);
  row.Text(types::ColumnTypeText(type)).Text("").Text("");
  row.Text(privileges).Text("").Text("").Null();
  row.Send();
}

void FillColumns(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const NameFilter schema = hints.Names("TABLE_SCHEMA");
  const NameFilter name = hints.Names("TABLE_NAME");
  const std::string_view wanted = hints.Get("COLUMN_NAME");
  ForEachTable(session, schema, name, [&](const TableDef& table, bool) {
    for (uint32_t i = HidesGeneratedKey(session, table) ? 1 : 0; i < table.columns.size(); ++i) {
      if (table.columns[i].hidden) continue;
      if (!wanted.empty() && !EqualNames(wanted, table.columns[i].name)) continue;
      const std::string privileges =
          ColumnPrivileges(session, table.schema, table.name, table.columns[i].name);
      if (table.temporary || !privileges.empty()) FillColumn(table, i, privileges, row);
    }
  });
  ForEachView(session, schema, name, [&](const catalog::ViewDef& view) {
    size_t position = 0;
    for (const plan::ResultColumn& column : ViewColumns(session, view)) {
      ++position;
      if (!wanted.empty() && !EqualNames(wanted, column.name)) continue;
      const std::string privileges = ColumnPrivileges(session, view.schema, view.name, column.name);
      if (!privileges.empty()) FillViewColumn(view, column, position, privileges, row);
    }
  });
}

constexpr Column kColumnStatistics[] = {
    {"SCHEMA_NAME"}, {"TABLE_NAME"}, {"COLUMN_NAME"}, {"HISTOGRAM", Type::kLongText}};

void FillColumnStatistics(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Names("SCHEMA_NAME"), hints.Names("TABLE_NAME"),
               [&](const TableDef& table, bool is_virtual) {
                 for (const catalog::ColumnDef& column : table.columns) {
                   if (is_virtual) return;
                   const auto histogram = CatalogOf(session).Histogram(table, column);
                   if (histogram == nullptr) continue;
                   row.Text(table.schema).Text(table.name).Text(column.name);
                   row.Text(histogram->ToJson()).Send();
                 }
               });
}

constexpr VirtualTableSpec kColumnTables[] = {
    {kInformationSchema, "COLUMNS", kColumns, FillColumns},
    {kInformationSchema, "COLUMN_STATISTICS", kColumnStatistics, FillColumnStatistics},
};

}  // namespace

std::string ExpressionText(std::string_view expression) {
  std::string text;
  for (const char c : expression) {
    if (c == '\'' || c == '\\') text.push_back('\\');
    text.push_back(c);
  }
  return text;
}

std::vector<plan::ResultColumn> ViewColumns(Session& session, const catalog::ViewDef& view) {
  std::vector<plan::ResultColumn> columns;
  try {
    WithPlan(session, QueryOver(view.schema, view.name),
             [&columns](const exec::PreparedStatement& plan) {
               columns.assign(plan.columns().begin(), plan.columns().end());
             });
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    if (error.code() == ErrorCode::kViewInvalid)
      session.diagnostics().Add(types::Severity::kWarning, error);
  }
  return columns;
}

void FillTypeColumns(const types::DataType& type, VirtualRow& row) {
  const uint64_t characters = types::CharacterMaximumLength(type);
  if (characters != 0 || type.IsString()) {  // CHAR(0) also has a length.
    row.Int(static_cast<int64_t>(characters));
    row.Int(static_cast<int64_t>(types::CharacterOctetLength(type)));
  } else {
    row.Null().Null();
  }
  const NumericShape shape = ShapeOf(type);
  shape.precision >= 0 ? row.Uint(static_cast<uint64_t>(shape.precision)) : row.Null();
  shape.scale >= 0 ? row.Uint(static_cast<uint64_t>(shape.scale)) : row.Null();
  const bool has_fraction = type.IsTemporal() && type.id != types::TypeId::kDate;
  has_fraction ? row.Uint(type.scale) : row.Null();
  const bool is_text =
      type.IsString() || type.id == types::TypeId::kEnum || type.id == types::TypeId::kSet;
  if (is_text && type.collation != nullptr && !type.collation->IsBinary()) {
    row.Text(type.collation->charset->name).Text(type.collation->name);
  } else {
    row.Null().Null();
  }
}

std::span<const VirtualTableSpec> ColumnInformation() { return kColumnTables; }

}  // namespace sixfold::server
