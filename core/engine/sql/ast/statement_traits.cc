#include "core/engine/sql/ast/statement_traits.h"

#include <iterator>

#include "core/engine/sql/ast/admin.h"
#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/ast/statement.h"

namespace sixfold::sql {

// The namespace keeps the short names of the traits out of the other files of a unity build.
namespace trait_table {
namespace {

using enum Trait;
using Kind = Statement::Kind;

constexpr Trait kQueryOrChange = kDml | kMayChangeUnnamedTables | kCommitsNoOpenTransaction |
                                 kRetryable | kPlannedWhenPrepared | kExplainable;
constexpr Trait kRowChange = kQueryOrChange | kChangesRows | kMayReadUndecidedCommits;
constexpr Trait kCommittingDdl = kDdl | kEndsTransaction | kForbiddenInXa;
constexpr Trait kAccountChange = kAccountManagement | kMayHavePasswords | kForbiddenInXa;

/// The traits that every statement of a kind has. TraitsOfClauses() adds the others.
constexpr struct {
  Kind kind;
  Trait traits;
} kRows[] = {
    {Kind::kSelect, kQueryOrChange | kRetainsLittleMemory},
    {Kind::kInsert, kRowChange},
    {Kind::kUpdate, kRowChange},
    {Kind::kDelete, kRowChange},
    {Kind::kLoadData, kDml | kChangesRows | kNotPreparable},
    {Kind::kCall, kDml},
    {Kind::kDo, kDml | kMayChangeUnnamedTables | kPlannedWhenPrepared},
    {Kind::kHandler, kDml | kNotPreparable},
    {Kind::kStartTransaction, kEndsTransaction | kForbiddenInXa},
    {Kind::kCommit, kReleasesMemory | kEndsTransaction | kNeedsNoWriterLease | kForbiddenInXa},
    {Kind::kRollback, kReleasesMemory | kEndsTransaction | kCommitsNoOpenTransaction |
                          kNeedsNoWriterLease | kForbiddenInXa},
    {Kind::kSavepoint, kUsesSavepoint},
    {Kind::kRollbackToSavepoint, kUsesSavepoint | kRetainsLittleMemory},
    {Kind::kReleaseSavepoint, kUsesSavepoint},
    {Kind::kSetTransaction, kNone},
    {Kind::kLockTables, kForbiddenInXa | kNotPreparable},
    {Kind::kUnlockTables, kReleasesMemory | kNeedsNoWriterLease | kForbiddenInXa | kNotPreparable},
    {Kind::kLockInstance, kNone},
    {Kind::kXa, kReleasesMemory | kEndsTransaction | kNotPreparable},
    {Kind::kPrepare, kDynamicSql | kMayHavePasswords | kNotPreparable},
    {Kind::kExecute, kDynamicSql | kNotPreparable},
    {Kind::kDeallocate, kDynamicSql | kReleasesMemory | kNeedsNoWriterLease | kNotPreparable},
    {Kind::kCreateDatabase, kCommittingDdl | kDatabaseDdl | kForbiddenUnderLockTables},
    {Kind::kAlterDatabase, kCommittingDdl | kDatabaseDdl | kForbiddenUnderLockTables},
    {Kind::kDropDatabase, kCommittingDdl | kDatabaseDdl | kForbiddenUnderLockTables},
    {Kind::kCreateTable, kDdl},
    {Kind::kAlterTable, kCommittingDdl | kAdministrative | kMayCopyRows},
    {Kind::kDropTable, kDdl | kReleasesMemory},
    {Kind::kTruncateTable, kCommittingDdl | kReleasesMemory},
    {Kind::kRenameTable, kCommittingDdl},
    {Kind::kCreateIndex, kCommittingDdl | kAdministrative | kMayCopyRows},
    {Kind::kDropIndex, kCommittingDdl | kAdministrative},
    {Kind::kCreateView, kCommittingDdl | kForbiddenUnderLockTables},
    {Kind::kDropView, kCommittingDdl | kForbiddenUnderLockTables},
    {Kind::kCreateTrigger, kCommittingDdl | kMayHavePasswords},
    {Kind::kEvent, kCommittingDdl | kMayHavePasswords | kForbiddenUnderLockTables},
    {Kind::kReferenceSystem, kCommittingDdl | kNotPreparable},
    {Kind::kTablespace, kCommittingDdl | kForbiddenUnderLockTables | kNotPreparable},
    {Kind::kCreateRoutine, kCommittingDdl | kMayHavePasswords | kForbiddenUnderLockTables},
    {Kind::kDropRoutine, kCommittingDdl},
    {Kind::kAlterRoutine, kCommittingDdl | kForbiddenUnderLockTables},
    {Kind::kSetVariables, kRetainsLittleMemory},
    {Kind::kSetPassword, kAccountChange | kEndsTransaction},
    {Kind::kSetRole, kNone},
    {Kind::kSetDefaultRole, kAccountChange},
    {Kind::kShow, kReturnsRows | kRetainsLittleMemory | kCommitsNothing},
    {Kind::kDescribe, kReturnsRows},
    {Kind::kExplain, kReturnsRows},
    {Kind::kUse, kNone},
    {Kind::kKill, kReleasesMemory | kNeedsNoWriterLease},
    {Kind::kFlush, kForbiddenInXa},
    {Kind::kMaintainTable, kAdministrative | kReturnsRows | kForbiddenInXa},
    {Kind::kCreateUser, kAccountChange | kEndsTransaction},
    {Kind::kAlterUser, kAccountChange | kEndsTransaction},
    {Kind::kDropUser, kAccountChange | kEndsTransaction},
    {Kind::kRenameUser, kAccountChange | kEndsTransaction},
    {Kind::kCreateRole, kAccountChange | kEndsTransaction},
    {Kind::kDropRole, kAccountChange | kEndsTransaction},
    {Kind::kGrant, kAccountChange | kEndsTransaction},
    {Kind::kRevoke, kAccountChange | kEndsTransaction},
    {Kind::kSignal, kNotPreparable},
    {Kind::kGetDiagnostics,
     kKeepsDiagnostics | kRetainsLittleMemory | kNeedsNoWriterLease | kNotPreparable},
    {Kind::kHelp, kNotPreparable},
    {Kind::kReplica, kMayHavePasswords | kEndsTransaction | kForbiddenInXa},
    {Kind::kAlterSystem, kNeedsNoWriterLease},
    {Kind::kShutdown, kNeedsNoWriterLease},
    {Kind::kRestart, kNone},
    {Kind::kResetPersist, kNone},
    {Kind::kPurgeBinaryLogs, kNone},
    {Kind::kUnsupported, kMayHavePasswords | kNotPreparable},
    {Kind::kBlock, kNone},
    {Kind::kIf, kNone},
    {Kind::kLoop, kNone},
    {Kind::kJump, kNone},
    {Kind::kReturn, kNone},
    {Kind::kCursor, kNone},
};

constexpr bool HasRowForEachKind() {
  for (size_t i = 0; i < std::size(kRows); i++) {
    if (static_cast<size_t>(kRows[i].kind) != i) return false;
  }
  return std::size(kRows) == Statement::kKindCount;
}
static_assert(HasRowForEachKind(), "the rows must match Statement::Kind, in the same order");

Trait If(bool condition, Trait traits) { return condition ? traits : kNone; }

Trait TraitsOfShow(ShowKind show) {
  switch (show) {
    case ShowKind::kWarnings:
    case ShowKind::kErrors:
    case ShowKind::kCountWarnings:
    case ShowKind::kCountErrors:
      return kKeepsDiagnostics | kNeedsNoWriterLease;
    case ShowKind::kProcesslist:
    case ShowKind::kStatus:
    case ShowKind::kVariables:
      return kNeedsNoWriterLease;
    default:
      return kNone;
  }
}

Trait TraitsOfXa(XaCommand command) {
  return If(command == XaCommand::kEnd, kCommitsNoOpenTransaction) |
         If(command == XaCommand::kStart || command == XaCommand::kRecover, kCommitsNothing);
}

Trait TraitsOfCreateTable(const CreateTableStatement& create) {
  return (create.temporary ? kTemporaryDdl : kCommittingDdl) |
         If(create.query != nullptr, kMayChangeUnnamedTables);
}

Trait TraitsOfMaintenance(const MaintainTableStatement& statement) {
  const bool rebuilds =
      statement.maintain == MaintainKind::kOptimize || statement.maintain == MaintainKind::kRepair;
  return If(rebuilds, kMayCopyRows) |
         If(statement.update_histogram || statement.drop_histogram, kDdl);
}

Trait TraitsOfExplain(const ExplainStatement& explain) {
  return If(explain.statement != nullptr && !explain.schema, kPlannedWhenPrepared);
}

/// Returns the traits that depend on more than the kind of the statement.
Trait TraitsOfClauses(const Statement& statement) {
  switch (statement.kind) {
    case Kind::kSelect:
      return If(As<SelectStatement>(statement).query->into.kind == IntoKind::kNone, kReturnsRows);
    case Kind::kXa:
      return TraitsOfXa(As<XaStatement>(statement).command);
    case Kind::kCreateTable:
      return TraitsOfCreateTable(As<CreateTableStatement>(statement));
    case Kind::kDropTable:
      return As<DropTableStatement>(statement).temporary ? kTemporaryDdl : kCommittingDdl;
    case Kind::kDropRoutine:
      return If(As<DropRoutineStatement>(statement).routine != RoutineKind::kTrigger,
                kForbiddenUnderLockTables);
    case Kind::kShow:
      return TraitsOfShow(As<ShowStatement>(statement).show);
    case Kind::kExplain:
      return TraitsOfExplain(As<ExplainStatement>(statement));
    case Kind::kMaintainTable:
      return TraitsOfMaintenance(As<MaintainTableStatement>(statement));
    default:
      return kNone;
  }
}

}  // namespace
}  // namespace trait_table

bool HasTrait(const Statement& statement, Trait traits) {
  const Trait all = trait_table::kRows[static_cast<size_t>(statement.kind)].traits |
                    trait_table::TraitsOfClauses(statement);
  return (static_cast<uint32_t>(all) & static_cast<uint32_t>(traits)) != 0;
}

}  // namespace sixfold::sql
