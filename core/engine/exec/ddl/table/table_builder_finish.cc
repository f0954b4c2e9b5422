// Implements TableBuilder::Finish() and its steps that validate, name and order keys.
#include <algorithm>

#include "core/engine/exec/ddl/objects/tablespaces.h"
#include "core/engine/exec/ddl/table/foreign_key_columns.h"
#include "core/engine/exec/ddl/table/fulltext_keys.h"
#include "core/engine/exec/ddl/table/row_bytes.h"
#include "core/engine/exec/ddl/table/stopword_tables.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using catalog::IndexKind;
using catalog::TableDef;
using types::TypeId;

namespace {

constexpr size_t kMaxColumns = 1017;  // InnoDB's limit.
constexpr size_t kMaxKeys = 64;
constexpr size_t kMaxKeyParts = 16;
constexpr uint32_t kMaxKeyBytes = 3072;

/// Returns the maximum size of a key part in bytes, to be compared with MySQL's key length limit.
uint32_t KeyPartBytes(const types::DataType& type, uint32_t prefix_length) {
  if (type.IsString())
    return (prefix_length != 0 ? prefix_length : type.length) * BytesPerCharacter(type);
  return static_cast<uint32_t>(ColumnBytes(type));
}

/// Returns the size limit for one key part in bytes. It is lower for InnoDB's older row formats.
uint32_t MaxKeyPartBytes(const TableDef& table) {
  constexpr uint32_t kOldMaxPartBytes = 767;
  const bool old = table.row_format == "COMPACT" || table.row_format == "REDUNDANT";
  return old && table.engine == "InnoDB" ? kOldMaxPartBytes : kMaxKeyBytes;
}

/// Enforces the limit of `max_bytes` on a key part. Outside strict mode, an overlong part of a
/// nonunique key is shortened with a warning. Otherwise it is an error.
void FitPrefix(SessionContext& session, const types::DataType& type, bool unique,
               uint64_t max_bytes, PendingKeyPart* part) {
  if (types::IsLargeObject(type)) max_bytes = std::min(max_bytes, types::LargeObjectBytes(type.id));
  if (KeyPartBytes(type, part->prefix_length) <= max_bytes) return;
  if (unique || (session.sql_mode() & types::kSqlModeStrict) != 0)
    throw MakeError(ErrorCode::kTooLongKey, max_bytes);
  session.diagnostics().Warn(ErrorCode::kTooLongKey, max_bytes);
  part->prefix_length = static_cast<uint32_t>(max_bytes / BytesPerCharacter(type));
}

void CheckSpatialPart(const PendingKey& key, const ColumnDef& column) {
  if (key.parts.size() > 1) throw MakeError(ErrorCode::kTooManyKeyParts, 1);
  if (column.type.id != TypeId::kGeometry) throw MakeError(ErrorCode::kSpatialMustHaveGeomCol);
  if (column.type.nullable) throw MakeError(ErrorCode::kSpatialCantHaveNull);
  if (column.generated && !column.generated_stored) {
    throw MakeError(ErrorCode::kUnsupportedActionOnGeneratedColumn,
                    "Spatial index on virtual generated column");
  }
}

}  // namespace

void TableBuilder::CheckArrayPart(const PendingKey& key, size_t ordinal) const {
  const ColumnDef& column = table_.columns[FindColumn(key.parts[ordinal].column)];
  if (table_.engine != "InnoDB")
    throw MakeError(ErrorCode::kCheckNotImplemented, "multi-valued indexes");
  if (column.elements->IsString() && column.elements->length == 0)
    throw MakeError(ErrorCode::kWrongKeyColumnFunctionalIndex, *column.generated);
  for (size_t i = 0; i < ordinal; ++i) {
    if (table_.columns[FindColumn(key.parts[i].column)].elements)
      throw MakeError(ErrorCode::kNotSupportedYet, "more than one multi-valued key part per index");
  }
}

void TableBuilder::MakePrimary(ColumnDef* column) const {
  const auto is_match = [column](const std::string& name) {
    return EqualNames(name, column->name);
  };
  if (std::ranges::any_of(declared_nullable_, is_match))
    throw MakeError(ErrorCode::kPrimaryCantHaveNull);
  if (column->generated && !column->generated_stored && !column->hidden) {
    throw MakeError(ErrorCode::kUnsupportedActionOnGeneratedColumn,
                    "Defining a virtual generated column as primary key");
  }
  column->type.nullable = false;
}

void TableBuilder::CheckKey(PendingKey& key) {
  if (key.parts.size() > kMaxKeyParts) throw MakeError(ErrorCode::kTooManyKeyParts, kMaxKeyParts);
  uint32_t bytes = 0;
  for (size_t i = 0; i < key.parts.size(); ++i) {
    PendingKeyPart& part = key.parts[i];
    const int ordinal = FindColumn(part.column);
    if (ordinal < 0) throw MakeError(ErrorCode::kKeyColumnDoesNotExist, part.column);
    for (size_t j = 0; j < i; ++j) {
      if (EqualNames(key.parts[j].column, part.column))
        throw MakeError(ErrorCode::kDupFieldname, part.column);
    }
    ColumnDef& column = table_.columns[ordinal];
    part.column = column.name;
    if (key.index.kind == IndexKind::kPrimary) MakePrimary(&column);
    if (key.index.is_spatial()) {
      CheckSpatialPart(key, column);
      continue;
    }
    if (key.index.kind == IndexKind::kFulltext)
      CheckFulltextPart(column, table_.columns[FindColumn(key.parts[0].column)]);
    if (!key.index.stored()) continue;
    if (column.elements) {
      CheckArrayPart(key, i);
      bytes += KeyPartBytes(*column.elements, 0);
      continue;
    }
    if (column.type.id == TypeId::kJson) throw MakeError(ErrorCode::kJsonUsedAsKey, part.column);
    // An existing key loses its prefix length if the column is no longer a string.
    if (key.index.id != IndexId() && !column.type.IsString()) part.prefix_length = 0;
    if (part.prefix_length != 0) {
      if (!column.type.IsString()) throw MakeError(ErrorCode::kWrongSubKey);
      if (!types::IsLargeObject(column.type) && column.type.id != TypeId::kGeometry) {
        // An existing key adapts to a shortened column. For a new key this is an error.
        const bool written = key.index.id == IndexId();
        if (written && part.prefix_length > column.type.length)
          throw MakeError(ErrorCode::kWrongSubKey);
        if (part.prefix_length >= column.type.length) part.prefix_length = 0;
      }
    } else if (column.type.id == TypeId::kGeometry && key.index.kind == IndexKind::kSecondary) {
      // The index is ordered by cells like a SPATIAL index, but queries never search it.
    } else if (column.type.id == TypeId::kGeometry) {
      throw MakeError(ErrorCode::kSpatialUniqueIndex);
    } else if (types::IsLargeObject(column.type)) {
      throw MakeError(ErrorCode::kBlobKeyWithoutLength, part.column);
    }
    if (column.type.IsString() && !types::IsLargeObject(column.type) && column.type.length == 0)
      throw MakeError(ErrorCode::kWrongKeyColumn, part.column);
    if (column.type.IsString() && column.type.id != TypeId::kGeometry)
      FitPrefix(session_, column.type, key.index.unique(), MaxKeyPartBytes(table_), &part);
    bytes += KeyPartBytes(column.type, part.prefix_length);
  }
  if (bytes > kMaxKeyBytes) throw MakeError(ErrorCode::kTooLongKey, kMaxKeyBytes);
}

void TableBuilder::NameKeys() {
  const auto taken = [&](std::string_view name, const PendingKey* except) {
    return std::any_of(keys_.begin(), keys_.end(), [&](const PendingKey& k) {
      return &k != except && EqualNames(k.index.name, name);
    });
  };
  for (PendingKey& key : keys_) {
    if (key.index.kind == IndexKind::kPrimary) key.index.name = "PRIMARY";
    constexpr std::string_view kReservedIndexName = "GEN_CLUST_INDEX";
    if (EqualNames(key.index.name, kReservedIndexName)) {
      session_.diagnostics().Add(types::Severity::kWarning, ErrorCode::kWrongNameForIndex,
                                 "Cannot Create Index with name 'GEN_CLUST_INDEX'. The name is "
                                 "reserved for the system default primary index.");
      throw MakeError(ErrorCode::kWrongNameForIndex, kReservedIndexName);
    }
    if (!key.index.name.empty()) {
      if (key.index.kind == IndexKind::kPrimary && taken("PRIMARY", &key))
        throw MakeError(ErrorCode::kMultiplePriKey);
      if (taken(key.index.name, &key)) throw MakeError(ErrorCode::kDupKeyname, key.index.name);
      continue;
    }
    std::string name = key.parts.front().column;
    if (EqualNames(name, "PRIMARY")) name += "_2";
    for (int n = 2; taken(name, &key); ++n)
      name = fmt::format("{}_{}", key.parts.front().column, n);
    key.index.name = name;
  }
}

/// Warns about each new key that duplicates an earlier key.
void TableBuilder::WarnAboutDuplicateKeys() {
  const auto same = [](const PendingKey& a, const PendingKey& b) {
    return a.index.kind == b.index.kind && !a.index.for_foreign_key && !b.index.for_foreign_key &&
           std::equal(a.parts.begin(), a.parts.end(), b.parts.begin(), b.parts.end(),
                      [](const PendingKeyPart& x, const PendingKeyPart& y) {
                        return EqualNames(x.column, y.column) &&
                               x.prefix_length == y.prefix_length && x.descending == y.descending;
                      });
  };
  for (auto key = keys_.begin(); key != keys_.end(); ++key) {
    const bool known =
        std::any_of(table_.indexes.begin(), table_.indexes.end(),
                    [&](const auto& i) { return EqualNames(i.name, key->index.name); });
    if (known || std::none_of(keys_.begin(), key, [&](const auto& k) { return same(k, *key); }))
      continue;
    session_.diagnostics().Warn(ErrorCode::kDupIndex, key->index.name, table_.schema, table_.name);
  }
}

void TableBuilder::CheckAutoIncrement() {
  const ColumnDef* found = nullptr;
  for (const ColumnDef& column : table_.columns) {
    if (!column.auto_increment) continue;
    if (found != nullptr) throw MakeError(ErrorCode::kWrongAutoKey);
    found = &column;
  }
  if (found == nullptr) return;
  const bool in_groups = table_.engine == "MyISAM" || table_.engine == "MRG_MyISAM";
  const bool counts = std::any_of(keys_.begin(), keys_.end(), [&](const PendingKey& k) {
    const auto is_match = [&](const auto& part) { return EqualNames(part.column, found->name); };
    return k.index.stored() &&
           (is_match(k.parts.front()) ||
            (in_groups && std::any_of(k.parts.begin(), k.parts.end(), is_match)));
  });
  if (!counts) throw MakeError(ErrorCode::kWrongAutoKey);
}

/// Sorts the keys in MySQL's order, with keys on virtual columns last within each rank. Sorts the
/// constraints by name.
void TableBuilder::OrderKeys() {
  const auto rank = [&](const PendingKey& key) {
    bool nullable = false, prefix = false, computed = false;
    for (const PendingKeyPart& part : key.parts) {
      const ColumnDef& column = table_.columns[FindColumn(part.column)];
      nullable |= column.type.nullable;
      prefix |= part.prefix_length != 0;
      computed |= column.generated && !column.generated_stored;
    }
    const auto among = [computed](int kind) { return 2 * kind + (computed ? 1 : 0); };
    if (key.index.kind == IndexKind::kPrimary) return 0;
    if (key.index.is_fulltext()) return among(5);
    if (key.index.kind != IndexKind::kUnique) return among(4);
    return among(!nullable && !prefix ? 1 : nullable ? 3 : 2);
  };
  const auto by_name = [](const auto& a, const auto& b) {
    return LowerName(a.name) < LowerName(b.name);
  };
  std::stable_sort(table_.checks.begin(), table_.checks.end(), by_name);
  std::stable_sort(foreign_keys_.begin(), foreign_keys_.end(), [&](const auto& a, const auto& b) {
    return by_name(a.definition, b.definition);
  });
  std::stable_sort(keys_.begin(), keys_.end(),
                   [&](const PendingKey& a, const PendingKey& b) { return rank(a) < rank(b); });
}

void TableBuilder::ChooseClusteredIndex() {
  table_.implicit_row_id = true;
  if (!keys_.empty() && keys_.front().index.unique()) {
    const bool usable = std::all_of(
        keys_.front().parts.begin(), keys_.front().parts.end(), [&](const PendingKeyPart& part) {
          return part.prefix_length == 0 && !table_.columns[FindColumn(part.column)].type.nullable;
        });
    table_.implicit_row_id = keys_.front().index.kind != IndexKind::kPrimary && !usable;
  }
  if (table_.merge.active) table_.implicit_row_id = true;
  if (!table_.implicit_row_id && !keys_.front().index.visible)
    throw MakeError(ErrorCode::kIndexWrongPkVisibility);
}

bool TableBuilder::HasPrimaryKey() const {
  return std::ranges::any_of(
      keys_, [](const PendingKey& key) { return key.index.kind == IndexKind::kPrimary; });
}

void TableBuilder::GeneratePrimaryKey() {
  if (HasPrimaryKey() || table_.engine != "InnoDB" ||
      session_.UnsignedVariable("sql_generate_invisible_primary_key") == 0)
    return;
  sql::ColumnDefinition id;
  id.name = "my_row_id";
  id.type.keyword = sql::TypeKeyword::kBigInt;
  id.type.is_unsigned = id.auto_increment = id.invisible = true;
  id.key = sql::ColumnKey::kPrimary;
  if (FindColumn(id.name) >= 0) throw MakeError(ErrorCode::kGipkColumnExists);
  if (std::ranges::any_of(table_.columns, &ColumnDef::auto_increment))
    throw MakeError(ErrorCode::kGipkFailedAutoincColumnExists);
  AddColumn(id, 0);
}

/// Enforces MySQL's row size limit. A table that already exceeds it can still be altered as long as
/// its rows do not grow.
void TableBuilder::CheckRowBytes() const {
  constexpr uint64_t kMaxRowBytes = 65535;
  if (RowBytes(table_.columns) > std::max(kMaxRowBytes, old_row_bytes_))
    throw MakeError(ErrorCode::kTooBigRowsize, kMaxRowBytes);
}

TableDef TableBuilder::Finish() {
  const auto is_visible = [](const ColumnDef& c) { return !c.invisible && !c.hidden; };
  if (std::ranges::none_of(table_.columns, is_visible))
    throw MakeError(ErrorCode::kTableMustHaveAVisibleColumn);
  FinishRenames();
  DropUnusedHiddenColumns();
  CheckRemovedColumns();
  partitions_.AddHiddenColumns(&table_);
  ResolveHiddenColumns();
  if (table_.columns.size() > kMaxColumns) throw MakeError(ErrorCode::kTooManyFields);
  CheckRowBytes();
  NameChecks();
  ValidateCheckConstraints();
  for (PendingKey& key : keys_) CheckKey(key);
  AddForeignKeyIndexes();
  DropReplacedIndexes();
  NameForeignKeys();
  // As in MySQL, new foreign keys are ignored if the engine does not support them.
  if (!SupportsForeignKeys())
    std::erase_if(foreign_keys_, [](const auto& key) { return key.key_name.has_value(); });
  NameKeys();
  RequireDistinctForeignKeyNames();
  WarnAboutDuplicateKeys();
  CheckExpressions();
  CheckAutoIncrement();
  if (keys_.size() > kMaxKeys) throw MakeError(ErrorCode::kTooManyKeys, kMaxKeys);
  if (!HasPrimaryKey() && session_.UnsignedVariable("sql_require_primary_key") != 0)
    throw MakeError(ErrorCode::kTableWithoutPk);
  OrderKeys();
  ChooseClusteredIndex();

  TableDef table = table_;
  const catalog::IndexDef* old_hidden = nullptr;
  if (!table_.indexes.empty() && table_.indexes.front().name == "GEN_CLUST_INDEX")
    old_hidden = &table_.indexes.front();
  table.indexes.clear();
  if (table.implicit_row_id) {
    catalog::IndexDef hidden;
    hidden.name = "GEN_CLUST_INDEX";
    hidden.kind = IndexKind::kPrimary;
    if (old_hidden != nullptr) hidden = *old_hidden;
    table.indexes.push_back(std::move(hidden));
  }
  for (PendingKey& key : keys_) {
    catalog::IndexDef index = key.index;
    index.parts.clear();
    for (const PendingKeyPart& part : key.parts) {
      index.parts.push_back(
          {static_cast<uint32_t>(FindColumn(part.column)), part.prefix_length, part.descending});
    }
    table.indexes.push_back(std::move(index));
  }
  table.foreign_keys.clear();
  for (const PendingForeignKey& pending : foreign_keys_) {
    catalog::ForeignKeyDef foreign_key = pending.definition;
    foreign_key.columns.clear();
    for (const std::string& name : pending.columns)
      foreign_key.columns.push_back(static_cast<uint32_t>(FindColumn(name)));
    table.foreign_keys.push_back(std::move(foreign_key));
  }
  CheckForeignKeyColumns(table);
  partitions_.Resolve(session_, &table);
  CheckTablespace(session_, table);
  CheckFulltextTable(table);
  ResolveFulltextIndexKinds(&table);
  LoadStopwords(session_, &table);
  return table;
}

}  // namespace sixfold::exec
