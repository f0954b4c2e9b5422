// Parses transaction statements, table locks, XA, prepared statements, SIGNAL and GET DIAGNOSTICS.
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/sql/program_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {

Statement* Parser::ParseStartTransaction() {
  StartTransactionStatement* start = New<StartTransactionStatement>();
  Expect(K::kStart, K::kTransaction);
  if (AtEnd()) return Finish(start);
  do {
    if (Accept(K::kWith)) {
      Expect(K::kConsistent, K::kSnapshot);
      start->consistent_snapshot = true;
    } else {
      Expect(K::kRead);
      const bool only = Accept(K::kOnly);
      if (!only) Expect(K::kWrite);
      const AccessMode access = only ? AccessMode::kReadOnly : AccessMode::kReadWrite;
      if (start->access != AccessMode::kNotWritten && start->access != access) SyntaxError();
      start->access = access;
    }
  } while (Accept(T::kComma));
  return Finish(start);
}

Statement* Parser::ParseBegin() {
  StartTransactionStatement* start = New<StartTransactionStatement>();
  Expect(K::kBegin);
  Accept(K::kWork);
  return Finish(start);
}

Statement* Parser::ParseCommit() {
  CommitStatement* commit = New<CommitStatement>();
  Expect(K::kCommit);
  Accept(K::kWork);
  commit->chain = OptionalChain();
  // RELEASE ends the session, so no transaction can be chained.
  if (commit->chain == YesNo::kYes && Is(K::kRelease)) SyntaxError();
  commit->release = OptionalRelease();
  return Finish(commit);
}

Statement* Parser::ParseRollback() {
  const uint32_t begin = token_.begin;
  Expect(K::kRollback);
  Accept(K::kWork);
  if (Accept(K::kTo)) {
    auto* rollback = arena_->New<RollbackToSavepointStatement>();
    rollback->span.begin = begin;
    Accept(K::kSavepoint);
    rollback->name = Identifier();
    return Finish(rollback);
  }
  RollbackStatement* rollback = arena_->New<RollbackStatement>();
  rollback->span.begin = begin;
  rollback->chain = OptionalChain();
  // RELEASE ends the session, so no transaction can be chained.
  if (rollback->chain == YesNo::kYes && Is(K::kRelease)) SyntaxError();
  rollback->release = OptionalRelease();
  return Finish(rollback);
}

Statement* Parser::ParseRelease() {
  auto* release = New<ReleaseSavepointStatement>();
  Expect(K::kRelease);
  Expect(K::kSavepoint);
  release->name = Identifier();
  return Finish(release);
}

Statement* Parser::ParseLock() {
  const uint32_t begin = token_.begin;
  Expect(K::kLock);
  if (Accept(K::kInstance)) {
    LockInstanceStatement* lock = arena_->New<LockInstanceStatement>();
    lock->span.begin = begin;
    Expect(K::kFor);
    Expect(K::kBackup);
    return Finish(lock);
  }
  if (!Accept(K::kTable)) Expect(K::kTables);
  LockTablesStatement* lock = arena_->New<LockTablesStatement>();
  lock->span.begin = begin;
  do {
    LockTableItem item;
    item.table = QualifiedName();
    item.alias = OptionalAlias();
    if (Accept(K::kRead)) {
      item.lock = Accept(K::kLocal) ? TableLock::kReadLocal : TableLock::kRead;
    } else {
      if (Is(K::kLowPriority)) RequireSyntax("LOW_PRIORITY WRITE");
      if (Accept(K::kLowPriority)) WarnReplaced("LOW_PRIORITY WRITE", "WRITE");
      Expect(K::kWrite);
      item.lock = TableLock::kWrite;
    }
    Add(&lock->items, item);
  } while (Accept(T::kComma));
  return Finish(lock);
}

Statement* Parser::ParseUnlock() {
  const uint32_t begin = token_.begin;
  Expect(K::kUnlock);
  Statement* statement = nullptr;
  if (Accept(K::kInstance)) {
    LockInstanceStatement* unlock = arena_->New<LockInstanceStatement>();
    unlock->unlock = true;
    statement = unlock;
  } else {
    if (!Accept(K::kTable)) Expect(K::kTables);
    statement = arena_->New<UnlockTablesStatement>();
  }
  statement->span.begin = begin;
  return Finish(statement);
}

void Parser::ParseXid(XaStatement* xa) {
  constexpr size_t kMaxBytes = 64;
  const auto part = [this] {
    return Is(T::kHex) || Is(T::kBit) ? ParseHexOrBit()->text : String();
  };
  xa->gtrid = part();
  uint32_t error_offset = token_.begin;
  if (Accept(T::kComma)) {
    xa->bqual = part();
    error_offset = token_.begin;
    if (Accept(T::kComma)) {
      error_offset = token_.begin;
      xa->format_id = UnsignedInteger();
    }
  }
  if (xa->gtrid.size() > kMaxBytes || xa->bqual.size() > kMaxBytes) SyntaxErrorAt(error_offset);
}

Statement* Parser::ParseXa() {
  XaStatement* xa = New<XaStatement>();
  Expect(K::kXa);
  if (Accept(K::kStart) || Accept(K::kBegin)) {
    xa->command = XaCommand::kStart;
    ParseXid(xa);
    xa->join = Accept(K::kJoin);
    if (!xa->join) xa->resume = Accept(K::kResume);
  } else if (Accept(K::kEnd)) {
    xa->command = XaCommand::kEnd;
    ParseXid(xa);
    xa->suspend = Accept(K::kSuspend);
    if (xa->suspend && Accept(K::kFor)) {
      Expect(K::kMigrate);
      xa->for_migrate = true;
    }
  } else if (Accept(K::kPrepare)) {
    xa->command = XaCommand::kPrepare;
    ParseXid(xa);
  } else if (Accept(K::kCommit)) {
    xa->command = XaCommand::kCommit;
    ParseXid(xa);
    if (Accept(K::kOne)) {
      Expect(K::kPhase);
      xa->one_phase = true;
    }
  } else if (Accept(K::kRollback)) {
    xa->command = XaCommand::kRollback;
    ParseXid(xa);
  } else {
    Expect(K::kRecover);
    xa->command = XaCommand::kRecover;
    if (Accept(K::kConvert)) {
      Expect(K::kXid);
      xa->convert_xid = true;
    }
  }
  return Finish(xa);
}

// Parses SET [scope] TRANSACTION, starting at the keyword TRANSACTION.
Statement* Parser::ParseSetTransaction(VariableScope scope) {
  SetTransactionStatement* set = New<SetTransactionStatement>();
  set->scope = scope;
  Expect(K::kTransaction);
  do {
    if (Accept(K::kIsolation)) {
      if (set->isolation != IsolationLevel::kNotWritten) SyntaxError();
      Expect(K::kLevel);
      if (Accept(K::kRead)) {
        const bool committed = Accept(K::kCommitted);
        if (!committed) Expect(K::kUncommitted);
        set->isolation =
            committed ? IsolationLevel::kReadCommitted : IsolationLevel::kReadUncommitted;
      } else if (Accept(K::kRepeatable)) {
        Expect(K::kRead);
        set->isolation = IsolationLevel::kRepeatableRead;
      } else {
        Expect(K::kSerializable);
        set->isolation = IsolationLevel::kSerializable;
      }
    } else {
      if (set->access != AccessMode::kNotWritten) SyntaxError();
      Expect(K::kRead);
      const bool only = Accept(K::kOnly);
      if (!only) Expect(K::kWrite);
      set->access = only ? AccessMode::kReadOnly : AccessMode::kReadWrite;
    }
  } while (Accept(T::kComma));
  return Finish(set);
}

Statement* Parser::ParsePrepare() {
  PrepareStatement* prepare = New<PrepareStatement>();
  Expect(K::kPrepare);
  prepare->name = Identifier();
  Expect(K::kFrom);
  if (Is(T::kUserVariable)) {
    prepare->from_variable = true;
    prepare->variable = lexer_.Value(token_, arena_);
    Advance();
  } else {
    prepare->text = String();
  }
  return Finish(prepare);
}

Statement* Parser::ParseExecute() {
  ExecuteStatement* execute = New<ExecuteStatement>();
  Expect(K::kExecute);
  execute->name = Identifier();
  if (Accept(K::kUsing)) {
    do {
      if (!Is(T::kUserVariable)) SyntaxError();
      Add(&execute->using_variables, lexer_.Value(token_, arena_));
      Advance();
    } while (Accept(T::kComma));
  }
  return Finish(execute);
}

// Parses DEALLOCATE PREPARE or DROP PREPARE, starting at the first keyword.
Statement* Parser::ParseDeallocate() {
  DeallocateStatement* deallocate = New<DeallocateStatement>();
  Advance();
  Expect(K::kPrepare);
  deallocate->name = Identifier();
  return Finish(deallocate);
}

std::string_view Parser::ConditionItemName() {
  switch (token_.keyword) {
    case K::kClassOrigin:
    case K::kSubclassOrigin:
    case K::kConstraintCatalog:
    case K::kConstraintSchema:
    case K::kConstraintName:
    case K::kCatalogName:
    case K::kSchemaName:
    case K::kTableName:
    case K::kColumnName:
    case K::kCursorName:
    case K::kMessageText:
    case K::kMysqlErrno:
    case K::kReturnedSqlstate:
      break;
    default:
      SyntaxError();
  }
  const std::string_view name = InfoOf(token_.keyword).text;
  Advance();
  return name;
}

Statement* Parser::ParseSignal(bool resignal) {
  SignalStatement* signal = New<SignalStatement>();
  signal->resignal = resignal;
  Advance();
  if (Is(K::kSqlstate)) {
    signal->has_sqlstate = true;
    signal->sqlstate = ParseSqlState();
  } else if (IsIdentifier()) {
    signal->condition = Identifier();
    if (program_ == nullptr) throw MakeError(ErrorCode::kSpCondMismatch, signal->condition);
    const ConditionValue& condition = program_->Condition(signal->condition);
    if (condition.type != ConditionValue::Type::kSqlState) {
      throw MakeError(ErrorCode::kSignalBadConditionType);
    }
    signal->has_sqlstate = true;
    signal->sqlstate = condition.sqlstate;
  } else if (!resignal) {
    SyntaxError();
  }
  if (Accept(K::kSet)) {
    do {
      SignalItem item;
      item.name = ConditionItemName();
      Expect(T::kEqual);
      item.value = ParseUnary();
      Add(&signal->items, item);
    } while (Accept(T::kComma));
  }
  return Finish(signal);
}

Statement* Parser::ParseGetDiagnostics() {
  GetDiagnosticsStatement* get = New<GetDiagnosticsStatement>();
  Expect(K::kGet);
  get->stacked = Accept(K::kStacked);
  if (!get->stacked) Accept(K::kCurrent);
  Expect(K::kDiagnostics);
  if (Accept(K::kCondition)) {
    const bool plain = Is(T::kInteger) || Is(T::kDecimal) || Is(T::kString) || Is(K::kNull) ||
                       Is(T::kUserVariable) || Is(T::kAtAt) || IsIdentifier();
    if (!plain) SyntaxError();
    if (IsIdentifier()) {
      ColumnReference* name = Column();
      Parameter* variable =
          program_ == nullptr ? nullptr : ResolveLocalVariable(name->column, name->span.begin);
      get->condition = variable != nullptr ? variable : static_cast<Expression*>(name);
    } else {
      get->condition = ParsePrimary();
    }
  }
  do {
    DiagnosticsItem item;
    item.target = ParseVariableTarget();
    Expect(T::kEqual);
    if (get->condition == nullptr && (Is(K::kNumber) || Is(K::kRowCount))) {
      item.name = InfoOf(token_.keyword).text;
      Advance();
    } else {
      if (get->condition == nullptr) SyntaxError();
      item.name = ConditionItemName();
    }
    Add(&get->items, item);
  } while (Accept(T::kComma));
  return Finish(get);
}

}  // namespace sixfold::sql
