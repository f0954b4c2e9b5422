#include "core/engine/exec/pushdown/stored_columns.h"

#include <algorithm>

#include "core/engine/exec/pushdown/request_fields.h"

namespace sixfold::exec::pushdown {
namespace {

constexpr uint64_t kMaxScanColumns = 4096;
constexpr uint64_t kMaxStoredKeyParts = 64;

/// A floating-point key has lost the sign of a zero, so such a column is read from its row.
bool CanDecodeFromKey(const types::DataType& type, types::KeyPartFormat format) {
  return type.id != types::TypeId::kFloat && type.id != types::TypeId::kDouble &&
         types::KeyPartIsInvertible(type, format);
}

bool CanBeKeyPart(const types::DataType& type) {
  return type.id != types::TypeId::kNull && type.id < types::TypeId::kJson;
}

/// Returns the parts of the index's keys up to the last one that the scan needs, or nullopt if the
/// keys lack one of its columns.
std::optional<std::vector<StoredKeyPart>> CoveringKeyParts(const TableAccess& access) {
  const catalog::TableDef& table = *access.table;
  std::vector<catalog::KeyPart> parts = table.indexes[access.path.index].parts;
  parts.insert(parts.end(), table.indexes[0].parts.begin(), table.indexes[0].parts.end());
  std::vector<bool> found(access.columns.size());
  std::vector<StoredKeyPart> stored;
  for (size_t i = 0; std::ranges::count(found, false) > 0; ++i) {
    if (i == parts.size() || !CanBeKeyPart(table.columns[parts[i].column].type))
      return std::nullopt;
    StoredKeyPart& part = stored.emplace_back(StoredKeyPart{
        table.columns[parts[i].column].type, {parts[i].prefix_length, parts[i].descending}});
    const auto slot = std::ranges::find(access.columns, parts[i].column) - access.columns.begin();
    if (slot == std::ssize(found) || found[slot] || !CanDecodeFromKey(part.type, part.format))
      continue;
    found[slot] = true;
    part.slot = static_cast<uint32_t>(slot);
  }
  return stored;
}

void PutStoredColumn(std::string* out, const catalog::ColumnDef& column) {
  Require(IsWellFormedType(column.type), "the type of a column is not supported");
  PutVarint(out, column.storage_id);
  types::PutType(out, column.type);
  PutVarint(out, column.instant_default.has_value());
  if (column.instant_default) PutLengthPrefixed(out, *column.instant_default);
}

catalog::ColumnDef TakeStoredColumn(ByteReader& in) {
  catalog::ColumnDef column;
  column.storage_id = static_cast<uint32_t>(TakeNumber(in, UINT32_MAX));
  Require(column.storage_id > 0, "a column has no storage ID");
  column.type = TakeType(in);
  if (TakeFlag(in)) column.instant_default = in.LengthPrefixed();
  return column;
}

void PutStoredKeyPart(std::string* out, const StoredKeyPart& part) {
  PutVarint(out, part.format.prefix_length);
  PutVarint(out, part.format.descending);
  PutVarint(out, part.slot ? *part.slot + 1 : 0);
  if (!part.slot) types::PutType(out, part.type);
}

StoredKeyPart TakeStoredKeyPart(ByteReader& in, const catalog::TableDef& table) {
  StoredKeyPart part;
  part.format.prefix_length = static_cast<uint32_t>(TakeNumber(in, UINT16_MAX));
  part.format.descending = TakeFlag(in);
  if (const uint64_t target = TakeNumber(in, table.columns.size()); target > 0)
    part.slot = static_cast<uint32_t>(target - 1);
  part.type = part.slot ? table.columns[*part.slot].type : TakeType(in);
  Require(CanBeKeyPart(part.type) && (!part.slot || CanDecodeFromKey(part.type, part.format)),
          "a key part cannot be decoded");
  return part;
}

}  // namespace

void PutStoredColumns(std::string* out, const TableAccess& access) {
  const catalog::TableDef& table = *access.table;
  PutVarint(out, table.indexes[0].id.value());
  PutVarint(out, access.columns.size());
  for (const uint32_t ordinal : access.columns) {
    Require(ordinal < table.columns.size(), "the scan reads the implicit row ID");
    PutStoredColumn(out, table.columns[ordinal]);
  }
  if (access.path.index == 0) return PutFixed(out, EntryKind::kRows);
  const auto key_parts = CoveringKeyParts(access);
  if (!key_parts) return PutFixed(out, EntryKind::kPointers);
  PutFixed(out, EntryKind::kCovering);
  PutVarint(out, key_parts->size());
  for (const StoredKeyPart& part : *key_parts) PutStoredKeyPart(out, part);
}

StoredColumns TakeStoredColumns(ByteReader& in, TableId store) {
  const auto table = std::make_shared<catalog::TableDef>();
  table->id = store;
  table->indexes.push_back({.id = IndexId(static_cast<uint32_t>(TakeNumber(in, UINT32_MAX)))});
  StoredColumns stored;
  stored.access.table = table;
  stored.access.width = static_cast<uint32_t>(TakeNumber(in, kMaxScanColumns));
  for (uint32_t ordinal = 0; ordinal < stored.access.width; ++ordinal) {
    table->columns.push_back(TakeStoredColumn(in));
    stored.access.columns.push_back(ordinal);
  }
  stored.entries = static_cast<EntryKind>(TakeNumber(in, uint64_t(EntryKind::kPointers)));
  if (stored.entries != EntryKind::kCovering) return stored;
  for (uint64_t left = TakeNumber(in, kMaxStoredKeyParts); left > 0; --left)
    stored.key_parts.push_back(TakeStoredKeyPart(in, *table));
  return stored;
}

}  // namespace sixfold::exec::pushdown
