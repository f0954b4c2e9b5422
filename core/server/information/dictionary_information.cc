// information_schema tables that say more about definitions: keywords, the …_EXTENSIONS, what views
// use, and InnoDB's own tables over them. Pages, files and pools do not exist here: where MySQL
// shows some, there is nothing, or what every table has.
#include "core/exec/statement.h"
#include "core/server/information/visible_tables.h"
#include "core/sql/keyword.h"
#include "core/sql/parser.h"
#include "core/txn/catalog_view.h"
#include "core/types/sql_error.h"

namespace sixfold::server {
namespace {

using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kDictionarySchema = "information_schema";

constexpr Column Name(std::string_view name) { return {name, Type::kText, 64, false}; }
constexpr Column Number(std::string_view name) { return {name, Type::kUint, 0, false}; }

constexpr Column kKeywords[] = {{"WORD", Type::kText, 128}, {"RESERVED", Type::kInt32}};

void FillKeywords(Session&, const VirtualHints&, VirtualRow& row) {
  for (const sql::KeywordInfo& keyword : sql::Keywords()) {
    if (keyword.text.empty()) continue;
    row.Text(keyword.text).Int(keyword.keyword_class == sql::KeywordClass::kReserved ? 1 : 0);
    row.Send();
  }
}

// ---- extensions ----

constexpr Column kSchemataExtensions[] = {
    Name("CATALOG_NAME"), Name("SCHEMA_NAME"), {"OPTIONS", Type::kText, 256}};

void FillSchemataExtensions(Session& session, const VirtualHints& hints, VirtualRow& row) {
  for (const std::string& schema : SchemaNames(session, hints.Get("SCHEMA_NAME"))) {
    const catalog::SchemaPtr found = CatalogOf(session).FindSchema(schema);
    row.Text("def")
        .Text(schema)
        .Text(found != nullptr && found->read_only ? "READ ONLY=1" : "")
        .Send();
  }
}

constexpr Column kTablesExtensions[] = {Name("TABLE_CATALOG"),
                                        Name("TABLE_SCHEMA"),
                                        Name("TABLE_NAME"),
                                        {"ENGINE_ATTRIBUTE", Type::kLongText},
                                        {"SECONDARY_ENGINE_ATTRIBUTE", Type::kLongText}};

void FillTablesExtensions(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Get("TABLE_SCHEMA"), hints.Get("TABLE_NAME"),
               [&row](const TableDef& table, bool) {
                 row.Text("def").Text(table.schema).Text(table.name);
                 row.Nulls(1).TextOrNull(table.secondary_engine_attribute).Send();
               });
}

constexpr Column kColumnsExtensions[] = {Name("TABLE_CATALOG"),
                                         Name("TABLE_SCHEMA"),
                                         Name("TABLE_NAME"),
                                         Name("COLUMN_NAME"),
                                         {"ENGINE_ATTRIBUTE", Type::kLongText},
                                         {"SECONDARY_ENGINE_ATTRIBUTE", Type::kLongText}};

void FillColumnsExtensions(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Get("TABLE_SCHEMA"), hints.Get("TABLE_NAME"),
               [&row](const TableDef& table, bool) {
                 for (const auto& column : table.columns) {
                   row.Text("def").Text(table.schema).Text(table.name).Text(column.name);
                   row.Nulls(1).TextOrNull(column.secondary_engine_attribute).Send();
                 }
               });
}

constexpr Column kConstraintsExtensions[] = {Name("CONSTRAINT_CATALOG"),
                                             Name("CONSTRAINT_SCHEMA"),
                                             Name("CONSTRAINT_NAME"),
                                             Name("TABLE_NAME"),
                                             {"ENGINE_ATTRIBUTE", Type::kLongText},
                                             {"SECONDARY_ENGINE_ATTRIBUTE", Type::kLongText}};

void FillConstraintsExtensions(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Get("CONSTRAINT_SCHEMA"), hints.Get("TABLE_NAME"),
               [&row](const TableDef& table, bool is_virtual) {
                 for (const auto& index : table.indexes) {
                   if (is_virtual) continue;
                   if (table.implicit_row_id && &index == &table.indexes[0]) continue;
                   row.Text("def").Text(table.schema).Text(index.name).Text(table.name);
                   row.Nulls(1).TextOrNull(index.secondary_engine_attribute).Send();
                 }
               });
}

// ---- what views use ----

constexpr Column kViewTableUsage[] = {Name("VIEW_CATALOG"), Name("VIEW_SCHEMA"),
                                      Name("VIEW_NAME"),    Name("TABLE_CATALOG"),
                                      Name("TABLE_SCHEMA"), Name("TABLE_NAME")};
constexpr Column kViewRoutineUsage[] = {Name("TABLE_CATALOG"),   Name("TABLE_SCHEMA"),
                                        Name("TABLE_NAME"),      Name("SPECIFIC_CATALOG"),
                                        Name("SPECIFIC_SCHEMA"), Name("SPECIFIC_NAME")};

/// The tables a view reads, those under other views too; none for one that is broken.
std::vector<std::pair<std::string, std::string>> TablesOfView(Session& session,
                                                              const catalog::ViewDef& view) {
  const std::string query = fmt::format("SELECT * FROM `{}`.`{}`", view.schema, view.name);
  std::vector<std::pair<std::string, std::string>> names;
  try {
    Arena arena;
    const sql::ParseResult parsed = sql::Parse(query, {}, &arena);
    const auto prepared = exec::Prepare(session, *parsed.statement, query);
    for (const auto& used : prepared->tables())
      if (!used.is_view) names.emplace_back(used.schema, used.table);
  } catch (const SqlError&) {
    return {};
  }
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

void FillViewTableUsage(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachView(session, hints.Get("VIEW_SCHEMA"), hints.Get("VIEW_NAME"),
              [&](const catalog::ViewDef& view) {
                for (const auto& [schema, table] : TablesOfView(session, view)) {
                  row.Text("def").Text(view.schema).Text(view.name);
                  row.Text("def").Text(schema).Text(table).Send();
                }
              });
}

// ---- InnoDB's tables over definitions ----

constexpr Column kInnodbTables[] = {Number("TABLE_ID"),
                                    {"NAME", Type::kText, 655, false},
                                    {"FLAG", Type::kInt32, 0, false},
                                    {"N_COLS", Type::kInt32, 0, false},
                                    {"SPACE", Type::kInt, 0, false},
                                    {"ROW_FORMAT", Type::kText, 12},
                                    {"ZIP_PAGE_SIZE", Type::kUint32, 0, false},
                                    {"SPACE_TYPE", Type::kText, 10},
                                    {"INSTANT_COLS", Type::kInt32, 0, false},
                                    {"TOTAL_ROW_VERSIONS", Type::kInt32, 0, false}};

/// MySQL counts three columns that nobody sees.
constexpr int64_t kHiddenColumns = 3;
constexpr int64_t kDynamicFlag = 33;

template <typename Visit>
void ForEachStored(Session& session, Visit visit) {
  ForEachTable(session, "", "", [&visit](const TableDef& table, bool is_virtual) {
    if (!is_virtual && !table.engine.empty()) visit(table);
  });
}

void FillInnodbTables(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&row](const TableDef& table) {
    row.Uint(table.id.value()).Text(table.schema + "/" + table.name).Int(kDynamicFlag);
    row.Int(static_cast<int64_t>(table.columns.size()) + kHiddenColumns);
    row.Int(static_cast<int64_t>(table.id.value())).Text("Dynamic").Uint(0).Text("Single");
    row.Int(0).Int(0).Send();
  });
}

constexpr Column kInnodbColumns[] = {Number("TABLE_ID"),
                                     {"NAME", Type::kText, 193, false},
                                     Number("POS"),
                                     {"MTYPE", Type::kInt32, 0, false},
                                     {"PRTYPE", Type::kInt32, 0, false},
                                     {"LEN", Type::kInt32, 0, false},
                                     {"HAS_DEFAULT", Type::kInt32, 0, false},
                                     {"DEFAULT_VALUE", Type::kLongText}};

void FillInnodbColumns(Session& session, const VirtualHints&, VirtualRow& row) {
  // InnoDB's codes: VARCHAR 1, CHAR 2, FIXBINARY 3, BINARY 4, BLOB 5, INT 6, FLOAT 9, DOUBLE 10.
  const auto code = [](const types::DataType& type) {
    if (type.id == types::TypeId::kDouble) return 10;
    if (type.id == types::TypeId::kFloat) return 9;
    if (!type.IsString()) return 6;
    return type.collation != nullptr && type.collation->IsBinary() ? 4 : 12;
  };
  ForEachStored(session, [&](const TableDef& table) {
    for (size_t i = 0; i < table.columns.size(); ++i) {
      const catalog::ColumnDef& column = table.columns[i];
      row.Uint(table.id.value()).Text(column.name).Uint(i).Int(code(column.type)).Int(0);
      row.Int(static_cast<int64_t>(column.type.length)).Int(0).Null().Send();
    }
  });
}

constexpr Column kInnodbIndexes[] = {Number("INDEX_ID"),
                                     {"NAME", Type::kText, 193, false},
                                     Number("TABLE_ID"),
                                     {"TYPE", Type::kInt32, 0, false},
                                     {"N_FIELDS", Type::kInt32, 0, false},
                                     {"PAGE_NO", Type::kInt32, 0, false},
                                     {"SPACE", Type::kInt32, 0, false},
                                     {"MERGE_THRESHOLD", Type::kInt32, 0, false}};

int64_t InnodbIndexType(const TableDef& table, const catalog::IndexDef& index) {
  if (&index == &table.indexes[0]) return table.implicit_row_id ? 1 : 3;
  if (index.is_fulltext()) return 32;
  if (index.kind == catalog::IndexKind::kSpatial) return 64;
  return index.unique() ? 2 : 0;
}

void FillInnodbIndexes(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&row](const TableDef& table) {
    for (const catalog::IndexDef& index : table.indexes) {
      const bool hidden = table.implicit_row_id && &index == &table.indexes[0];
      row.Uint(index.id.value()).Text(hidden ? "GEN_CLUST_INDEX" : index.name);
      row.Uint(table.id.value()).Int(InnodbIndexType(table, index));
      row.Int(static_cast<int64_t>(index.parts.size())).Int(0);
      row.Int(static_cast<int64_t>(table.id.value())).Int(50).Send();
    }
  });
}

constexpr Column kInnodbFields[] = {
    {"INDEX_ID", Type::kText, 256}, {"NAME", Type::kText, 64, false}, Number("POS")};

void FillInnodbFields(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&row](const TableDef& table) {
    for (const catalog::IndexDef& index : table.indexes) {
      for (size_t i = 0; i < index.parts.size(); ++i) {
        row.Text(std::to_string(index.id.value()));
        row.Text(table.columns[index.parts[i].column].name).Uint(i).Send();
      }
    }
  });
}

constexpr Column kInnodbForeign[] = {{"ID", Type::kText, 129},
                                     {"FOR_NAME", Type::kText, 129},
                                     {"REF_NAME", Type::kText, 129},
                                     {"N_COLS", Type::kInt, 0, false},
                                     Number("TYPE")};

void FillInnodbForeign(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&row](const TableDef& table) {
    for (const catalog::ForeignKeyDef& key : table.foreign_keys) {
      row.Text(table.schema + "/" + key.name).Text(table.schema + "/" + table.name);
      row.Text(key.parent_schema + "/" + key.parent_table);
      row.Int(static_cast<int64_t>(key.columns.size())).Uint(0).Send();
    }
  });
}

constexpr Column kInnodbForeignColumns[] = {{"ID", Type::kText, 129},
                                            {"FOR_COL_NAME", Type::kText, 64, false},
                                            {"REF_COL_NAME", Type::kText, 64, false},
                                            {"POS", Type::kUint32, 0, false}};

void FillInnodbForeignColumns(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&row](const TableDef& table) {
    for (const catalog::ForeignKeyDef& key : table.foreign_keys) {
      for (size_t i = 0; i < key.columns.size() && i < key.parent_columns.size(); ++i) {
        row.Text(table.schema + "/" + key.name).Text(table.columns[key.columns[i]].name);
        row.Text(key.parent_columns[i]).Uint(i + 1).Send();
      }
    }
  });
}

constexpr Column kInnodbTablestats[] = {Number("TABLE_ID"),
                                        {"NAME", Type::kText, 193, false},
                                        {"STATS_INITIALIZED", Type::kText, 193, false},
                                        Number("NUM_ROWS"),
                                        Number("CLUST_INDEX_SIZE"),
                                        Number("OTHER_INDEX_SIZE"),
                                        Number("MODIFIED_COUNTER"),
                                        Number("AUTOINC"),
                                        {"REF_COUNT", Type::kInt32, 0, false}};

void FillInnodbTablestats(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&](const TableDef& table) {
    row.Uint(table.id.value()).Text(table.schema + "/" + table.name).Text("Initialized");
    row.Uint(CatalogOf(session).EstimatedRows(table)).Uint(1).Uint(table.indexes.size() - 1);
    row.Uint(0).Uint(0).Int(0).Send();
  });
}

constexpr Column kInnodbVirtual[] = {
    Number("TABLE_ID"), {"POS", Type::kUint32}, {"BASE_POS", Type::kUint32}};
constexpr Column kInnodbTempTables[] = {Number("TABLE_ID"),
                                        {"NAME", Type::kText, 64},
                                        {"N_COLS", Type::kUint32, 0, false},
                                        {"SPACE", Type::kUint32, 0, false}};
constexpr Column kInnodbSessionTemp[] = {
    {"ID", Type::kUint32, 0, false},    {"SPACE", Type::kUint32, 0, false},
    {"PATH", Type::kText, 4001, false}, Number("SIZE"),
    {"STATE", Type::kText, 192, false}, {"PURPOSE", Type::kText, 192, false}};
constexpr Column kInnodbCachedIndexes[] = {
    {"SPACE_ID", Type::kUint32, 0, false}, Number("INDEX_ID"), Number("N_CACHED_PAGES")};
constexpr Column kInnodbFtWords[] = {{"WORD", Type::kText, 337, false},
                                     Number("FIRST_DOC_ID"),
                                     Number("LAST_DOC_ID"),
                                     Number("DOC_COUNT"),
                                     Number("DOC_ID"),
                                     Number("POSITION")};
constexpr Column kInnodbFtConfig[] = {{"KEY", Type::kText, 193, false},
                                      {"VALUE", Type::kText, 193, false}};
constexpr Column kInnodbFtStopword[] = {{"value", Type::kText, 18, false}};
constexpr Column kInnodbFtDeleted[] = {Number("DOC_ID")};

constexpr Column kResourceGroups[] = {Name("RESOURCE_GROUP_NAME"),
                                      {"RESOURCE_GROUP_TYPE", Type::kText, 6, false},
                                      {"RESOURCE_GROUP_ENABLED", Type::kInt32, 0, false},
                                      {"VCPU_IDS", Type::kLongText},
                                      {"THREAD_PRIORITY", Type::kInt32, 0, false}};

constexpr VirtualTableSpec kDictionaryTables[] = {
    {kDictionarySchema, "KEYWORDS", kKeywords, FillKeywords},
    {kDictionarySchema, "SCHEMATA_EXTENSIONS", kSchemataExtensions, FillSchemataExtensions},
    {kDictionarySchema, "TABLES_EXTENSIONS", kTablesExtensions, FillTablesExtensions},
    {kDictionarySchema, "COLUMNS_EXTENSIONS", kColumnsExtensions, FillColumnsExtensions},
    {kDictionarySchema, "TABLE_CONSTRAINTS_EXTENSIONS", kConstraintsExtensions,
     FillConstraintsExtensions},
    {kDictionarySchema, "VIEW_TABLE_USAGE", kViewTableUsage, FillViewTableUsage},
    {kDictionarySchema, "VIEW_ROUTINE_USAGE", kViewRoutineUsage, nullptr},
    {kDictionarySchema, "RESOURCE_GROUPS", kResourceGroups, nullptr},
    {kDictionarySchema, "INNODB_TABLES", kInnodbTables, FillInnodbTables},
    {kDictionarySchema, "INNODB_COLUMNS", kInnodbColumns, FillInnodbColumns},
    {kDictionarySchema, "INNODB_INDEXES", kInnodbIndexes, FillInnodbIndexes},
    {kDictionarySchema, "INNODB_FIELDS", kInnodbFields, FillInnodbFields},
    {kDictionarySchema, "INNODB_FOREIGN", kInnodbForeign, FillInnodbForeign},
    {kDictionarySchema, "INNODB_FOREIGN_COLS", kInnodbForeignColumns, FillInnodbForeignColumns},
    {kDictionarySchema, "INNODB_TABLESTATS", kInnodbTablestats, FillInnodbTablestats},
    {kDictionarySchema, "INNODB_VIRTUAL", kInnodbVirtual, nullptr},
    {kDictionarySchema, "INNODB_TEMP_TABLE_INFO", kInnodbTempTables, nullptr},
    {kDictionarySchema, "INNODB_SESSION_TEMP_TABLESPACES", kInnodbSessionTemp, nullptr},
    {kDictionarySchema, "INNODB_CACHED_INDEXES", kInnodbCachedIndexes, nullptr},
    {kDictionarySchema, "INNODB_FT_INDEX_TABLE", kInnodbFtWords, nullptr},
    {kDictionarySchema, "INNODB_FT_INDEX_CACHE", kInnodbFtWords, nullptr},
    {kDictionarySchema, "INNODB_FT_CONFIG", kInnodbFtConfig, nullptr},
    {kDictionarySchema, "INNODB_FT_DEFAULT_STOPWORD", kInnodbFtStopword, nullptr},
    {kDictionarySchema, "INNODB_FT_DELETED", kInnodbFtDeleted, nullptr},
    {kDictionarySchema, "INNODB_FT_BEING_DELETED", kInnodbFtDeleted, nullptr},
};

}  // namespace

std::span<const VirtualTableSpec> DictionaryInformation() { return kDictionaryTables; }

}  // namespace sixfold::server
