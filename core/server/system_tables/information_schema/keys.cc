// information_schema.STATISTICS and the tables that describe constraints.
#include "core/engine/types/names.h"
#include "core/server/system_tables/information_schema/columns.h"
#include "core/server/system_tables/size_estimates.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using catalog::IndexDef;
using catalog::IndexKind;
using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr Column kStatistics[] = {{"TABLE_CATALOG", Type::kText, 64, false},
                                  {"TABLE_SCHEMA", Type::kText, 64, false},
                                  {"TABLE_NAME", Type::kText, 64, false},
                                  {"NON_UNIQUE", Type::kInt32, 0, false},
                                  {"INDEX_SCHEMA", Type::kText, 64, false},
                                  {"INDEX_NAME", Type::kText, 64},
                                  {"SEQ_IN_INDEX", Type::kUint32, 0, false},
                                  {"COLUMN_NAME", Type::kText, 64},
                                  {"COLLATION", Type::kText, 1},
                                  {"CARDINALITY", Type::kInt},
                                  {"SUB_PART", Type::kInt},
                                  {"PACKED", Type::kText, 1},
                                  {"NULLABLE", Type::kText, 3, false},
                                  {"INDEX_TYPE", Type::kText, 11, false},
                                  {"COMMENT", Type::kText, 8, false},
                                  {"INDEX_COMMENT", Type::kText, 2048, false},
                                  {"IS_VISIBLE", Type::kText, 3, false},
                                  {"EXPRESSION", Type::kLongText}};

bool IsShownIndex(Session& session, const TableDef& table, const IndexDef& index) {
  return &index != &table.indexes[0] ||
         !(table.implicit_row_id || HidesGeneratedKey(session, table));
}

std::string_view IndexTypeText(const IndexDef& index) {
  if (index.is_fulltext()) return "FULLTEXT";
  if (index.is_spatial()) return "SPATIAL";
  return "BTREE";
}

/// The size of a SPATIAL index key: a bounding box of two corners with two coordinates each.
constexpr int64_t kBoxBytes = 4 * sizeof(double);

void FillStatistics(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(
      session, hints.Names("TABLE_SCHEMA"), hints.Names("TABLE_NAME"),
      [&](const TableDef& table, bool is_virtual) {
        if (is_virtual) return;
        const uint64_t rows =
            hints.Reads("CARDINALITY") ? CatalogOf(session).EstimatedRows(table) : 0;
        for (const IndexDef& index : table.indexes) {
          if (!IsShownIndex(session, table, index)) continue;
          for (size_t part = 0; part < index.parts.size(); ++part) {
            const catalog::KeyPart& key = index.parts[part];
            const catalog::ColumnDef& column = table.columns[key.column];
            row.Text("def").Text(table.schema).Text(table.name).Int(index.unique() ? 0 : 1);
            row.Text(table.schema).Text(index.name).Uint(part + 1);
            column.hidden ? row.Null() : row.Text(column.name);
            index.stored() ? row.Text(key.descending ? "D" : "A") : row.Null();
            row.Int(static_cast<int64_t>(DistinctValues(session, table, index, part + 1, rows)));
            const int64_t prefix = index.is_spatial() ? kBoxBytes : key.prefix_length;
            prefix != 0 ? row.Int(prefix) : row.Null();
            row.Null().Text(column.type.nullable ? "YES" : "").Text(IndexTypeText(index)).Text("");
            row.Text(index.comment).Text(index.visible ? "YES" : "NO");
            column.hidden ? row.Text(ExpressionText(*column.generated)) : row.Null();
            row.Send();
          }
        }
      });
}

constexpr Column kKeyColumnUsage[] = {{"CONSTRAINT_CATALOG", Type::kText, 64, false},
                                      {"CONSTRAINT_SCHEMA", Type::kText, 64, false},
                                      {"CONSTRAINT_NAME", Type::kText, 64},
                                      {"TABLE_CATALOG", Type::kText, 64, false},
                                      {"TABLE_SCHEMA", Type::kText, 64, false},
                                      {"TABLE_NAME", Type::kText, 64, false},
                                      {"COLUMN_NAME", Type::kText, 64},
                                      {"ORDINAL_POSITION", Type::kUint32, 0, false},
                                      {"POSITION_IN_UNIQUE_CONSTRAINT", Type::kUint32},
                                      {"REFERENCED_TABLE_SCHEMA", Type::kText, 64},
                                      {"REFERENCED_TABLE_NAME", Type::kText, 64},
                                      {"REFERENCED_COLUMN_NAME", Type::kText, 64}};

void FillKeyColumnsOf(Session& session, const TableDef& table, VirtualRow& row) {
  // Begins a row. Returns false, and begins no row, if the column is not visible.
  const auto begin = [&](std::string_view constraint, uint32_t ordinal, size_t position) {
    const catalog::ColumnDef& column = table.columns[ordinal];
    if (column.hidden ||
        !session.server().accounts().CanSeeColumn(session, table.schema, table.name, column.name))
      return false;
    row.Text("def").Text(table.schema).Text(constraint).Text("def");
    row.Text(table.schema).Text(table.name).Text(column.name).Uint(position);
    return true;
  };
  for (const IndexDef& index : table.indexes) {
    if (!index.unique() || !IsShownIndex(session, table, index)) continue;
    for (size_t part = 0; part < index.parts.size(); ++part) {
      if (begin(index.name, index.parts[part].column, part + 1)) row.Nulls(4).Send();
    }
  }
  for (const catalog::ForeignKeyDef& key : table.foreign_keys) {
    for (size_t i = 0; i < key.columns.size(); ++i) {
      if (!begin(key.name, key.columns[i], i + 1)) continue;
      row.Uint(i + 1).Text(key.parent_schema).Text(key.parent_table);
      row.Text(i < key.parent_columns.size() ? key.parent_columns[i] : "").Send();
    }
  }
}

void FillKeyColumnUsage(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const NameFilter schema = hints.Names("TABLE_SCHEMA", "CONSTRAINT_SCHEMA");
  ForEachTable(session, schema, hints.Names("TABLE_NAME"),
               [&](const TableDef& table, bool is_virtual) {
                 if (!is_virtual) FillKeyColumnsOf(session, table, row);
               });
}

constexpr Column kTableConstraints[] = {{"CONSTRAINT_CATALOG", Type::kText, 64, false},
                                        {"CONSTRAINT_SCHEMA", Type::kText, 64, false},
                                        {"CONSTRAINT_NAME", Type::kText, 64},
                                        {"TABLE_SCHEMA", Type::kText, 64, false},
                                        {"TABLE_NAME", Type::kText, 64, false},
                                        {"CONSTRAINT_TYPE", Type::kText, 11, false},
                                        {"ENFORCED", Type::kText, 3, false}};

void FillTableConstraints(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const NameFilter schema = hints.Names("TABLE_SCHEMA", "CONSTRAINT_SCHEMA");
  ForEachTable(
      session, schema, hints.Names("TABLE_NAME"), [&](const TableDef& table, bool is_virtual) {
        if (is_virtual) return;
        const auto add = [&](std::string_view name, std::string_view type, bool enforced) {
          row.Text("def").Text(table.schema).Text(name).Text(table.schema).Text(table.name);
          row.Text(type).Text(enforced ? "YES" : "NO").Send();
        };
        for (const IndexDef& index : table.indexes) {
          if (!index.unique() || !IsShownIndex(session, table, index)) continue;
          add(index.name, index.kind == IndexKind::kPrimary ? "PRIMARY KEY" : "UNIQUE", true);
        }
        for (const auto& key : table.foreign_keys) add(key.name, "FOREIGN KEY", true);
        for (const auto& check : table.checks) add(check.name, "CHECK", check.enforced);
      });
}

constexpr Column kCheckConstraints[] = {{"CONSTRAINT_CATALOG", Type::kText, 64, false},
                                        {"CONSTRAINT_SCHEMA", Type::kText, 64, false},
                                        {"CONSTRAINT_NAME", Type::kText, 64, false},
                                        {"CHECK_CLAUSE", Type::kLongText, 0, false}};

void FillCheckConstraints(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Names("CONSTRAINT_SCHEMA"), {}, [&](const TableDef& table, bool) {
    for (const auto& check : table.checks) {
      row.Text("def")
          .Text(table.schema)
          .Text(check.name)
          .Text(ExpressionText(check.expression))
          .Send();
    }
  });
}

constexpr Column kReferentialConstraints[] = {{"CONSTRAINT_CATALOG", Type::kText, 64, false},
                                              {"CONSTRAINT_SCHEMA", Type::kText, 64, false},
                                              {"CONSTRAINT_NAME", Type::kText, 64},
                                              {"UNIQUE_CONSTRAINT_CATALOG", Type::kText, 64, false},
                                              {"UNIQUE_CONSTRAINT_SCHEMA", Type::kText, 64, false},
                                              {"UNIQUE_CONSTRAINT_NAME", Type::kText, 64},
                                              {"MATCH_OPTION", Type::kText, 7, false},
                                              {"UPDATE_RULE", Type::kText, 11, false},
                                              {"DELETE_RULE", Type::kText, 11, false},
                                              {"TABLE_NAME", Type::kText, 64, false},
                                              {"REFERENCED_TABLE_NAME", Type::kText, 64, false}};

std::string_view ActionText(catalog::ReferentialAction action) {
  switch (action) {
    case catalog::ReferentialAction::kNoAction:
      return "NO ACTION";
    case catalog::ReferentialAction::kRestrict:
      return "RESTRICT";
    case catalog::ReferentialAction::kCascade:
      return "CASCADE";
    case catalog::ReferentialAction::kSetNull:
      return "SET NULL";
    case catalog::ReferentialAction::kSetDefault:
      return "SET DEFAULT";
  }
  return "";
}

std::string ReferencedKey(Session& session, const catalog::ForeignKeyDef& key) {
  const catalog::TablePtr parent =
      CatalogOf(session).FindPermanentTable(key.parent_schema, key.parent_table);
  if (parent == nullptr) return "";
  for (const IndexDef& index : parent->indexes) {
    if (!index.unique() || index.parts.size() < key.parent_columns.size()) continue;
    bool same = true;
    for (size_t i = 0; i < key.parent_columns.size(); ++i) {
      same = same && EqualNames(parent->columns[index.parts[i].column].name, key.parent_columns[i]);
    }
    if (same) return index.name;
  }
  return "";
}

void FillReferentialConstraints(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(
      session, hints.Names("CONSTRAINT_SCHEMA"), hints.Names("TABLE_NAME"),
      [&](const TableDef& table, bool) {
        for (const auto& key : table.foreign_keys) {
          row.Text("def").Text(table.schema).Text(key.name).Text("def");
          row.Text(key.parent_schema).TextOrNull(ReferencedKey(session, key)).Text("NONE");
          row.Text(ActionText(key.on_update)).Text(ActionText(key.on_delete)).Text(table.name);
          row.Text(key.parent_table).Send();
        }
      });
}

constexpr VirtualTableSpec kKeyTables[] = {
    {kInformationSchema, "STATISTICS", kStatistics, FillStatistics},
    {kInformationSchema, "KEY_COLUMN_USAGE", kKeyColumnUsage, FillKeyColumnUsage},
    {kInformationSchema, "TABLE_CONSTRAINTS", kTableConstraints, FillTableConstraints},
    {kInformationSchema, "CHECK_CONSTRAINTS", kCheckConstraints, FillCheckConstraints},
    {kInformationSchema, "REFERENTIAL_CONSTRAINTS", kReferentialConstraints,
     FillReferentialConstraints},
};

}  // namespace

std::span<const VirtualTableSpec> KeyInformation() { return kKeyTables; }

}  // namespace sixfold::server
