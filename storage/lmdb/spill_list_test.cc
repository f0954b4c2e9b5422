#include <gtest/gtest.h>
#include <lmdb.h>
#include <malloc.h>

#include "core/base/disk/temporary_directory.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/page_spiller.h"

namespace sixfold::storage {
namespace {

size_t AllocatedHeapBytes() {
  const struct mallinfo2 heap = mallinfo2();
  return heap.uordblks + heap.hblkhd;
}

TEST(SpillList, IsFreedAfterACommitAndAfterAnAbort) {
  const TemporaryDirectory directory{"spill"};
  const auto env = LmdbEnv::Open(directory / "env", {.writable = true, .sync_later = true}).value();
  const unsigned table = env->OpenTable("rows", KeyOrder::kBytes).value();
  const size_t before = AllocatedHeapBytes();
  for (int round = 0; round < 20; ++round) {
    LmdbWriteTxn txn = LmdbWriteTxn::Begin(env).value();
    MDB_val key = ValOf("key"), value = ValOf("value");
    ASSERT_EQ(mdb_put(txn.get(), table, &key, &value, 0), 0);
    PageSpiller spiller(txn.get());
    spiller.CountBytes(64 << 20);
    ASSERT_TRUE(spiller.SpillIfDue().ok());
    if (round % 2 == 0) {
      ASSERT_TRUE(txn.Commit().ok());
    }
  }
  EXPECT_LT(AllocatedHeapBytes(), before + (4 << 20));  // Each list takes 1 MiB.
}

}  // namespace
}  // namespace sixfold::storage
