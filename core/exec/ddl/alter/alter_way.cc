#include "core/exec/ddl/alter/alter_way.h"

#include <algorithm>

#include "core/exec/ddl/alter/complete_row.h"
#include "core/exec/ddl/alter/copy_reason.h"
#include "core/exec/ddl/alter/table_changes.h"
#include "core/exec/ddl/table/table_draft.h"
#include "core/plan/session_context.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/sql_mode.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using sql::DdlAlgorithm;
using sql::DdlLock;

constexpr std::string_view kCopyLocks = "COPY algorithm requires a lock";

/// Returns true if existing rows yield the correct value for `column` without being rewritten.
bool IsReadAsStored(const TableDef& from, const ColumnDef& column) {
  const ColumnDef* old = ColumnWithStorage(from, column.storage_id);
  if (old == nullptr)
    return !HasComputedDefault(column) && !column.auto_increment && !column.generated;
  return KeepsValues(*old, column) && old->generated == column.generated &&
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
    const ColumnDef* old = ColumnWithStorage(*change.table, column.storage_id);
    return old == nullptr || !SameStoredValues(old->type, column.type) ||
           (!strict && old->type.nullable && !column.type.nullable);
  };
  const bool any = std::ranges::any_of(change.next.foreign_keys, [&](const auto& key) {
    return std::ranges::any_of(key.columns, converted);
  });
  return any ? change.next.foreign_keys : NewForeignKeys(*change.table, change.next);
}

[[noreturn]] void RefuseClause(std::string_view clause, std::string_view reason,
                               std::string_view instead) {
  if (reason.empty()) throw MakeError(ErrorCode::kAlterOperationNotSupported, clause, instead);
  throw MakeError(ErrorCode::kAlterOperationNotSupportedReason, clause, reason, instead);
}

void RequireNoLockIfInstant(DdlAlgorithm algorithm, DdlLock lock) {
  if (algorithm == DdlAlgorithm::kInstant && lock != DdlLock::kNotWritten &&
      lock != DdlLock::kDefault)
    throw MakeError(ErrorCode::kWrongUsage, "ALGORITHM=INSTANT", "LOCK=NONE/SHARED/EXCLUSIVE");
}

class WayChoice {
 public:
  WayChoice(SessionContext& session, const Alteration& change)
      : session_(session), change_(change), from_(*change.table), to_(change.next) {}

  AlterPlan Choose() {
    rewrites_ = RewritesBesidesVirtual();
    if (rewrites_ || std::ranges::any_of(to_.columns, IsNewVirtual)) {
      ChooseRewrite();
    } else if (!change_.partitions.moved.empty()) {
      plan_.way = AlterWay::kMove;
    } else if (!IndexesToBuild(to_).empty()) {
      plan_.way = AlterWay::kBuild;
    }
    RequireAlgorithm();
    if (!from_.temporary) ChooseLock();  // No other session can access a temporary table.
    return std::move(plan_);
  }

 private:
  bool RewritesBesidesVirtual() const {
    // A copy would bring along the rows of partitions that the statement drops or empties.
    if (change_.algorithm == DdlAlgorithm::kCopy && !change_.partitions.drops_rows) return true;
    if (change_.force || change_.partitions.rebuild || from_.merge.active != to_.merge.active ||
        !SameClusteredIndex(from_, to_) || HasNewChecks(from_, to_))
      return true;
    if (session_.UnsignedVariable("foreign_key_checks") != 0 && !NewForeignKeys(from_, to_).empty())
      return true;
    return !std::ranges::all_of(to_.columns, [this](const ColumnDef& column) {
      return IsNewVirtual(column) || IsReadAsStored(from_, column);
    });
  }

  void ChooseRewrite() {
    reason_ = WhyCopy(session_, change_);
    plan_.tells_rows = reason_ != CopyReason::kNone;
    plan_.checked_keys = KeysToCheck(session_, change_);
    // Checked parent rows stay unchanged only under locks that are held until the commit.
    const bool alone =
        from_.temporary || from_.merge.active || to_.merge.active || !plan_.checked_keys.empty();
    plan_.way = alone ? AlterWay::kCopy : AlterWay::kRebuild;
  }

  void RequireAlgorithm() const {
    const bool instant = change_.algorithm == DdlAlgorithm::kInstant;
    if (!instant && change_.algorithm != DdlAlgorithm::kInplace) return;
    if (from_.temporary)
      RefuseClause(instant ? "ALGORITHM=INSTANT" : "ALGORITHM=INPLACE", "", "ALGORITHM=COPY");
    if (instant && plan_.way != AlterWay::kInstant) RefuseInstant();
    if (reason_ != CopyReason::kNone)
      RefuseClause("ALGORITHM=INPLACE", ReasonText(reason_), "ALGORITHM=COPY");
  }

  [[noreturn]] void RefuseInstant() const {
    if (!rewrites_ && plan_.way == AlterWay::kRebuild && IndexesToBuild(to_).empty()) {
      RefuseClause(
          "ALGORITHM=INSTANT", "A new VIRTUAL column is computed for all rows",
          reason_ == CopyReason::kNone ? "ALGORITHM=INPLACE, LOCK=NONE" : "ALGORITHM=COPY");
    }
    std::string_view text = ReasonText(reason_);
    if (reason_ == CopyReason::kColumnType)
      text = "Need to rebuild the table to change column type";
    if (reason_ == CopyReason::kNone) text = WhyLock(change_, rewrites_).value_or("");
    RefuseClause("ALGORITHM=INSTANT", text,
                 reason_ == CopyReason::kWholeTable ? "ALGORITHM=COPY" : "ALGORITHM=COPY/INPLACE");
  }

  /// Returns the reason why concurrent writes are impossible, for RejectClause(), or nullopt if
  /// they are possible.
  std::optional<std::string_view> WhyNoChanges() const {
    if (reason_ == CopyReason::kWholeTable || change_.algorithm == DdlAlgorithm::kCopy)
      return kCopyLocks;
    if (reason_ != CopyReason::kNone) return ReasonText(reason_);
    if (AddsNumbers(to_) || plan_.way == AlterWay::kMove) return WhyLock(change_, rewrites_);
    if (plan_.way == AlterWay::kCopy) return kCopyLocks;
    return std::nullopt;
  }

  void ChooseLock() {
    const std::optional<std::string_view> why = WhyNoChanges();
    if (change_.lock == DdlLock::kNone) {
      if (const auto refusal = why ? why : WhyLock(change_, rewrites_))
        RefuseClause("LOCK=NONE", *refusal, "LOCK=SHARED");
    }
    // This statement holds exclusive locks on the parents of new foreign keys. A session that was
    // allowed to read this table and then accessed a parent would deadlock instead of waiting.
    const bool has_parents = !plan_.checked_keys.empty() && change_.lock != DdlLock::kShared;
    if (change_.lock == DdlLock::kExclusive || has_parents) {
      plan_.beside = {txn::LockMode::kExclusive};
    } else if (why || change_.lock == DdlLock::kShared) {
      plan_.beside = {txn::LockMode::kShared};
    } else {
      plan_.beside = {txn::LockMode::kIntendExclusive,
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
  return WayChoice(session, change).Choose();
}

void RequireClausesOfExchange(DdlAlgorithm algorithm, DdlLock lock) {
  constexpr std::string_view kReason = "EXCHANGE PARTITION copies the rows of both tables";
  RequireNoLockIfInstant(algorithm, lock);
  if (algorithm == DdlAlgorithm::kInstant)
    RefuseClause("ALGORITHM=INSTANT", kReason, "ALGORITHM=COPY/INPLACE");
  if (lock == DdlLock::kNone || lock == DdlLock::kShared)
    RefuseClause("LOCK=NONE/SHARED", kReason, "LOCK=EXCLUSIVE");
}

}  // namespace sixfold::exec
