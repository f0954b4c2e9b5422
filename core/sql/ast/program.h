// Stored programs: what the body of a procedure, function, trigger or event is made of.
//
// Every variable of a program has a slot: parameters first, then the local variables in the order
// of their declaration, OLD's and NEW's columns and what CASE compares. A use of one inside a
// statement is a Parameter with `variable` set and the slot as its ordinal, so statements bind
// variables as they bind `?`. All names are resolved while parsing: labels to the statements they
// name, cursors and conditions to what they were declared as.
//
// An expression that stands alone (a condition, a default, what SET assigns) is a DoStatement with
// `gives_values`, which runs like any other statement.
#pragma once

#include "core/sql/ast/ddl.h"
#include "core/sql/ast/statement.h"

namespace sixfold::sql {

enum class ParameterMode : uint8_t { kIn, kOut, kInOut };

enum class VariableKind : uint8_t {
  kParameter,
  kLocal,
  kOldColumn,  // OLD.name of a trigger: its type is the column's
  kNewColumn,
  kCaseOperand,  // has the type of what it is given
};

struct ProgramVariable {
  std::string_view name;
  VariableKind kind = VariableKind::kLocal;
  ParameterMode mode = ParameterMode::kIn;
  TypeSyntax type;
  DoStatement* default_value = nullptr;  // what SET name = DEFAULT gives; null: NULL
  bool assigned = false;                 // a column of NEW that the trigger sets
  bool handed_out = false;               // … that it gives to a procedure, which may set it
};

struct CursorDeclaration {
  std::string_view name;
  const SelectStatement* query = nullptr;
};

enum class DataAccess : uint8_t { kContainsSql, kNoSql, kReadsSqlData, kModifiesSqlData };

struct RoutineCharacteristics {
  bool deterministic = false;
  DataAccess access = DataAccess::kContainsSql;
  SqlSecurity security = SqlSecurity::kNotWritten;
  std::string_view comment;
  bool has_deterministic = false;
  bool has_access = false;
  bool has_comment = false;
};

struct Program {
  RoutineKind kind = RoutineKind::kProcedure;
  List<ProgramVariable> variables;  // by slot
  uint32_t parameter_count = 0;
  List<CursorDeclaration> cursors;
  TypeSyntax returns;  // functions
  RoutineCharacteristics characteristics;
  Statement* body = nullptr;

  SourceSpan body_span;
  // As the catalog keeps them: what stood in /*! … */ belongs to the text, the marks do not.
  std::string_view parameters_text;  // between the parentheses
  std::string_view body_text;

  // What it contains, at any depth: functions and triggers may not do all of it.
  bool has_return = false;
  bool returns_rows = false;
  bool has_dynamic_sql = false;
  bool sets_autocommit = false;
  bool ends_transaction = false;
  bool has_flush = false;
  bool has_reset = false;
};

/// Throws 1336, 1415, 1422 or 1445 for a program with statements that a function or trigger (which
/// `where` names) may not run, called by it or not.
void RequireAllowedInFunction(const Program& program, std::string_view where);

/// What a handler handles.
struct ConditionValue {
  enum class Type : uint8_t { kNumber, kSqlState, kWarning, kNotFound, kException };
  Type type = Type::kNumber;
  uint32_t number = 0;
  std::string_view sqlstate;
};

struct HandlerDeclaration {
  bool exits = false;
  List<ConditionValue> conditions;
  Statement* body = nullptr;
};

/// DECLARE a, b type [DEFAULT value]: slots first … first + count - 1.
struct VariableDeclaration {
  uint32_t first_slot = 0;
  uint32_t count = 0;
  DoStatement* value = nullptr;  // null: NULL
};

struct BlockStatement : Statement {
  static constexpr Kind kKind = Kind::kBlock;
  BlockStatement() : Statement(kKind) {}

  List<VariableDeclaration> variables;
  uint32_t first_cursor = 0;  // in Program::cursors
  uint32_t cursor_count = 0;
  List<HandlerDeclaration> handlers;
  List<Statement*> statements;
};

struct ConditionalBranch {
  DoStatement* condition = nullptr;
  List<Statement*> statements;
};

/// IF, and CASE as a statement. CASE operand WHEN value compares with the slot of its operand.
struct IfStatement : Statement {
  static constexpr Kind kKind = Kind::kIf;
  IfStatement() : Statement(kKind) {}

  bool is_case = false;            // no branch and no ELSE: error 1339
  DoStatement* operand = nullptr;  // CASE operand
  uint32_t operand_slot = 0;
  List<ConditionalBranch> branches;
  bool has_else = false;
  List<Statement*> otherwise;
};

enum class LoopForm : uint8_t { kLoop, kWhile, kRepeat };

struct LoopStatement : Statement {
  static constexpr Kind kKind = Kind::kLoop;
  LoopStatement() : Statement(kKind) {}

  LoopForm form = LoopForm::kLoop;
  DoStatement* condition = nullptr;  // WHILE condition, UNTIL condition
  List<Statement*> statements;
};

/// LEAVE and ITERATE.
struct JumpStatement : Statement {
  static constexpr Kind kKind = Kind::kJump;
  JumpStatement() : Statement(kKind) {}

  bool iterates = false;
  const Statement* target = nullptr;  // the block or loop around it
};

struct ReturnStatement : Statement {
  static constexpr Kind kKind = Kind::kReturn;
  ReturnStatement() : Statement(kKind) {}

  DoStatement* value = nullptr;
};

enum class CursorAction : uint8_t { kOpen, kFetch, kClose };

struct CursorStatement : Statement {
  static constexpr Kind kKind = Kind::kCursor;
  CursorStatement() : Statement(kKind) {}

  CursorAction action = CursorAction::kOpen;
  uint32_t cursor = 0;       // in Program::cursors
  List<uint32_t> variables;  // slots FETCH fills
};

}  // namespace sixfold::sql
