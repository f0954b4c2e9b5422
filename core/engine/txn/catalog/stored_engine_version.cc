#include "core/engine/txn/catalog/stored_engine_version.h"

#include <fmt/format.h>

#include "core/engine/catalog/versioned_privileges.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

std::optional<EngineVersion> ReadEngineVersion(TransactionManager& manager) {
  const auto view = manager.catalog().OpenFreshView();
  CatalogReader reader(*view, nullptr);
  const std::optional<std::string> name = reader.Property(kEngineVersionProperty);
  if (!name && reader.Schema("mysql") == nullptr) return std::nullopt;
  if (!name) return kOriginalEngineVersion;
  if (const auto version = ParseEngineVersion(*name)) return version;
  throw SqlError(
      ErrorCode::kUnknownError, "HY000",
      fmt::format("the volume has engine version {}, which needs a newer release of Sixfold",
                  *name));
}

void UpgradeEngineVersion(TransactionManager& manager, EngineVersion version) {
  constexpr uint64_t kAccountsLockTimeoutMs = 10'000;
  TransactionOptions options;
  options.metadata_wait_timeout_ms = kAccountsLockTimeoutMs;
  VolumeTransaction transaction(manager, options);
  transaction.BeginStatement();
  transaction.parts().context.RequireWritable();
  transaction.catalog_writer().LockTable("mysql", "user");
  // Another request may have finished during the wait for the lock.
  if (ReadEngineVersion(manager) >= version) return;
  const catalog::AccountSetPtr accounts = transaction.catalog().Accounts();
  for (catalog::Account account : accounts->accounts())
    if (catalog::UpgradePrivileges(version, &account))
      transaction.catalog_writer().PutAccount(account);
  transaction.parts().changes.Put(PropertyKey(kEngineVersionProperty), ToString(version));
  transaction.parts().changes.MarkCatalogChanged();
  transaction.EndStatement();
  const CommitResult result = CommitAndWaitFor(transaction);
  if (result == CommitResult::kRefused) throw CommitRefusedError(manager.writer());
  if (result == CommitResult::kUnknown)
    throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
}

}  // namespace sixfold::txn
