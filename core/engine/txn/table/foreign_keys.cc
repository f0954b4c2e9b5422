#include "core/engine/txn/table/foreign_keys.h"

#include <algorithm>
#include <vector>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/referring_values.h"
#include "core/engine/txn/table/volume_table_reader.h"
#include "core/engine/txn/table/volume_table_writer.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::txn {
namespace {

/// The maximum number of rows in a chain of actions, including the row that the statement changes.
constexpr int kMaxCascadeDepth = 15;

catalog::ReferentialAction ActionOf(const CascadeStep& parent, const catalog::ForeignKeyDef& key) {
  return parent.new_row.empty() ? key.on_delete : key.on_update;
}

/// Returns true if the change of `parent` must fail when it has child rows under `key`.
bool IsRestricted(const CascadeStep& parent, const catalog::TableDef& child,
                  const catalog::ForeignKeyDef& key) {
  using Action = catalog::ReferentialAction;
  const Action action = ActionOf(parent, key);
  if (action != Action::kCascade && action != Action::kSetNull) return true;
  for (const CascadeStep* step = &parent; step != nullptr; step = step->cause) {
    if (step->table == child.id && !step->new_row.empty()) return true;
  }
  return false;
}

/// Returns true if the row is one of those whose changes triggered this cascade.
bool IsInCascade(const CascadeStep& parent, const catalog::TableDef& table,
                 std::span<const types::Value> row, types::Value row_id) {
  std::string key;
  AppendClusteredKey(&key, table, row, table.implicit_row_id ? row_id.uint_value() : 0);
  for (const CascadeStep* step = &parent; step != nullptr; step = step->cause) {
    if (step->clustered_key == key) return true;
  }
  return false;
}

/// Returns true if the index has exactly one entry for each row of the table.
bool HasOneEntryPerRow(const catalog::TableDef& table, const catalog::IndexDef& index) {
  return index.stored() && table.ArrayPart(index) == nullptr;
}

/// Returns the ordinal of an index that starts with `columns` in any order, or -1 if there is none.
int FindIndexOn(const catalog::TableDef& table, std::span<const uint32_t> columns) {
  for (size_t i = 0; i < table.indexes.size(); ++i) {
    const catalog::IndexDef& index = table.indexes[i];
    if (!HasOneEntryPerRow(table, index) || index.parts.size() < columns.size()) continue;
    bool fits = true;
    for (size_t p = 0; p < columns.size() && fits; ++p) {
      fits = index.parts[p].prefix_length == 0 &&
             std::ranges::contains(columns, index.parts[p].column);
    }
    if (fits) return static_cast<int>(i);
  }
  return -1;
}

/// Identifies the index with the most leading parts among a set of columns. It is used if no index
/// starts with all of them.
struct PartialIndex {
  uint32_t ordinal = 0;
  size_t parts = 0;
};
PartialIndex FindPartialIndex(const catalog::TableDef& table, std::span<const uint32_t> columns) {
  PartialIndex best;
  for (size_t i = 0; i < table.indexes.size(); ++i) {
    const catalog::IndexDef& index = table.indexes[i];
    if (!HasOneEntryPerRow(table, index)) continue;
    size_t parts = 0;
    while (parts < index.parts.size() && index.parts[parts].prefix_length == 0 &&
           std::ranges::contains(columns, index.parts[parts].column)) {
      ++parts;
    }
    if (parts > best.parts) best = {static_cast<uint32_t>(i), parts};
  }
  return best;
}

std::vector<uint32_t> ColumnsByName(const catalog::TableDef& table,
                                    const std::vector<std::string>& names) {
  std::vector<uint32_t> columns;
  for (const std::string& name : names) {
    const int ordinal = table.ColumnOrdinal(name);
    if (ordinal < 0) return {};
    columns.push_back(static_cast<uint32_t>(ordinal));
  }
  return columns;
}

/// Reorders `values`, which correspond to `columns`, into the order of the index's parts.
std::vector<types::Value> InIndexOrder(const catalog::IndexDef& index,
                                       std::span<const uint32_t> columns,
                                       std::span<const types::Value> values) {
  std::vector<types::Value> out(columns.size());
  for (size_t p = 0; p < columns.size(); ++p) {
    const auto at = std::find(columns.begin(), columns.end(), index.parts[p].column);
    out[p] = values[static_cast<size_t>(at - columns.begin())];
  }
  return out;
}

std::string Quoted(std::string_view name) {
  std::string out = "`";
  for (char c : name) {
    if (c == '`') out += '`';
    out += c;
  }
  return out += '`';
}

std::string_view ActionText(catalog::ReferentialAction action) {
  switch (action) {
    case catalog::ReferentialAction::kCascade:
      return "CASCADE";
    case catalog::ReferentialAction::kSetNull:
      return "SET NULL";
    case catalog::ReferentialAction::kRestrict:
      return "RESTRICT";
    case catalog::ReferentialAction::kSetDefault:
      return "SET DEFAULT";
    case catalog::ReferentialAction::kNoAction:
      return "";
  }
  return "";
}

/// Formats a foreign key as InnoDB does in ER_ROW_IS_REFERENCED_2 and ER_NO_REFERENCED_ROW_2.
std::string Describe(const catalog::TableDef& child, const catalog::ForeignKeyDef& key) {
  std::string out = Quoted(child.schema) + "." + Quoted(child.name) + ", CONSTRAINT " +
                    Quoted(key.name) + " FOREIGN KEY (";
  for (size_t i = 0; i < key.columns.size(); ++i) {
    out += (i == 0 ? "" : ", ") + Quoted(child.columns[key.columns[i]].name);
  }
  out += ") REFERENCES ";
  if (key.parent_schema != child.schema) out += Quoted(key.parent_schema) + ".";
  out += Quoted(key.parent_table) + " (";
  for (size_t i = 0; i < key.parent_columns.size(); ++i) {
    out += (i == 0 ? "" : ", ") + Quoted(key.parent_columns[i]);
  }
  out += ")";
  if (const auto text = ActionText(key.on_delete); !text.empty())
    out.append(" ON DELETE ").append(text);
  if (const auto text = ActionText(key.on_update); !text.empty())
    out.append(" ON UPDATE ").append(text);
  return out;
}

std::vector<uint32_t> AllColumns(const catalog::TableDef& table) {
  std::vector<uint32_t> columns(table.columns.size() + (table.implicit_row_id ? 1 : 0));
  for (size_t i = 0; i < columns.size(); ++i) columns[i] = static_cast<uint32_t>(i);
  return columns;
}

/// Carries out an action for a writer that has no CascadeRunner.
WriteResult WriteAction(const CascadeAction& action) {
  if (action.columns.empty()) {
    action.writer.Delete(action.row, action.row_id, action.arena);
    return {};
  }
  std::vector<types::Value> changed(action.row.begin(), action.row.end());
  for (size_t i = 0; i < action.columns.size(); ++i) changed[action.columns[i]] = action.values[i];
  return action.writer.Update(action.row, changed, action.row_id, action.arena);
}

}  // namespace

// ---- as child ----

bool ForeignKeys::ParentExists(const catalog::TablePtr& parent, const catalog::ForeignKeyDef& key,
                               std::span<const types::Value> row) {
  const std::vector<uint32_t> columns = ColumnsByName(*parent, key.parent_columns);
  Arena arena;
  const auto wanted = ValuesFor({*parent, columns}, {table_, key.columns}, row, &arena);
  if (!wanted) return false;
  const std::vector<types::Value>& values = *wanted;
  const int ordinal = FindIndexOn(*parent, columns);
  if (ordinal < 0) return ParentExistsByPartialIndex(parent, columns, values);
  const catalog::IndexDef& index = parent->indexes[static_cast<size_t>(ordinal)];
  const std::vector<types::Value> ordered = InIndexOrder(index, columns, values);

  VolumeTableReader reader(transaction_, parent);
  reader.set_see_all();
  if (index.unique() && index.parts.size() == ordered.size()) {
    return reader.Get(static_cast<uint32_t>(ordinal), ordered, {}, LockMode::kShared,
                      LockWait::kWait, nullptr, &arena);
  }
  ScanRequest request;
  request.index = static_cast<uint32_t>(ordinal);
  request.lower = {ordered, true};
  request.upper = {ordered, true};
  request.lock = LockMode::kShared;
  types::RowBatch batch(0, 1);
  reader.Open(request);
  return reader.Next(&batch);
}

/// Looks for the parent row through an index that starts with only some of `columns`, and compares
/// the rest row by row. This is needed because a foreign key may also refer to the clustered key
/// columns that implicitly follow a secondary index's own columns.
bool ForeignKeys::ParentExistsByPartialIndex(const catalog::TablePtr& parent,
                                             std::span<const uint32_t> columns,
                                             std::span<const types::Value> values) {
  const PartialIndex found = FindPartialIndex(*parent, columns);
  if (found.parts == 0) return false;
  std::vector<types::Value> range;
  for (size_t p = 0; p < found.parts; ++p) {
    const uint32_t column = parent->indexes[found.ordinal].parts[p].column;
    const auto at = std::find(columns.begin(), columns.end(), column);
    range.push_back(values[static_cast<size_t>(at - columns.begin())]);
  }
  VolumeTableReader reader(transaction_, parent);
  reader.set_see_all();
  ScanRequest request;
  request.index = found.ordinal;
  request.lower = {range, true};
  request.upper = {range, true};
  request.columns = columns;
  request.lock = LockMode::kShared;
  types::RowBatch batch(static_cast<uint32_t>(columns.size()), 1);
  reader.Open(request);
  for (; reader.Next(&batch); batch.Reset()) {
    bool same = true;
    for (uint32_t c = 0; c < columns.size(); ++c) {
      const types::DataType& type = parent->columns[columns[c]].type;
      same = same && types::CompareValues(batch.at(c, 0), values[c], type) == 0;
    }
    if (same) return true;
  }
  return false;
}

bool ForeignKeys::RefersTo(const catalog::ForeignKeyDef& key, std::span<const types::Value> row,
                           std::span<const types::Value> parent_row) const {
  const std::vector<uint32_t> columns = ColumnsByName(table_, key.parent_columns);
  if (columns.size() != key.columns.size()) return false;
  Arena arena;
  const auto wanted = ValuesFor({table_, columns}, {table_, key.columns}, row, &arena);
  if (!wanted) return false;
  for (size_t i = 0; i < columns.size(); ++i) {
    const types::Value& value = parent_row[columns[i]];
    if (value.is_null() ||
        types::CompareValues(value, (*wanted)[i], table_.columns[columns[i]].type) != 0)
      return false;
  }
  return true;
}

bool ForeignKeys::HasParentInOwnTable(const catalog::TablePtr& table,
                                      const catalog::ForeignKeyDef& key,
                                      std::span<const types::Value> row,
                                      std::span<const types::Value> old_row) {
  if (RefersTo(key, row, row)) return true;
  if (!old_row.empty() && RefersTo(key, row, old_row)) {
    // The old version of the row is still stored, but must not count as the parent.
    const int ordinal = FindIndexOn(table_, ColumnsByName(table_, key.parent_columns));
    if (ordinal >= 0 && table_.indexes[ordinal].unique() &&
        table_.indexes[ordinal].parts.size() == key.columns.size())
      return false;
  }
  return ParentExists(table, key, row);
}

void ForeignKeys::CheckParents(std::span<const types::Value> row,
                               std::span<const types::Value> old_row, const CascadeStep* cause) {
  for (const catalog::ForeignKeyDef& key : table_.foreign_keys) {
    if (cause != nullptr && cause->acting == &key) continue;
    bool changed = old_row.empty();
    bool has_null = false;
    for (const uint32_t column : key.columns) {
      has_null |= row[column].is_null();
      changed |= !old_row.empty() && !IdenticalValues(row[column], old_row[column]);
    }
    if (!changed || has_null) continue;
    const catalog::TablePtr parent =
        transaction_.catalog.FindPermanentTable(key.parent_schema, key.parent_table);
    const bool found = parent != nullptr &&
                       (parent->id == table_.id ? HasParentInOwnTable(parent, key, row, old_row)
                                                : ParentExists(parent, key, row));
    if (!found) throw MakeError(ErrorCode::kNoReferencedRow2, Describe(table_, key));
  }
}

// ---- as parent ----

template <typename Visit>
void ForeignKeys::ForEachChild(Visit visit) {
  std::vector<std::pair<std::string, std::string>> children = table_.referenced_by;
  const std::pair<std::string, std::string> itself{table_.schema, table_.name};
  if (!std::ranges::contains(children, itself) &&
      std::any_of(table_.foreign_keys.begin(), table_.foreign_keys.end(),
                  [&itself](const catalog::ForeignKeyDef& key) {
                    return key.parent_schema == itself.first && key.parent_table == itself.second;
                  })) {
    children.push_back(itself);
  }
  for (const auto& [schema, name] : children) {
    const catalog::TablePtr child = transaction_.catalog.FindPermanentTable(schema, name);
    if (child == nullptr) continue;
    for (const catalog::ForeignKeyDef& key : child->foreign_keys) {
      if (key.parent_schema == table_.schema && key.parent_table == table_.name) {
        visit(child, key);
      }
    }
  }
}

void ForeignKeys::ActOnChildren(const CascadeStep& parent, Arena* arena) {
  const size_t mark = transaction_.changes.permanent().Mark();
  try {
    ForEachChild([&](const catalog::TablePtr& child, const catalog::ForeignKeyDef& key) {
      ActByKey(parent, child, key, arena);
    });
  } catch (const SqlError& error) {
    // With IGNORE, the statement continues after these errors, so undo the partial cascade.
    if (error.code() == ErrorCode::kRowIsReferenced2 ||
        error.code() == ErrorCode::kNoReferencedRow2)
      transaction_.changes.permanent().Undo(mark);
    throw;
  }
}

void ForeignKeys::ActByKey(const CascadeStep& parent, const catalog::TablePtr& child,
                           const catalog::ForeignKeyDef& key, Arena* arena) {
  const std::vector<uint32_t> parent_columns = ColumnsByName(table_, key.parent_columns);
  bool changed = parent.new_row.empty();
  for (const uint32_t column : parent_columns) {
    if (parent.old_row[column].is_null()) return;  // No child row refers to NULL.
    changed = changed || !IdenticalValues(parent.old_row[column], parent.new_row[column]);
  }
  const int ordinal = FindIndexOn(*child, key.columns);
  if (!changed || ordinal < 0) return;
  const auto values =
      ValuesFor({*child, key.columns}, {table_, parent_columns}, parent.old_row, arena);
  if (!values) return;
  const catalog::IndexDef& index = child->indexes[static_cast<size_t>(ordinal)];
  const std::vector<types::Value> ordered = InIndexOrder(index, key.columns, *values);

  const bool refuses = IsRestricted(parent, *child, key);
  const std::vector<uint32_t> columns = AllColumns(*child);
  VolumeTableReader reader(transaction_, child);
  reader.set_see_all();
  ScanRequest request;
  request.index = static_cast<uint32_t>(ordinal);
  request.lower = {ordered, true};
  request.upper = {ordered, true};
  request.columns = columns;
  request.lock = refuses ? LockMode::kShared : LockMode::kExclusive;
  types::RowBatch batch(static_cast<uint32_t>(columns.size()), 1);
  // An older view would miss a child row whose commit released the lock on the parent row.
  transaction_.views.RefreshLatestWithoutLock(Freshness::SlotOf(IndexPrefix(child->id, index.id)));
  reader.Open(request);
  while (batch.Reset(), reader.Next(&batch)) {
    if (refuses) throw MakeError(ErrorCode::kRowIsReferenced2, Describe(*child, key));
    std::vector<types::Value> row(child->columns.size());
    for (size_t i = 0; i < row.size(); ++i) {
      row[i] = types::CopyValue(batch.at(static_cast<uint32_t>(i), 0), arena);
    }
    const types::Value row_id = child->implicit_row_id
                                    ? batch.at(static_cast<uint32_t>(row.size()), 0)
                                    : types::Value::Null();
    if (!IsInCascade(parent, *child, row, row_id))
      ActOnChild(parent, child, key, row, row_id, arena);
  }
}

void ForeignKeys::ActOnChild(const CascadeStep& parent, const catalog::TablePtr& child,
                             const catalog::ForeignKeyDef& key, std::span<const types::Value> row,
                             types::Value row_id, Arena* arena) {
  int depth = 0;
  for (const CascadeStep* step = &parent; step != nullptr; step = step->cause) ++depth;
  if (depth >= kMaxCascadeDepth) throw MakeError(ErrorCode::kFkDepthExceeded, kMaxCascadeDepth);
  CascadeStep cause = parent;
  cause.acting = &key;
  VolumeTableWriter writer(transaction_, child, &cause);
  const bool cascades = ActionOf(parent, key) == catalog::ReferentialAction::kCascade;
  CascadeAction action{child, writer, row, row_id, {}, {}, arena};
  std::optional<std::vector<types::Value>> values;
  if (!cascades || !parent.new_row.empty()) {
    const std::vector<uint32_t> parent_columns = ColumnsByName(table_, key.parent_columns);
    values = cascades
                 ? ValuesFor({*child, key.columns}, {table_, parent_columns}, parent.new_row, arena)
                 : std::vector<types::Value>(key.columns.size());
    if (!values) throw MakeError(ErrorCode::kRowIsReferenced2, Describe(*child, key));
    action.columns = key.columns;
    action.values = *values;
  }
  const WriteResult result =
      parent.runner != nullptr ? parent.runner->RunAction(action) : WriteAction(action);
  if (!result.ok) {
    throw SqlError(ErrorCode::kForeignDuplicateKeyWithChildInfo, "23000",
                   "Foreign key constraint for table '" + table_.name +
                       "' would lead to a duplicate entry in table '" + child->name + "', key '" +
                       child->indexes[result.duplicate_index].name + "'");
  }
}

}  // namespace sixfold::txn
