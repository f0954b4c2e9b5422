// The base of all statement nodes, and the nodes for DML, transactions, prepared statements and
// stored routines. Other DDL statements are in ddl.h, and administrative statements are in admin.h.
#pragma once

#include "core/engine/sql/ast/select.h"

namespace sixfold::sql {

/// The base of all statement nodes. Use As() or TryAs() to cast it according to `kind`.
struct Statement {
  /// Each kind has a row in statement_traits.cc.
  enum class Kind : uint8_t {
    kSelect,
    kInsert,
    kUpdate,
    kDelete,
    kLoadData,
    kCall,
    kDo,
    kHandler,
    // Transactions and locks.
    kStartTransaction,
    kCommit,
    kRollback,
    kSavepoint,
    kRollbackToSavepoint,
    kReleaseSavepoint,
    kSetTransaction,
    kLockTables,
    kUnlockTables,
    kLockInstance,
    kXa,
    // Prepared statements.
    kPrepare,
    kExecute,
    kDeallocate,
    // DDL.
    kCreateDatabase,
    kAlterDatabase,
    kDropDatabase,
    kCreateTable,
    kAlterTable,
    kDropTable,
    kTruncateTable,
    kRenameTable,
    kCreateIndex,
    kDropIndex,
    kCreateView,
    kDropView,
    kCreateTrigger,
    kEvent,
    kReferenceSystem,
    kTablespace,
    kCreateRoutine,
    kDropRoutine,
    kAlterRoutine,
    // Administration.
    kSetVariables,
    kSetPassword,
    kSetRole,
    kSetDefaultRole,
    kShow,
    kDescribe,
    kExplain,
    kUse,
    kKill,
    kFlush,
    kMaintainTable,
    kCreateUser,
    kAlterUser,
    kDropUser,
    kRenameUser,
    kCreateRole,
    kDropRole,
    kGrant,
    kRevoke,
    kSignal,
    kGetDiagnostics,
    kHelp,
    kReplica,  // See replica.h.
    kAlterSystem,
    kShutdown,
    kRestart,
    kResetPersist,
    kPurgeBinaryLogs,
    kUnsupported,
    // Statements that occur only in stored programs (see program.h).
    kBlock,
    kIf,
    kLoop,
    kJump,
    kReturn,
    kCursor,
  };
  static constexpr size_t kKindCount = static_cast<size_t>(Kind::kCursor) + 1;

  explicit Statement(Kind k) : kind(k) {}

  Kind kind;
  /// True if a query in the statement has FOR UPDATE or FOR SHARE. False in a nested statement.
  bool has_locking_clause = false;
  /// The source range, excluding leading comments, trailing whitespace and the delimiter.
  SourceSpan span;
  /// The parser's warnings for the whole statement. Always empty in a nested statement.
  List<ParseWarning> warnings;
  /// The hints that apply to the whole statement or to the tables of an UPDATE or DELETE. Null if
  /// there are none.
  OptimizerHints* hints = nullptr;
};

/// A top-level query: SELECT, TABLE, VALUES or a parenthesized query.
struct SelectStatement : Statement {
  static constexpr Kind kKind = Kind::kSelect;
  SelectStatement() : Statement(kKind) {}

  QueryExpression* query = nullptr;
};

enum class StatementPriority : uint8_t { kNormal, kLow, kHigh, kDelayed };

/// The assignment column = value in a SET or ON DUPLICATE KEY UPDATE clause. The value may be a
/// Default node.
struct Assignment {
  ColumnReference* column = nullptr;
  Expression* value = nullptr;
};

/// An INSERT or REPLACE statement. INSERT ... SET a = 1 is represented as a column list and one
/// row.
struct InsertStatement : Statement {
  static constexpr Kind kKind = Kind::kInsert;
  InsertStatement() : Statement(kKind) {}

  bool replace = false;
  bool ignore = false;
  StatementPriority priority = StatementPriority::kNormal;
  TableName table;
  List<std::string_view> partitions;
  bool has_column_list = false;  // True even if the list is empty: ().
  List<ColumnReference*> columns;
  /// The rows of the VALUES clause, in which an item may be a Default node. Empty if `query` is
  /// set.
  List<RowExpression*> rows;
  QueryExpression* query = nullptr;
  std::string_view row_alias;  // The alias in VALUES ... AS alias(a, b).
  List<std::string_view> row_alias_columns;
  List<Assignment> on_duplicate;
};

struct UpdateStatement : Statement {
  static constexpr Kind kKind = Kind::kUpdate;
  UpdateStatement() : Statement(kKind) {}

  bool recursive = false;
  List<CommonTableExpression*> with;
  bool low_priority = false;
  bool ignore = false;
  TableReference* tables = nullptr;  // A BaseTable in the single-table form.
  List<Assignment> assignments;
  Expression* where = nullptr;
  List<OrderItem> order_by;
  Expression* limit = nullptr;
};

/// A DELETE statement. In the single-table form, `targets` is empty and `tables` is a BaseTable.
struct DeleteStatement : Statement {
  static constexpr Kind kKind = Kind::kDelete;
  DeleteStatement() : Statement(kKind) {}

  bool recursive = false;
  List<CommonTableExpression*> with;
  bool low_priority = false;
  bool quick = false;
  bool ignore = false;
  List<TableName> targets;  // The tables to delete from in the multiple-table form.
  TableReference* tables = nullptr;
  Expression* where = nullptr;
  List<OrderItem> order_by;
  Expression* limit = nullptr;
};

enum class DuplicateHandling : uint8_t { kError, kReplace, kIgnore };

/// Says what the URI of LOAD DATA FROM S3 names. It is kNone for LOAD DATA INFILE.
enum class S3Source : uint8_t { kNone, kFile, kPrefix, kManifest };

struct LoadDataStatement : Statement {
  static constexpr Kind kKind = Kind::kLoadData;
  LoadDataStatement() : Statement(kKind) {}

  bool xml = false;
  bool local = false;
  S3Source s3_source = S3Source::kNone;
  StatementPriority priority = StatementPriority::kNormal;
  bool concurrent = false;
  std::string_view file;
  DuplicateHandling duplicates = DuplicateHandling::kError;
  TableName table;
  List<std::string_view> partitions;
  std::string_view charset;
  FileFormat format;
  std::string_view xml_row_tag;
  uint64_t ignore_lines = 0;
  bool has_column_list = false;
  List<Expression*> targets;  // Each is a ColumnReference or a UserVariable.
  List<Assignment> assignments;
};

struct CallStatement : Statement {
  static constexpr Kind kKind = Kind::kCall;
  CallStatement() : Statement(kKind) {}

  TableName procedure;  // The schema and name of the procedure.
  List<Expression*> arguments;
};

/// A DO statement, or a wrapper that evaluates standalone expressions.
struct DoStatement : Statement {
  static constexpr Kind kKind = Kind::kDo;
  DoStatement() : Statement(kKind) {}

  List<Expression*> expressions;
  /// If true, the values are returned as one row. This is used to evaluate the expressions of
  /// stored programs and of statements such as SET.
  bool returns_values = false;
};

enum class HandlerAction : uint8_t { kOpen, kClose, kRead };
enum class HandlerStep : uint8_t { kFirst, kNext, kPrevious, kLast, kKey };
enum class HandlerMatch : uint8_t { kEqual, kGreaterEqual, kLessEqual, kGreater, kLess };

/// The statement HANDLER table {OPEN | READ ... | CLOSE}.
struct HandlerStatement : Statement {
  static constexpr Kind kKind = Kind::kHandler;
  HandlerStatement() : Statement(kKind) {}

  HandlerAction action = HandlerAction::kOpen;
  TableName table;         // The table. For READ and CLOSE, this may be the alias given to OPEN.
  std::string_view alias;  // The alias given to OPEN, or empty.
  std::string_view index;  // The index to read, or empty to read in table order.
  HandlerStep step = HandlerStep::kFirst;
  HandlerMatch match = HandlerMatch::kEqual;
  List<Expression*> key;
  Expression* where = nullptr;
  bool has_limit = false;
  Limit limit;
};

enum class AccessMode : uint8_t { kNotWritten, kReadWrite, kReadOnly };
enum class IsolationLevel : uint8_t {
  kNotWritten,
  kReadUncommitted,
  kReadCommitted,
  kRepeatableRead,
  kSerializable,
};

/// The statement START TRANSACTION or BEGIN.
struct StartTransactionStatement : Statement {
  static constexpr Kind kKind = Kind::kStartTransaction;
  StartTransactionStatement() : Statement(kKind) {}

  bool consistent_snapshot = false;
  AccessMode access = AccessMode::kNotWritten;
};

/// The value of an optional clause that has a positive and a negative form.
enum class YesNo : uint8_t { kNotWritten, kYes, kNo };

struct CommitStatement : Statement {
  static constexpr Kind kKind = Kind::kCommit;
  CommitStatement() : Statement(kKind) {}

  YesNo chain = YesNo::kNotWritten;
  YesNo release = YesNo::kNotWritten;
};

struct RollbackStatement : Statement {
  static constexpr Kind kKind = Kind::kRollback;
  RollbackStatement() : Statement(kKind) {}

  YesNo chain = YesNo::kNotWritten;
  YesNo release = YesNo::kNotWritten;
};

struct SavepointStatement : Statement {
  static constexpr Kind kKind = Kind::kSavepoint;
  SavepointStatement() : Statement(kKind) {}

  std::string_view name;
};

struct RollbackToSavepointStatement : Statement {
  static constexpr Kind kKind = Kind::kRollbackToSavepoint;
  RollbackToSavepointStatement() : Statement(kKind) {}

  std::string_view name;
};

struct ReleaseSavepointStatement : Statement {
  static constexpr Kind kKind = Kind::kReleaseSavepoint;
  ReleaseSavepointStatement() : Statement(kKind) {}

  std::string_view name;
};

/// The statement SET [GLOBAL | SESSION] TRANSACTION. The scope kDefault affects only the next
/// transaction.
struct SetTransactionStatement : Statement {
  static constexpr Kind kKind = Kind::kSetTransaction;
  SetTransactionStatement() : Statement(kKind) {}

  VariableScope scope = VariableScope::kDefault;
  IsolationLevel isolation = IsolationLevel::kNotWritten;
  AccessMode access = AccessMode::kNotWritten;
};

enum class TableLock : uint8_t { kRead, kReadLocal, kWrite };
struct LockTableItem {
  TableName table;
  std::string_view alias;
  TableLock lock = TableLock::kRead;
};

struct LockTablesStatement : Statement {
  static constexpr Kind kKind = Kind::kLockTables;
  LockTablesStatement() : Statement(kKind) {}

  List<LockTableItem> items;
};

struct UnlockTablesStatement : Statement {
  static constexpr Kind kKind = Kind::kUnlockTables;
  UnlockTablesStatement() : Statement(kKind) {}
};

/// The statement LOCK INSTANCE FOR BACKUP or UNLOCK INSTANCE.
struct LockInstanceStatement : Statement {
  static constexpr Kind kKind = Kind::kLockInstance;
  LockInstanceStatement() : Statement(kKind) {}

  bool unlock = false;
};

enum class XaCommand : uint8_t { kStart, kEnd, kPrepare, kCommit, kRollback, kRecover };

struct XaStatement : Statement {
  static constexpr Kind kKind = Kind::kXa;
  XaStatement() : Statement(kKind) {}

  XaCommand command = XaCommand::kStart;
  std::string_view gtrid;
  std::string_view bqual;
  uint64_t format_id = 1;
  bool join = false;
  bool resume = false;
  bool suspend = false;
  bool for_migrate = false;
  bool one_phase = false;
  bool convert_xid = false;
};

struct PrepareStatement : Statement {
  static constexpr Kind kKind = Kind::kPrepare;
  PrepareStatement() : Statement(kKind) {}

  std::string_view name;
  std::string_view text;       // The statement text in PREPARE ... FROM 'text'.
  bool from_variable = false;  // True for PREPARE ... FROM @variable.
  std::string_view variable;
};

struct ExecuteStatement : Statement {
  static constexpr Kind kKind = Kind::kExecute;
  ExecuteStatement() : Statement(kKind) {}

  std::string_view name;
  List<std::string_view> using_variables;
};

struct DeallocateStatement : Statement {
  static constexpr Kind kKind = Kind::kDeallocate;
  DeallocateStatement() : Statement(kKind) {}

  std::string_view name;
};

struct Program;                 // Defined in program.h.
struct RoutineCharacteristics;  // Defined in program.h.

enum class RoutineKind : uint8_t { kProcedure, kFunction, kTrigger, kEvent, kLoadableFunction };

/// The statement CREATE PROCEDURE or CREATE FUNCTION. Triggers and events are in trigger.h.
struct CreateRoutineStatement : Statement {
  static constexpr Kind kKind = Kind::kCreateRoutine;
  CreateRoutineStatement() : Statement(kKind) {}

  RoutineKind routine = RoutineKind::kProcedure;
  bool if_not_exists = false;
  bool has_definer = false;
  AccountName definer;
  TableName name;  // The schema and name of the routine.
  /// The source text of the statement, up to the end of the routine's body.
  std::string_view text;
  Program* program = nullptr;  // Null for a loadable function.
};

/// The statement ALTER PROCEDURE or ALTER FUNCTION.
struct AlterRoutineStatement : Statement {
  static constexpr Kind kKind = Kind::kAlterRoutine;
  AlterRoutineStatement() : Statement(kKind) {}

  RoutineKind routine = RoutineKind::kProcedure;
  TableName name;
  std::string_view text;
  const RoutineCharacteristics* characteristics = nullptr;  // The characteristics to change.
};

/// The statement DROP PROCEDURE, DROP FUNCTION, DROP TRIGGER or DROP EVENT.
struct DropRoutineStatement : Statement {
  static constexpr Kind kKind = Kind::kDropRoutine;
  DropRoutineStatement() : Statement(kKind) {}

  RoutineKind routine = RoutineKind::kProcedure;
  bool if_exists = false;
  TableName name;
};

/// A statement that MySQL supports but Sixfold does not. `what` names it in the error
/// ER_NOT_SUPPORTED_YET (1235).
struct UnsupportedStatement : Statement {
  static constexpr Kind kKind = Kind::kUnsupported;
  UnsupportedStatement() : Statement(kKind) {}

  std::string_view what;
};

}  // namespace sixfold::sql
