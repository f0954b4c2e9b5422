// The information_schema tables that add detail to the data dictionary: KEYWORDS, the *_EXTENSIONS
// tables, the view usage tables, RESOURCE_GROUPS and InnoDB's dictionary tables.
//
// Sixfold has no InnoDB pages, data files or buffer pool. Tables that describe them are empty, and
// columns that describe them have constant values.
#include <absl/cleanup/cleanup.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/versions/version_differences.h"
#include "core/engine/exec/statement.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/sql/keyword.h"
#include "core/engine/sql/lexer.h"
#include "core/engine/sql/parser.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/stopwords.h"
#include "core/server/programs/builtin_routines.h"
#include "core/server/system_tables/information_schema/columns.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kDictionarySchema = "information_schema";

constexpr Column Name(std::string_view name) { return {name, Type::kText, 64, false}; }
constexpr Column Number(std::string_view name) { return {name, Type::kUint, 0, false}; }

constexpr Column kKeywords[] = {{"WORD", Type::kText, 128}, {"RESERVED", Type::kInt32}};

void FillKeywords(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const sql::KeywordInfo& keyword : sql::Keywords()) {
    if (keyword.text.empty()) continue;
    const EngineVersion version = session.settings().engine_version();
    if (!ExistsIn(version, DifferenceKind::kReservedWord, keyword.text)) continue;
    const bool is_reserved = keyword.keyword_class == sql::KeywordClass::kReserved ||
                             IsReservedOnlyIn(version, keyword.text);
    row.Text(keyword.text).Int(is_reserved ? 1 : 0).Send();
  }
}

// ---- Extensions ----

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
  ForEachTable(session, hints.Names("TABLE_SCHEMA"), hints.Names("TABLE_NAME"),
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
  const NameFilter schema = hints.Names("TABLE_SCHEMA"), name = hints.Names("TABLE_NAME");
  const auto add = [&](const auto& owner, std::string_view column, std::string_view attribute) {
    if (!session.server().accounts().CanSeeColumn(session, owner.schema, owner.name, column))
      return;
    row.Text("def").Text(owner.schema).Text(owner.name).Text(column);
    row.Null().TextOrNull(attribute).Send();
  };
  ForEachTable(session, schema, name, [&](const TableDef& table, bool) {
    for (const catalog::ColumnDef& column : table.columns) {
      if (!column.hidden) add(table, column.name, column.secondary_engine_attribute);
    }
  });
  ForEachView(session, schema, name, [&](const catalog::ViewDef& view) {
    for (const plan::ResultColumn& column : ViewColumns(session, view)) add(view, column.name, "");
  });
}

constexpr Column kConstraintsExtensions[] = {Name("CONSTRAINT_CATALOG"),
                                             Name("CONSTRAINT_SCHEMA"),
                                             Name("CONSTRAINT_NAME"),
                                             Name("TABLE_NAME"),
                                             {"ENGINE_ATTRIBUTE", Type::kLongText},
                                             {"SECONDARY_ENGINE_ATTRIBUTE", Type::kLongText}};

void FillConstraintsExtensions(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachTable(session, hints.Names("CONSTRAINT_SCHEMA"), hints.Names("TABLE_NAME"),
               [&row](const TableDef& table, bool is_virtual) {
                 for (const auto& index : table.indexes) {
                   if (is_virtual) continue;
                   if (table.implicit_row_id && &index == &table.indexes[0]) continue;
                   row.Text("def").Text(table.schema).Text(index.name).Text(table.name);
                   row.Nulls(1).TextOrNull(index.secondary_engine_attribute).Send();
                 }
               });
}

// ---- Tables and routines used by views ----

constexpr Column kViewTableUsage[] = {Name("VIEW_CATALOG"), Name("VIEW_SCHEMA"),
                                      Name("VIEW_NAME"),    Name("TABLE_CATALOG"),
                                      Name("TABLE_SCHEMA"), Name("TABLE_NAME")};
constexpr Column kViewRoutineUsage[] = {Name("TABLE_CATALOG"),   Name("TABLE_SCHEMA"),
                                        Name("TABLE_NAME"),      Name("SPECIFIC_CATALOG"),
                                        Name("SPECIFIC_SCHEMA"), Name("SPECIFIC_NAME")};

using UsedNames = std::set<std::pair<std::string, std::string>>;  // Pairs of database and name.

/// Returns the tables and views that the view names directly, without those of nested views.
UsedNames TablesNamedBy(const catalog::ViewDef&, const exec::PreparedStatement& plan) {
  UsedNames names;
  for (const auto& used : plan.tables())
    if (!used.alias.empty()) names.emplace(used.schema, used.table);
  return names;
}

/// Returns the stored functions that the view calls directly. The plan also lists the functions of
/// nested views, so the result is limited to the names called in the view's own text.
UsedNames FunctionsNamedBy(const catalog::ViewDef& view, const exec::PreparedStatement& plan) {
  Arena arena;
  std::set<std::string> called;
  sql::Lexer lexer(view.select_text, /*sql_mode=*/0);
  for (sql::Token before, token = lexer.Next(); token.begin != token.end;
       before = std::exchange(token, lexer.Next())) {
    const bool is_name = before.type == sql::TokenType::kIdentifier ||
                         before.type == sql::TokenType::kQuotedIdentifier;
    if (is_name && token.type == sql::TokenType::kLeftParen)
      called.insert(LowerName(lexer.Value(before, &arena)));
  }
  UsedNames names;
  for (const auto& function : plan.StoredFunctions()) {
    if (called.contains(LowerName(function.second))) names.insert(function);
  }
  return names;
}

bool CanSeeUsedTable(Session& session, std::string_view schema, std::string_view name) {
  return session.server().accounts().CanSeeTable(session, schema, name);
}

bool CanSeeUsedFunction(Session& session, std::string_view schema, std::string_view name) {
  constexpr auto kFunction = catalog::RoutineType::kFunction;
  catalog::RoutinePtr function = CatalogOf(session).FindRoutine(schema, kFunction, name);
  if (function == nullptr) function = FindBuiltinRoutine(schema, kFunction, name);
  return function != nullptr && session.server().accounts().CanSeeRoutine(session, *function);
}

/// Sends a row for each visible object that a view uses. An invalid view produces no rows.
template <UsedNames (*kNamedBy)(const catalog::ViewDef&, const exec::PreparedStatement&),
          bool (*kCanSee)(Session&, std::string_view, std::string_view)>
void FillUsage(Session& session, const NameFilter& schema, const NameFilter& name,
               VirtualRow& row) {
  ForEachView(session, schema, name, [&](const catalog::ViewDef& view) {
    if (!session.server().accounts().CanSeeViewDefinition(session, view)) return;
    UsedNames names;
    try {
      std::string database = view.schema;
      session.settings().SwapSchema(&database);
      const absl::Cleanup restore_schema = [&] { session.settings().SwapSchema(&database); };
      // Plan with the view's privileges, because the current user may not be allowed to see all the
      // underlying objects.
      session.RunAs(
          view.security_invoker || view.version == 0 ? session.account() : view.definer, [&] {
            WithPlan(session, view.select_text,
                     [&](const exec::PreparedStatement& plan) { names = kNamedBy(view, plan); });
          });
    } catch (const SqlError& error) {
      if (!IsStatementError(error.code())) throw;
      return;
    }
    for (const auto& used : names) {
      if (!kCanSee(session, used.first, used.second)) continue;
      row.Text("def").Text(view.schema).Text(view.name);
      row.Text("def").Text(used.first).Text(used.second).Send();
    }
  });
}

void FillViewTableUsage(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillUsage<TablesNamedBy, CanSeeUsedTable>(session, hints.Names("VIEW_SCHEMA"),
                                            hints.Names("VIEW_NAME"), row);
}

void FillViewRoutineUsage(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillUsage<FunctionsNamedBy, CanSeeUsedFunction>(session, hints.Names("TABLE_SCHEMA"),
                                                  hints.Names("TABLE_NAME"), row);
}

// ---- InnoDB dictionary tables ----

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

/// N_COLS includes InnoDB's three hidden system columns.
constexpr int64_t kHiddenColumns = 3;
constexpr int64_t kDynamicFlag = 33;

template <typename Visit>
void ForEachStored(Session& session, Visit visit) {
  ForEachTable(session, {}, {}, [&visit](const TableDef& table, bool is_virtual) {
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

bool IsVirtualColumn(const catalog::ColumnDef& column) {
  return column.generated && !column.generated_stored;
}

/// Returns the value of the POS column. For a stored column, it is the position among the stored
/// columns. For a virtual column, the low 16 bits are the position among all columns, and the
/// higher bits are the position among the virtual columns, counted from 1.
uint64_t InnodbPosition(const TableDef& table, size_t ordinal) {
  const auto virtuals = static_cast<uint64_t>(
      std::ranges::count_if(std::span(table.columns).first(ordinal), IsVirtualColumn));
  return IsVirtualColumn(table.columns[ordinal]) ? (virtuals + 1) << 16 | ordinal
                                                 : ordinal - virtuals;
}

void FillInnodbColumns(Session& session, const VirtualHints&, VirtualRow& row) {
  // InnoDB's MTYPE codes are: BINARY 4, INT 6, FLOAT 9, DOUBLE 10 and VARMYSQL 12.
  const auto code = [](const types::DataType& type) {
    if (type.id == types::TypeId::kDouble) return 10;
    if (type.id == types::TypeId::kFloat) return 9;
    if (!type.IsString()) return 6;
    return type.collation != nullptr && type.collation->IsBinary() ? 4 : 12;
  };
  ForEachStored(session, [&](const TableDef& table) {
    for (size_t i = 0; i < table.columns.size(); ++i) {
      const catalog::ColumnDef& column = table.columns[i];
      row.Uint(table.id.value()).Text(column.name).Uint(InnodbPosition(table, i));
      row.Int(code(column.type)).Int(0);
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

/// Adds the ordinals of the columns that `expression` reads to `seen`, following virtual columns
/// recursively.
void AddColumnsRead(const TableDef& table, const sql::Expression& expression, Arena* arena,
                    std::set<size_t>* seen) {
  RequireStack();
  const auto add = [&](const sql::Expression& part) { AddColumnsRead(table, part, arena, seen); };
  plan::ForEachOperand(expression, add);
  const auto* name = sql::TryAs<sql::ColumnReference>(&expression);
  const int ordinal = name == nullptr ? -1 : table.ColumnOrdinal(name->column);
  if (ordinal < 0 || !seen->insert(static_cast<size_t>(ordinal)).second) return;
  const catalog::ColumnDef& column = table.columns[static_cast<size_t>(ordinal)];
  if (IsVirtualColumn(column)) add(*sql::ParseExpression(*column.generated, {}, arena));
}

void FillInnodbVirtual(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachStored(session, [&row](const TableDef& table) {
    for (size_t i = 0; i < table.columns.size(); ++i) {
      if (!IsVirtualColumn(table.columns[i])) continue;
      Arena arena;
      std::set<size_t> read;
      AddColumnsRead(table, *sql::ParseExpression(*table.columns[i].generated, {}, &arena), &arena,
                     &read);
      for (const size_t base : read) {
        if (IsVirtualColumn(table.columns[base])) continue;
        row.Uint(table.id.value()).Uint(InnodbPosition(table, i));
        row.Uint(InnodbPosition(table, base)).Send();
      }
    }
  });
}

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

void FillStopwords(Session&, const VirtualHints&, VirtualRow& row) {
  for (const std::string_view word : types::kStopwords) row.Text(word).Send();
}

constexpr Column kResourceGroups[] = {Name("RESOURCE_GROUP_NAME"),
                                      {"RESOURCE_GROUP_TYPE", Type::kText, 6, false},
                                      {"RESOURCE_GROUP_ENABLED", Type::kInt32, 0, false},
                                      {"VCPU_IDS", Type::kLongText},
                                      {"THREAD_PRIORITY", Type::kInt32, 0, false}};

/// Sends MySQL's two default resource groups, which have all CPUs and priority 0. No other groups
/// can be created.
void FillResourceGroups(Session&, const VirtualHints&, VirtualRow& row) {
  const std::string cpus = fmt::format("0-{}", ::sysconf(_SC_NPROCESSORS_ONLN) - 1);
  row.Text("USR_default").Text("USER").Int(1).Text(cpus).Int(0).Send();
  row.Text("SYS_default").Text("SYSTEM").Int(1).Text(cpus).Int(0).Send();
}

constexpr VirtualTableSpec kDictionaryTables[] = {
    {kDictionarySchema, "KEYWORDS", kKeywords, FillKeywords},
    {kDictionarySchema, "SCHEMATA_EXTENSIONS", kSchemataExtensions, FillSchemataExtensions},
    {kDictionarySchema, "TABLES_EXTENSIONS", kTablesExtensions, FillTablesExtensions},
    {kDictionarySchema, "COLUMNS_EXTENSIONS", kColumnsExtensions, FillColumnsExtensions},
    {kDictionarySchema, "TABLE_CONSTRAINTS_EXTENSIONS", kConstraintsExtensions,
     FillConstraintsExtensions},
    {kDictionarySchema, "VIEW_TABLE_USAGE", kViewTableUsage, FillViewTableUsage},
    {kDictionarySchema, "VIEW_ROUTINE_USAGE", kViewRoutineUsage, FillViewRoutineUsage},
    {kDictionarySchema, "RESOURCE_GROUPS", kResourceGroups, FillResourceGroups},
    {kDictionarySchema, "INNODB_TABLES", kInnodbTables, FillInnodbTables},
    {kDictionarySchema, "INNODB_COLUMNS", kInnodbColumns, FillInnodbColumns},
    {kDictionarySchema, "INNODB_INDEXES", kInnodbIndexes, FillInnodbIndexes},
    {kDictionarySchema, "INNODB_FIELDS", kInnodbFields, FillInnodbFields},
    {kDictionarySchema, "INNODB_FOREIGN", kInnodbForeign, FillInnodbForeign},
    {kDictionarySchema, "INNODB_FOREIGN_COLS", kInnodbForeignColumns, FillInnodbForeignColumns},
    {kDictionarySchema, "INNODB_TABLESTATS", kInnodbTablestats, FillInnodbTablestats},
    {kDictionarySchema, "INNODB_VIRTUAL", kInnodbVirtual, FillInnodbVirtual},
    {kDictionarySchema, "INNODB_TEMP_TABLE_INFO", kInnodbTempTables, nullptr},
    {kDictionarySchema, "INNODB_SESSION_TEMP_TABLESPACES", kInnodbSessionTemp, nullptr},
    {kDictionarySchema, "INNODB_CACHED_INDEXES", kInnodbCachedIndexes, nullptr},
    {kDictionarySchema, "INNODB_FT_INDEX_TABLE", kInnodbFtWords, nullptr},
    {kDictionarySchema, "INNODB_FT_INDEX_CACHE", kInnodbFtWords, nullptr},
    {kDictionarySchema, "INNODB_FT_CONFIG", kInnodbFtConfig, nullptr},
    {kDictionarySchema, "INNODB_FT_DEFAULT_STOPWORD", kInnodbFtStopword, FillStopwords},
    {kDictionarySchema, "INNODB_FT_DELETED", kInnodbFtDeleted, nullptr},
    {kDictionarySchema, "INNODB_FT_BEING_DELETED", kInnodbFtDeleted, nullptr},
};

}  // namespace

std::span<const VirtualTableSpec> DictionaryInformation() { return kDictionaryTables; }

}  // namespace sixfold::server
