// The TableBuilder methods that manage CHECK constraints and generate constraint names.
//
// A generated name consists of the table name, "_chk_" or "_ibfk_", and a number above those in
// use.
#include <absl/strings/numbers.h>

#include <algorithm>

#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/table/definition_scope.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {

using catalog::CheckDef;
using catalog::TableDef;

namespace {

/// Returns the highest n among the names that consist of `stem` and a number n, or 0 if there is no
/// such name.
template <typename Constraints>
uint64_t HighestNameSuffix(std::string_view stem, const Constraints& constraints) {
  uint64_t highest = 0;
  for (const auto& constraint : constraints) {
    const std::string& name = constraint.name;
    uint32_t number = 0;
    if (name.starts_with(stem) && absl::SimpleAtoi(name.substr(stem.size()), &number))
      highest = std::max<uint64_t>(highest, number);
  }
  return highest;
}

/// Names the unnamed CHECK constraints, numbering them from `highest` + 1.
void NumberChecks(std::string_view stem, uint64_t highest, std::vector<CheckDef>* checks) {
  for (CheckDef& check : *checks) {
    if (check.name.empty()) check.name = fmt::format("{}{}", stem, ++highest);
  }
}

std::string CheckStem(const TableDef& table) { return table.name + "_chk_"; }

/// Returns the CHECK constraint with the given name, or null if there is none.
CheckDef* FindCheck(std::vector<CheckDef>& checks, std::string_view name) {
  const auto found = std::ranges::find_if(
      checks, [name](const CheckDef& check) { return EqualNames(check.name, name); });
  return found == checks.end() ? nullptr : &*found;
}

}  // namespace

void RegenerateCheckNames(TableDef* table) {
  for (CheckDef& check : table->checks) check.name.clear();
  NumberChecks(CheckStem(*table), 0, &table->checks);
}

bool HasNewChecks(const TableDef& from, const TableDef& to) {
  return std::ranges::any_of(to.checks, [&](const CheckDef& check) {
    return check.enforced && std::ranges::none_of(from.checks, [&](const CheckDef& old) {
             return old.enforced && old.expression == check.expression &&
                    ReadsSameColumns(from, to, check.expression);
           });
  });
}

void TableBuilder::AddCheck(const sql::CheckConstraint& syntax) {
  catalog::CheckDef check;
  check.name = syntax.name;
  CheckNameLength(check.name);
  check.expression = StoredText(session_, *syntax.expression);
  check.enforced = syntax.enforced;
  table_.checks.push_back(std::move(check));
}

void TableBuilder::AddColumnCheck(const sql::CheckConstraint& syntax, std::string_view column) {
  AddCheck(syntax);
  const std::string& expression = table_.checks.back().expression;
  const auto is_own = [column](const std::string& name) { return EqualNames(name, column); };
  if (misplaced_check_.empty() && !std::ranges::all_of(ColumnsIn(expression), is_own))
    misplaced_check_ = expression;
}

void TableBuilder::AddColumnsAndChecks(const sql::CreateTableStatement& syntax) {
  auto check = syntax.checks.begin();
  for (const sql::ColumnDefinition* column : syntax.columns) {
    for (; check != syntax.checks.end() && (*check)->expression->span.begin < column->span.begin;
         ++check)
      AddCheck(**check);
    AddColumn(*column, -1);
  }
  for (; check != syntax.checks.end(); ++check) AddCheck(**check);
}

void TableBuilder::DropCheck(std::string_view name) {
  const auto named = [name](const CheckDef& check) { return EqualNames(check.name, name); };
  if (std::erase_if(table_.checks, named) == 0)
    throw MakeError(ErrorCode::kCheckConstraintNotFound, name);
  std::erase_if(existing_checks_, [name](const std::string& old) { return EqualNames(old, name); });
}

void TableBuilder::EnforceCheck(std::string_view name, bool enforced) {
  CheckDef* check = FindCheck(table_.checks, name);
  if (check == nullptr) throw MakeError(ErrorCode::kCheckConstraintNotFound, name);
  check->enforced = enforced;
}

void TableBuilder::DropConstraint(std::string_view name) {
  const bool is_check = FindCheck(table_.checks, name) != nullptr;
  const bool is_foreign = std::ranges::any_of(foreign_keys_, [name](const PendingForeignKey& key) {
    return EqualNames(key.definition.name, name);
  });
  const bool is_key = std::ranges::any_of(keys_, [name](const PendingKey& key) {
    return key.index.unique() && EqualNames(key.index.name, name);
  });
  const int found = int{is_check} + int{is_foreign} + int{is_key};
  if (found == 0) throw MakeError(ErrorCode::kConstraintNotFound, name);
  if (found > 1) throw MakeError(ErrorCode::kConstraintNotUniqueName, name);
  if (is_check) return DropCheck(name);
  return is_foreign ? DropForeignKey(name) : DropKey(name);
}

void TableBuilder::NameChecks() {
  const std::string stem = CheckStem(table_);
  const bool is_new = table_.id == TableId();
  NumberChecks(stem, is_new ? 0 : HighestNameSuffix(stem, table_.checks), &table_.checks);
  for (const CheckDef& check : table_.checks) {
    if (FindCheck(table_.checks, check.name) != &check)
      throw MakeError(ErrorCode::kCheckConstraintDupName, check.name);
    if (check.expression == misplaced_check_)
      throw MakeError(ErrorCode::kColumnCheckConstraintReferencesOtherColumn, check.name);
  }
}

/// Names the unnamed foreign keys. The number of a key that this statement drops is not reused,
/// because NewForeignKeys() recognizes new keys by name.
void TableBuilder::NameForeignKeys() {
  const std::string stem = table_.name + "_ibfk_";
  uint64_t number = HighestNameSuffix(stem, table_.foreign_keys);
  for (PendingForeignKey& key : foreign_keys_) {
    while (key.definition.name.empty()) {
      const std::string name = fmt::format("{}{}", stem, ++number);
      const auto has_same_name = [&](const auto& other) {
        return EqualNames(other.definition.name, name);
      };
      if (std::ranges::none_of(foreign_keys_, has_same_name)) key.definition.name = name;
    }
  }
}

void TableBuilder::RequireDistinctForeignKeyNames() const {
  for (auto key = foreign_keys_.begin(); key != foreign_keys_.end(); ++key) {
    const std::string& name = key->definition.name;
    const auto same = [&](const auto& other) { return EqualNames(other.definition.name, name); };
    // A table from an earlier release may already have duplicates, and can still be altered.
    if (key->key_name && std::any_of(foreign_keys_.begin(), key, same))
      throw MakeError(ErrorCode::kFkDupName, name);
  }
}

}  // namespace sixfold::exec
