#include "core/server/variables/table_name_case.h"

#include "core/base/blocking.h"
#include "core/base/memory_account.h"
#include "core/engine/sql/name_case.h"
#include "core/engine/txn/catalog/lower_case_names.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"

namespace sixfold::server {

bool TableNameCase::IsLower() {
  if (was_lower()) return true;
  txn::TransactionManager& manager = *instance_.transactions();
  const uint64_t lsn = manager.catalog().CatalogLsn().value();
  if (lsn == checked_lsn_.load(std::memory_order_acquire)) return false;
  const SharedWorkScope for_instance;
  if (txn::ReadLowerCaseNames(manager)) {
    lower_.store(true, std::memory_order_release);
    return true;
  }
  checked_lsn_.store(lsn, std::memory_order_release);
  return false;
}

std::string TableNameCase::StoredName(std::string_view name) {
  return IsLower() ? sql::LowerCaseName(name) : std::string(name);
}

Status TableNameCase::CheckParameter(bool lower) {
  try {
    if (IsLower() == lower) return OkStatus();
  } catch (const SqlError& error) {
    // Any error is returned to the caller as a Status.
    return Unavailable("cannot read {} from the volume: {}", kLowerCaseTableNames, error.message());
  }
  return InvalidArgument(
      "parameter {0} cannot be changed after a cluster has been created, and this cluster has the "
      "value {1}. Create a new cluster with {0}={2}, and load a dump into it",
      kLowerCaseTableNames, lower ? 0 : 1, lower ? 1 : 0);
}

void TableNameCase::Set(bool lower) {
  if (IsLower() == lower) return;
  if (!lower) {
    throw SqlError(ErrorCode::kIncorrectGlobalLocalVar, "HY000",
                   "lower_case_table_names cannot be changed from 1 to 0. Create a new cluster, "
                   "and load a dump into it");
  }
  const BlockingScope blocking;
  txn::EnableLowerCaseNames(*instance_.transactions());
}

}  // namespace sixfold::server
