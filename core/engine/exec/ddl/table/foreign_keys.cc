// Validates foreign keys across tables and maintains the references between parents and children.
#include <algorithm>

#include "core/base/versions/version_differences.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::ForeignKeyDef;
using catalog::TableDef;

/// Specifies whether the collations of child and parent columns must match. With foreign_key_checks
/// off they may differ, so that two tables can be converted one after the other.
enum class Charsets : uint8_t { kEqual, kMayDiffer };

Charsets CharsetRuleForExistingKeys(SessionContext& session) {
  return session.UnsignedVariable("foreign_key_checks") != 0 ? Charsets::kEqual
                                                             : Charsets::kMayDiffer;
}

bool Compatible(const types::DataType& child, const types::DataType& parent, Charsets charsets) {
  const auto both = [&](types::TypeId one, types::TypeId other) {
    return (child.id == one || child.id == other) && (parent.id == one || parent.id == other);
  };
  using enum types::TypeId;
  if (both(kEnum, kSet) || both(kDatetime, kTimestamp)) return true;
  if (child.IsInteger() || parent.IsInteger())
    return child.id == parent.id && child.is_unsigned == parent.is_unsigned;
  if (child.collation == nullptr || parent.collation == nullptr) return child.id == parent.id;
  return child.collation->id == parent.collation->id ||
         (charsets == Charsets::kMayDiffer && !child.collation->IsBinary() &&
          !parent.collation->IsBinary());
}

void RequireCompatible(const ForeignKeyDef& key, const ColumnDef& child, const ColumnDef& parent,
                       Charsets charsets) {
  if (!Compatible(child.type, parent.type, charsets))
    throw MakeError(ErrorCode::kFkIncompatibleColumns, child.name, parent.name, key.name);
}

/// Returns an index of `parent` that starts with exactly these columns, or null if there is none.
/// Every secondary index implicitly ends with the columns of the clustered key.
const catalog::IndexDef* FindIndexStartingWith(const TableDef& parent,
                                               const std::vector<std::string>& columns) {
  const auto found = std::ranges::find_if(parent.indexes, [&](const catalog::IndexDef& index) {
    if (!index.stored()) return false;
    std::vector<catalog::KeyPart> parts = index.parts;
    for (const catalog::KeyPart& part : parent.indexes[0].parts) {
      const bool known = std::any_of(parts.begin(), parts.end(), [&](const auto& other) {
        return other.column == part.column;
      });
      if (!known) parts.push_back(part);
    }
    if (parts.size() < columns.size()) return false;
    for (size_t i = 0; i < columns.size(); ++i) {
      const catalog::KeyPart& part = parts[i];
      if (part.prefix_length != 0 || !EqualNames(parent.columns[part.column].name, columns[i]))
        return false;
    }
    return true;
  });
  return found == parent.indexes.end() ? nullptr : &*found;
}

/// Applies restrict_fk_on_non_standard_key to a foreign key that is being linked to its parent.
void CheckParentKeyIsUnique(SessionContext& session, const ForeignKeyDef& key,
                            const TableDef& parent) {
  constexpr std::string_view kVariable = "restrict_fk_on_non_standard_key";
  if (!ExistsIn(EngineVersionOf(session), DifferenceKind::kVariable, kVariable) ||
      IsUniqueKey(parent, key.parent_columns))
    return;
  if (session.UnsignedVariable(kVariable) != 0 && !AcceptsAllVersions(session))
    throw MakeError(ErrorCode::kFkNoUniqueIndexParent, key.name, key.parent_table);
  session.diagnostics().Warn(ErrorCode::kWarnDeprecatedNonStandardKey, key.name);
}

/// `is_new` is false if the foreign key was already linked to this parent.
void CheckAgainstParent(SessionContext& session, const TableDef& child, const ForeignKeyDef& key,
                        const TableDef& parent, Charsets charsets, bool is_new) {
  if (parent.partitioning.active()) throw MakeError(ErrorCode::kForeignKeyOnPartitioned);
  for (size_t i = 0; i < key.columns.size(); ++i) {
    const catalog::ColumnDef* column = parent.FindColumn(key.parent_columns[i]);
    if (column == nullptr) {
      throw MakeError(ErrorCode::kFkNoColumnParent, key.parent_columns[i], key.name,
                      key.parent_table);
    }
    if (column->generated && !column->generated_stored)
      throw MakeError(ErrorCode::kFkCannotUseVirtualColumn, key.name, column->name);
    RequireCompatible(key, child.columns[key.columns[i]], *column, charsets);
  }
  if (is_new) CheckParentKeyIsUnique(session, key, parent);
  if (FindIndexStartingWith(parent, key.parent_columns) == nullptr) {
    throw MakeError(ErrorCode::kFkNoIndexParent, key.name, key.parent_table);
  }
}

bool NamesParent(const TableDef& table, std::string_view schema, std::string_view parent) {
  return std::any_of(table.foreign_keys.begin(), table.foreign_keys.end(),
                     [&](const ForeignKeyDef& key) {
                       return key.parent_schema == schema && key.parent_table == parent;
                     });
}

/// Adds or removes `child` in the parent's referenced_by.
void SetReference(SessionContext& session, const TableDef& child, std::string_view schema,
                  std::string_view name, bool present) {
  if (schema == child.schema && name == child.name) return;
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockTable(schema, name);
  const catalog::TablePtr parent = transaction.catalog().FindPermanentTable(schema, name);
  if (parent == nullptr) return;
  TableDef changed = *parent;
  const std::pair<std::string, std::string> entry{child.schema, child.name};
  const bool had = std::erase(changed.referenced_by, entry) > 0;
  if (had == present) return;
  if (present) changed.referenced_by.push_back(entry);
  transaction.catalog_writer().ReplaceTable(*parent, std::move(changed));
}

bool HasForeignKeyWithSameName(const TableDef& table, const ForeignKeyDef& wanted) {
  return std::any_of(table.foreign_keys.begin(), table.foreign_keys.end(),
                     [&](const auto& key) { return EqualNames(key.name, wanted.name); });
}

/// Checks that the names of new foreign keys are unique within the schema.
void RequireFreeNames(SessionContext& session, const TableDef* old_table,
                      const TableDef& new_table) {
  std::vector<const ForeignKeyDef*> added;
  for (const ForeignKeyDef& key : new_table.foreign_keys) {
    if (old_table == nullptr || old_table->schema != new_table.schema ||
        !HasForeignKeyWithSameName(*old_table, key))
      added.push_back(&key);
  }
  if (added.empty()) return;
  for (const catalog::TablePtr& table :
       session.transaction().catalog().ListTables(new_table.schema)) {
    if (table->foreign_keys.empty() || table->temporary || table->name == new_table.name ||
        (old_table != nullptr && table->id == old_table->id)) {
      continue;
    }
    for (const ForeignKeyDef* key : added)
      if (HasForeignKeyWithSameName(*table, *key))
        throw MakeError(ErrorCode::kFkDupName, key->name);
  }
}

/// Calls `visit(child, key)` for each foreign key that references `parent`, including its own.
void ForEachReferringKey(SessionContext& session, const TableDef& parent, const auto& visit) {
  const auto visit_keys = [&](const TableDef& child) {
    for (const ForeignKeyDef& key : child.foreign_keys) {
      if (key.parent_schema == parent.schema && key.parent_table == parent.name) visit(child, key);
    }
  };
  visit_keys(parent);
  for (const auto& [schema, name] : parent.referenced_by) {
    const catalog::TablePtr child =
        session.transaction().catalog().FindPermanentTable(schema, name);
    if (child != nullptr && child->id != parent.id) visit_keys(*child);
  }
}

void CheckReferencingKey(SessionContext& session, const TableDef& old_parent,
                         const TableDef& parent, const TableDef& child, const ForeignKeyDef& key) {
  std::vector<std::string> names;
  for (size_t i = 0; i < key.parent_columns.size(); ++i) {
    const ColumnDef* old = old_parent.FindColumn(key.parent_columns[i]);
    if (old == nullptr) return;  // The key was already invalid.
    const ColumnDef* column = FindColumnByStorageId(parent, old->storage_id);
    if (column == nullptr)
      throw MakeError(ErrorCode::kFkColumnCannotDropChild, old->name, key.name, child.name);
    if (&child != &old_parent)
      RequireCompatible(key, child.columns[key.columns[i]], *column,
                        CharsetRuleForExistingKeys(session));
    names.push_back(column->name);
  }
  const catalog::IndexDef* had = FindIndexStartingWith(old_parent, key.parent_columns);
  if (had != nullptr && FindIndexStartingWith(parent, names) == nullptr)
    throw MakeError(ErrorCode::kDropIndexFk, had->name);
}

}  // namespace

void CheckReferencingKeys(SessionContext& session, const TableDef& old_table,
                          const TableDef& new_table) {
  const bool has_keys = !new_table.foreign_keys.empty() || !old_table.referenced_by.empty();
  if (has_keys && old_table.engine == "InnoDB" && new_table.engine != old_table.engine)
    throw MakeError(ErrorCode::kFkCannotChangeEngine);
  ForEachReferringKey(session, old_table, [&](const TableDef& child, const ForeignKeyDef& key) {
    if (&child != &old_table || HasForeignKeyWithSameName(new_table, key))
      CheckReferencingKey(session, old_table, new_table, child, key);
  });
}

void RequireKeyValuesUnchanged(SessionContext& session, const TableDef& old_table,
                               const TableDef& new_table) {
  if (session.UnsignedVariable("foreign_key_checks") == 0) return;
  const auto changes = [&](const ColumnDef* old) {
    const ColumnDef* column =
        old == nullptr ? nullptr : FindColumnByStorageId(new_table, old->storage_id);
    if (column == nullptr) return false;
    ColumnDef before = *old;  // A newer version of the same collation changes no values.
    if (before.type.collation != nullptr && column->type.collation != nullptr &&
        before.type.collation->id == column->type.collation->id)
      before.type.collation = column->type.collation;
    return !PreservesValues(before, *column);
  };
  ForEachReferringKey(session, old_table, [&](const TableDef& child, const ForeignKeyDef& key) {
    if (&child == &old_table && !HasForeignKeyWithSameName(new_table, key)) return;
    for (const std::string& name : key.parent_columns) {
      if (changes(old_table.FindColumn(name)))
        throw MakeError(ErrorCode::kFkColumnCannotChangeChild, name, key.name,
                        child.schema + "." + child.name);
    }
  });
  for (const ForeignKeyDef& key : old_table.foreign_keys) {
    for (const uint32_t c : key.columns) {
      if (HasForeignKeyWithSameName(new_table, key) && changes(&old_table.columns[c]))
        throw MakeError(ErrorCode::kFkColumnCannotChange, old_table.columns[c].name, key.name);
    }
  }
}

void CheckOrphanedForeignKeys(SessionContext& session, const TableDef* old_table,
                              const TableDef& table) {
  if (table.temporary || table.engine != "InnoDB") return;
  ForEachReferringKey(session, table, [&](const TableDef& child, const ForeignKeyDef& key) {
    const bool known =
        &child == &table ||
        (old_table != nullptr &&
         std::ranges::contains(old_table->referenced_by, std::pair{child.schema, child.name}));
    if (!known) CheckAgainstParent(session, child, key, table, Charsets::kEqual, /*is_new=*/true);
  });
}

std::vector<ForeignKeyDef> NewForeignKeys(const TableDef& old_table, const TableDef& new_table) {
  std::vector<ForeignKeyDef> keys = new_table.foreign_keys;
  std::erase_if(
      keys, [&](const ForeignKeyDef& key) { return HasForeignKeyWithSameName(old_table, key); });
  return keys;
}

void LinkForeignKeys(SessionContext& session, const TableDef* old_table,
                     const TableDef& new_table) {
  if (new_table.temporary) {
    if (!new_table.foreign_keys.empty()) throw MakeError(ErrorCode::kCannotAddForeign);
    return;
  }
  RequireFreeNames(session, old_table, new_table);
  const bool checks = session.UnsignedVariable("foreign_key_checks") != 0;
  const bool renamed = old_table != nullptr &&
                       (old_table->name != new_table.name || old_table->schema != new_table.schema);
  for (const ForeignKeyDef& key : new_table.foreign_keys) {
    const bool to_itself =
        key.parent_schema == new_table.schema && key.parent_table == new_table.name;
    const catalog::TablePtr found =
        session.transaction().catalog().FindPermanentTable(key.parent_schema, key.parent_table);
    const TableDef* parent = to_itself ? &new_table : found.get();
    const bool existed =
        renamed || (old_table != nullptr && HasForeignKeyWithSameName(*old_table, key));
    if (parent == nullptr) {
      // A table can still be altered after its parent was dropped with foreign_key_checks off.
      if (checks && !existed) throw MakeError(ErrorCode::kFkCannotOpenParent, key.parent_table);
      continue;
    }
    const bool known =
        old_table != nullptr && NamesParent(*old_table, key.parent_schema, key.parent_table);
    if (!known) session.RequirePrivilege("REFERENCES", key.parent_schema, key.parent_table, "");
    if (!renamed && (checks || parent->engine == "InnoDB"))
      CheckAgainstParent(session, new_table, key, *parent,
                         existed ? CharsetRuleForExistingKeys(session) : Charsets::kEqual,
                         !existed);
    const std::pair child{new_table.schema, new_table.name};
    if (known && std::ranges::contains(parent->referenced_by, child)) {
      // The parent's definition does not change, so other sessions may still access its rows.
      session.transaction().catalog_writer().LockTableForUse(key.parent_schema, key.parent_table);
    } else {
      SetReference(session, new_table, key.parent_schema, key.parent_table, true);
    }
  }
  if (old_table == nullptr) return;
  for (const ForeignKeyDef& key : old_table->foreign_keys) {
    if (renamed || !NamesParent(new_table, key.parent_schema, key.parent_table)) {
      SetReference(session, *old_table, key.parent_schema, key.parent_table, false);
    }
  }
}

void PropagateColumnRenames(SessionContext& session, const TableDef& old_table,
                            const TableDef& new_table) {
  txn::Transaction& transaction = session.transaction();
  const auto new_name = [&](const std::string& name) {
    const catalog::ColumnDef* old_column = old_table.FindColumn(name);
    for (const catalog::ColumnDef& column : new_table.columns) {
      if (old_column != nullptr && column.storage_id == old_column->storage_id) return column.name;
    }
    return name;
  };
  for (const auto& [schema, name] : old_table.referenced_by) {
    const catalog::TablePtr child = transaction.catalog().FindPermanentTable(schema, name);
    if (child == nullptr || child->id == old_table.id) continue;
    TableDef changed = *child;
    bool any = false;
    for (ForeignKeyDef& key : changed.foreign_keys) {
      if (key.parent_schema != old_table.schema || key.parent_table != old_table.name) continue;
      for (std::string& column : key.parent_columns) {
        const std::string now = new_name(column);
        any |= now != column;
        column = now;
      }
    }
    if (any) transaction.catalog_writer().ReplaceTable(*child, std::move(changed));
  }
}

void RequireUnreferenced(SessionContext& session, const TableDef& table,
                         const std::vector<DdlName>& also_dropped) {
  if (session.UnsignedVariable("foreign_key_checks") == 0) return;
  for (const auto& [schema, name] : table.referenced_by) {
    const bool also_being_dropped = std::any_of(also_dropped.begin(), also_dropped.end(),
                                                [&schema = schema, &name = name](const DdlName& d) {
                                                  return d.schema == schema && d.table == name;
                                                });
    const catalog::TablePtr child =
        session.transaction().catalog().FindPermanentTable(schema, name);
    if (also_being_dropped || child == nullptr) continue;
    for (const ForeignKeyDef& key : child->foreign_keys) {
      if (key.parent_schema == table.schema && key.parent_table == table.name) {
        throw MakeError(ErrorCode::kFkCannotDropParent, table.name, key.name, child->name);
      }
    }
  }
}

}  // namespace sixfold::exec
