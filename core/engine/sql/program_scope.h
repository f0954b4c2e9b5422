// ProgramScope tracks the names that are visible while the body of a stored program is parsed.
//
// BEGIN ... END blocks can be nested. An inner declaration hides an outer one, and declaring a name
// twice in one block is an error. Labels outside a condition handler (DECLARE ... HANDLER) are not
// visible inside it, so the handler cannot jump to them.
//
// Each variable gets the next slot, which is its position in Program::variables, when it is
// declared. Slots are never reused.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/sql/ast/program.h"

namespace sixfold::sql {

/// The symbol table for the variables, conditions, cursors and labels of one stored program.
class ProgramScope {
 public:
  ProgramScope(Program* program, Arena* arena) : program_(program), arena_(arena) { OpenBlock(); }

  Program* program() { return program_; }

  /// Starts a nested block.
  void OpenBlock();
  /// Ends the innermost block and removes its declarations from the scope.
  void CloseBlock();

  /// Declares `variable` in the innermost block and returns its slot. Throws ER_SP_DUP_VAR (1331),
  /// or ER_SP_DUP_PARAM (1330) for a parameter, if the block already declares that name.
  uint32_t Declare(const ProgramVariable& variable);
  /// Returns the slot of the innermost variable called `name`, or nullopt if there is none.
  std::optional<uint32_t> FindVariable(std::string_view name) const;
  /// Returns the slot of NEW.name or OLD.name in a trigger, declaring it on first use.
  uint32_t RowColumn(bool is_new, std::string_view name);
  /// Records that the variable in `slot` is passed as an argument to CALL.
  void MarkCallArgument(uint32_t slot) { program_->variables[slot].is_call_argument = true; }

  /// Declares a named condition. Throws ER_SP_DUP_COND (1332) if the innermost block already has
  /// one with that name.
  void DeclareCondition(std::string_view name, const ConditionValue& value);
  /// Returns the value of the named condition. Throws ER_SP_COND_MISMATCH (1319) if it is not
  /// declared.
  const ConditionValue& Condition(std::string_view name) const;

  /// Declares a cursor. Throws ER_SP_DUP_CURS (1333) if the innermost block already has one with
  /// that name.
  void DeclareCursor(const CursorDeclaration& cursor);
  /// Returns the index of the named cursor in Program::cursors. Throws ER_SP_CURSOR_MISMATCH (1324)
  /// if it is not declared.
  uint32_t Cursor(std::string_view name) const;

  /// Records that a handler in the innermost block handles `value`. Throws ER_SP_DUP_HANDLER (1413)
  /// if the block already handles that condition.
  void RecordHandledCondition(const ConditionValue& value);

  /// Enters a block or loop with the label `name`, which is empty if it has no label. Throws
  /// ER_SP_LABEL_REDEFINE (1309) if a visible enclosing statement has the same label.
  void OpenLabel(std::string_view name, const Statement* statement);
  void CloseLabel() { labels_.pop_back(); }
  /// Returns the statement that LEAVE, or ITERATE if `iterates` is true, refers to by `label`.
  /// Throws ER_SP_LILABEL_MISMATCH (1308) if the label is not visible or if ITERATE does not name a
  /// loop.
  const Statement* Target(std::string_view label, bool iterates) const;
  /// Starts the body of a handler, which hides all enclosing labels until CloseHandler().
  void OpenHandler() { handlers_.push_back(labels_.size()); }
  void CloseHandler() { handlers_.pop_back(); }

 private:
  /// A variable with its slot, or a cursor with its position in Program::cursors.
  struct Named {
    std::string_view name;
    uint32_t index;
  };
  struct NamedCondition {
    std::string_view name;
    ConditionValue value;
  };
  struct Label {
    std::string_view name;
    const Statement* statement;
  };
  /// An open block. The counts are the numbers of names that were in scope when it was opened.
  struct Block {
    size_t variables, conditions, cursors;
    /// The conditions for which the block has a handler.
    std::vector<ConditionValue> handled;
  };

  Program* program_;
  Arena* arena_;
  std::vector<Block> blocks_;
  std::vector<Named> variables_;
  std::vector<NamedCondition> conditions_;
  std::vector<Named> cursors_;
  std::vector<Label> labels_;
  std::vector<size_t> handlers_;  // For each open handler, the number of labels that it hides.
};

}  // namespace sixfold::sql
