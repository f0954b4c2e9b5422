#include "core/engine/txn/catalog/lower_case_names.h"

#include <fmt/format.h>

#include "core/engine/sql/name_case.h"
#include "core/engine/txn/catalog/catalog_change.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

[[noreturn]] void RefuseLowerCaseNames(std::string_view reason) {
  throw SqlError(ErrorCode::kIncorrectGlobalLocalVar, "HY000",
                 fmt::format("lower_case_table_names cannot be changed, because {}. Create a new "
                             "cluster with the parameter lower_case_table_names=1",
                             reason));
}

void RequireEmptyLowerCaseSchemas(CatalogReader& reader) {
  for (const catalog::SchemaPtr& schema : reader.Schemas()) {
    const std::string& name = schema->name;
    if (sql::LowerCaseName(name) != name)
      RefuseLowerCaseNames(fmt::format("the name of database '{}' is not in lower case", name));
    if (!reader.Tables(name).empty() || !reader.Views(name).empty() ||
        !reader.Routines(name).empty() || !reader.Events(name).empty())
      RefuseLowerCaseNames(fmt::format("database '{}' is not empty", name));
  }
}

void RequireLowerCaseGrants(const catalog::Account& account) {
  const auto check = [&account](const std::string& name) {
    if (sql::LowerCaseName(name) != name)
      RefuseLowerCaseNames(fmt::format("a grant of {} names '{}', which is not in lower case",
                                       account.Quoted(), name));
  };
  for (const auto& [schema, privileges] : account.databases) check(schema);
  for (const auto& [schema, privileges] : account.restrictions) check(schema);
  for (const auto& [table, grant] : account.tables) check(table.first + "." + table.second);
  for (const auto& [routine, privileges] : account.routines) check(routine.schema);
}

}  // namespace

bool ReadLowerCaseNames(TransactionManager& manager) {
  const auto view = manager.catalog().OpenFreshView();
  return CatalogReader(*view, nullptr).Property(kLowerCaseNamesProperty).has_value();
}

void EnableLowerCaseNames(TransactionManager& manager) {
  ChangeCatalog(manager, [&manager](PendingChanges& changes) {
    const auto view = manager.catalog().OpenFreshView();
    CatalogReader reader(*view, nullptr);
    RequireEmptyLowerCaseSchemas(reader);
    for (const catalog::Account& account : reader.Accounts()) RequireLowerCaseGrants(account);
    changes.Put(PropertyKey(kLowerCaseNamesProperty), "1");
  });
}

}  // namespace sixfold::txn
