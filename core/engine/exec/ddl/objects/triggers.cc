// Implements CREATE and DROP TRIGGER. Triggers are part of their table's definition, so they are
// dropped and renamed with it, and a statement needs no extra lookup to learn that a table has
// none.
#include <algorithm>

#include "core/base/clock.h"
#include "core/engine/catalog/versioned_privileges.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/trigger.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::TableDef;
using catalog::TablePtr;
using catalog::TriggerDef;

auto FindTrigger(const TableDef& table, std::string_view name) {
  return std::find_if(table.triggers.begin(), table.triggers.end(),
                      [name](const TriggerDef& trigger) { return trigger.name == name; });
}

/// Returns the table in `schema` that has the trigger `name`, or null if there is none.
TablePtr TableOfTrigger(SessionContext& session, std::string_view schema, std::string_view name) {
  for (const TablePtr& table : session.transaction().catalog().ListTables(schema)) {
    if (FindTrigger(*table, name) != table->triggers.end()) return table;
  }
  return nullptr;
}

/// Returns the name of the trigger's table, which must be in the trigger's schema.
DdlName TableName(SessionContext& session, const sql::CreateTriggerStatement& tree,
                  const DdlName& trigger) {
  const std::string_view schema =
      tree.table.schema.empty() ? std::string_view(trigger.schema) : tree.table.schema;
  if (schema == "information_schema" || schema == "performance_schema") {
    throw MakeError(ErrorCode::kDbaccessDeniedError, session.user(), session.host(), schema);
  }
  if (schema == "mysql") throw MakeError(ErrorCode::kNoTriggersOnSystemSchema);
  if (schema != trigger.schema) throw MakeError(ErrorCode::kTrgInWrongSchema);
  return {trigger.schema, std::string(tree.table.table)};
}

/// Returns the position of a new trigger in the table's list: last, or next to the trigger named by
/// FOLLOWS or PRECEDES.
size_t TriggerPosition(const sql::CreateTriggerStatement& tree, const TriggerDef& trigger,
                       const TableDef& table) {
  if (tree.place == sql::TriggerOrder::kLast) return table.triggers.size();
  const auto other = FindTrigger(table, tree.other);
  if (other == table.triggers.end() || other->time != trigger.time ||
      other->event != trigger.event) {
    throw MakeError(ErrorCode::kReferencedTrgDoesNotExist, tree.other);
  }
  const auto at = static_cast<size_t>(other - table.triggers.begin());
  return tree.place == sql::TriggerOrder::kFollows ? at + 1 : at;
}

TablePtr TriggerTable(SessionContext& session, const DdlName& name) {
  txn::CatalogView& catalog = session.transaction().catalog();
  const TablePtr table = catalog.FindTable(name.schema, name.table);
  if (table != nullptr && table->temporary) {
    throw MakeError(ErrorCode::kTrgOnViewOrTempTable, name.table);
  }
  return RequireTable(session, name);
}

void CheckTriggerColumns(const sql::CreateTriggerStatement& tree, const TableDef& table) {
  for (const sql::ProgramVariable& variable : tree.program->variables) {
    const bool is_new = variable.kind == sql::VariableKind::kNewColumn;
    if (!is_new && variable.kind != sql::VariableKind::kOldColumn) continue;
    const catalog::ColumnDef* column = table.FindColumn(variable.name);
    if (column == nullptr) {
      throw MakeError(ErrorCode::kBadFieldError, variable.name, is_new ? "NEW" : "OLD");
    }
  }
}

}  // namespace

void CheckProgramName(std::string_view name) { CheckNameLength(name); }

std::string ResolveDefiner(SessionContext& session, bool written, const sql::AccountName& account) {
  if (!written || account.is_current) return session.account();
  CheckAccountNameLength(account);
  std::string definer = fmt::format("{}@{}", account.user, account.host);
  if (definer == session.account()) return definer;
  const EngineVersion version = EngineVersionOf(session);
  session.RequirePrivilege(catalog::PrivilegeIn(version, "SET_ANY_DEFINER"), "", "", "");
  const catalog::AccountSetPtr accounts = session.transaction().catalog().Accounts();
  const catalog::Account* found = accounts->Find(account.user, account.host);
  if (found == nullptr) {
    session.RequirePrivilege(catalog::PrivilegeIn(version, "ALLOW_NONEXISTENT_DEFINER"), "", "",
                             "");
    session.diagnostics().Note(ErrorCode::kNoSuchUser, account.user, account.host);
  } else if (found->dynamic.contains("SYSTEM_USER")) {
    session.RequirePrivilege("SYSTEM_USER", "", "", "");
  }
  return definer;
}

void RequireSystemUserForDefiner(SessionContext& session, std::string_view definer) {
  const size_t at = definer.rfind('@');
  if (at == definer.npos || definer == session.account()) return;
  const catalog::AccountSetPtr accounts = session.transaction().catalog().Accounts();
  const catalog::Account* found = accounts->Find(definer.substr(0, at), definer.substr(at + 1));
  if (found != nullptr && found->dynamic.contains("SYSTEM_USER"))
    session.RequirePrivilege("SYSTEM_USER", "", "", "");
}

StatementResult CreateTrigger(SessionContext& session, const sql::CreateTriggerStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.name);
  CheckProgramName(name.table);
  const DdlName table_name = TableName(session, tree, name);
  session.RequirePrivilege("TRIGGER", table_name.schema, table_name.table, "");
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockTable(table_name.schema, table_name.table);
  const TablePtr table = TriggerTable(session, table_name);
  if (const TablePtr has = TableOfTrigger(session, name.schema, name.table); has != nullptr) {
    if (!tree.if_not_exists) throw MakeError(ErrorCode::kTrgAlreadyExists);
    if (has->id != table->id)
      throw MakeError(ErrorCode::kTriggerExistsOnOtherTable, name.schema, name.table);
    session.diagnostics().Note(ErrorCode::kWarnTriggerExists, name.table, has->schema, has->name);
    return {};
  }
  TriggerDef trigger;
  trigger.name = name.table;
  trigger.time = static_cast<catalog::TriggerTime>(tree.time);
  trigger.event = static_cast<catalog::TriggerEvent>(tree.event);
  trigger.body = tree.body;
  trigger.definer = ResolveDefiner(session, tree.has_definer, tree.definer);
  trigger.sql_mode = session.sql_mode();
  trigger.character_set_client = ClientCharsetFor(session, tree.body);
  trigger.collation_connection = session.connection_collation()->name;
  trigger.created_us = session.clock().WallMicros();
  CheckTriggerColumns(tree, *table);
  TableDef changed = *table;
  const size_t place = TriggerPosition(tree, trigger, *table);
  changed.triggers.insert(changed.triggers.begin() + static_cast<ptrdiff_t>(place),
                          std::move(trigger));
  transaction.catalog_writer().ReplaceTable(*table, std::move(changed));
  return {};
}

StatementResult DropTrigger(SessionContext& session, const sql::DropRoutineStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.name);
  TablePtr table = TableOfTrigger(session, name.schema, name.table);
  if (table == nullptr) {
    if (!tree.if_exists) throw MakeError(ErrorCode::kTrgDoesNotExist);
    session.diagnostics().Note(ErrorCode::kTrgDoesNotExist);
    return {};
  }
  session.RequirePrivilege("TRIGGER", table->schema, table->name, "");
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockTable(table->schema, table->name);
  // Read the table again, because the previous lock holder may have changed it.
  table = RequireTable(session, {table->schema, table->name});
  TableDef changed = *table;
  std::erase_if(changed.triggers, [&](const TriggerDef& t) { return t.name == name.table; });
  transaction.catalog_writer().ReplaceTable(*table, std::move(changed));
  return {};
}

std::string ShowCreateTrigger(const TableDef& table, const TriggerDef& trigger) {
  const size_t at = trigger.definer.rfind('@');
  std::string text = "CREATE DEFINER=";
  sql::AppendIdentifier(&text, trigger.definer.substr(0, at));
  text += '@';
  sql::AppendIdentifier(&text, trigger.definer.substr(at + 1));
  text += " TRIGGER ";
  sql::AppendIdentifier(&text, trigger.name);
  text.append(" ").append(catalog::TriggerTimeName(trigger.time));
  text.append(" ").append(catalog::TriggerEventName(trigger.event)).append(" ON ");
  sql::AppendIdentifier(&text, table.name);
  return text.append(" FOR EACH ROW ").append(trigger.body);
}

}  // namespace sixfold::exec
