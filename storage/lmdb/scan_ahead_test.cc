#include "storage/lmdb/scan_ahead.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <lmdb.h>
#include <sys/mman.h>

#include "core/base/blocking.h"
#include "core/base/disk/temporary_directory.h"
#include "storage/lmdb/leaf_loader.h"
#include "storage/lmdb/lmdb_tree.h"

namespace sixfold::storage {
namespace {

constexpr int kRows = 30'000;

std::string KeyOf(int i) { return fmt::format("{:08}", i); }

class ScanAheadTest : public testing::Test {
 protected:
  ScanAheadTest() {
    LmdbOptions options;
    options.writable = true;
    env_ = std::move(*LmdbEnv::Open(directory_ / "env", options));
    const unsigned rows = *env_->OpenTable("rows", KeyOrder::kBytes);
    LmdbWriteTxn txn = std::move(*LmdbWriteTxn::Begin(env_));
    // Insert the even keys first, so that pages split and are not in file order.
    for (int i = 0; i < kRows; ++i) {
      std::string key = KeyOf(i < kRows / 2 ? 2 * i : 2 * (i - kRows / 2) + 1), value(200, 'v');
      MDB_val name{key.size(), key.data()}, content{value.size(), value.data()};
      EXPECT_EQ(GuardedPut(txn.get(), rows, &name, &content, 0), MDB_SUCCESS);
    }
    EXPECT_TRUE(txn.Commit().ok());
    txn_ = std::move(*LmdbReadTxn::Begin(env_));
    EXPECT_EQ(GuardedCursorOpen(txn_->get(), rows, &cursor_), MDB_SUCCESS);
  }
  ~ScanAheadTest() override { mdb_cursor_close(cursor_); }

  /// Returns the pages that a scan from `key` visits, in order.
  std::vector<uint64_t> PagesFrom(const std::string& key) {
    std::vector<uint64_t> pages;
    MDB_val name{key.size(), const_cast<char*>(key.data())}, value;
    for (int code = GuardedCursorGet(cursor_, &name, &value, MDB_SET_RANGE); code == MDB_SUCCESS;
         code = GuardedCursorGet(cursor_, &name, &value, MDB_NEXT)) {
      const auto page = static_cast<uint64_t>(static_cast<const char*>(name.mv_data) -
                                              static_cast<const char*>(env_->map())) /
                        4096;
      if (pages.empty() || pages.back() != page) pages.push_back(page);
    }
    return pages;
  }

  const TemporaryDirectory directory_{"ahead"};
  std::shared_ptr<LmdbEnv> env_;
  std::unique_ptr<LmdbReadTxn> txn_;
  MDB_cursor* cursor_ = nullptr;
};

TEST_F(ScanAheadTest, FindsTheLeavesThatAScanVisits) {
  for (const std::string& key : {std::string(), KeyOf(0), KeyOf(12'345), KeyOf(kRows - 1)}) {
    auto leaves = FindLeafPages(*env_, txn_->get(), "rows", key, SIZE_MAX);
    ASSERT_TRUE(leaves.ok()) << ToString(leaves.status());
    const std::vector<uint64_t> pages = PagesFrom(key.empty() ? "0" : key);
    ASSERT_GE(leaves->size(), pages.size());
    EXPECT_LE(leaves->size(), pages.size() + 4);  // There can be one neighbor for each level.
    leaves->erase(leaves->begin(), leaves->end() - static_cast<ptrdiff_t>(pages.size()));
    EXPECT_EQ(*leaves, pages);
  }
  EXPECT_EQ(FindLeafPages(*env_, txn_->get(), "rows", "", 100)->size(), 100u);
}

TEST_F(ScanAheadTest, FindsTheLeafOfAKey) {
  std::vector<uint64_t> pages;
  TreeLeaf leaf;
  do {
    leaf = FindLeaf(txn_->get(), "rows", leaf.end).value();
    pages.push_back(leaf.page);
  } while (!leaf.end.empty() && pages.size() < kRows);
  EXPECT_EQ(pages, PagesFrom("0"));
}

TEST_F(ScanAheadTest, OnlyUncachedLeavesAreReadInABlockingScope) {
  const auto evict = [&](uint64_t page, size_t bytes) {
    ::madvise(AddressOfPage(*env_, page), bytes, MADV_DONTNEED);
    ::posix_fadvise(env_->file(), static_cast<off_t>(page * 4096), static_cast<off_t>(bytes),
                    POSIX_FADV_DONTNEED);
  };
  const auto count_waits = [&](bool evicts) {
    struct : BlockingHook {
      void BeginBlocking() override { ++waits; }
      void EndBlocking() override {}
      int waits = 0;
    } hook;
    SetThreadBlockingHook(&hook);
    LeafLoader leaves;
    for (int i = 0; i < kRows; i += 50) {
      // QEMU ignores MADV_RANDOM, so an earlier lookup may have read this leaf ahead.
      if (evicts) evict(FindLeaf(txn_->get(), "rows", KeyOf(i))->page, 4096);
      leaves.Prepare(txn_->get(), "rows", KeyOf(i));
    }
    SetThreadBlockingHook(nullptr);
    return hook.waits;
  };
  const uint64_t last_leaf = PagesFrom("0").back();
  EXPECT_EQ(count_waits(/*evicts=*/false), 0);
  evict(0, env_->used_bytes());
  if (IsPageCached(*env_, last_leaf)) GTEST_SKIP() << "this file system keeps its pages in memory";
  EXPECT_GT(count_waits(/*evicts=*/true), kRows / 100);
}

TEST_F(ScanAheadTest, PrefetchingDoesNotChangeAScan) {
  MDB_val key{0, nullptr}, value;
  ScanAhead ahead;
  int rows = 0;
  for (int code = GuardedCursorGet(cursor_, &key, &value, MDB_FIRST); code == MDB_SUCCESS;
       code = GuardedCursorGet(cursor_, &key, &value, MDB_NEXT)) {
    const std::string_view name(static_cast<const char*>(key.mv_data), key.mv_size);
    ahead.At(txn_->get(), "rows", name);
    EXPECT_EQ(name, KeyOf(rows++));
  }
  EXPECT_EQ(rows, kRows);
}

}  // namespace
}  // namespace sixfold::storage
