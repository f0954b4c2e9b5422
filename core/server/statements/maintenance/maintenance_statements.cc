// Executes CHECK, ANALYZE, OPTIMIZE and REPAIR TABLE, and their forms in ALTER TABLE ... PARTITION.
// As in MySQL, they commit implicitly, and report most failures as result rows instead of errors.
#include <optional>

#include "core/base/versions/version_differences.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/maintenance/maintenance_operations.h"

namespace sixfold::server {
namespace {

using sql::MaintainKind;

constexpr std::pair<MaintainKind, std::string_view> kMaintenanceNames[] = {
    {MaintainKind::kAnalyze, "analyze"},
    {MaintainKind::kCheck, "check"},
    {MaintainKind::kOptimize, "optimize"},
    {MaintainKind::kRepair, "repair"}};

std::string_view MaintenanceName(MaintainKind operation) {
  for (const auto& [kind, name] : kMaintenanceNames) {
    if (kind == operation) return name;
  }
  return "";
}

std::optional<MaintainKind> PartitionOperation(const sql::AlterItem& item) {
  if (item.action != sql::AlterAction::kMaintainPartition) return std::nullopt;
  for (const auto& [kind, name] : kMaintenanceNames) {
    if (EqualNames(item.new_name, name)) return kind;
  }
  return std::nullopt;
}

/// Runs one maintenance statement. The result is sent at the end, so that an error that ends the
/// statement does not follow a partial result.
class MaintenanceRun {
 public:
  MaintenanceRun(StatementContext& context, MaintainKind operation, bool of_partitions)
      : context_(context), operation_(operation), of_partitions_(of_partitions) {
    if (context.runner.bracket().in_function())
      throw MakeError(ErrorCode::kCommitNotAllowedInSfOrTrg);
    context.runner.committer().CommitAndWait();
  }

  void Process(const MaintenanceTarget& target) {
    MaintenanceMessages messages;
    try {
      RequireMaintainable(context_.session, target, operation_);
      messages = Perform(target);
    } catch (const SqlError& error) {
      if (EndsStatement(error)) throw;
      messages = {{"Error", error.message()}, {"status", "Operation failed"}};
    }
    for (MaintenanceMessage& message : messages)
      rows_.emplace_back(target.schema + "." + target.name, std::move(message));
  }

  exec::StatementResult Finish() {
    constexpr uint64_t kMaxMessageLength = 98304;
    ResultRows rows(context_.sink,
                    {{"Table", 128, ResultType::kText, Nulls::kNullable},
                     {"Op", 10, ResultType::kText, Nulls::kNullable},
                     {"Msg_type", 10, ResultType::kText, Nulls::kNullable},
                     {"Msg_text", kMaxMessageLength, ResultType::kText, Nulls::kNullable}});
    for (const auto& [table, message] : rows_)
      rows.Add({table, MaintenanceName(operation_), message.type, message.text});
    return rows.Finish();
  }

 private:
  bool EndsStatement(const SqlError& error) const {
    return !IsStatementError(error.code()) || context_.runner.committer().outcome_unknown() ||
           error.code() == ErrorCode::kOptionPreventsStatement ||
           error.code() == ErrorCode::kCantExecuteInReadOnlyTransaction;
  }

  MaintenanceMessages Perform(const MaintenanceTarget& target) {
    using Kind = MaintenanceTarget::Kind;
    if (target.kind == Kind::kInvalidView) {
      return {{"Error", FormatError(ErrorCode::kViewInvalid, target.schema, target.name)},
              {"error", "Corrupt"}};
    }
    if (target.kind == Kind::kView) return {{"status", "OK"}};
    const bool repairable = target.is_myisam || target.is_partitioned;
    if (operation_ == MaintainKind::kRepair && !repairable) return Unsupported();
    if (target.kind == Kind::kSystemTable) return {{"status", "OK"}};  // Its rows are computed.
    if (operation_ == MaintainKind::kCheck) return CheckBaseTable(context_.runner, target);
    if (operation_ != MaintainKind::kAnalyze) return Rebuild(target);
    AnalyzeBaseTable(context_.runner, target);
    return {{"status", "OK"}};
  }

  MaintenanceMessages Rebuild(const MaintenanceTarget& target) {
    RebuildBaseTable(context_.runner, target);
    if (operation_ == MaintainKind::kRepair || target.is_myisam) return {{"status", "OK"}};
    return {{"note", of_partitions_
                         ? "Table does not support optimize on partitions. All partitions will be "
                           "rebuilt and analyzed."
                         : "Table does not support optimize, doing recreate + analyze instead"},
            {"status", "OK"}};
  }

  MaintenanceMessages Unsupported() const {
    return {{"note", fmt::format("The storage engine for the table doesn't support {}",
                                 MaintenanceName(operation_))}};
  }

  StatementContext& context_;
  const MaintainKind operation_;
  const bool of_partitions_;
  std::vector<std::pair<std::string, MaintenanceMessage>> rows_;  // Each with its table's name.
};

}  // namespace

exec::StatementResult MaintainTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement) {
  if (statement.maintain == MaintainKind::kChecksum) return ChecksumTables(context, statement);
  constexpr std::string_view kLocalPrivilege = "OPTIMIZE_LOCAL_TABLE";
  if (statement.maintain == MaintainKind::kOptimize && statement.no_binlog &&
      ExistsIn(context.session.settings().engine_version(), DifferenceKind::kPrivilege,
               kLocalPrivilege))
    context.session.RequirePrivilege(kLocalPrivilege, "", "", "");
  MaintenanceRun run(context, statement.maintain, /*of_partitions=*/false);
  std::vector<MaintenanceTarget> targets;  // All privileges are checked before any work is done.
  for (const sql::TableName& name : statement.tables)
    targets.push_back(FindMaintenanceTarget(context.session, name, statement.maintain));
  for (const MaintenanceTarget& target : targets) run.Process(target);
  return run.Finish();
}

bool IsPartitionMaintenance(const sql::AlterTableStatement& statement) {
  return statement.items.size() == 1 && PartitionOperation(*statement.items[0]).has_value();
}

exec::StatementResult MaintainPartitions(StatementContext& context,
                                         const sql::AlterTableStatement& statement) {
  const sql::AlterItem& item = *statement.items[0];
  const MaintainKind operation = *PartitionOperation(item);
  MaintenanceRun run(context, operation, /*of_partitions=*/true);
  MaintenanceTarget target = FindMaintenanceTarget(context.session, statement.name, operation);
  context.session.RequirePrivilege("ALTER", target.schema, target.name, "");
  if (target.kind == MaintenanceTarget::Kind::kTable && !target.is_partitioned)
    throw MakeError(ErrorCode::kPartitionMgmtOnNonpartitioned);
  for (const std::string_view name : item.partitions) target.partitions.emplace_back(name);
  run.Process(target);
  return run.Finish();
}

}  // namespace sixfold::server
