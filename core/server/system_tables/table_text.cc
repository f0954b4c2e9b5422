#include "core/server/system_tables/table_text.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::server {
namespace {

using Type = VirtualColumn::Type;

VirtualColumn ColumnOf(std::string_view text) {
  const size_t colon = text.find(':');
  CHECK(colon != std::string_view::npos && colon + 2 == text.size(), "{}", text);
  const char letter = text[colon + 1];
  VirtualColumn column;
  column.name = text.substr(0, colon);
  column.nullable = letter >= 'a';
  switch (letter | 0x20) {
    case 'u':
      column.type = Type::kUint;
      break;
    case 'i':
      column.type = Type::kInt32;
      break;
    case 'f':
      column.type = Type::kDouble;
      break;
    case 's':
      column.type = Type::kSeconds;
      break;
    case 'd':
      column.type = Type::kDatetime6;
      break;
    case 'l':
      column.type = Type::kLongText;
      break;
    default:
      column.type = Type::kText;
  }
  return column;
}

std::vector<VirtualColumn> ColumnsOf(std::string_view text) {
  std::vector<VirtualColumn> columns;
  while (!text.empty()) {
    const size_t space = std::min(text.find(' '), text.size());
    columns.push_back(ColumnOf(text.substr(0, space)));
    text.remove_prefix(std::min(space + 1, text.size()));
  }
  return columns;
}

}  // namespace

void TextTables::Add(std::string_view schema, std::span<const TableText> tables) {
  for (const TableText& table : tables) {
    columns_.push_back(std::make_unique<std::vector<VirtualColumn>>(ColumnsOf(table.columns)));
    specs_.push_back({schema, table.name, *columns_.back(), table.fill, table.on_truncate});
  }
}

}  // namespace sixfold::server
