#include "core/engine/catalog/encoding.h"

#include "core/base/bytes.h"
#include "core/engine/catalog/partitioning.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/system_definition.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::catalog {
namespace {

/// Appends fields to an encoded definition. FieldWriter and FieldReader have matching interfaces,
/// so each Visit function below defines the field order for both encoding and decoding.
class FieldWriter {
 public:
  explicit FieldWriter(std::string* out) : out_(out) {}
  void Number(uint64_t v) { PutVarint(out_, v); }
  void Text(std::string_view v) { PutLengthPrefixed(out_, v); }
  bool AtEnd() const { return false; }

  template <typename T>
  void Field(const T& v) {
    Number(static_cast<uint64_t>(v));
  }
  void Field(const std::string& v) { Text(v); }
  template <typename Tag>
  void Field(const StrongInt<Tag>& v) {
    Number(v.value());
  }
  void Field(const types::Collation* const& v) {
    Number(v == nullptr ? 0 : types::StoredCollationId(*v));
  }
  void Field(const std::optional<std::string>& v) {
    Number(v.has_value() ? 1 : 0);
    if (v) Text(*v);
  }

 private:
  std::string* out_;
};

class FieldReader {
 public:
  explicit FieldReader(std::string_view in) : in_(in) {}
  bool ok() const { return in_.ok() && !bad_; }
  bool AtEnd() const { return in_.empty(); }
  uint64_t Number() { return in_.Varint(); }
  std::string_view Text() { return in_.LengthPrefixed(); }
  /// Reads the length of a list. Returns 0 and marks the input as malformed if the length exceeds
  /// the number of remaining bytes.
  size_t Count() {
    const uint64_t n = Number();
    if (n > in_.remaining()) bad_ = true;
    return bad_ ? 0 : n;
  }

  template <typename T>
  void Field(T& v) {
    v = static_cast<T>(Number());
  }
  void Field(std::string& v) { v = Text(); }
  template <typename Tag>
  void Field(StrongInt<Tag>& v) {
    v = StrongInt<Tag>(Number());
  }
  void Field(const types::Collation*& v) {
    const uint64_t id = Number();
    v = id == 0 ? nullptr : types::CollationOfStoredId(static_cast<uint32_t>(id));
    if (id != 0 && v == nullptr) bad_ = true;
  }
  void Field(std::optional<std::string>& v) {
    v.reset();
    if (Number() != 0) v = std::string(Text());
  }

 private:
  ByteReader in_;
  bool bad_ = false;
};

template <typename T, typename Visit>
void List(FieldWriter& f, const std::vector<T>& items, Visit visit) {
  f.Number(items.size());
  for (const T& item : items) visit(item);
}
template <typename T, typename Visit>
void List(FieldReader& f, std::vector<T>& items, Visit visit) {
  items.resize(f.Count());
  for (T& item : items) visit(item);
}

void VisitMembers(FieldWriter& f, const types::DataType& type) {
  f.Number(type.members == nullptr ? 0 : type.members->size() + 1);
  if (type.members == nullptr) return;
  for (const std::string& member : types::MemberNames(type)) f.Text(member);
}
void VisitMembers(FieldReader& f, types::DataType& type) {
  type.members = nullptr;
  const size_t count = f.Count();
  if (count == 0) return;
  std::vector<std::string> members(count - 1);
  for (std::string& member : members) member = f.Text();
  types::AssignMembers(members, &type);
}

template <typename F, typename T>
void VisitType(F& f, T& type) {
  f.Field(type.id);
  f.Field(type.is_unsigned);
  f.Field(type.zerofill);
  f.Field(type.nullable);
  f.Field(type.precision);
  f.Field(type.scale);
  f.Field(type.length);
  f.Field(type.collation);
  VisitMembers(f, type);
}

void VisitElementType(FieldWriter& f, const ColumnDef& column) {
  f.Number(column.elements.has_value());
  if (column.elements) VisitType(f, *column.elements);
}
void VisitElementType(FieldReader& f, ColumnDef& column) {
  if (f.Number() != 0) VisitType(f, column.elements.emplace());
}

void VisitStopwords(FieldWriter& f, const types::WordLimits& words) {
  f.Number(words.custom_stopwords != nullptr);
  if (words.custom_stopwords == nullptr) return;
  List(f, *words.custom_stopwords, [&f](const std::string& key) { f.Field(key); });
}
void VisitStopwords(FieldReader& f, types::WordLimits& words) {
  if (f.Number() == 0) return;
  std::vector<std::string> keys;
  List(f, keys, [&f](std::string& key) { f.Field(key); });
  words.custom_stopwords = std::make_shared<const std::vector<std::string>>(std::move(keys));
}

/// Visits the options that are stored only to be displayed.
template <typename F, typename T>
void VisitAttributes(F& f, T& table) {
  for (auto& column : table.columns) {
    f.Field(column.column_format);
    f.Field(column.storage);
    f.Field(column.secondary_engine_attribute);
  }
  for (auto& index : table.indexes) f.Field(index.secondary_engine_attribute);
  f.Field(table.storage);
  f.Field(table.secondary_engine_attribute);
}

template <typename F, typename T>
void VisitColumn(F& f, T& column) {
  f.Field(column.name);
  VisitType(f, column.type);
  f.Field(column.storage_id);
  f.Field(column.default_literal);
  f.Field(column.default_expression);
  f.Field(column.on_update);
  f.Field(column.generated);
  f.Field(column.generated_stored);
  f.Field(column.auto_increment);
  f.Field(column.invisible);
  f.Field(column.instant_default);
  f.Field(column.comment);
}

template <typename F, typename T>
void VisitIndex(F& f, T& index) {
  f.Field(index.id);
  f.Field(index.name);
  f.Field(index.kind);
  List(f, index.parts, [&f](auto& part) {
    f.Field(part.column);
    f.Field(part.prefix_length);
    f.Field(part.descending);
  });
  f.Field(index.visible);
  f.Field(index.comment);
}

template <typename F, typename T>
void VisitForeignKey(F& f, T& key) {
  f.Field(key.name);
  List(f, key.columns, [&f](auto& column) { f.Field(column); });
  f.Field(key.parent_schema);
  f.Field(key.parent_table);
  List(f, key.parent_columns, [&f](auto& column) { f.Field(column); });
  f.Field(key.on_delete);
  f.Field(key.on_update);
}

template <typename F, typename T>
void VisitTrigger(F& f, T& trigger) {
  f.Field(trigger.name);
  f.Field(trigger.time);
  f.Field(trigger.event);
  f.Field(trigger.body);
  f.Field(trigger.definer);
  f.Field(trigger.sql_mode);
  f.Field(trigger.character_set_client);
  f.Field(trigger.collation_connection);
  f.Field(trigger.created_us);
}

template <typename F, typename T>
void VisitPartitionFunction(F& f, T& function) {
  f.Field(function.method);
  f.Field(function.linear);
  f.Field(function.by_columns);
  f.Field(function.primary_key);
  f.Field(function.key_algorithm);
  f.Field(function.expression);
  List(f, function.columns, [&f](auto& column) { f.Field(column); });
}

template <typename F, typename T>
void VisitPartition(F& f, T& partition) {
  f.Field(partition.name);
  f.Field(partition.comment);
  List(f, partition.values, [&f](auto& value) {
    List(f, value.texts, [&f](auto& text) { f.Field(text); });
    f.Field(value.key);
    f.Field(value.open);
  });
  List(f, partition.stores, [&f](auto& store) {
    f.Field(store.name);
    f.Field(store.id);
    f.Field(store.comment);
  });
}

template <typename F, typename T>
void VisitPartitioning(F& f, T& partitioning) {
  VisitPartitionFunction(f, partitioning.by);
  VisitPartitionFunction(f, partitioning.sub_by);
  f.Field(partitioning.given);
  f.Field(partitioning.sub_listed);
  List(f, partitioning.partitions, [&f](auto& partition) { VisitPartition(f, partition); });
}

template <typename F, typename T>
void VisitTable(F& f, T& table) {
  f.Field(table.id);
  f.Field(table.version);
  f.Field(table.schema);
  f.Field(table.name);
  List(f, table.columns, [&f](auto& column) { VisitColumn(f, column); });
  List(f, table.indexes, [&f](auto& index) { VisitIndex(f, index); });
  f.Field(table.implicit_row_id);
  List(f, table.foreign_keys, [&f](auto& key) { VisitForeignKey(f, key); });
  List(f, table.referenced_by, [&f](auto& child) {
    f.Field(child.first);
    f.Field(child.second);
  });
  List(f, table.checks, [&f](auto& check) {
    f.Field(check.name);
    f.Field(check.expression);
    f.Field(check.enforced);
  });
  f.Field(table.engine);
  f.Field(table.collation);
  f.Field(table.row_format);
  f.Field(table.comment);
  f.Field(table.create_options);
  f.Field(table.partition_text);
  f.Field(table.create_time_s);
  f.Field(table.next_storage_id);
  f.Field(table.initial_auto_increment);
  if (f.AtEnd()) return;  // Rows written before triggers existed end here.
  List(f, table.triggers, [&f](auto& trigger) { VisitTrigger(f, trigger); });
  if (f.AtEnd()) return;  // Each of these checks marks the end of an older row format.
  for (auto& column : table.columns) f.Field(column.hidden);
  VisitPartitioning(f, table.partitioning);
  f.Field(table.merge.active);
  f.Field(table.merge.insert);
  List(f, table.merge.tables, [&f](auto& name) {
    f.Field(name.first);
    f.Field(name.second);
  });
  if (f.AtEnd()) return;
  for (auto& column : table.columns) f.Field(column.collation_specified);
  if (f.AtEnd()) return;
  for (auto& index : table.indexes) f.Field(index.btree_specified);
  for (auto& partition : table.partitioning.partitions) {
    f.Field(partition.rows.max_rows);
    f.Field(partition.rows.min_rows);
    for (auto& store : partition.stores) {
      f.Field(store.rows.max_rows);
      f.Field(store.rows.min_rows);
    }
  }
  if (f.AtEnd()) return;
  for (auto& index : table.indexes) {
    f.Field(index.words.chars_min);
    f.Field(index.words.chars_max);
    f.Field(index.words.stopwords);
  }
  if (f.AtEnd()) return;
  f.Field(table.tablespace);
  if (f.AtEnd()) return;
  for (auto& column : table.columns) VisitElementType(f, column);
  if (f.AtEnd()) return;
  for (auto& index : table.indexes) f.Field(index.words.ngrams);
  if (f.AtEnd()) return;
  VisitAttributes(f, table);
  if (f.AtEnd()) return;
  for (auto& index : table.indexes) VisitStopwords(f, index.words);
  if (f.AtEnd()) return;
  for (auto& column : table.columns) f.Field(column.default_dropped);
  for (auto& index : table.indexes) f.Field(index.for_foreign_key);
}

template <typename F, typename T>
void VisitEvent(F& f, T& event) {
  f.Field(event.schema);
  f.Field(event.name);
  f.Field(event.version);
  f.Field(event.definer);
  f.Field(event.body);
  f.Field(event.sql_mode);
  f.Field(event.time_zone);
  f.Field(event.at_us);
  f.Field(event.every);
  f.Field(event.unit);
  f.Field(event.starts_us);
  f.Field(event.ends_us);
  f.Field(event.preserve);
  f.Field(event.status);
  f.Field(event.comment);
  f.Field(event.created_us);
  f.Field(event.altered_us);
  f.Field(event.character_set_client);
  f.Field(event.collation_connection);
}

template <typename F, typename T>
void VisitView(F& f, T& view) {
  f.Field(view.schema);
  f.Field(view.name);
  f.Field(view.version);
  f.Field(view.select_text);
  List(f, view.column_names, [&f](auto& name) { f.Field(name); });
  f.Field(view.algorithm);
  f.Field(view.definer);
  f.Field(view.security_invoker);
  f.Field(view.check_option);
  f.Field(view.character_set_client);
  f.Field(view.collation_connection);
}

template <typename F, typename T>
void VisitReferenceSystem(F& f, T& system) {
  f.Field(system.srid);
  f.Field(system.name);
  f.Field(system.organization);
  f.Field(system.organization_srid);
  f.Field(system.definition);
  f.Field(system.description);
}

template <typename F, typename T>
void VisitTablespace(F& f, T& tablespace) {
  f.Field(tablespace.name);
  f.Field(tablespace.id);
  f.Field(tablespace.file);
  f.Field(tablespace.undo);
  f.Field(tablespace.active);
  f.Field(tablespace.autoextend_size);
  f.Field(tablespace.block_size);
  f.Field(tablespace.engine_attribute);
}

template <typename F, typename T>
void VisitRoutine(F& f, T& routine) {
  f.Field(routine.schema);
  f.Field(routine.name);
  f.Field(routine.version);
  f.Field(routine.type);
  f.Field(routine.parameters);
  f.Field(routine.returns);
  f.Field(routine.body);
  f.Field(routine.deterministic);
  f.Field(routine.data_access);
  f.Field(routine.security_invoker);
  f.Field(routine.comment);
  f.Field(routine.definer);
  f.Field(routine.sql_mode);
  f.Field(routine.character_set_client);
  f.Field(routine.collation_connection);
  f.Field(routine.database_collation);
  f.Field(routine.created_s);
  f.Field(routine.altered_s);
}

template <typename F, typename T>
void VisitSchema(F& f, T& schema) {
  f.Field(schema.id);
  f.Field(schema.name);
  f.Field(schema.collation);
  f.Field(schema.encrypted);
  if (f.AtEnd()) return;  // Rows written by older versions end here.
  f.Field(schema.read_only);
}

template <typename T, typename Visit>
std::string Encode(const T& object, Visit visit) {
  std::string out(1, static_cast<char>(kDefinitionVersion));
  FieldWriter f(&out);
  visit(f, object);
  return out;
}

template <typename T, typename Visit>
std::shared_ptr<T> Decode(std::string_view bytes, Visit visit) {
  if (bytes.empty() || static_cast<uint8_t>(bytes[0]) != kDefinitionVersion) return nullptr;
  FieldReader f(bytes.substr(1));
  auto object = std::make_shared<T>();
  visit(f, *object);
  return f.ok() ? object : nullptr;
}

/// Returns true if the table has columns and indexes, and all column ordinals in it are valid.
bool IsConsistentTable(const TableDef& table) {
  if (table.columns.empty() || table.indexes.empty()) return false;
  for (const IndexDef& index : table.indexes) {
    for (const KeyPart& part : index.parts) {
      if (part.column >= table.columns.size()) return false;
    }
  }
  for (const ForeignKeyDef& key : table.foreign_keys) {
    for (uint32_t column : key.columns) {
      if (column >= table.columns.size()) return false;
    }
  }
  return IsConsistentPartitioning(table);
}

}  // namespace

std::string EncodeSchema(const SchemaDef& schema) {
  return Encode(schema, [](auto& f, auto& o) { VisitSchema(f, o); });
}
std::string EncodeTable(const TableDef& table) {
  return Encode(table, [](auto& f, auto& o) { VisitTable(f, o); });
}
std::string EncodeView(const ViewDef& view) {
  return Encode(view, [](auto& f, auto& o) { VisitView(f, o); });
}
std::string EncodeRoutine(const RoutineDef& routine) {
  return Encode(routine, [](auto& f, auto& o) { VisitRoutine(f, o); });
}

std::string EncodeEvent(const EventDef& event) {
  return Encode(event, [](auto& f, auto& o) { VisitEvent(f, o); });
}

std::string EncodeReferenceSystem(const geometry::ReferenceSystem& system) {
  return Encode(system, [](auto& f, auto& o) { VisitReferenceSystem(f, o); });
}

std::string EncodeTablespace(const TablespaceDef& tablespace) {
  return Encode(tablespace, [](auto& f, auto& o) { VisitTablespace(f, o); });
}

std::shared_ptr<SchemaDef> DecodeSchema(std::string_view bytes) {
  return Decode<SchemaDef>(bytes, [](auto& f, auto& o) { VisitSchema(f, o); });
}
std::shared_ptr<TableDef> DecodeTable(std::string_view bytes) {
  auto table = Decode<TableDef>(bytes, [](auto& f, auto& o) { VisitTable(f, o); });
  if (table == nullptr || !IsConsistentTable(*table)) return nullptr;
  MakeStores(table.get());
  return table;
}
std::shared_ptr<ViewDef> DecodeView(std::string_view bytes) {
  return Decode<ViewDef>(bytes, [](auto& f, auto& o) { VisitView(f, o); });
}
std::shared_ptr<EventDef> DecodeEvent(std::string_view bytes) {
  return Decode<EventDef>(bytes, [](auto& f, auto& o) { VisitEvent(f, o); });
}

std::shared_ptr<RoutineDef> DecodeRoutine(std::string_view bytes) {
  return Decode<RoutineDef>(bytes, [](auto& f, auto& o) { VisitRoutine(f, o); });
}

std::shared_ptr<geometry::ReferenceSystem> DecodeReferenceSystem(std::string_view bytes) {
  auto system = Decode<geometry::ReferenceSystem>(
      bytes, [](auto& f, auto& o) { VisitReferenceSystem(f, o); });
  if (system == nullptr) return nullptr;
  try {
    geometry::ParseSystemDefinition(system.get());
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return nullptr;
  }
  return system;
}

std::shared_ptr<TablespaceDef> DecodeTablespace(std::string_view bytes) {
  return Decode<TablespaceDef>(bytes, [](auto& f, auto& o) { VisitTablespace(f, o); });
}

}  // namespace sixfold::catalog
