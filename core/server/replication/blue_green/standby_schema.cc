#include "core/server/replication/blue_green/standby_schema.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/base/checksum.h"
#include "core/cluster/topology/control_socket.h"
#include "core/engine/exec/ddl/show_create/show_partitions.h"
#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/table_lock_statements.h"

namespace sixfold::server {
namespace {

// The margin is needed because a reply that is forwarded to another host is escaped again.
constexpr size_t kLayoutPageBytes = topology::kMaxControlLine / 8;

bool AlterationChangesRows(const sql::AlterItem* item) {
  using enum sql::AlterAction;
  constexpr sql::AlterAction kActions[] = {kDropColumn,       kRenameTable,   kDiscardTablespace,
                                           kImportTablespace, kDropPartition, kTruncatePartition,
                                           kExchangePartition};
  const bool changes_engine =
      item->action == kOption && item->option.kind == sql::TableOptionKind::kEngine &&
      !EqualNames(item->option.text, "InnoDB");  // BLACKHOLE would discard the rows.
  return changes_engine || std::ranges::contains(kActions, item->action);
}

bool DdlChangesRows(const sql::Statement& tree) {
  using Kind = sql::Statement::Kind;
  if (const auto* create = sql::TryAs<sql::CreateTableStatement>(&tree))
    return create->query != nullptr;
  if (const auto* alter = sql::TryAs<sql::AlterTableStatement>(&tree))
    return std::ranges::any_of(alter->items, AlterationChangesRows);
  return tree.kind == Kind::kDropDatabase || tree.kind == Kind::kDropTable ||
         tree.kind == Kind::kTruncateTable || tree.kind == Kind::kRenameTable;
}

bool StringHoldsEveryValue(const types::DataType& from, const types::DataType& to) {
  using types::TypeId;
  const auto is_padded = [](TypeId id) { return id == TypeId::kChar || id == TypeId::kBinary; };
  if (!to.IsString() || ((is_padded(from.id) || is_padded(to.id)) && from.id != to.id))
    return false;
  if (from.id == TypeId::kBinary) return from.length == to.length;
  const types::Charset *const old_set = from.collation->charset, *const new_set =
                                                                     to.collation->charset;
  const bool converts = old_set != new_set;
  return (!converts || (!from.collation->IsBinary() && new_set == &types::kUtf8mb4Charset)) &&
         types::CharacterOctetLength(to) >= types::CharacterOctetLength(from) &&
         (types::IsLargeObject(to) || to.length >= from.length);
}

bool TypeHoldsEveryValue(const types::DataType& from, const types::DataType& to) {
  if (from.IsString()) return StringHoldsEveryValue(from, to);
  if (from.is_unsigned != to.is_unsigned) return false;
  if (from.IsInteger()) return to.IsInteger() && to.id >= from.id;
  if (from.id != to.id) return false;
  if (from.members != nullptr)
    return std::ranges::mismatch(*from.members, *to.members).in1 == from.members->end();
  if (from.id == types::TypeId::kDecimal)
    return to.scale >= from.scale && to.precision - to.scale >= from.precision - from.scale;
  return types::ColumnTypeText(from) == types::ColumnTypeText(to);
}

/// Returns the name that a column has after a statement.
std::string_view AlteredColumnName(const sql::AlterTableStatement& alter, std::string_view name) {
  for (const sql::AlterItem* item : alter.items) {
    if (!EqualNames(item->old_name, name)) continue;
    if (item->action == sql::AlterAction::kChangeColumn) return item->column->name;
    if (item->action == sql::AlterAction::kRenameColumn) return item->new_name;
  }
  return name;
}

[[noreturn]] void RefuseOnStandby(std::string_view statement) {
  throw SqlError(ErrorCode::kOptionPreventsStatement, "HY000",
                 fmt::format("This cluster is the standby of a blue/green deployment, so it cannot "
                             "execute a statement that {}. Run the statement on the production "
                             "cluster, which replicates it, or after the switchover",
                             statement));
}

std::string LayoutNameOf(std::string_view schema, std::string_view table) {
  return sql::PrintIdentifier(schema) + "." + sql::PrintIdentifier(table);
}

std::string LayoutTypeOf(const catalog::ColumnDef& column) {
  std::string text = types::ColumnTypeText(column.type);
  if (column.type.IsString() && column.type.collation != nullptr)
    text += fmt::format(" COLLATE {}", column.type.collation->name);
  return column.type.nullable ? text : text + " NOT NULL";
}

std::string UniqueKeyLayout(const catalog::TableDef& table, const catalog::IndexDef& index) {
  std::vector<std::string> parts;
  for (const catalog::KeyPart& part : index.parts) {
    const catalog::ColumnDef& column = table.columns[part.column];
    parts.push_back(column.hidden ? column.generated.value_or("") : column.name);
    if (part.prefix_length != 0) parts.back() += fmt::format("({})", part.prefix_length);
  }
  return fmt::format("UNIQUE ({})", fmt::join(parts, ", "));
}

std::string ForeignKeyLayout(const catalog::TableDef& table, const catalog::ForeignKeyDef& key) {
  std::vector<std::string> columns;
  for (const uint32_t column : key.columns) columns.push_back(table.columns[column].name);
  return fmt::format("({}) {} ({}) {} {}", fmt::join(columns, ", "),
                     LayoutNameOf(key.parent_schema, key.parent_table),
                     fmt::join(key.parent_columns, ", "), static_cast<int>(key.on_delete),
                     static_cast<int>(key.on_update));
}

/// Returns the foreign keys that change rows. The binary log does not contain those changes, so a
/// replica makes them according to its own keys.
std::multiset<std::string> CascadingKeysOf(const catalog::TableDef& table) {
  using enum catalog::ReferentialAction;
  const auto acts = [](auto action) { return action == kCascade || action == kSetNull; };
  std::multiset<std::string> keys;
  for (const catalog::ForeignKeyDef& key : table.foreign_keys)
    if (acts(key.on_delete) || acts(key.on_update)) keys.insert(ForeignKeyLayout(table, key));
  return keys;
}

std::string PartitioningLayout(const catalog::TableDef& table) {
  return table.partitioning.active() ? exec::PartitioningText(table) : "";
}

messages::TableLayout LayoutOfTable(const catalog::TableDef& table) {
  messages::TableLayout layout{LayoutNameOf(table.schema, table.name)};
  for (const catalog::ColumnDef& column : table.columns) {
    if (column.hidden) continue;
    layout.columns.push_back(column.name);
    layout.types.push_back(LayoutTypeOf(column));
  }
  for (const catalog::IndexDef& index : table.indexes)
    if (index.unique() && !index.parts.empty())
      layout.constraints.push_back(UniqueKeyLayout(table, index));
  for (const catalog::CheckDef& check : table.checks)
    if (check.enforced) layout.constraints.push_back(fmt::format("CHECK ({})", check.expression));
  for (const catalog::ForeignKeyDef& key : table.foreign_keys)
    layout.foreign_keys.push_back(ForeignKeyLayout(table, key));
  std::ranges::sort(layout.foreign_keys);
  // A hash keeps the description of a table with thousands of partitions short.
  if (table.partitioning.active())
    layout.partitioning = std::to_string(Checksum64(PartitioningLayout(table)));
  return layout;
}

}  // namespace

void RequireRowsUnchanged(const sql::Statement& tree) {
  if (DdlChangesRows(tree)) RefuseOnStandby("adds, removes or moves data");
}

StandbyAlterCheck::StandbyAlterCheck(Session& session, const sql::Statement& tree)
    : session_(session), tree_(tree) {
  const auto* alter = sql::TryAs<sql::AlterTableStatement>(&tree);
  if (alter == nullptr || !session.statement().alters_standby()) return;
  const FullName name = ResolvedName(session, alter->name);
  txn::TransactionManager& transactions = *session.server().instance().transactions();
  before_ = transactions.catalog().Table(name.first, name.second).definition;
}

void StandbyAlterCheck::Verify() const {
  if (before_ == nullptr) return;
  const auto& alter = sql::As<sql::AlterTableStatement>(tree_);
  const catalog::TablePtr after =
      session_.transaction().catalog().FindTable(before_->schema, before_->name);
  const bool is_strict = (session_.sql_mode() & types::kSqlModeStrict) != 0;
  for (const catalog::ColumnDef& from : before_->columns) {
    if (from.hidden) continue;
    const catalog::ColumnDef* const to =
        after != nullptr ? after->FindColumn(AlteredColumnName(alter, from.name)) : nullptr;
    if (to == nullptr || !TypeHoldsEveryValue(from.type, to->type) ||
        from.generated != to->generated || (to->auto_increment && !from.auto_increment) ||
        (from.type.nullable && !to->type.nullable && !is_strict))
      RefuseOnStandby(fmt::format("can change the values of the column '{}'", from.name));
  }
  if (CascadingKeysOf(*before_) != CascadingKeysOf(*after))
    RefuseOnStandby("adds or drops a foreign key with CASCADE or SET NULL");
  // A replicated DROP PARTITION would remove other rows than on production.
  if (before_->partitioning.active() && PartitioningLayout(*before_) != PartitioningLayout(*after))
    RefuseOnStandby("changes the partitions of a table");
}

messages::TableLayoutsResult ListTableLayouts(txn::TransactionManager& transactions,
                                              const std::string& after) {
  const auto transaction = transactions.Begin({.read_only = true});
  transaction->BeginStatement();
  std::map<std::string, catalog::TablePtr> tables;
  for (const catalog::SchemaPtr& schema : transaction->catalog().ListSchemas())
    for (const catalog::TablePtr& table : transaction->catalog().ListTables(schema->name))
      tables[LayoutNameOf(table->schema, table->name)] = table;
  messages::TableLayoutsResult page;
  auto next = tables.upper_bound(after);
  for (size_t bytes = 0; next != tables.end() && bytes < kLayoutPageBytes; ++next) {
    page.tables.push_back(LayoutOfTable(*next->second));
    bytes += EncodeStruct(page.tables.back()).size();
  }
  page.more = next != tables.end();
  return page;
}

}  // namespace sixfold::server
