#include "storage/lmdb/leaf_loader.h"

#include "core/base/blocking.h"
#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/scan_ahead.h"

namespace sixfold::storage {

void LeafLoader::Load(MDB_txn* txn, std::string_view table, std::string_view key) {
  const LmdbEnv& env = LmdbEnv::Of(txn);
  const StatusOr<TreeLeaf> leaf = FindLeaf(txn, table, key);
  if (!leaf.ok() || IsPageCached(env, leaf->page)) return;
  lookups_since_miss_ = 0;
  const BlockingScope blocking;
  GuardedMapCall([page = AddressOfPage(env, leaf->page)] {
    TouchPages(page, 1);
    return 0;
  });
}

}  // namespace sixfold::storage
