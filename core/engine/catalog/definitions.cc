#include "core/engine/catalog/definitions.h"

#include <algorithm>

#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::catalog {
namespace {

void AppendQuoted(std::string_view text, char quote, std::string* out) {
  out->push_back(quote);
  for (const char c : text) {
    if (c == quote) out->push_back(quote);
    if (c == '\\' && quote == '\'') out->push_back('\\');
    out->push_back(c);
  }
  out->push_back(quote);
}

}  // namespace

std::string_view TriggerTimeName(TriggerTime time) {
  return time == TriggerTime::kBefore ? "BEFORE" : "AFTER";
}

std::string_view TriggerEventName(TriggerEvent event) {
  constexpr std::string_view kNames[] = {"INSERT", "UPDATE", "DELETE"};
  return kNames[static_cast<size_t>(event)];
}

std::string_view RoutineTypeName(RoutineType type) {
  return type == RoutineType::kFunction ? "FUNCTION" : "PROCEDURE";
}

std::string RoutineDef::CreateText() const {
  const size_t at = definer.rfind('@');
  const char quote = (sql_mode & types::kSqlModeAnsiQuotes) != 0 ? '"' : '`';
  std::string text = "CREATE DEFINER=";
  AppendQuoted(definer.substr(0, at), quote, &text);
  text.push_back('@');
  AppendQuoted(at == std::string::npos ? "%" : definer.substr(at + 1), quote, &text);
  text.append(" ").append(RoutineTypeName(type)).append(" ");
  AppendQuoted(name, quote, &text);
  text.append("(").append(parameters).append(")");
  if (type == RoutineType::kFunction) text.append(" RETURNS ").append(returns);
  text.push_back('\n');
  if (data_access != "CONTAINS SQL") text.append("    ").append(data_access).append("\n");
  if (deterministic) text.append("    DETERMINISTIC\n");
  if (security_invoker) text.append("    SQL SECURITY INVOKER\n");
  if (!comment.empty()) {
    text.append("    COMMENT ");
    AppendQuoted(comment, '\'', &text);
    text.push_back('\n');
  }
  return text.append(body);
}

const ColumnDef* TableDef::FindColumn(std::string_view column) const {
  const int i = ColumnOrdinal(column);
  return i < 0 ? nullptr : &columns[i];
}

int TableDef::ColumnOrdinal(std::string_view column) const {
  for (size_t i = 0; i < columns.size(); ++i) {
    if (!columns[i].hidden && EqualNames(columns[i].name, column)) return static_cast<int>(i);
  }
  return -1;
}

const IndexDef* TableDef::FindIndex(std::string_view index) const {
  for (const IndexDef& def : indexes) {
    if (!def.name.empty() && EqualNames(def.name, index)) return &def;
  }
  return nullptr;
}

const KeyPart* TableDef::ArrayPart(const IndexDef& index) const {
  for (const KeyPart& part : index.parts) {
    if (columns[part.column].elements) return &part;
  }
  return nullptr;
}

const IndexDef* TableDef::FindFulltext(std::vector<uint32_t> columns) const {
  std::sort(columns.begin(), columns.end());
  const IndexDef* found = nullptr;
  for (const IndexDef& def : indexes) {
    if (!def.is_fulltext() || (found != nullptr && !def.has_entries())) continue;
    std::vector<uint32_t> parts;
    for (const KeyPart& part : def.parts) parts.push_back(part.column);
    std::sort(parts.begin(), parts.end());
    if (parts == columns) found = &def;
    if (found == &def && def.has_entries()) break;
  }
  return found;
}

int TableDef::AutoIncrementColumn() const {
  for (size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].auto_increment) return static_cast<int>(i);
  }
  return -1;
}

std::optional<TableDef::AutoIncrementGrouping> TableDef::GroupedAutoIncrement() const {
  const int column = AutoIncrementColumn();
  std::optional<AutoIncrementGrouping> found;
  if (column < 0) return found;
  for (uint32_t i = 0; i < indexes.size(); ++i) {
    if (!indexes[i].stored()) continue;
    const std::vector<KeyPart>& parts = indexes[i].parts;
    for (uint32_t part = 0; part < parts.size(); ++part) {
      if (parts[part].column != static_cast<uint32_t>(column)) continue;
      if (part == 0) return std::nullopt;
      if (!found) found = {i, part};
    }
  }
  return found;
}

}  // namespace sixfold::catalog
