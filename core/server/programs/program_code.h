// The compiled form of a stored program: its syntax tree, and a list of instructions in which jumps
// replace blocks, loops and labels. A ProgramCode is immutable and is shared by all sessions of the
// instance (program_cache.h).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/ast/program.h"
#include "core/engine/types/data_type.h"

namespace sixfold::server {

/// One step of a compiled program. Variables, cursors and handlers are each numbered from 0, and
/// the number of a variable is called its slot. Below, "the range" means the `count` consecutive
/// numbers that start at `slot`.
struct Instruction {
  enum class Op : uint8_t {
    kStatement,     // Executes `statement`.
    kAssign,        // Sets the range of variables to `statement`, or to NULL if it is null.
    kOperand,       // Stores the operand of CASE in `slot`, without conversion.
    kJump,          // Jumps to `to`.
    kJumpUnless,    // Jumps to `to` unless `statement` evaluates to true.
    kResetCursors,  // Closes the range of cursors on entry to their block.
    kOpen,          // Opens a cursor.
    kFetch,         // Fetches a row from a cursor.
    kClose,         // Closes a cursor.
    kAddHandlers,   // Pushes the range of ProgramCode::handlers as one group.
    kDropHandlers,  // Pops the `count` innermost handler groups.
    kEndHandler,    // Returns from a handler.
    kReturn,        // Returns the value of `statement`.
    kNoCase,        // Throws ER_SP_CASE_NOT_FOUND (1339).
    kEnd,           // Ends the program.
  };
  Op op = Op::kEnd;
  uint32_t slot = 0;
  uint32_t count = 0;
  uint32_t to = 0;
  /// The instruction at which a CONTINUE handler resumes if this instruction fails.
  uint32_t after = 0;
  const sql::Statement* statement = nullptr;
};

/// The location of a compiled condition handler.
struct HandlerCode {
  const sql::HandlerDeclaration* declaration = nullptr;
  uint32_t entry = 0;     // The first instruction of the handler's body.
  uint32_t leave_to = 0;  // Where an EXIT handler resumes: the end of its block.
};

/// A compiled procedure, function, trigger or event.
struct ProgramCode {
  /// The definition. Triggers and events get a synthetic one, which holds the definer, sql_mode and
  /// database that they run with.
  catalog::RoutinePtr routine;
  std::string text;  // The source text, which the syntax tree points into.
  Arena arena;
  const sql::Program* program = nullptr;
  /// The types of the variables by slot, followed by the return type for a function. A type of
  /// kNull is determined at run time.
  std::vector<types::DataType> types;
  std::vector<Instruction> code;
  std::vector<HandlerCode> handlers;

  /// Returns the frame slot that holds a function's return value.
  uint32_t result_slot() const { return static_cast<uint32_t>(program->variables.size()); }
};

/// Parses and compiles a stored procedure or function. For `lower_case_names`, see
/// sql::ParseOptions.
std::shared_ptr<const ProgramCode> CompileRoutine(const catalog::RoutinePtr& routine,
                                                  bool lower_case_names);

/// Compiles `table.triggers[index]` as a routine without parameters.
std::shared_ptr<const ProgramCode> CompileTrigger(const catalog::TableDef& table, size_t index,
                                                  bool lower_case_names);
/// Compiles the body of `event` as a routine without parameters.
std::shared_ptr<const ProgramCode> CompileEvent(const catalog::EventDef& event,
                                                bool lower_case_names);
/// Returns a version number that identifies `table.triggers[index]` and differs from the versions
/// of all catalog definitions.
uint64_t TriggerVersion(const catalog::TableDef& table, size_t index);

/// Fills in the `types`, `code` and `handlers` of `code` from its `program`. `database` is the
/// collation of string variables that are declared without one.
void CompileProgram(ProgramCode* code, const types::Collation* database);

}  // namespace sixfold::server
