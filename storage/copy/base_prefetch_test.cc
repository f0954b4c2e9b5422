// Tests that a checkpoint which removes many uncached rows does not read one page at a time.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/magic.h>
#include <sys/resource.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

/// The parameter is the size of a value. Larger values have overflow pages, which are not
/// prefetched.
class BasePrefetchTest : public BaseStoreTest, public testing::WithParamInterface<size_t> {
 protected:
  static constexpr size_t kBytes = 24 << 20;
  static constexpr long kPages = kBytes / 4096;

  void SetUp() override {
    struct statfs disk;
    ASSERT_EQ(::statfs(root_.path().c_str(), &disk), 0);
    if (disk.f_type == TMPFS_MAGIC) GTEST_SKIP() << "this file system keeps its pages in memory";
    BaseStoreTest::SetUp();
  }

  void ChangeAllRows(MutationKind kind, std::vector<Lsn> snapshots = {}) {
    const std::string value(kind == kPut ? GetParam() : 0, 'v');
    std::vector<std::string> keys;
    for (size_t i = 0; i < kBytes / GetParam(); ++i) keys.push_back(fmt::format("{:08}", i));
    std::vector<Mutation> mutations;
    for (const std::string& key : keys) mutations.push_back({kind, key, value});
    log_.clear();
    Log(lsn_ = lsn_ + 10, std::move(mutations));
    MustCheckpoint(lsn_, std::move(snapshots));
  }

  /// Returns how often `step` waits for a page, after the store has left the page cache.
  long CountPageWaits(const std::function<void()>& step) {
    const std::string path = store_->directory() + "/pg-1/data.mdb";
    store_.reset();
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    EXPECT_EQ(::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED), 0);
    ::close(file);
    store_ = Open("a");
    rusage before, after;
    ::getrusage(RUSAGE_SELF, &before);
    step();
    ::getrusage(RUSAGE_SELF, &after);
    return after.ru_majflt - before.ru_majflt;
  }

  Lsn lsn_;
};

TEST_P(BasePrefetchTest, Deletions) {
  ChangeAllRows(kPut);
  EXPECT_LT(CountPageWaits([&] { ChangeAllRows(kDelete); }), kPages / 2);
  EXPECT_EQ(Get(lsn_, "00000007"), "none");
}

TEST_P(BasePrefetchTest, DeletionsUnderASnapshotAndTheirTrim) {
  ChangeAllRows(kPut);
  EXPECT_LT(CountPageWaits([&] { ChangeAllRows(kDelete, {lsn_}); }), kPages / 2);
  log_.clear();
  EXPECT_LT(CountPageWaits([&] { MustCheckpoint(lsn_ + 10); }), kPages / 2);
  EXPECT_GE(last_.trimmed, kBytes / GetParam());
}

INSTANTIATE_TEST_SUITE_P(ValueBytes, BasePrefetchTest, testing::Values(500, 1'000, 1'800));

}  // namespace
}  // namespace sixfold::storage
