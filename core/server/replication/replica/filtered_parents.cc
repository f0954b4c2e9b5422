#include "core/server/replication/replica/filtered_parents.h"

#include <algorithm>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::server {
namespace {

/// Returns true if `event`, which changes a table in the database of the key's parent, can run an
/// action of the key. The keys of filtered tables are unknown, so the parent may be a child of that
/// table. A deletion there can then delete the parent's rows or update them.
bool CanRunAction(const catalog::ForeignKeyDef& key, const binlog::RowsEvent& event) {
  const bool on_delete = key.on_delete >= catalog::ReferentialAction::kCascade;
  const bool on_update = key.on_update >= catalog::ReferentialAction::kCascade;
  if (event.kind != binlog::RowsEvent::Kind::kDelete) return on_update;
  return on_delete || (on_update && key.parent_table != event.table->name);
}

}  // namespace

bool FilteredParents::HasFilteredParent(const catalog::TableDef& table) const {
  return std::ranges::any_of(table.foreign_keys, [this](const catalog::ForeignKeyDef& key) {
    return !filter_.Includes(key.parent_schema, key.parent_table);
  });
}

bool FilteredParents::MustSkipChecks(const catalog::TableDef& table,
                                     binlog::RowsEvent::Kind kind) const {
  const bool is_parent =
      !table.referenced_by.empty() ||
      std::ranges::contains(table.foreign_keys, table.name, &catalog::ForeignKeyDef::parent_table);
  return (kind == binlog::RowsEvent::Kind::kInsert || !is_parent) && HasFilteredParent(table);
}

void FilteredParents::RequireNoAction(txn::CatalogView& catalog, std::string_view schema,
                                      const binlog::RowsEvent& event) {
  if (!children_) {
    std::vector<catalog::TablePtr> children;
    for (const catalog::SchemaPtr& database : catalog.ListSchemas()) {
      for (const catalog::TablePtr& table : catalog.ListTables(database->name))
        if (HasFilteredParent(*table) && filter_.Includes(table->schema, table->name))
          children.push_back(table);
    }
    children_ = std::move(children);
  }
  for (const catalog::TablePtr& child : *children_) {
    for (const catalog::ForeignKeyDef& key : child->foreign_keys) {
      if (key.parent_schema != schema || filter_.Includes(key.parent_schema, key.parent_table) ||
          !CanRunAction(key, event))
        continue;
      throw MakeError(
          ErrorCode::kReplicaFatalError,
          fmt::format("this change of a filtered table can have cascaded to {0}.{1}, through its "
                      "foreign key '{2}' to {3}.{4}; replicate {3}.{4} too, and copy {3}.{4} and "
                      "{0}.{1} again",
                      child->schema, child->name, key.name, key.parent_schema, key.parent_table));
    }
  }
}

}  // namespace sixfold::server
