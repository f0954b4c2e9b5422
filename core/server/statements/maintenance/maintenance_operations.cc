#include "core/server/statements/maintenance/maintenance_operations.h"

#include <absl/cleanup/cleanup.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/engine/catalog/partitioning.h"
#include "core/engine/exec/maintenance/check_table.h"
#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// Returns the ordinals, in catalog::PhysicalTables(table), of the stores that the target selects.
/// Throws ER_DROP_PARTITION_NON_EXISTENT (1507) if it names an unknown partition.
std::vector<uint32_t> SelectedStores(const catalog::TableDef& table,
                                     const MaintenanceTarget& target) {
  const catalog::Partitioning& partitioning = table.partitioning;
  std::vector<bool> selected(std::max<size_t>(1, table.stores.size()), target.partitions.empty());
  for (const std::string& name : target.partitions) {
    bool known = false;
    for (uint32_t i = 0; i < partitioning.store_count(); ++i) {
      const auto& partition = partitioning.partitions[i / partitioning.stores_per_partition()];
      if (EqualNames(partition.name, name) || EqualNames(partitioning.store(i).name, name))
        known = selected[i] = true;
    }
    if (!known)
      throw MakeError(ErrorCode::kDropPartitionNonExistent, target.schema + "." + target.name);
  }
  std::vector<uint32_t> ordinals;
  for (uint32_t i = 0; i < selected.size(); ++i) {
    if (selected[i]) ordinals.push_back(i);
  }
  return ordinals;
}

using TableWork =
    absl::FunctionRef<void(const catalog::TablePtr& table, std::span<const uint32_t> stores)>;

/// Runs `work` as a transaction during which the table's definition cannot change, and commits it.
void WithTable(StatementRunner& runner, const MaintenanceTarget& target, TableWork work) {
  Session& session = runner.session();
  session.OpenTransaction(/*explicitly=*/false);  // It commits even if autocommit is off.
  runner.bracket().Run([&] {
    txn::Transaction& transaction = session.transaction();
    const auto hold = session.resources().HasLockedTables()
                          ? nullptr
                          : transaction.HoldTable(target.schema, target.name);
    const catalog::TablePtr table = transaction.catalog().FindTable(target.schema, target.name);
    if (table == nullptr) throw MakeError(ErrorCode::kNoSuchTable, target.schema, target.name);
    work(table, SelectedStores(*table, target));
    return exec::StatementResult();
  });
  runner.committer().CommitAndWait();
}

/// Returns the problems of the table or, for a MERGE table, those of its underlying tables.
std::vector<std::string> FindProblems(Session& session, const catalog::TablePtr& table,
                                      std::span<const uint32_t> stores) {
  if (!table->merge.active) return exec::CheckTable(session, table, stores);
  std::vector<std::string> problems;
  for (const auto& [schema, name] : table->merge.tables) {
    const catalog::TablePtr underlying = session.transaction().catalog().FindTable(schema, name);
    if (underlying == nullptr) throw MakeError(ErrorCode::kNoSuchTable, schema, name);
    for (const std::string& problem : exec::CheckTable(session, underlying, stores))
      problems.push_back(fmt::format("{}.{}: {}", schema, name, problem));
  }
  return problems;
}

constexpr uint64_t kZeroDateModes = types::kSqlModeNoZeroInDate | types::kSqlModeNoZeroDate;

/// Returns FindProblems(), unless the table is consistent under the other rule for zero dates. Its
/// generated values may have been computed by sessions that had another SQL mode.
std::vector<std::string> FindProblemsInBothDateModes(Session& session,
                                                     const catalog::TablePtr& table,
                                                     std::span<const uint32_t> stores) {
  std::vector<std::string> problems = FindProblems(session, table, stores);
  const auto is_generated = [](const catalog::ColumnDef& column) { return bool(column.generated); };
  if (problems.empty() || std::ranges::none_of(table->columns, is_generated)) return problems;
  const uint64_t mode = session.sql_mode();
  SessionSettings::Environment other{session.current_schema(), (mode & kZeroDateModes) != 0
                                                                   ? mode & ~kZeroDateModes
                                                                   : mode | kZeroDateModes};
  session.settings().SwapEnvironment(&other);
  const absl::Cleanup restore = [&] { session.settings().SwapEnvironment(&other); };
  if (FindProblems(session, table, stores).empty()) problems.clear();
  return problems;
}

/// Returns a query that counts the rows of `child` that have no parent row under `key`.
std::string OrphanQuery(const catalog::TableDef& child, const catalog::ForeignKeyDef& key) {
  using sql::PrintIdentifier;
  std::vector<std::string> present, matches;
  for (size_t i = 0; i < key.columns.size(); ++i) {
    const std::string column = "c." + PrintIdentifier(child.columns[key.columns[i]].name);
    present.push_back(column + " IS NOT NULL");
    matches.push_back(fmt::format("p.{} = {}", PrintIdentifier(key.parent_columns[i]), column));
  }
  return fmt::format(
      "SELECT COUNT(*) FROM {}.{} AS c WHERE {} AND NOT EXISTS (SELECT 1 FROM {}.{} AS p WHERE {}) "
      "LIMIT 1",
      PrintIdentifier(child.schema), PrintIdentifier(child.name), fmt::join(present, " AND "),
      PrintIdentifier(key.parent_schema), PrintIdentifier(key.parent_table),
      fmt::join(matches, " AND "));
}

void CheckForeignKey(StatementRunner& runner, const catalog::TableDef& child,
                     const catalog::ForeignKeyDef& key, MaintenanceMessages* messages) {
  const auto skip = [&](std::string_view reason) {
    messages->push_back(
        {"note", fmt::format("Foreign key '{}' was not checked: {}", key.name, reason)});
  };
  if (runner.session().resources().HasTemporaryTable(key.parent_schema, key.parent_table))
    return skip("A temporary table hides its parent table");
  CollectingSink result;
  try {
    runner.session().OpenTransaction(/*explicitly=*/false);
    runner.RunInternal(OrphanQuery(child, key), result);
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return skip(error.message());
  }
  const int64_t orphans = result.rows().at(0).at(0).int_value();
  if (orphans == 0) return;
  messages->push_back({"warning", fmt::format("Foreign key '{}' has {} {} without a parent row",
                                              key.name, orphans, orphans == 1 ? "row" : "rows")});
}

}  // namespace

MaintenanceMessages CheckBaseTable(StatementRunner& runner, const MaintenanceTarget& target) {
  MaintenanceMessages messages;
  catalog::TablePtr checked;
  WithTable(runner, target, [&](const catalog::TablePtr& table, std::span<const uint32_t> stores) {
    checked = table;
    for (std::string& problem : FindProblemsInBothDateModes(runner.session(), table, stores))
      messages.push_back({"error", std::move(problem)});
  });
  if (!messages.empty()) {
    messages.push_back({"note",
                        "OPTIMIZE TABLE repairs indexes, generated values and the placement of "
                        "rows. Update or delete the rows that violate a constraint first."});
    messages.push_back({"error", "Corrupt"});
    return messages;
  }
  for (const catalog::ForeignKeyDef& key : checked->foreign_keys)
    CheckForeignKey(runner, *checked, key, &messages);
  messages.push_back({"status", "OK"});
  return messages;
}

void AnalyzeBaseTable(StatementRunner& runner, const MaintenanceTarget& target) {
  Session& session = runner.session();
  WithTable(runner, target, [&](const catalog::TablePtr& table, std::span<const uint32_t> stores) {
    const bool persist = runner.server().instance().accepts_writes() &&
                         !session.statement().changes_refused() &&
                         !session.transaction().options().read_only;
    const std::vector<catalog::TablePtr> all = catalog::PhysicalTables(table);
    for (const uint32_t store : stores)
      session.transaction().RefreshStatistics(*all[store], persist);
  });
  runner.server().plan_advisor().DiscardCorrections();
}

void RebuildBaseTable(StatementRunner& runner, const MaintenanceTarget& target) {
  WithTable(runner, target, [](auto&&...) {});  // This rejects unknown partitions.
  // Rows that were accepted without strict mode must not make the rebuild fail, and must keep the
  // generated values that come from their zero dates.
  SessionSettings& settings = runner.session().settings();
  SessionSettings::Environment environment{
      runner.session().current_schema(),
      settings.sql_mode() & ~(types::kSqlModeStrict | kZeroDateModes)};
  settings.SwapEnvironment(&environment);
  const absl::Cleanup restore = [&] { settings.SwapEnvironment(&environment); };
  sql::AlterTableStatement alter;
  alter.name.schema = target.schema;
  alter.name.table = target.name;
  runner.dispatcher().RebuildTable(alter);
}

}  // namespace sixfold::server
