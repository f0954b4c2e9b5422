#include "core/engine/txn/catalog/bootstrap.h"

#include "core/engine/sql/name_case.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/catalog/lower_case_names.h"
#include "core/engine/txn/catalog/stored_engine_version.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::txn {
namespace {

constexpr std::string_view kVersionProperty = "catalog_version";
constexpr std::string_view kCatalogVersion = "1";

}  // namespace

bool BootstrapCatalog(TransactionManager& manager, const catalog::Account& master,
                      std::string_view database, EngineVersion engine_version,
                      bool lower_case_names) {
  VolumeTransaction transaction(manager, {});
  transaction.BeginStatement();
  CatalogReader reader(transaction.parts().views.NewestView(), nullptr);
  if (const auto version = reader.Property(kVersionProperty); version.has_value()) {
    if (*version == kCatalogVersion) return false;
    throw SqlError(ErrorCode::kUnknownError, "HY000",
                   "catalog: the volume has catalog format " + *version +
                       ", but this version of Sixfold supports only format " +
                       std::string(kCatalogVersion));
  }
  CatalogWriter& writer = transaction.catalog_writer();
  for (const std::string_view name : {std::string_view("mysql"), {"sys"}, database}) {
    if (name.empty()) continue;
    catalog::SchemaDef schema;
    schema.name = lower_case_names ? sql::LowerCaseName(name) : std::string(name);
    schema.collation = &types::kUtf8mb4Collation;
    writer.CreateSchema(std::move(schema));
  }
  if (lower_case_names) transaction.parts().changes.Put(PropertyKey(kLowerCaseNamesProperty), "1");
  writer.PutAccount(master);
  transaction.parts().changes.Put(PropertyKey(kVersionProperty), kCatalogVersion);
  transaction.parts().changes.Put(PropertyKey(kEngineVersionProperty), ToString(engine_version));
  if (CommitAndWaitFor(transaction) != CommitResult::kOk) {
    throw CommitRefusedError(manager.writer());
  }
  return true;
}

}  // namespace sixfold::txn
