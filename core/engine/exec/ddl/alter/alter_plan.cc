#include "core/engine/exec/ddl/alter/alter_plan.h"

#include <algorithm>

#include "core/engine/catalog/session_dependence.h"
#include "core/engine/exec/ddl/alter/copy_reason.h"
#include "core/engine/exec/ddl/alter/mysql_algorithm.h"
#include "core/engine/exec/ddl/alter/row_completion.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using sql::DdlAlgorithm;
using sql::DdlLock;

constexpr std::string_view kCopyLocks = "COPY algorithm requires a lock";

/// Returns true if existing rows yield the correct value for `column` without being rewritten.
bool IsReadAsStored(const TableDef& from, const TableDef& to, const ColumnDef& column) {
  const ColumnDef* old = FindColumnByStorageId(from, column.storage_id);
  if (old == nullptr)
    return !HasComputedDefault(column) && !column.auto_increment && !column.generated;
  return PreservesValues(*old, column) && SameGeneratedValues(from, *old, to, column) &&
         (column.type.nullable || !old->type.nullable);
}

/// Returns the foreign keys to check rows against: all keys if the values of any key column may
/// change, and otherwise only the new keys. In the second case, orphan rows that were inserted with
/// foreign_key_checks off are preserved.
std::vector<catalog::ForeignKeyDef> KeysToCheck(SessionContext& session, const Alteration& change) {
  if (session.UnsignedVariable("foreign_key_checks") == 0) return {};
  const bool strict = (session.sql_mode() & types::kSqlModeStrict) != 0;
  const auto converted = [&](uint32_t ordinal) {
    const ColumnDef& column = change.next.columns[ordinal];
    const ColumnDef* old = FindColumnByStorageId(*change.table, column.storage_id);
    return old == nullptr || !SameStoredValues(old->type, column.type) ||
           (!strict && old->type.nullable && !column.type.nullable);
  };
  const bool any = std::ranges::any_of(change.next.foreign_keys, [&](const auto& key) {
    return std::ranges::any_of(key.columns, converted);
  });
  return any ? change.next.foreign_keys : NewForeignKeys(*change.table, change.next);
}

[[noreturn]] void RejectClause(std::string_view clause, std::string_view reason,
                               std::string_view instead) {
  if (reason.empty()) throw MakeError(ErrorCode::kAlterOperationNotSupported, clause, instead);
  throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, clause, reason, instead);
}

void RequireNoLockIfInstant(DdlAlgorithm algorithm, DdlLock lock) {
  if (algorithm == DdlAlgorithm::kInstant && lock != DdlLock::kNotWritten &&
      lock != DdlLock::kDefault)
    throw MakeError(ErrorCode::kWrongUsage, "ALGORITHM=INSTANT", "LOCK=NONE/SHARED/EXCLUSIVE");
}

class AlterPlanner {
 public:
  AlterPlanner(SessionContext& session, const Alteration& change)
      : session_(session), change_(change), from_(*change.table), to_(change.next) {}

  AlterPlan Choose() {
    rewrites_ = NeedsRewriteIgnoringVirtual();
    if (rewrites_ || std::ranges::any_of(to_.columns, IsNewVirtual)) {
      ChooseRewrite();
    } else if (!change_.partitions.moved.empty()) {
      plan_.strategy = AlterStrategy::kMove;
    } else if (!IndexesToBuild(to_).empty()) {
      plan_.strategy = AlterStrategy::kBuild;
    }
    RequireAlgorithm();
    if (!from_.temporary) ChooseLock();  // No other session can access a temporary table.
    return std::move(plan_);
  }

 private:
  bool NeedsRewriteIgnoringVirtual() const {
    // A copy would bring along the rows of partitions that the statement drops or empties.
    if (change_.algorithm == DdlAlgorithm::kCopy && !change_.partitions.drops_rows) return true;
    if (change_.force || change_.partitions.rebuild || from_.merge.active != to_.merge.active ||
        BecomesBlackhole() || !SameClusteredIndex(from_, to_) || HasNewChecks(from_, to_))
      return true;
    if (session_.UnsignedVariable("foreign_key_checks") != 0 && !NewForeignKeys(from_, to_).empty())
      return true;
    if (RecomputesStoredValues()) return true;
    return !std::ranges::all_of(to_.columns, [this](const ColumnDef& column) {
      return IsNewVirtual(column) || IsReadAsStored(from_, to_, column);
    });
  }

  bool BecomesBlackhole() const { return to_.is_blackhole() && !from_.is_blackhole(); }

  /// Returns true if MySQL would compute stored values again with the settings of this session.
  bool RecomputesStoredValues() const {
    const auto is_stored = [this](uint32_t c) { return to_.columns[c].generated_stored; };
    return !change_.partitions.drops_rows &&
           std::ranges::any_of(catalog::SessionDependentColumns(to_), is_stored) &&
           MySqlCopiesRows(session_, change_);
  }

  void ChooseRewrite() {
    reason_ = FindCopyReason(session_, change_);
    plan_.reports_row_count = MySqlCopiesRows(session_, change_);
    plan_.checked_keys = KeysToCheck(session_, change_);
    // Checked parent rows stay unchanged only under locks that are held until the commit.
    const bool needs_copy = from_.temporary || from_.merge.active || to_.merge.active ||
                            BecomesBlackhole() || !plan_.checked_keys.empty();
    plan_.strategy = needs_copy ? AlterStrategy::kCopy : AlterStrategy::kRebuild;
  }

  void RequireAlgorithm() const {
    const bool instant = change_.algorithm == DdlAlgorithm::kInstant;
    if (!instant && change_.algorithm != DdlAlgorithm::kInplace) return;
    if (from_.temporary)
      RejectClause(instant ? "ALGORITHM=INSTANT" : "ALGORITHM=INPLACE", "", "ALGORITHM=COPY");
    if (instant && plan_.strategy != AlterStrategy::kInstant) RejectInstant();
    if (reason_ != CopyReason::kNone)
      RejectClause("ALGORITHM=INPLACE", CopyReasonText(reason_), "ALGORITHM=COPY");
  }

  [[noreturn]] void RejectInstant() const {
    if (!rewrites_ && plan_.strategy == AlterStrategy::kRebuild && IndexesToBuild(to_).empty()) {
      RejectClause(
          "ALGORITHM=INSTANT", "A new VIRTUAL column is computed for all rows",
          reason_ == CopyReason::kNone ? "ALGORITHM=INPLACE, LOCK=NONE" : "ALGORITHM=COPY");
    }
    std::string_view text = CopyReasonText(reason_);
    if (reason_ == CopyReason::kColumnType)
      text = "Need to rebuild the table to change column type";
    if (reason_ == CopyReason::kNone) text = FindLockReason(change_, rewrites_).value_or("");
    RejectClause("ALGORITHM=INSTANT", text,
                 reason_ == CopyReason::kWholeTable ? "ALGORITHM=COPY" : "ALGORITHM=COPY/INPLACE");
  }

  /// Returns the reason why concurrent writes are impossible, for RejectClause(), or nullopt if
  /// they are possible.
  std::optional<std::string_view> ReasonToBlockWrites() const {
    if (reason_ == CopyReason::kWholeTable || change_.algorithm == DdlAlgorithm::kCopy)
      return kCopyLocks;
    if (reason_ != CopyReason::kNone) return CopyReasonText(reason_);
    if (AddsAutoIncrementColumn(to_) || plan_.strategy == AlterStrategy::kMove)
      return FindLockReason(change_, rewrites_);
    if (plan_.strategy == AlterStrategy::kCopy) return kCopyLocks;
    return std::nullopt;
  }

  void ChooseLock() {
    const std::optional<std::string_view> why = ReasonToBlockWrites();
    if (change_.lock == DdlLock::kNone) {
      if (const auto refusal = why ? why : FindLockReason(change_, rewrites_))
        RejectClause("LOCK=NONE", *refusal, "LOCK=SHARED");
    }
    // This statement holds exclusive locks on the parents of new foreign keys. A session that was
    // allowed to read this table and then accessed a parent would deadlock instead of waiting.
    const bool has_parents = !plan_.checked_keys.empty() && change_.lock != DdlLock::kShared;
    if (change_.lock == DdlLock::kExclusive || has_parents) {
      plan_.build_options = {txn::LockMode::kExclusive};
    } else if (why || change_.lock == DdlLock::kShared) {
      plan_.build_options = {txn::LockMode::kShared};
    } else {
      plan_.build_options = {txn::LockMode::kIntendExclusive,
                             session_.UnsignedVariable("innodb_online_alter_log_max_size")};
    }
  }

  SessionContext& session_;
  const Alteration& change_;
  const TableDef &from_, &to_;
  bool rewrites_ = false;  // True if something other than a new VIRTUAL column requires a rewrite.
  CopyReason reason_ = CopyReason::kNone;
  AlterPlan plan_;
};

}  // namespace

AlterPlan PlanAlteration(SessionContext& session, const Alteration& change) {
  RequireNoLockIfInstant(change.algorithm, change.lock);
  return AlterPlanner(session, change).Choose();
}

void CheckExchangeClauses(DdlAlgorithm algorithm, DdlLock lock) {
  constexpr std::string_view kReason = "EXCHANGE PARTITION copies the rows of both tables";
  RequireNoLockIfInstant(algorithm, lock);
  if (algorithm == DdlAlgorithm::kInstant)
    RejectClause("ALGORITHM=INSTANT", kReason, "ALGORITHM=COPY/INPLACE");
  if (lock == DdlLock::kNone || lock == DdlLock::kShared)
    RejectClause("LOCK=NONE/SHARED", kReason, "LOCK=EXCLUSIVE");
}

}  // namespace sixfold::exec
