#include "core/engine/exec/ddl/table/check_names.h"

#include <algorithm>

#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {
namespace {

bool HasCheckNamed(const catalog::TableDef& table, std::string_view name) {
  return std::ranges::any_of(table.checks, [name](const catalog::CheckDef& check) {
    return EqualNames(check.name, name);
  });
}

}  // namespace

void RequireFreeCheckNames(SessionContext& session, const catalog::TableDef* old_table,
                           const catalog::TableDef& new_table) {
  if (new_table.temporary) return;
  const bool stays = old_table != nullptr && old_table->schema == new_table.schema;
  std::vector<std::string_view> added;
  for (const catalog::CheckDef& check : new_table.checks) {
    if (!stays || !HasCheckNamed(*old_table, check.name)) added.emplace_back(check.name);
  }
  if (added.empty()) return;
  for (const catalog::TablePtr& table :
       session.transaction().catalog().ListTables(new_table.schema)) {
    for (const std::string_view name : added) {
      if (HasCheckNamed(*table, name)) throw MakeError(ErrorCode::kCheckConstraintDupName, name);
    }
  }
}

}  // namespace sixfold::exec
