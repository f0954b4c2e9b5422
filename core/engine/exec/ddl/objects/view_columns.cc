#include "core/engine/exec/ddl/objects/view_columns.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/sql/ast/ddl.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {

namespace {

constexpr size_t kNameCharactersMax = 64;

struct ViewColumn {
  const sql::SelectItem* item = nullptr;  // Null for a column expanded from a wildcard.
  std::string name;
  bool generated = false;  // True if the name was derived from the text of an expression.
  std::string original;    // The name before it was made unique.
};

const sql::QuerySpecification* FirstSelect(const sql::QueryBody* body) {
  while (true) {
    if (const auto* operation = sql::TryAs<sql::SetOperation>(body)) {
      body = operation->left;
    } else if (const auto* inner = sql::TryAs<sql::ParenthesizedQuery>(body)) {
      body = inner->query->body;
    } else {
      return sql::TryAs<sql::QuerySpecification>(body);
    }
  }
}

std::vector<ViewColumn> ColumnsOf(const sql::QuerySpecification& select,
                                  const plan::ResolvedNames& names) {
  std::vector<ViewColumn> columns;
  for (const sql::SelectItem& item : select.items) {
    if (const auto* wildcard = sql::TryAs<sql::Wildcard>(item.expression)) {
      for (const sql::PrintedColumn& column : names.Expand(select, *wildcard))
        columns.push_back({nullptr, std::string(column.column), false});
      continue;
    }
    const bool written =
        item.has_alias || item.expression->kind == sql::Expression::Kind::kColumnReference;
    columns.push_back({&item, std::string(item.name), !written});
  }
  return columns;
}

bool IsValidName(std::string_view name) {
  const auto characters =
      std::count_if(name.begin(), name.end(), [](char c) { return (c & '\xC0') != '\x80'; });
  return !name.empty() && name.back() != ' ' &&
         static_cast<size_t>(characters) <= kNameCharactersMax;
}

/// Gives columns[at] a name that differs from those of all other columns up to and including
/// `last`.
void MakeUnique(std::vector<ViewColumn>* columns, size_t at, size_t last) {
  std::string& name = (*columns)[at].original;
  if (name.empty()) name = (*columns)[at].name;
  for (int attempt = 0;; attempt++) {
    const std::string candidate =
        attempt == 0 ? "Name_exp_" + name : fmt::format("Name_exp_{}_{}", attempt, name);
    bool taken = false;
    for (size_t i = 0; i <= last; i++)
      taken = taken || (i != at && EqualNames((*columns)[i].name, candidate));
    if (taken) continue;
    (*columns)[at].name = candidate;
    return;
  }
}

void MakeNamesUnique(std::vector<ViewColumn>* columns) {
  for (size_t i = 0; i < columns->size(); i++) {
    for (size_t j = 0; j < i; j++) {
      if (!EqualNames((*columns)[i].name, (*columns)[j].name)) continue;
      if (!(*columns)[i].generated && !(*columns)[j].generated)
        throw MakeError(ErrorCode::kDupFieldname, (*columns)[i].name);
      MakeUnique(columns, (*columns)[i].generated ? i : j, i);
    }
  }
}

std::vector<std::string> WrittenNames(const sql::CreateViewStatement& tree) {
  std::vector<std::string> names;
  for (const std::string_view name : tree.columns) {
    if (!IsValidName(name)) throw MakeError(ErrorCode::kWrongColumnName, name);
    for (const std::string& other : names) {
      if (EqualNames(name, other)) throw MakeError(ErrorCode::kDupFieldname, std::string(name));
    }
    names.emplace_back(name);
  }
  return names;
}

}  // namespace

std::vector<std::string> NameViewColumns(const sql::CreateViewStatement& tree,
                                         const BoundQuery& query, Arena* arena,
                                         plan::ResolvedNames* names) {
  if (!tree.columns.empty()) {
    if (tree.columns.size() != query.columns.size()) throw MakeError(ErrorCode::kViewWrongList);
    return WrittenNames(tree);
  }
  std::vector<ViewColumn> columns;
  if (const sql::QuerySpecification* select = FirstSelect(tree.query->body))
    columns = ColumnsOf(*select, *names);
  if (columns.size() != query.columns.size()) {  // The query is a TABLE or VALUES statement.
    columns.clear();
    for (const OutputColumn& column : query.columns) columns.push_back({nullptr, column.info.name});
  }
  for (size_t i = 0; i < columns.size(); i++) {
    if (IsValidName(columns[i].name)) continue;
    if (!columns[i].generated) throw MakeError(ErrorCode::kWrongColumnName, columns[i].name);
    columns[i].name = fmt::format("Name_exp_{}", i + 1);
  }
  MakeNamesUnique(&columns);
  std::vector<std::string> result;
  for (const ViewColumn& column : columns) {
    if (column.item != nullptr && column.generated)
      names->NameItem(*column.item, arena->Copy(column.name));
    result.push_back(column.name);
  }
  return result;
}

}  // namespace sixfold::exec
