#include "core/server/replica/filtered_parents.h"

#include <algorithm>

#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {

bool FilteredParents::HasFilteredParent(const catalog::TableDef& table) const {
  return std::ranges::any_of(table.foreign_keys, [this](const catalog::ForeignKeyDef& key) {
    return !filter_.Includes(key.parent_schema, key.parent_table);
  });
}

bool FilteredParents::MustSkipChecks(const catalog::TableDef& table,
                                     binlog::RowsEvent::Kind kind) const {
  const bool is_parent = !table.referenced_by.empty() ||
                         std::ranges::count(table.foreign_keys, table.name,
                                            &catalog::ForeignKeyDef::parent_table) != 0;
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
      const auto action =
          event.kind == binlog::RowsEvent::Kind::kDelete ? key.on_delete : key.on_update;
      if (key.parent_schema != schema || key.parent_table != event.table->name ||
          action < catalog::ReferentialAction::kCascade)
        continue;
      throw MakeError(
          ErrorCode::kReplicaFatalError,
          fmt::format("the table is not replicated, but the foreign key '{}' can carry this change "
                      "to {}.{}; replicate both tables, and copy them again",
                      key.name, child->schema, child->name));
    }
  }
}

}  // namespace sixfold::server
