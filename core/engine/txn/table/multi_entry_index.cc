#include "core/engine/txn/table/multi_entry_index.h"

#include <algorithm>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/table/fulltext_index.h"
#include "core/engine/types/key_array.h"

namespace sixfold::txn {
namespace {

bool IsEmptyArray(const types::Value& value) { return value.is_null() || value.bytes().empty(); }

void AppendParts(const catalog::TableDef& table, std::span<const catalog::KeyPart> parts,
                 std::span<const types::Value> row, std::string* out) {
  for (const catalog::KeyPart& part : parts) AppendKeyPart(out, table, part, row[part.column]);
}

}  // namespace

std::vector<std::string> EntriesOf(const catalog::TableDef& table, const catalog::IndexDef& index,
                                   std::span<const types::Value> row) {
  std::string before = IndexPrefix(table.id, index.id);
  std::vector<std::string> entries;
  if (index.kind == catalog::IndexKind::kFulltext) {
    for (const std::string& word : IndexedWords(table, index, row))
      entries.push_back(before + word);
    return entries;
  }
  const catalog::KeyPart* array = table.ArrayPart(index);
  const std::span<const catalog::KeyPart> parts(index.parts);
  const auto at = static_cast<size_t>(array - index.parts.data());
  AppendParts(table, parts.first(at), row, &before);
  std::string after;
  AppendParts(table, parts.subspan(at + 1), row, &after);
  if (IsEmptyArray(row[array->column])) {
    AppendKeyPart(&before, table, *array, types::Value::Null());
    entries.push_back(before + after);
    return entries;
  }
  for (const std::string_view element : types::UnpackKeyArray(row[array->column].bytes()))
    entries.emplace_back(before).append(element).append(after);
  return entries;
}

bool HasNullIn(const catalog::TableDef& table, const catalog::IndexDef& index,
               std::span<const types::Value> row) {
  return std::any_of(index.parts.begin(), index.parts.end(), [&](const catalog::KeyPart& part) {
    const bool is_array = table.columns[part.column].elements.has_value();
    return is_array ? IsEmptyArray(row[part.column]) : row[part.column].is_null();
  });
}

}  // namespace sixfold::txn
