#include "core/server/system_tables/virtual_table_registry.h"

#include <algorithm>
#include <map>

#include "core/base/check.h"
#include "core/engine/sql/name_case.h"
#include "core/engine/types/names.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/table_name_case.h"

namespace sixfold::server {
namespace {

using types::TypeId;

// The ids of virtual tables start above any id that a volume assigns.
constexpr uint64_t kFirstVirtualId = uint64_t{1} << 62;
constexpr std::string_view kSysSchema = "sys";

types::DataType TypeOf(const VirtualColumn& column) {
  types::DataType type;
  type.nullable = column.nullable;
  switch (column.type) {
    case VirtualColumn::Type::kText:
      type.id = TypeId::kVarchar;
      type.length = column.length;
      type.collation = &types::kUtf8mb3Collation;
      break;
    case VirtualColumn::Type::kLongText:
      type.id = TypeId::kLongText;
      type.collation = &types::kUtf8mb3Collation;
      break;
    case VirtualColumn::Type::kInt:
      type.id = TypeId::kBigInt;
      type.length = 21;
      break;
    case VirtualColumn::Type::kUint:
      type.id = TypeId::kBigInt;
      type.is_unsigned = true;
      type.length = 21;
      break;
    case VirtualColumn::Type::kInt32:
      type.id = TypeId::kInt;
      type.length = 11;
      break;
    case VirtualColumn::Type::kUint32:
      type.id = TypeId::kInt;
      type.is_unsigned = true;
      type.length = 10;
      break;
    case VirtualColumn::Type::kDouble:
      type.id = TypeId::kDouble;
      type.scale = 31;
      break;
    case VirtualColumn::Type::kSeconds:
      type.id = TypeId::kDouble;
      type.length = 15;
      type.scale = 6;
      break;
    case VirtualColumn::Type::kDatetime:
      type.id = TypeId::kDatetime;
      break;
    case VirtualColumn::Type::kDatetime2:
      type.id = TypeId::kDatetime;
      type.scale = 2;
      break;
    case VirtualColumn::Type::kDatetime6:
      type.id = TypeId::kDatetime;
      type.scale = 6;
      break;
  }
  return type;
}

/// MySQL implements these information_schema tables, and the INNODB_* tables other than
/// kInnodbViews, as computed tables. All others are views over its data dictionary.
constexpr std::string_view kComputedTables[] = {
    "COLUMN_PRIVILEGES", "ENGINES",         "OPTIMIZER_TRACE",    "PLUGINS",
    "PROCESSLIST",       "PROFILING",       "SCHEMA_PRIVILEGES",  "TABLESPACES",
    "TABLE_PRIVILEGES",  "USER_PRIVILEGES", "REPLICA_HOST_STATUS"};
constexpr std::string_view kInnodbViews[] = {"INNODB_DATAFILES", "INNODB_FIELDS", "INNODB_FOREIGN",
                                             "INNODB_FOREIGN_COLS", "INNODB_TABLESPACES_BRIEF"};

/// The fill functions of these tables look up the schema and table that the conditions name.
constexpr std::string_view kTablesReadByName[] = {
    "COLUMNS",    "KEY_COLUMN_USAGE", "PARTITIONS",        "REFERENTIAL_CONSTRAINTS",
    "STATISTICS", "TABLES",           "TABLE_CONSTRAINTS", "VIEWS"};

bool IsView(const VirtualTableSpec& spec) {
  if (spec.schema != kInformationSchema) return false;
  if (spec.name.starts_with("INNODB_")) return std::ranges::contains(kInnodbViews, spec.name);
  return !std::ranges::contains(kComputedTables, spec.name);
}

/// Returns true if lower_case_table_names decides whether `column` compares case-sensitively. In
/// MySQL, that applies to database, table and view names in the data dictionary views, but not in
/// the computed tables.
bool FollowsTableNameCase(const VirtualTableSpec& spec, std::string_view column) {
  constexpr std::string_view kEndings[] = {"_CATALOG",          "CATALOG_NAME", "_SCHEMA",
                                           "SCHEMA_NAME",       "TABLE_NAME",   "VIEW_NAME",
                                           "EVENT_OBJECT_TABLE"};
  return IsView(spec) && std::ranges::any_of(kEndings, [&](std::string_view ending) {
           return column.ends_with(ending);
         });
}

catalog::TablePtr MakeDefinition(const VirtualTableSpec& spec, uint64_t id, bool lower_case_names) {
  auto table = std::make_shared<catalog::TableDef>();
  table->id = TableId{id};
  table->version = 1;
  table->schema = spec.schema;
  table->name = spec.name;
  table->engine = "";
  table->collation = &types::kUtf8mb3Collation;
  uint32_t storage_id = 1;
  for (const VirtualColumn& column : spec.columns) {
    catalog::ColumnDef& added = table->columns.emplace_back();
    added.name = column.name;
    added.type = TypeOf(column);
    if (!lower_case_names && FollowsTableNameCase(spec, column.name))
      added.type.collation = types::FindCollation("utf8mb3_bin");
    added.storage_id = storage_id++;
  }
  table->next_storage_id = storage_id;
  table->implicit_row_id = true;
  return table;
}

catalog::ViewPtr MakeSysView(const VirtualViewSpec& spec) {
  auto view = std::make_shared<catalog::ViewDef>();
  view->schema = kSysSchema;
  view->name = spec.name;
  view->select_text = spec.query;
  view->definer = "mysql.sys@localhost";
  view->security_invoker = true;
  view->character_set_client = "utf8mb4";
  view->collation_connection = "utf8mb4_0900_ai_ci";
  return view;
}

class SpecTable final : public plan::VirtualTable {
 public:
  SpecTable(const VirtualTableSpec& spec, uint64_t id, const TableNameCase& names)
      : spec_(spec),
        names_(names),
        is_view_(IsView(spec)),
        definition_(MakeDefinition(spec, id, /*lower_case_names=*/false)),
        lower_case_definition_(is_view_ ? MakeDefinition(spec, id, /*lower_case_names=*/true)
                                        : definition_) {}

  const catalog::TablePtr& definition() const override {
    return names_.was_lower() ? lower_case_definition_ : definition_;
  }
  bool is_view() const override { return is_view_; }

  bool FindsRowsBy(std::span<const uint32_t> columns) const override {
    const auto has = [&](std::string_view name) {
      return std::ranges::any_of(columns,
                                 [&](uint32_t c) { return spec_.columns[c].name == name; });
    };
    return std::ranges::contains(kTablesReadByName, spec_.name) && has("TABLE_NAME") &&
           (has("TABLE_SCHEMA") || has("CONSTRAINT_SCHEMA"));
  }
  void Fill(plan::SessionContext& session, std::span<const plan::VirtualScanHint> hints,
            std::span<const uint32_t> read, const plan::RowReceiver& receive) const override {
    if (spec_.fill == nullptr) return;
    VirtualRow row(spec_.columns.size(), receive);
    Arena arena;
    const std::vector<plan::VirtualScanHint> stored = WithStoredNames(hints, &arena);
    spec_.fill(static_cast<Session&>(session), VirtualHints(spec_.columns, stored, read), row);
  }
  VirtualTruncate on_truncate() const { return spec_.on_truncate; }

 private:
  /// Returns the hints with the names that a fill function can look up in the catalog.
  std::vector<plan::VirtualScanHint> WithStoredNames(std::span<const plan::VirtualScanHint> hints,
                                                     Arena* arena) const {
    std::vector<plan::VirtualScanHint> stored(hints.begin(), hints.end());
    for (plan::VirtualScanHint& hint : stored) {
      if (names_.was_lower() && FollowsTableNameCase(spec_, spec_.columns[hint.column].name))
        hint.text = sql::LowerCaseName(hint.text, arena);
    }
    return stored;
  }

  const VirtualTableSpec& spec_;
  const TableNameCase& names_;
  const bool is_view_;
  const catalog::TablePtr definition_;
  const catalog::TablePtr lower_case_definition_;
};

class SpecTables final : public plan::VirtualTables {
 public:
  explicit SpecTables(const TableNameCase& names) {
    for (const auto& family : {SchemaInformation(),     ColumnInformation(),
                               KeyInformation(),        PartitionInformation(),
                               ServerInformation(),     GlobalDatabaseInformation(),
                               AccountInformation(),    RoleInformation(),
                               GrantTables(),           RoutineInformation(),
                               ProgramInformation(),    SpatialInformation(),
                               DictionaryInformation(), SystemTables(),
                               TableStatistics(),       LogTables(),
                               StatementInformation(),  SessionInformation(),
                               StatusInformation(),     InstrumentInformation(),
                               AbsentInstruments(),     TablespaceInformation(),
                               EmptyInformation(),      PerformanceInformation(),
                               LockInformation(),       WaitInformation(),
                               StatementEvents(),       StatementSummaries(),
                               VariableInformation(),   ProfileInformation(),
                               LambdaCallTables(),      TimeZoneTables(),
                               LoadHistoryTables(),     ReplicationInformation()}) {
      for (const VirtualTableSpec& spec : family) {
        const std::string key = UpperName(spec.schema) + "." + UpperName(spec.name);
        const bool added = tables_
                               .emplace(key, std::make_unique<SpecTable>(
                                                 spec, kFirstVirtualId + tables_.size(), names))
                               .second;
        CHECK(added, "{}", key);
      }
    }
    for (const auto& family : {SysViews(), SysSummaries()}) {
      for (const VirtualViewSpec& spec : family) views_.push_back(MakeSysView(spec));
    }
    std::ranges::sort(views_, {}, &catalog::ViewDef::name);
  }

  const plan::VirtualTable* Find(std::string_view schema, std::string_view table) const override {
    const auto found = tables_.find(UpperName(schema) + "." + UpperName(table));
    return found == tables_.end() ? nullptr : found->second.get();
  }

  std::vector<const plan::VirtualTable*> List(std::string_view schema) const override {
    std::vector<const plan::VirtualTable*> found;
    const std::string prefix = UpperName(schema) + ".";
    for (auto at = tables_.lower_bound(prefix);
         at != tables_.end() && at->first.compare(0, prefix.size(), prefix) == 0; ++at) {
      found.push_back(at->second.get());
    }
    return found;
  }

  catalog::ViewPtr FindView(std::string_view schema, std::string_view name) const override {
    if (schema != kSysSchema) return nullptr;
    for (const catalog::ViewPtr& view : views_) {
      if (view->name == name) return view;
    }
    return nullptr;
  }

  std::vector<catalog::ViewPtr> ListViews(std::string_view schema) const override {
    return schema == kSysSchema ? views_ : std::vector<catalog::ViewPtr>();
  }

 private:
  std::map<std::string, std::unique_ptr<SpecTable>> tables_;
  std::vector<catalog::ViewPtr> views_;
};

}  // namespace

int64_t LocalDatetime(Session& session, int64_t seconds) {
  return LocalDatetimeOfMicros(session, seconds * 1'000'000);
}

int64_t LocalDatetimeOfMicros(Session& session, int64_t us) {
  const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
  const int64_t packed = types::DatetimeFromUnixMicros(us);
  return zone == nullptr ? packed : zone->TimestampToLocal(packed);
}

void VirtualRow::Send() {
  CHECK_EQ(values_.size(), columns_);
  receive_(values_);
  values_.clear();
  strings_.clear();
}

std::string_view VirtualHints::Get(std::string_view column) const {
  for (const plan::VirtualScanHint& hint : hints_) {
    if (!hint.accepts && hint.column < columns_.size() && columns_[hint.column].name == column)
      return hint.text;
  }
  return {};
}

bool NameFilter::Accepts(std::string_view name) const {
  return std::ranges::all_of(conditions, [&](const auto* hint) { return hint->accepts(name); });
}

NameFilter VirtualHints::Names(std::string_view column, std::string_view same) const {
  NameFilter filter;
  for (const plan::VirtualScanHint& hint : hints_) {
    if (columns_[hint.column].name != column && columns_[hint.column].name != same) continue;
    if (hint.accepts) filter.conditions.push_back(&hint);
    if (filter.only.empty()) filter.only = hint.text;
  }
  return filter;
}

bool VirtualHints::Reads(std::string_view column) const {
  return std::ranges::any_of(read_, [&](uint32_t read) {
    return read < columns_.size() && columns_[read].name == column;
  });
}

bool IsVirtualSchema(std::string_view schema) {
  return EqualNames(schema, "information_schema") || EqualNames(schema, "performance_schema");
}

std::unique_ptr<plan::VirtualTables> MakeVirtualTables(const TableNameCase& names) {
  return std::make_unique<SpecTables>(names);
}

bool CanTruncateVirtualTable(Session& session, std::string_view schema, std::string_view table) {
  // The cast is safe because all virtual tables of a server are created in this file.
  const auto* found = static_cast<const SpecTable*>(session.virtual_tables().Find(schema, table));
  return found != nullptr && found->on_truncate() != nullptr;
}

void TruncateVirtualTable(Session& session, std::string_view schema, std::string_view table) {
  session.server().accounts().RequireGlobal(session, catalog::Privilege::kDrop);
  static_cast<const SpecTable*>(session.virtual_tables().Find(schema, table))
      ->on_truncate()(session);
}

}  // namespace sixfold::server
