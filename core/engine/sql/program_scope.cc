#include "core/engine/sql/program_scope.h"

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::sql {

void ProgramScope::OpenBlock() {
  blocks_.push_back({variables_.size(), conditions_.size(), cursors_.size(), {}});
}

void ProgramScope::CloseBlock() {
  variables_.resize(blocks_.back().variables);
  conditions_.resize(blocks_.back().conditions);
  cursors_.resize(blocks_.back().cursors);
  blocks_.pop_back();
}

uint32_t ProgramScope::Declare(const ProgramVariable& variable) {
  const bool named = variable.kind <= VariableKind::kLocal;
  for (size_t i = blocks_.back().variables; named && i < variables_.size(); ++i) {
    if (!EqualNames(variables_[i].name, variable.name)) continue;
    throw MakeError(
        variable.kind == VariableKind::kParameter ? ErrorCode::kSpDupParam : ErrorCode::kSpDupVar,
        variable.name);
  }
  const auto slot = static_cast<uint32_t>(program_->variables.size());
  program_->variables.Add(arena_, variable);
  if (named) variables_.push_back({variable.name, slot});
  return slot;
}

std::optional<uint32_t> ProgramScope::FindVariable(std::string_view name) const {
  for (size_t i = variables_.size(); i-- > 0;) {
    if (EqualNames(variables_[i].name, name)) return variables_[i].index;
  }
  return std::nullopt;
}

uint32_t ProgramScope::RowColumn(bool is_new, std::string_view name) {
  const VariableKind kind = is_new ? VariableKind::kNewColumn : VariableKind::kOldColumn;
  for (uint32_t slot = 0; slot < program_->variables.size(); ++slot) {
    const ProgramVariable& variable = program_->variables[slot];
    if (variable.kind == kind && EqualNames(variable.name, name)) return slot;
  }
  ProgramVariable column;
  column.name = name;
  column.kind = kind;
  return Declare(column);
}

void ProgramScope::DeclareCondition(std::string_view name, const ConditionValue& value) {
  for (size_t i = blocks_.back().conditions; i < conditions_.size(); ++i) {
    if (EqualNames(conditions_[i].name, name)) throw MakeError(ErrorCode::kSpDupCond, name);
  }
  conditions_.push_back({name, value});
}

const ConditionValue& ProgramScope::Condition(std::string_view name) const {
  for (size_t i = conditions_.size(); i-- > 0;) {
    if (EqualNames(conditions_[i].name, name)) return conditions_[i].value;
  }
  throw MakeError(ErrorCode::kSpCondMismatch, name);
}

void ProgramScope::DeclareCursor(const CursorDeclaration& cursor) {
  for (size_t i = blocks_.back().cursors; i < cursors_.size(); ++i) {
    if (EqualNames(cursors_[i].name, cursor.name)) {
      throw MakeError(ErrorCode::kSpDupCurs, cursor.name);
    }
  }
  cursors_.push_back({cursor.name, static_cast<uint32_t>(program_->cursors.size())});
  program_->cursors.Add(arena_, cursor);
}

uint32_t ProgramScope::Cursor(std::string_view name) const {
  for (size_t i = cursors_.size(); i-- > 0;) {
    if (EqualNames(cursors_[i].name, name)) return cursors_[i].index;
  }
  throw MakeError(ErrorCode::kSpCursorMismatch, name);
}

void ProgramScope::RecordHandledCondition(const ConditionValue& value) {
  for (const ConditionValue& other : blocks_.back().handled) {
    if (other.type == value.type && other.number == value.number &&
        other.sqlstate == value.sqlstate) {
      throw MakeError(ErrorCode::kSpDupHandler);
    }
  }
  blocks_.back().handled.push_back(value);
}

void ProgramScope::OpenLabel(std::string_view name, const Statement* statement) {
  const size_t first = handlers_.empty() ? 0 : handlers_.back();
  for (size_t i = first; !name.empty() && i < labels_.size(); ++i) {
    if (EqualNames(labels_[i].name, name)) throw MakeError(ErrorCode::kSpLabelRedefine, name);
  }
  labels_.push_back({name, statement});
}

const Statement* ProgramScope::Target(std::string_view label, bool iterates) const {
  const size_t first = handlers_.empty() ? 0 : handlers_.back();
  for (size_t i = labels_.size(); i-- > first;) {
    if (labels_[i].name.empty() || !EqualNames(labels_[i].name, label)) continue;
    if (iterates && labels_[i].statement->kind != Statement::Kind::kLoop) break;
    return labels_[i].statement;
  }
  throw MakeError(ErrorCode::kSpLilabelMismatch, iterates ? "ITERATE" : "LEAVE", label);
}

}  // namespace sixfold::sql
