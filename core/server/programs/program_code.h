// A stored program made ready to run: its syntax tree and, from it, a list of instructions with
// jumps in place of blocks, loops and labels. Immutable; shared by all sessions of the instance
// (program_cache.h).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/arena.h"
#include "core/catalog/definitions.h"
#include "core/sql/ast/program.h"
#include "core/types/data_type.h"

namespace sixfold::server {

struct Instruction {
  enum class Op : uint8_t {
    kStatement,      // runs `statement`
    kAssign,         // variables slot … slot+count-1 become the value of `statement`; null: NULL
    kOperand,        // the operand of CASE, as it is, into `slot`
    kJump,           // to `to`
    kJumpUnless,     // to `to` where `statement` gives no true value
    kForgetCursors,  // slot … slot+count-1: their block begins
    kOpen,
    kFetch,
    kClose,
    kAddHandlers,   // slot … slot+count-1 of `handlers` become one group
    kDropHandlers,  // the `count` newest groups
    kEndHandler,
    kReturn,  // the value of `statement`
    kNoCase,  // error 1339
    kEnd,
  };
  Op op = Op::kEnd;
  uint32_t slot = 0;
  uint32_t count = 0;
  uint32_t to = 0;
  /// Where a CONTINUE handler goes on when this one fails.
  uint32_t after = 0;
  const sql::Statement* statement = nullptr;
};

struct HandlerCode {
  const sql::HandlerDeclaration* declaration = nullptr;
  uint32_t entry = 0;
  uint32_t leave_to = 0;  // EXIT: the end of its block
};

struct ProgramCode {
  /// Triggers and events, too, say here whose rights, sql_mode and database they run with.
  catalog::RoutinePtr routine;
  std::string text;  // the source; the tree points into it
  Arena arena;
  const sql::Program* program = nullptr;
  /// Of the variables by slot, then, for a function, of its result. kNull: known when it runs.
  std::vector<types::DataType> types;
  std::vector<Instruction> code;
  std::vector<HandlerCode> handlers;

  uint32_t result_slot() const { return static_cast<uint32_t>(program->variables.size()); }
};

/// Parses a routine's text and compiles it. `database`: the collation of strings without one.
std::shared_ptr<const ProgramCode> CompileRoutine(const catalog::RoutinePtr& routine);

/// Triggers and events are run as routines without parameters; `routine` says what they need.
std::shared_ptr<const ProgramCode> CompileTrigger(const catalog::TableDef& table, size_t index);
std::shared_ptr<const ProgramCode> CompileEvent(const catalog::EventDef& event);
/// Of the table's trigger: as a definition's version, and unlike all of those.
uint64_t TriggerVersion(const catalog::TableDef& table, size_t index);

/// Fills types, code and handlers from `program`.
void CompileProgram(ProgramCode* code, const types::Collation* database);

}  // namespace sixfold::server
