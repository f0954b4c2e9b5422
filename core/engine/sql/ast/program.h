// Syntax tree nodes for stored programs: the bodies of procedures, functions, triggers and events.
//
// Every variable of a program has a slot, which is its position in Program::variables. The
// parameters come first. Local variables, columns of OLD and NEW, and the operands of CASE
// statements follow in the order in which they appear. A reference to a variable is a Parameter
// that has `variable` set and the slot as its ordinal, so a statement binds variables in the same
// way as `?` placeholders. Labels, cursors and conditions are resolved during parsing: a label to
// the statement that it names, and a cursor or condition to its declaration.
//
// A standalone expression, such as the test of an IF, a default value or the value that SET
// assigns, is wrapped in a DoStatement with `returns_values` set, and is executed like any other
// statement.
#pragma once

#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/ast/statement.h"

namespace sixfold::sql {

enum class ParameterMode : uint8_t { kIn, kOut, kInOut };

enum class VariableKind : uint8_t {
  kParameter,
  kLocal,
  kOldColumn,    // OLD.name in a trigger. It has the type of the column.
  kNewColumn,    // NEW.name in a trigger. It has the type of the column.
  kCaseOperand,  // The operand of a CASE statement. It has the type of its value.
};

/// The declaration of the variable in one slot.
struct ProgramVariable {
  std::string_view name;
  VariableKind kind = VariableKind::kLocal;
  ParameterMode mode = ParameterMode::kIn;
  TypeSyntax type;
  DoStatement* default_value = nullptr;  // The DEFAULT value in its declaration, or null for NULL.
  /// True if SET, SELECT ... INTO or GET DIAGNOSTICS assigns to the variable. Triggers use this to
  /// find the columns of NEW that they modify.
  bool assigned = false;
  /// True if the variable is passed to a procedure, which may assign to it.
  bool is_call_argument = false;
};

struct CursorDeclaration {
  std::string_view name;
  const SelectStatement* query = nullptr;
};

enum class DataAccess : uint8_t { kContainsSql, kNoSql, kReadsSqlData, kModifiesSqlData };

/// The characteristics clause of CREATE or ALTER for a procedure or function.
struct RoutineCharacteristics {
  bool deterministic = false;
  DataAccess access = DataAccess::kContainsSql;
  SqlSecurity security = SqlSecurity::kNotWritten;
  std::string_view comment;
  bool has_deterministic = false;
  bool has_access = false;
  bool has_comment = false;
};

/// The ALIAS clause, which makes a function call a machine learning model instead of a body.
struct ModelAlias {
  enum class Service : uint8_t { kSageMaker, kBedrock };
  Service service = Service::kSageMaker;
  std::string_view name;  // The ENDPOINT NAME or the MODEL ID.
  uint32_t max_batch_rows = 10'000;
  // The remaining options apply to Bedrock.
  std::string_view content_type = "application/json";
  std::string_view accept = "application/json";
  uint32_t timeout_ms = 0;  // 0 if TIMEOUT_MS is not written.
};

/// A parsed procedure, function, trigger or event.
struct Program {
  RoutineKind kind = RoutineKind::kProcedure;
  List<ProgramVariable> variables;  // Indexed by slot.
  uint32_t parameter_count = 0;
  List<CursorDeclaration> cursors;
  TypeSyntax returns;  // The return type of a function.
  RoutineCharacteristics characteristics;
  Statement* body = nullptr;
  /// If not null, `body` is an empty block, and the text of the body is the ALIAS clause.
  const ModelAlias* alias = nullptr;

  SourceSpan body_span;
  // The source text as the catalog stores it. The markers of version comments (/*! ... */) are
  // removed, but their content remains.
  std::string_view parameters_text;  // The text between the parentheses.
  std::string_view body_text;

  // The kinds of statement that the body contains at any depth. Most of these are not allowed in
  // functions and triggers.
  bool has_return = false;
  bool returns_rows = false;
  bool has_dynamic_sql = false;
  bool sets_autocommit = false;
  bool ends_transaction = false;
  bool has_flush = false;
  bool has_reset = false;
};

/// Checks that `program` may run as a function or trigger, or be called from one. `where` is
/// "function" or "trigger" and appears in the error message. Throws:
/// - ER_STMT_NOT_ALLOWED_IN_SF_OR_TRG (1336) for dynamic SQL, RESET or FLUSH;
/// - ER_SP_NO_RETSET (1415) for a statement that returns a result set;
/// - ER_SP_CANT_SET_AUTOCOMMIT (1445) for a statement that sets autocommit;
/// - ER_COMMIT_NOT_ALLOWED_IN_SF_OR_TRG (1422) for a statement that ends the transaction.
void RequireAllowedInFunction(const Program& program, std::string_view where);

/// A condition that a handler catches: an error number, an SQLSTATE or a class of conditions.
struct ConditionValue {
  enum class Type : uint8_t { kNumber, kSqlState, kWarning, kNotFound, kException };
  Type type = Type::kNumber;
  uint32_t number = 0;
  std::string_view sqlstate;
};

struct HandlerDeclaration {
  /// True for an EXIT handler, false for a CONTINUE handler.
  bool exits = false;
  List<ConditionValue> conditions;
  Statement* body = nullptr;
};

/// The declaration DECLARE a, b type [DEFAULT value], whose variables occupy `count` consecutive
/// slots starting at `first_slot`.
struct VariableDeclaration {
  uint32_t first_slot = 0;
  uint32_t count = 0;
  DoStatement* value = nullptr;  // The initial value, or null for NULL.
};

/// A BEGIN ... END block with its declarations.
struct BlockStatement : Statement {
  static constexpr Kind kKind = Kind::kBlock;
  BlockStatement() : Statement(kKind) {}

  List<VariableDeclaration> variables;
  uint32_t first_cursor = 0;  // An index into Program::cursors.
  uint32_t cursor_count = 0;
  List<HandlerDeclaration> handlers;
  List<Statement*> statements;
};

struct ConditionalBranch {
  DoStatement* condition = nullptr;
  List<Statement*> statements;
};

/// An IF or CASE statement. For CASE operand WHEN value, the operand is stored in `operand_slot`,
/// and the condition of each branch compares that slot with the value.
struct IfStatement : Statement {
  static constexpr Kind kKind = Kind::kIf;
  IfStatement() : Statement(kKind) {}

  /// True for CASE, which raises ER_SP_CASE_NOT_FOUND (1339) if no branch matches and there is no
  /// ELSE.
  bool is_case = false;
  DoStatement* operand = nullptr;  // The operand of CASE, or null.
  uint32_t operand_slot = 0;
  List<ConditionalBranch> branches;
  bool has_else = false;
  List<Statement*> otherwise;
};

enum class LoopForm : uint8_t { kLoop, kWhile, kRepeat };

/// A LOOP, WHILE or REPEAT statement.
struct LoopStatement : Statement {
  static constexpr Kind kKind = Kind::kLoop;
  LoopStatement() : Statement(kKind) {}

  LoopForm form = LoopForm::kLoop;
  DoStatement* condition = nullptr;  // The WHILE or UNTIL condition; null for LOOP.
  List<Statement*> statements;
};

/// A LEAVE or ITERATE statement.
struct JumpStatement : Statement {
  static constexpr Kind kKind = Kind::kJump;
  JumpStatement() : Statement(kKind) {}

  bool iterates = false;
  const Statement* target = nullptr;  // The enclosing block or loop that the label names.
};

struct ReturnStatement : Statement {
  static constexpr Kind kKind = Kind::kReturn;
  ReturnStatement() : Statement(kKind) {}

  DoStatement* value = nullptr;
};

enum class CursorAction : uint8_t { kOpen, kFetch, kClose };

/// An OPEN, FETCH or CLOSE statement.
struct CursorStatement : Statement {
  static constexpr Kind kKind = Kind::kCursor;
  CursorStatement() : Statement(kKind) {}

  CursorAction action = CursorAction::kOpen;
  uint32_t cursor = 0;       // An index into Program::cursors.
  List<uint32_t> variables;  // The slots that FETCH assigns to.
};

}  // namespace sixfold::sql
