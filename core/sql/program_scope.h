// ProgramScope: the names in reach while the body of a stored program is parsed. Blocks nest; an
// inner declaration hides an outer one, two of a name in one block are an error. Labels outside a
// handler cannot be left from inside it.
//
// Variables are numbered by slot in the Program as they are declared; slots are never reused.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/sql/ast/program.h"

namespace sixfold::sql {

class ProgramScope {
 public:
  ProgramScope(Program* program, Arena* arena) : program_(program), arena_(arena) { OpenBlock(); }

  Program* program() { return program_; }

  void OpenBlock();
  void CloseBlock();

  /// Throws 1331 (1330 for parameters).
  uint32_t Declare(const ProgramVariable& variable);
  std::optional<uint32_t> FindVariable(std::string_view name) const;
  /// OLD.name or NEW.name: declared by its first use.
  uint32_t RowColumn(bool is_new, std::string_view name);
  /// The variable is an argument of a CALL.
  void HandOut(uint32_t slot) { program_->variables[slot].handed_out = true; }

  void DeclareCondition(std::string_view name, const ConditionValue& value);  // 1332
  const ConditionValue& Condition(std::string_view name) const;               // 1319

  void DeclareCursor(const CursorDeclaration& cursor);  // 1333
  uint32_t Cursor(std::string_view name) const;         // 1324

  /// 1413 for a condition that the block's handlers have already.
  void NoteHandled(const ConditionValue& value);

  /// Throws 1309 where the label is in use around here. An empty one is none.
  void OpenLabel(std::string_view name, const Statement* statement);
  void CloseLabel() { labels_.pop_back(); }
  /// The statement to jump to; throws 1308.
  const Statement* Target(std::string_view label, bool iterates) const;
  /// While a handler's body is parsed.
  void OpenHandler() { handlers_.push_back(labels_.size()); }
  void CloseHandler() { handlers_.pop_back(); }

 private:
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
  /// How many there were before the block.
  struct Block {
    size_t variables, conditions, cursors;
    std::vector<ConditionValue> handled;
  };

  Program* program_;
  Arena* arena_;
  std::vector<Block> blocks_;
  std::vector<Named> variables_;
  std::vector<NamedCondition> conditions_;
  std::vector<Named> cursors_;
  std::vector<Label> labels_;
  std::vector<size_t> handlers_;  // labels before each open one
};

}  // namespace sixfold::sql
