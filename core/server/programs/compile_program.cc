#include "core/base/check.h"
#include "core/engine/catalog/type_builder.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"
#include "core/server/programs/program_code.h"

namespace sixfold::server {
namespace {

using Op = Instruction::Op;
using sql::Statement;

/// Translates the syntax tree of a stored program into a list of instructions.
class Compiler {
 public:
  explicit Compiler(ProgramCode* out) : out_(*out) {}

  void Run() {
    Compile(*out_.program->body);
    Emit(Op::kEnd);
  }

 private:
  /// An enclosing block or loop that LEAVE and ITERATE can refer to.
  struct JumpTarget {
    const Statement* statement;
    uint32_t groups;  // The number of handler groups outside the statement.
    uint32_t begin;   // The instruction that ITERATE jumps to.
    std::vector<uint32_t> leaves = {};
  };

  uint32_t here() const { return static_cast<uint32_t>(out_.code.size()); }

  uint32_t Emit(Instruction instruction) {
    instruction.after = here() + 1;
    out_.code.push_back(instruction);
    return here() - 1;
  }
  uint32_t Emit(Op op, const Statement* statement = nullptr) {
    Instruction instruction;
    instruction.op = op;
    instruction.statement = statement;
    return Emit(instruction);
  }
  void EmitRange(Op op, uint32_t slot, uint32_t count, const Statement* statement = nullptr) {
    Instruction instruction;
    instruction.op = op;
    instruction.slot = slot;
    instruction.count = count;
    instruction.statement = statement;
    Emit(instruction);
  }
  void JumpTo(uint32_t from, uint32_t to) { out_.code[from].to = to; }

  void Compile(const Statement& statement);
  void CompileList(const sql::List<Statement*>& statements) {
    for (const Statement* statement : statements) Compile(*statement);
  }
  void CompileBlock(const sql::BlockStatement& block);
  void CompileHandlers(const sql::BlockStatement& block);
  void CompileIf(const sql::IfStatement& statement);
  void CompileLoop(const sql::LoopStatement& loop);
  void CompileJump(const sql::JumpStatement& jump);
  void CompileCursor(const sql::CursorStatement& statement);
  void CompileSet(const sql::SetVariablesStatement& set);
  void EndJumpTarget();

  ProgramCode& out_;
  std::vector<JumpTarget> jump_targets_;
  uint32_t groups_ = 0;
};

void Compiler::Compile(const Statement& statement) {
  using Kind = Statement::Kind;
  switch (statement.kind) {
    case Kind::kBlock:
      return CompileBlock(sql::As<sql::BlockStatement>(statement));
    case Kind::kIf:
      return CompileIf(sql::As<sql::IfStatement>(statement));
    case Kind::kLoop:
      return CompileLoop(sql::As<sql::LoopStatement>(statement));
    case Kind::kJump:
      return CompileJump(sql::As<sql::JumpStatement>(statement));
    case Kind::kReturn:
      Emit(Op::kReturn, sql::As<sql::ReturnStatement>(statement).value);
      return;
    case Kind::kCursor:
      return CompileCursor(sql::As<sql::CursorStatement>(statement));
    case Kind::kSetVariables:
      return CompileSet(sql::As<sql::SetVariablesStatement>(statement));
    default:
      Emit(Op::kStatement, &statement);
  }
}

void Compiler::EndJumpTarget() {
  for (const uint32_t leave : jump_targets_.back().leaves) JumpTo(leave, here());
  jump_targets_.pop_back();
}

void Compiler::CompileBlock(const sql::BlockStatement& block) {
  jump_targets_.push_back({&block, groups_, here()});
  for (const sql::VariableDeclaration& declared : block.variables) {
    EmitRange(Op::kAssign, declared.first_slot, declared.count, declared.value);
  }
  if (block.cursor_count != 0) {
    EmitRange(Op::kResetCursors, block.first_cursor, block.cursor_count);
  }
  const auto first_handler = static_cast<uint32_t>(out_.handlers.size());
  if (!block.handlers.empty()) CompileHandlers(block);
  CompileList(block.statements);
  if (!block.handlers.empty()) {
    for (size_t i = 0; i < block.handlers.size(); ++i) {
      out_.handlers[first_handler + i].leave_to = here();
    }
    EmitRange(Op::kDropHandlers, 0, 1);
    --groups_;
  }
  EndJumpTarget();
}

// The handler bodies are preceded by a jump over them, so only a raised condition reaches them.
void Compiler::CompileHandlers(const sql::BlockStatement& block) {
  const auto first = static_cast<uint32_t>(out_.handlers.size());
  out_.handlers.resize(first + block.handlers.size());
  EmitRange(Op::kAddHandlers, first, static_cast<uint32_t>(block.handlers.size()));
  ++groups_;
  const uint32_t over = Emit(Op::kJump);
  for (size_t i = 0; i < block.handlers.size(); ++i) {
    out_.handlers[first + i].declaration = &block.handlers[i];
    out_.handlers[first + i].entry = here();
    Compile(*block.handlers[i].body);
    Emit(Op::kEndHandler);
  }
  JumpTo(over, here());
}

void Compiler::CompileIf(const sql::IfStatement& statement) {
  std::vector<uint32_t> conditions;
  if (statement.operand != nullptr) {
    conditions.push_back(Emit(Op::kOperand, statement.operand));
    out_.code.back().slot = statement.operand_slot;
  }
  std::vector<uint32_t> ends;
  for (const sql::ConditionalBranch& branch : statement.branches) {
    const uint32_t test = Emit(Op::kJumpUnless, branch.condition);
    conditions.push_back(test);
    CompileList(branch.statements);
    ends.push_back(Emit(Op::kJump));
    JumpTo(test, here());
  }
  if (statement.has_else) {
    CompileList(statement.otherwise);
  } else if (statement.is_case) {
    conditions.push_back(Emit(Op::kNoCase));
  }
  for (const uint32_t end : ends) JumpTo(end, here());
  for (const uint32_t condition : conditions) out_.code[condition].after = here();
}

void Compiler::CompileLoop(const sql::LoopStatement& loop) {
  jump_targets_.push_back({&loop, groups_, here()});
  const uint32_t begin = here();
  uint32_t test = 0;
  if (loop.form == sql::LoopForm::kWhile) test = Emit(Op::kJumpUnless, loop.condition);
  CompileList(loop.statements);
  if (loop.form == sql::LoopForm::kRepeat) {
    const uint32_t until = Emit(Op::kJumpUnless, loop.condition);
    JumpTo(until, begin);
  } else {
    JumpTo(Emit(Op::kJump), begin);
  }
  if (loop.form == sql::LoopForm::kWhile) {
    JumpTo(test, here());
    out_.code[test].after = here();
  }
  EndJumpTarget();
}

void Compiler::CompileJump(const sql::JumpStatement& jump) {
  for (size_t i = jump_targets_.size(); i-- > 0;) {
    JumpTarget& target = jump_targets_[i];
    if (target.statement != jump.target) continue;
    if (groups_ > target.groups) EmitRange(Op::kDropHandlers, 0, groups_ - target.groups);
    const uint32_t from = Emit(Op::kJump);
    if (jump.iterates) {
      JumpTo(from, target.begin);
    } else {
      target.leaves.push_back(from);
    }
    return;
  }
  CHECK(false, "the parser resolves labels");
}

void Compiler::CompileCursor(const sql::CursorStatement& statement) {
  const Op op = statement.action == sql::CursorAction::kOpen    ? Op::kOpen
                : statement.action == sql::CursorAction::kFetch ? Op::kFetch
                                                                : Op::kClose;
  EmitRange(op, statement.cursor, 0, &statement);
}

// Compiles each item of a SET separately. An assignment to a local variable becomes a kAssign
// instruction, and any other item becomes a SET statement of its own.
void Compiler::CompileSet(const sql::SetVariablesStatement& set) {
  Arena* arena = &out_.arena;
  for (const sql::SetItem& item : set.items) {
    if (item.target == sql::SetTarget::kLocalVariable) {
      sql::DoStatement* value = out_.program->variables[item.slot].default_value;
      if (item.value != nullptr) {
        value = arena->New<sql::DoStatement>();
        value->returns_values = true;
        value->expressions.Add(arena, item.value);
      }
      EmitRange(Op::kAssign, item.slot, 1, value);
      continue;
    }
    auto* single = arena->New<sql::SetVariablesStatement>();
    single->span = set.span;
    single->items.Add(arena, item);
    Emit(Op::kStatement, single);
  }
}

types::DataType TypeOf(const sql::TypeSyntax& syntax, std::string_view name,
                       const types::Collation* database) {
  types::DataType type = catalog::BuildType(syntax, {name, database});
  type.nullable = true;
  return type;
}

}  // namespace

void CompileProgram(ProgramCode* code, const types::Collation* database) {
  const sql::Program& program = *code->program;
  for (const sql::ProgramVariable& variable : program.variables) {
    code->types.push_back(variable.kind <= sql::VariableKind::kLocal
                              ? TypeOf(variable.type, variable.name, database)
                              : types::DataType());
  }
  if (program.kind == sql::RoutineKind::kFunction) {
    code->types.push_back(TypeOf(program.returns, "", database));
  }
  Compiler(code).Run();
}

std::shared_ptr<const ProgramCode> CompileRoutine(const catalog::RoutinePtr& routine,
                                                  bool lower_case_names) {
  auto code = std::make_shared<ProgramCode>();
  code->routine = routine;
  code->text = routine->CreateText();
  sql::ParseOptions options;
  options.sql_mode = routine->sql_mode;
  options.lower_case_names = lower_case_names;
  const sql::ParseResult parsed = sql::Parse(code->text, options, &code->arena);
  code->program = sql::As<sql::CreateRoutineStatement>(*parsed.statement).program;
  CompileProgram(code.get(), types::FindCollation(routine->database_collation));
  return code;
}

}  // namespace sixfold::server
