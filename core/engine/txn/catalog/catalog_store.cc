#include "core/engine/txn/catalog/catalog_store.h"

#include <array>

#include "core/base/bytes.h"
#include "core/engine/catalog/encoding.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::txn {
namespace {

enum class CatalogTable : uint64_t {
  kSchemas = 1,
  kTables,
  kViews,
  kSequences,
  kAccounts,
  kStatistics,
  kProperties,
  kMissingParents,
  kPersisted,
  kRoutines,
  kEvents,
  kEventRuns,
  kReferenceSystems,
  kTablespaces,
  kUnfinished,
  kOutbox,
  kLoadHistory = 17,
  kPrepared = 20,
  kHistograms = 30,
};
constexpr IndexId kCatalogIndex{1};
constexpr uint64_t kSchemaLocks = 1, kTableLocks = 2, kInstanceLocks = 3;  // under table id 0

std::string CatalogPrefix(CatalogTable table) {
  return IndexPrefix(TableId(static_cast<uint64_t>(table)), kCatalogIndex);
}

std::string NameKey(std::string prefix, std::string_view a) {
  prefix.append(a).push_back('\0');
  return prefix;
}
std::string NameKey(std::string prefix, std::string_view a, std::string_view b) {
  return NameKey(NameKey(std::move(prefix), a), b);
}

[[noreturn]] void ThrowBadDefinition(std::string_view key) {
  throw SqlError(ErrorCode::kUnknownError, "HY000",
                 "catalog: cannot decode the row with key " + ToHex(key) +
                     "; it is corrupt or was written by a newer version of Sixfold");
}

template <typename T>
T Decoded(T object, std::string_view key) {
  if (object == nullptr) ThrowBadDefinition(key);
  return object;
}

}  // namespace

std::string SchemaKey(std::string_view schema) {
  return NameKey(CatalogPrefix(CatalogTable::kSchemas), schema);
}
std::string TableKey(std::string_view schema, std::string_view table) {
  return NameKey(CatalogPrefix(CatalogTable::kTables), schema, table);
}
std::string ViewKey(std::string_view schema, std::string_view view) {
  return NameKey(CatalogPrefix(CatalogTable::kViews), schema, view);
}
std::string EventKey(std::string_view schema, std::string_view event) {
  return NameKey(CatalogPrefix(CatalogTable::kEvents), schema, LowerName(event));
}
std::string EventRunKey(std::string_view schema, std::string_view event) {
  return NameKey(CatalogPrefix(CatalogTable::kEventRuns), schema, LowerName(event));
}

std::string RoutineKey(std::string_view schema, catalog::RoutineType type, std::string_view name) {
  return NameKey(CatalogPrefix(CatalogTable::kRoutines), schema,
                 (type == catalog::RoutineType::kFunction ? "f" : "p") + LowerName(name));
}
std::string ReferenceSystemKey(uint32_t srid) {
  std::string key = CatalogPrefix(CatalogTable::kReferenceSystems);
  AppendOrderedVarint(&key, srid);
  return key;
}
std::string TablespaceKey(std::string_view name) {
  return NameKey(CatalogPrefix(CatalogTable::kTablespaces), name);
}
std::string SequenceKey(SequenceKind kind, uint64_t id) {
  std::string key = CatalogPrefix(CatalogTable::kSequences);
  AppendOrderedVarint(&key, static_cast<uint64_t>(kind));
  AppendOrderedVarint(&key, id);
  return key;
}
std::string AccountKey(std::string_view user, std::string_view host) {
  return NameKey(CatalogPrefix(CatalogTable::kAccounts), user, host);
}
std::string StatisticsKey(TableId table) {
  std::string key = CatalogPrefix(CatalogTable::kStatistics);
  AppendOrderedVarint(&key, table.value());
  return key;
}
std::string HistogramsKey(TableId table) {
  std::string key = CatalogPrefix(CatalogTable::kHistograms);
  AppendOrderedVarint(&key, table.value());
  return key;
}
std::string PropertyKey(std::string_view name) {
  return NameKey(CatalogPrefix(CatalogTable::kProperties), name);
}

std::string PersistedKey(std::string_view name) {
  return NameKey(CatalogPrefix(CatalogTable::kPersisted), name);
}

std::string UnfinishedKey(std::string_view prefix) {
  return CatalogPrefix(CatalogTable::kUnfinished).append(prefix);
}

std::string OutboxPrefix() { return CatalogPrefix(CatalogTable::kOutbox); }
std::string LoadHistoryPrefix() { return CatalogPrefix(CatalogTable::kLoadHistory); }

std::string PreparedPrefix() { return CatalogPrefix(CatalogTable::kPrepared); }

std::string PreparedKey(TxnId transaction, uint64_t piece) {
  std::string key = PreparedPrefix();
  AppendOrderedVarint(&key, transaction.value());
  AppendOrderedVarint(&key, piece);
  return key;
}

uint64_t PieceOfPreparedKey(std::string_view key) {
  key.remove_prefix(PreparedPrefix().size());
  uint64_t transaction = 0, piece = 0;
  if (!TakeOrderedVarint(&key, &transaction) || !TakeOrderedVarint(&key, &piece)) {
    ThrowBadDefinition(key);
  }
  return piece;
}

std::string MissingParentKey(std::string_view parent_schema, std::string_view parent,
                             std::string_view child_schema, std::string_view child) {
  return NameKey(NameKey(CatalogPrefix(CatalogTable::kMissingParents), parent_schema, parent),
                 child_schema, child);
}

std::string SchemaLockKey(std::string_view schema) {
  return NameKey(IndexPrefix(TableId(0), IndexId(kSchemaLocks)), schema);
}
std::string TableLockKey(std::string_view schema, std::string_view table) {
  return NameKey(IndexPrefix(TableId(0), IndexId(kTableLocks)), schema, table);
}
const std::string& InstanceLockKey(InstanceWide what) {
  static const std::string prefix = IndexPrefix(TableId(0), IndexId(kInstanceLocks));
  static const std::array keys = {prefix + "definitions", prefix + "changes", prefix + "commits"};
  return keys[static_cast<size_t>(what)];
}

std::optional<LockedName> NameOfLock(std::string_view key) {
  uint64_t table = 0, kind = 0;
  if (!TakeOrderedVarint(&key, &table) || !TakeOrderedVarint(&key, &kind)) return std::nullopt;
  const bool of_routine = table == static_cast<uint64_t>(CatalogTable::kRoutines);
  if (table != 0 && !of_routine) return std::nullopt;
  if (!of_routine && kind == kInstanceLocks) return LockedName{"GLOBAL", "", ""};
  const size_t end = key.find('\0');
  LockedName name{"SCHEMA", std::string(key.substr(0, end)), ""};
  if (!of_routine && kind == kSchemaLocks) return name;
  name.type = "TABLE";
  name.name = key.substr(end + 1, key.size() - end - 2);
  if (of_routine) {  // A routine's name is prefixed with a letter for its type.
    name.type = name.name.starts_with('f') ? "FUNCTION" : "PROCEDURE";
    name.name.erase(0, 1);
  }
  return name;
}

std::string EncodeSequence(uint64_t value) {
  std::string out;
  PutBigEndian64(&out, value);
  return out;
}

std::string EncodePersisted(const PersistedVariable& variable) {
  std::string out(1, static_cast<char>(catalog::kDefinitionVersion));
  PutVarint(&out, static_cast<uint64_t>(variable.set_us));
  for (const std::string* text : {&variable.value, &variable.user, &variable.host}) {
    PutLengthPrefixed(&out, *text);
  }
  PutFixed(&out, variable.volume);
  return out;
}

std::string EncodeTableRows(uint64_t rows) {
  std::string out(1, static_cast<char>(catalog::kDefinitionVersion));
  PutVarint(&out, rows);
  return out;
}

bool CatalogReader::Get(std::string_view key, std::string_view* value, Lsn* row_lsn) {
  if (row_lsn != nullptr) *row_lsn = Lsn(0);
  if (changes_ != nullptr && !changes_->empty()) {
    if (const auto* entry = changes_->Find(key); entry != nullptr && entry->newest != nullptr) {
      if (entry->newest->kind == storage::MutationKind::kDelete) return false;
      *value = entry->newest->value;
      return true;
    }
  }
  storage::RowView row;
  const StatusOr<bool> found = view_.Get(key, &row);
  if (!found.ok()) ThrowStorageError(found.status());
  if (!*found) return false;
  *value = row.value;
  if (row_lsn != nullptr) *row_lsn = row.lsn;
  return true;
}

catalog::SchemaPtr CatalogReader::Schema(std::string_view schema, Lsn* row_lsn) {
  const std::string key = SchemaKey(schema);
  std::string_view value;
  if (!Get(key, &value, row_lsn)) return nullptr;
  return Decoded(catalog::DecodeSchema(value), key);
}

catalog::TablePtr CatalogReader::Table(std::string_view schema, std::string_view table,
                                       Lsn* row_lsn) {
  const std::string key = TableKey(schema, table);
  std::string_view value;
  if (!Get(key, &value, row_lsn)) return nullptr;
  return Decoded(catalog::DecodeTable(value), key);
}

catalog::ViewPtr CatalogReader::View(std::string_view schema, std::string_view view, Lsn* row_lsn) {
  const std::string key = ViewKey(schema, view);
  std::string_view value;
  if (!Get(key, &value, row_lsn)) return nullptr;
  return Decoded(catalog::DecodeView(value), key);
}

catalog::RoutinePtr CatalogReader::Routine(std::string_view schema, catalog::RoutineType type,
                                           std::string_view name, Lsn* row_lsn) {
  const std::string key = RoutineKey(schema, type, name);
  std::string_view value;
  if (!Get(key, &value, row_lsn)) return nullptr;
  return Decoded(catalog::DecodeRoutine(value), key);
}

geometry::ReferenceSystemPtr CatalogReader::ReferenceSystem(uint32_t srid, Lsn* row_lsn) {
  const std::string key = ReferenceSystemKey(srid);
  std::string_view value;
  if (!Get(key, &value, row_lsn)) return nullptr;
  return Decoded(catalog::DecodeReferenceSystem(value), key);
}

catalog::TablespacePtr CatalogReader::Tablespace(std::string_view name) {
  const std::string key = TablespaceKey(name);
  std::string_view value;
  if (!Get(key, &value, nullptr)) return nullptr;
  return Decoded(catalog::DecodeTablespace(value), key);
}

namespace {

template <typename Visit>
void ScanPrefix(storage::ReadView& view, const WriteSet* changes, std::string_view prefix,
                Visit visit) {
  const std::string end = PrefixEnd(prefix);
  MergedCursor cursor(view, changes, kSeeAllStatements, prefix, end);
  for (cursor.SeekForward(prefix); cursor.Valid(); cursor.Next()) {
    visit(cursor.key(), cursor.value());
  }
}

}  // namespace

std::vector<catalog::SchemaPtr> CatalogReader::Schemas() {
  std::vector<catalog::SchemaPtr> out;
  ScanPrefix(view_, changes_, CatalogPrefix(CatalogTable::kSchemas),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeSchema(value), key));
             });
  return out;
}

std::vector<catalog::TablePtr> CatalogReader::Tables(std::string_view schema) {
  std::vector<catalog::TablePtr> out;
  ScanPrefix(view_, changes_, NameKey(CatalogPrefix(CatalogTable::kTables), schema),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeTable(value), key));
             });
  return out;
}

std::vector<catalog::ViewPtr> CatalogReader::Views(std::string_view schema) {
  std::vector<catalog::ViewPtr> out;
  ScanPrefix(view_, changes_, NameKey(CatalogPrefix(CatalogTable::kViews), schema),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeView(value), key));
             });
  return out;
}

std::vector<catalog::EventPtr> CatalogReader::Events(std::string_view schema) {
  std::vector<catalog::EventPtr> out;
  ScanPrefix(view_, changes_, NameKey(CatalogPrefix(CatalogTable::kEvents), schema),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeEvent(value), key));
             });
  return out;
}

std::vector<catalog::RoutinePtr> CatalogReader::Routines(std::string_view schema) {
  std::vector<catalog::RoutinePtr> out;
  ScanPrefix(view_, changes_, NameKey(CatalogPrefix(CatalogTable::kRoutines), schema),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeRoutine(value), key));
             });
  return out;
}

std::vector<geometry::ReferenceSystemPtr> CatalogReader::ReferenceSystems() {
  std::vector<geometry::ReferenceSystemPtr> out;
  ScanPrefix(view_, changes_, CatalogPrefix(CatalogTable::kReferenceSystems),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeReferenceSystem(value), key));
             });
  return out;
}

std::vector<catalog::TablespacePtr> CatalogReader::Tablespaces() {
  std::vector<catalog::TablespacePtr> out;
  ScanPrefix(view_, changes_, CatalogPrefix(CatalogTable::kTablespaces),
             [&out](std::string_view key, std::string_view value) {
               out.push_back(Decoded(catalog::DecodeTablespace(value), key));
             });
  return out;
}

int64_t CatalogReader::EventRun(std::string_view schema, std::string_view event) {
  std::string_view value;
  if (!Get(EventRunKey(schema, event), &value, nullptr) || value.size() != 8) return 0;
  return static_cast<int64_t>(LoadBigEndian64(value.data()));
}

std::vector<catalog::Account> CatalogReader::Accounts() {
  std::vector<catalog::Account> out;
  ScanPrefix(view_, changes_, CatalogPrefix(CatalogTable::kAccounts),
             [&out](std::string_view key, std::string_view value) {
               std::optional<catalog::Account> account = catalog::DecodeAccount(value);
               if (!account) ThrowBadDefinition(key);
               out.push_back(std::move(*account));
             });
  return out;
}

std::vector<PersistedVariable> CatalogReader::PersistedVariables() {
  std::vector<PersistedVariable> out;
  const std::string prefix = CatalogPrefix(CatalogTable::kPersisted);
  ScanPrefix(view_, changes_, prefix, [&](std::string_view key, std::string_view value) {
    PersistedVariable variable;
    ByteReader in(value);
    const bool known = in.Fixed<uint8_t>() == catalog::kDefinitionVersion;
    variable.set_us = static_cast<int64_t>(in.Varint());
    for (std::string* text : {&variable.value, &variable.user, &variable.host}) {
      *text = in.LengthPrefixed();
    }
    if (!in.empty()) variable.volume = in.Fixed<Uuid>();
    if (!known || !in.ok() || key.size() <= prefix.size()) ThrowBadDefinition(key);
    variable.name = key.substr(prefix.size(), key.size() - prefix.size() - 1);
    out.push_back(std::move(variable));
  });
  return out;
}

std::vector<std::pair<std::string, std::string>> CatalogReader::ChildrenOfMissingParent(
    std::string_view schema, std::string_view parent) {
  std::vector<std::pair<std::string, std::string>> out;
  const std::string prefix = NameKey(CatalogPrefix(CatalogTable::kMissingParents), schema, parent);
  ScanPrefix(view_, changes_, prefix, [&](std::string_view key, std::string_view) {
    key.remove_prefix(prefix.size());
    const size_t end = key.find('\0');
    if (end == std::string_view::npos || key.back() != '\0') ThrowBadDefinition(key);
    out.emplace_back(key.substr(0, end), key.substr(end + 1, key.size() - end - 2));
  });
  return out;
}

std::vector<std::string> CatalogReader::UnfinishedPrefixes() {
  std::vector<std::string> out;
  const std::string all = CatalogPrefix(CatalogTable::kUnfinished);
  ScanPrefix(view_, changes_, all, [&](std::string_view key, std::string_view) {
    if (key.size() == all.size()) ThrowBadDefinition(key);
    out.emplace_back(key.substr(all.size()));
  });
  return out;
}

uint64_t CatalogReader::Sequence(SequenceKind kind, uint64_t id) {
  std::string_view value;
  const std::string key = SequenceKey(kind, id);
  if (!Get(key, &value, nullptr)) return 0;
  if (value.size() != 8) ThrowBadDefinition(key);
  return LoadBigEndian64(value.data());
}

uint64_t CatalogReader::TableRows(TableId table) {
  std::string_view value;
  if (!Get(StatisticsKey(table), &value, nullptr) || value.empty()) return 0;
  ByteReader in(value.substr(1));
  return in.Varint();
}

std::string CatalogReader::Histogram(TableId table, uint32_t storage_id) {
  std::string_view value;
  if (!Get(HistogramsKey(table), &value, nullptr)) return {};
  for (ByteReader in(value); !in.empty() && in.ok();) {
    const uint64_t column = in.Varint();
    const std::string_view histogram = in.LengthPrefixed();
    if (column == storage_id) return std::string(histogram);
  }
  return {};
}

std::string CatalogReader::HistogramsWith(TableId table, uint32_t storage_id,
                                          std::string_view histogram) {
  std::string all;
  auto add = [&all](uint64_t column, std::string_view bytes) {
    PutVarint(&all, column);
    PutLengthPrefixed(&all, bytes);
  };
  std::string_view value;
  if (!Get(HistogramsKey(table), &value, nullptr)) value = {};
  for (ByteReader in(value); !in.empty() && in.ok();) {
    const uint64_t column = in.Varint();
    const std::string_view other = in.LengthPrefixed();
    if (column != storage_id) add(column, other);
  }
  if (!histogram.empty()) add(storage_id, histogram);
  return all;
}

std::optional<std::string> CatalogReader::Property(std::string_view name) {
  std::string_view value;
  if (!Get(PropertyKey(name), &value, nullptr)) return std::nullopt;
  return std::string(value);
}

}  // namespace sixfold::txn
