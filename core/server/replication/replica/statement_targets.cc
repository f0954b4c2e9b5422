#include "core/server/replication/replica/statement_targets.h"

#include <algorithm>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"

namespace sixfold::server {
namespace {

using TargetNames = std::vector<sql::TableName>;

TargetNames ListedTargets(const sql::List<sql::TableName>& names) {
  return {names.begin(), names.end()};
}

TargetNames SchemaTarget(std::string_view schema) { return {sql::TableName{.schema = schema}}; }

/// Returns all tables of a join, because only name resolution could tell which are changed.
TargetNames JoinedTargets(const sql::Statement& tree) {
  TargetNames names;
  for (const sql::BaseTable* table : JoinedTables(tree)) names.push_back(table->name);
  return names;
}

TargetNames AlteredTargets(const sql::AlterTableStatement& alter) {
  TargetNames names = {alter.name};
  for (const sql::AlterItem* item : alter.items) {
    if (item->action == sql::AlterAction::kRenameTable ||
        item->action == sql::AlterAction::kExchangePartition)
      names.push_back(item->table);
  }
  return names;
}

TargetNames EventTargets(const sql::EventStatement& event) {
  TargetNames names = SchemaTarget(event.name.schema);
  if (event.rename) names.push_back({.schema = event.new_name.schema});
  return names;
}

TargetNames RenamedTargets(const sql::RenameTableStatement& rename) {
  TargetNames names;
  for (const sql::RenameItem& item : rename.items) names.insert(names.end(), {item.from, item.to});
  return names;
}

}  // namespace

std::vector<const sql::BaseTable*> JoinedTables(const sql::Statement& tree) {
  std::vector<const sql::TableReference*> pending;
  if (const auto* update = sql::TryAs<sql::UpdateStatement>(&tree)) pending = {update->tables};
  if (const auto* remove = sql::TryAs<sql::DeleteStatement>(&tree)) pending = {remove->tables};
  std::vector<const sql::BaseTable*> tables;
  while (!pending.empty()) {
    const sql::TableReference* table = pending.back();
    pending.pop_back();
    if (const auto* base = sql::TryAs<sql::BaseTable>(table)) tables.push_back(base);
    if (const auto* join = sql::TryAs<sql::JoinTable>(table))
      pending.insert(pending.end(), {join->left, join->right});
  }
  return tables;
}

std::vector<sql::TableName> ReferencedTables(const sql::Statement& tree) {
  TargetNames names;
  const auto add_parent = [&](const sql::KeyDefinition* key) {
    if (key != nullptr && key->references != nullptr) names.push_back(key->references->table);
  };
  if (const auto* create = sql::TryAs<sql::CreateTableStatement>(&tree)) {
    if (create->is_like) names.push_back(create->like);
    std::ranges::for_each(create->keys, add_parent);
  } else if (const auto* alter = sql::TryAs<sql::AlterTableStatement>(&tree)) {
    for (const sql::AlterItem* item : alter->items) {
      add_parent(item->key);
      std::ranges::for_each(item->keys, add_parent);
    }
  }
  return names;
}

std::vector<sql::TableName> StatementTargets(const sql::Statement& tree) {
  using Kind = sql::Statement::Kind;
  using sql::As;
  if (sql::HasTrait(tree, sql::Trait::kAccountManagement)) return {sql::TableName{"mysql", "user"}};
  switch (tree.kind) {
    case Kind::kInsert:
      return {As<sql::InsertStatement>(tree).table};
    case Kind::kUpdate:
    case Kind::kDelete:
      return JoinedTargets(tree);
    case Kind::kCreateTable:
      return {As<sql::CreateTableStatement>(tree).name};
    case Kind::kAlterTable:
      return AlteredTargets(As<sql::AlterTableStatement>(tree));
    case Kind::kDropTable:
      return ListedTargets(As<sql::DropTableStatement>(tree).tables);
    case Kind::kTruncateTable:
      return {As<sql::TruncateTableStatement>(tree).table};
    case Kind::kRenameTable:
      return RenamedTargets(As<sql::RenameTableStatement>(tree));
    case Kind::kCreateIndex:
      return {As<sql::CreateIndexStatement>(tree).table};
    case Kind::kDropIndex:
      return {As<sql::DropIndexStatement>(tree).table};
    case Kind::kCreateView:
      return {As<sql::CreateViewStatement>(tree).name};
    case Kind::kDropView:
      return ListedTargets(As<sql::DropViewStatement>(tree).views);
    case Kind::kCreateTrigger: {
      const auto& trigger = As<sql::CreateTriggerStatement>(tree);
      if (!trigger.table.schema.empty()) return {trigger.table};
      return {sql::TableName{trigger.name.schema, trigger.table.table}};
    }
    case Kind::kMaintainTable:
      return ListedTargets(As<sql::MaintainTableStatement>(tree).tables);
    case Kind::kCreateDatabase:
      return SchemaTarget(As<sql::CreateDatabaseStatement>(tree).name);
    case Kind::kAlterDatabase:
      return SchemaTarget(As<sql::AlterDatabaseStatement>(tree).name);
    case Kind::kDropDatabase:
      return SchemaTarget(As<sql::DropDatabaseStatement>(tree).name);
    case Kind::kEvent:
      return EventTargets(As<sql::EventStatement>(tree));
    case Kind::kCreateRoutine:
      return SchemaTarget(As<sql::CreateRoutineStatement>(tree).name.schema);
    case Kind::kAlterRoutine:
      return SchemaTarget(As<sql::AlterRoutineStatement>(tree).name.schema);
    case Kind::kDropRoutine:
      return SchemaTarget(As<sql::DropRoutineStatement>(tree).name.schema);
    default:
      return SchemaTarget({});
  }
}

}  // namespace sixfold::server
