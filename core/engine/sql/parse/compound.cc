// Parses the syntax that occurs only in stored programs: blocks and their declarations, IF, CASE,
// loops, cursors and references to local variables.
#include <algorithm>

#include "core/engine/sql/parse/grammar.h"
#include "core/engine/sql/program_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/xml/xpath.h"

namespace sixfold::sql {

// ---- variables ----

// Returns a reference to the local variable `name`, or null if no such variable is in scope.
Parameter* Parser::ResolveLocalVariable(std::string_view name, uint32_t begin) {
  const std::optional<uint32_t> slot = program_->FindVariable(name);
  if (!slot) return nullptr;
  RequireVariablesAllowed();
  Parameter* use = arena_->New<Parameter>();
  use->span.begin = begin;
  use->ordinal = *slot;
  use->variable = name;
  return Finish(use);
}

// The XPath argument of ExtractValue() and UpdateXML() may refer to local variables as `$name`. For
// each such variable, appends two arguments to the call: its name and a reference to it.
void Parser::AddXPathVariables(FunctionCall* call) {
  const bool updates = call->name == "updatexml";
  if (!updates && call->name != "extractvalue") return;
  const size_t written = updates ? 3 : 2;
  if (call->arguments.size() != written) return;
  const auto* path = TryAs<Literal>(call->arguments[1]);
  if (path == nullptr || path->type != LiteralType::kString) return;
  for (const std::string_view name : types::XPathVariableNames(path->text)) {
    Parameter* variable = ResolveLocalVariable(name, call->span.begin);
    if (variable == nullptr) continue;
    Literal* literal = New<Literal>();
    literal->type = LiteralType::kString;
    literal->text = name;
    Add<Expression*>(&call->arguments, Finish(literal));
    Add<Expression*>(&call->arguments, variable);
    call->name = updates ? "updatexml with variables" : "extractvalue with variables";
  }
}

// Returns a reference to the variable for OLD.column or NEW.column in a trigger. Returns null for
// any other name.
Parameter* Parser::ResolveTriggerColumn(const ColumnReference& name) {
  if (program_->program()->kind != RoutineKind::kTrigger || !name.schema.empty()) return nullptr;
  const std::string_view row = Lower(name.table);
  if (row != "old" && row != "new") return nullptr;
  Parameter* use = arena_->New<Parameter>();
  use->span.begin = name.span.begin;
  use->ordinal = program_->RowColumn(row == "new", name.column);
  use->variable = name.column;
  return Finish(use);
}

// Parses a variable that SELECT ... INTO or GET DIAGNOSTICS assigns to.
Expression* Parser::ParseVariableTarget() {
  const uint32_t begin = token_.begin;
  if (Is(T::kUserVariable)) {
    UserVariable* variable = New<UserVariable>();
    variable->name = lexer_.Value(token_, arena_);
    Advance();
    return Finish(variable);
  }
  if (Is(T::kAtAt)) SyntaxErrorAt(begin + 1);
  ColumnReference* name = Column();
  if (program_ != nullptr) {
    Parameter* variable = name->table.empty() ? ResolveLocalVariable(name->column, begin)
                                              : ResolveTriggerColumn(*name);
    if (variable != nullptr) {
      program_->program()->variables[variable->ordinal].assigned = true;
      return variable;
    }
  }
  throw MakeError(ErrorCode::kSpUndeclaredVar, name->column);
}

/// Wraps `expression` in a statement that evaluates it and returns its value.
DoStatement* Parser::MakeValueStatement(Expression* expression) {
  DoStatement* value = arena_->New<DoStatement>();
  value->span = expression->span;
  value->returns_values = true;
  Add(&value->expressions, expression);
  return value;
}

// ---- statements ----

// Parses one statement of a stored program, including its optional label.
Statement* Parser::ParseProgramStatement() {
  const auto level = Descend();
  std::string_view label;
  if (IsIdentifier() && PeekIs(1, T::kColon)) {
    label = Identifier();
    Advance();
    if (!Is(K::kBegin) && !Is(K::kLoop) && !Is(K::kWhile) && !Is(K::kRepeat)) SyntaxError();
  }
  switch (token_.keyword) {
    case K::kBegin:
      return ParseBlock(label);
    case K::kLoop:
    case K::kWhile:
    case K::kRepeat:
      return ParseLoop(label);
    case K::kIf:
      return ParseIf();
    case K::kCase:
      return ParseCaseStatement();
    case K::kLeave:
    case K::kIterate: {
      JumpStatement* jump = New<JumpStatement>();
      jump->iterates = Is(K::kIterate);
      Advance();
      jump->target = program_->Target(Identifier(), jump->iterates);
      return Finish(jump);
    }
    case K::kReturn: {
      ReturnStatement* statement = New<ReturnStatement>();
      if (program_->program()->kind != RoutineKind::kFunction) {
        throw MakeError(ErrorCode::kSpBadreturn);
      }
      Advance();
      statement->value = MakeValueStatement(ParseExpr());
      program_->program()->has_return = true;
      return Finish(statement);
    }
    case K::kOpen:
    case K::kFetch:
    case K::kClose:
      return ParseCursorStatement();
    default:
      return ParsePlainStatement();
  }
}

bool Parser::EndsStatementList() const {
  return Is(K::kEnd) || Is(K::kElse) || Is(K::kElseif) || Is(K::kWhen) || Is(K::kUntil);
}

List<Statement*> Parser::ParseStatementList() {
  List<Statement*> statements;
  do {
    Add(&statements, ParseProgramStatement());
    Expect(T::kSemicolon);
  } while (!EndsStatementList());
  return statements;
}

void Parser::ParseEndLabel(std::string_view label) {
  if (!IsIdentifier()) return;
  const std::string_view written = Identifier();
  if (label.empty() || Lower(written) != Lower(label)) {
    throw MakeError(ErrorCode::kSpLabelMismatch, written);
  }
}

Statement* Parser::ParseBlock(std::string_view label) {
  BlockStatement* block = New<BlockStatement>();
  Expect(K::kBegin);
  program_->OpenLabel(label, block);
  program_->OpenBlock();
  ParseDeclarations(block);
  while (!Is(K::kEnd)) {
    Add(&block->statements, ParseProgramStatement());
    Expect(T::kSemicolon);
  }
  Expect(K::kEnd);
  program_->CloseBlock();
  program_->CloseLabel();
  ParseEndLabel(label);
  return Finish(block);
}

Statement* Parser::ParseLoop(std::string_view label) {
  LoopStatement* loop = New<LoopStatement>();
  const K word = token_.keyword;
  Advance();
  program_->OpenLabel(label, loop);
  if (word == K::kWhile) {
    loop->form = LoopForm::kWhile;
    loop->condition = MakeValueStatement(ParseExpr());
    Expect(K::kDo);
  }
  loop->statements = ParseStatementList();
  if (word == K::kRepeat) {
    loop->form = LoopForm::kRepeat;
    Expect(K::kUntil);
    loop->condition = MakeValueStatement(ParseExpr());
  }
  Expect(K::kEnd);
  Expect(word);
  program_->CloseLabel();
  ParseEndLabel(label);
  return Finish(loop);
}

Statement* Parser::ParseIf() {
  IfStatement* statement = New<IfStatement>();
  Expect(K::kIf);
  do {
    ConditionalBranch branch;
    branch.condition = MakeValueStatement(ParseExpr());
    Expect(K::kThen);
    branch.statements = ParseStatementList();
    Add(&statement->branches, branch);
  } while (Accept(K::kElseif));
  statement->has_else = Accept(K::kElse);
  if (statement->has_else) statement->otherwise = ParseStatementList();
  Expect(K::kEnd, K::kIf);
  return Finish(statement);
}

Statement* Parser::ParseCaseStatement() {
  IfStatement* statement = New<IfStatement>();
  Expect(K::kCase);
  statement->is_case = true;
  if (!Is(K::kWhen)) {
    statement->operand = MakeValueStatement(ParseExpr());
    ProgramVariable operand;
    operand.kind = VariableKind::kCaseOperand;
    statement->operand_slot = program_->Declare(operand);
  }
  if (!Is(K::kWhen)) SyntaxError();
  while (Accept(K::kWhen)) {
    ConditionalBranch branch;
    Expression* condition = ParseExpr();
    if (statement->operand != nullptr) {
      Parameter* operand = arena_->New<Parameter>();
      operand->span = condition->span;
      operand->ordinal = statement->operand_slot;
      operand->variable = "case";
      condition = MakeBinary(BinaryOperator::kEqual, operand, condition);
    }
    branch.condition = MakeValueStatement(condition);
    Expect(K::kThen);
    branch.statements = ParseStatementList();
    Add(&statement->branches, branch);
  }
  statement->has_else = Accept(K::kElse);
  if (statement->has_else) statement->otherwise = ParseStatementList();
  Expect(K::kEnd, K::kCase);
  return Finish(statement);
}

Statement* Parser::ParseCursorStatement() {
  CursorStatement* statement = New<CursorStatement>();
  if (Accept(K::kOpen)) {
    statement->action = CursorAction::kOpen;
  } else if (Accept(K::kClose)) {
    statement->action = CursorAction::kClose;
  } else {
    Expect(K::kFetch);
    statement->action = CursorAction::kFetch;
    if (Accept(K::kNext)) {
      Expect(K::kFrom);
    } else {
      Accept(K::kFrom);
    }
  }
  statement->cursor = program_->Cursor(Identifier());
  if (statement->action != CursorAction::kFetch) return Finish(statement);
  Expect(K::kInto);
  do {
    const std::string_view name = Identifier();
    const std::optional<uint32_t> slot = program_->FindVariable(name);
    if (!slot) throw MakeError(ErrorCode::kSpUndeclaredVar, name);
    Add(&statement->variables, *slot);
  } while (Accept(T::kComma));
  return Finish(statement);
}

// ---- declarations ----

// Parses the DECLARE statements of a block. Variables and conditions must come first, then cursors,
// then handlers.
void Parser::ParseDeclarations(BlockStatement* block) {
  block->first_cursor = static_cast<uint32_t>(program_->program()->cursors.size());
  while (Accept(K::kDeclare)) {
    if (Is(K::kContinue) || Is(K::kExit)) {
      ParseHandlerDeclaration(block);
    } else if (PeekIs(1, K::kCursor)) {
      if (!block->handlers.empty()) throw MakeError(ErrorCode::kSpCursorAfterHandler);
      ParseCursorDeclaration();
      ++block->cursor_count;
    } else {
      if (block->cursor_count != 0 || !block->handlers.empty()) {
        throw MakeError(ErrorCode::kSpVarcondAfterCurshndlr);
      }
      if (PeekIs(1, K::kCondition)) {
        const std::string_view name = Identifier();
        Expect(K::kCondition, K::kFor);
        program_->DeclareCondition(name, ParseConditionValue());
      } else {
        ParseVariableDeclaration(block);
      }
    }
    Expect(T::kSemicolon);
  }
}

void Parser::ParseVariableDeclaration(BlockStatement* block) {
  const List<std::string_view> names = NameList();
  ProgramVariable variable;
  variable.type = ParseVariableType();
  VariableDeclaration declaration;
  if (Accept(K::kDefault)) declaration.value = MakeValueStatement(ParseExpr());
  variable.default_value = declaration.value;
  declaration.count = static_cast<uint32_t>(names.size());
  for (size_t i = 0; i < names.size(); ++i) {
    variable.name = names[i];
    const uint32_t slot = program_->Declare(variable);
    if (i == 0) declaration.first_slot = slot;
  }
  Add(&block->variables, declaration);
}

void Parser::ParseCursorDeclaration() {
  CursorDeclaration cursor;
  cursor.name = Identifier();
  Expect(K::kCursor, K::kFor);
  if (!StartsQuery() && !Is(T::kLeftParen)) SyntaxError();
  const Statement* query = ParseSelectStatement();
  cursor.query = static_cast<const SelectStatement*>(query);
  if (cursor.query->query->into.kind != IntoKind::kNone) {
    throw MakeError(ErrorCode::kSpBadCursorSelect);
  }
  program_->DeclareCursor(cursor);
}

void Parser::ParseHandlerDeclaration(BlockStatement* block) {
  HandlerDeclaration handler;
  handler.exits = Is(K::kExit);
  Advance();
  Expect(K::kHandler, K::kFor);
  do {
    Add(&handler.conditions, ParseHandledCondition());
    program_->RecordHandledCondition(handler.conditions.back());
  } while (Accept(T::kComma));
  program_->OpenHandler();
  handler.body = ParseProgramStatement();
  program_->CloseHandler();
  Add(&block->handlers, handler);
}

ConditionValue Parser::ParseHandledCondition() {
  ConditionValue value;
  if (Accept(K::kSqlwarning)) {
    value.type = ConditionValue::Type::kWarning;
  } else if (Accept(K::kSqlexception)) {
    value.type = ConditionValue::Type::kException;
  } else if (Is(K::kNot)) {
    Expect(K::kNot, K::kFound);
    value.type = ConditionValue::Type::kNotFound;
  } else if (IsIdentifier() && !Is(K::kSqlstate)) {
    value = program_->Condition(Identifier());
  } else {
    value = ParseConditionValue();
  }
  return value;
}

std::string_view Parser::ParseSqlState() {
  Expect(K::kSqlstate);
  Accept(K::kValue);
  const std::string_view state = String();
  const bool well_formed = state.size() == 5 && state.substr(0, 2) != "00" &&
                           std::all_of(state.begin(), state.end(), [](char c) {
                             return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
                           });
  if (!well_formed) throw MakeError(ErrorCode::kSpBadSqlstate, state);
  return state;
}

// Parses an error number or SQLSTATE '...'.
ConditionValue Parser::ParseConditionValue() {
  ConditionValue value;
  if (Is(K::kSqlstate)) {
    value.type = ConditionValue::Type::kSqlState;
    value.sqlstate = ParseSqlState();
    return value;
  }
  value.number = static_cast<uint32_t>(UnsignedInteger());
  if (value.number == 0) throw MakeError(ErrorCode::kWrongValue, "CONDITION", "0");
  return value;
}

}  // namespace sixfold::sql
