#include "core/engine/txn/backtrack/catalog_rewind_rules.h"

#include <algorithm>

#include "core/engine/txn/binlog/binlog_rows.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

CatalogRewindRules::CatalogRewindRules()
    : id_sequence_key_(SequenceKey(SequenceKind::kIds, 0)),
      removed_binlog_key_(BinlogRemovedKey()) {}

StatusOr<std::vector<std::string>> CatalogRewindRules::Load(storage::ReadView& destination) {
  try {
    CatalogReader catalog(destination, nullptr);
    highest_id_ = std::max(catalog.Sequence(SequenceKind::kIds, 0), kFirstUserTable.value() - 1);
    return catalog.UnfinishedPrefixes();
  } catch (const SqlError& error) {
    // Any error is returned to the caller as a Status.
    return Unavailable("cannot read the catalog at the target time: {}", error.message());
  }
}

std::string_view CatalogRewindRules::PrefixCreatedLater(std::string_view key) const {
  std::string_view rest = key;
  // The key starts with the id of its table, which is followed by the id of its index.
  for (int part = 0; part < 2; ++part) {
    uint64_t id = 0;
    if (!TakeOrderedVarint(&rest, &id)) break;
    if (id > highest_id_) return key.substr(0, key.size() - rest.size());
  }
  return {};
}

}  // namespace sixfold::txn
