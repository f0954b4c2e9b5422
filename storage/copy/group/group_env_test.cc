#include "storage/copy/group/group_env.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <filesystem>

#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

/// Provides a base store of eight groups with a memory limit of 1 MiB.
class GroupEnvTest : public BaseStoreTest {
 protected:
  void SetUp() override {
    BaseOptions options = Options("a");
    options.memory_bytes = 1 << 20;
    options.split_keys = {"1", "2", "3", "4", "5", "6", "7"};
    store_ = *BaseStore::Open(options);
  }
  /// Writes 2 MiB of pages to each group.
  void CheckpointManyRows() {
    const std::string value(1900, 'v');
    for (int row = 0; row < 8'000; ++row)
      Log(Lsn(++lsn_), {{kPut, fmt::format("{:04}", row), value}});
    MustCheckpoint(Lsn(lsn_));
    log_.clear();
  }
  static size_t Allocated() { return mallinfo2().uordblks + mallinfo2().hblkhd; }
  std::string FileOfFirstGroup() const { return store_->directory() + "/pg-1/data.mdb"; }

  uint64_t lsn_ = 0;
};

TEST_F(GroupEnvTest, CheckpointsRespectTheMemoryLimit) {
  const size_t before = Allocated();
  if (before == 0) GTEST_SKIP() << "this build's malloc keeps no count";
  CheckpointManyRows();
  EXPECT_LT(Allocated(), before + (2 << 20));
  EXPECT_EQ(Get(Lsn(lsn_), "7999").size(), 1900u);
}

TEST_F(GroupEnvTest, StaysOpenUntilTheLastReaderEnds) {
  auto read = *(*store_->OpenGroup(0))->BeginRead();
  const std::weak_ptr<LmdbEnv> env = *(*store_->OpenGroup(0))->Env();
  CheckpointManyRows();
  EXPECT_EQ(ReadGroupState(read->get(), (*store_->OpenGroup(0))->tables())->applied, 0u);
  EXPECT_FALSE(env.expired());
  read.reset();
  EXPECT_TRUE(env.expired());
  EXPECT_TRUE(store_->Verify().ok());
}

TEST_F(GroupEnvTest, ADeletedOrRolledBackFileIsDataLoss) {
  std::filesystem::copy(FileOfFirstGroup(), root_ / "old");
  auto read = *(*store_->OpenGroup(0))->BeginRead();
  CheckpointManyRows();
  read.reset();
  std::filesystem::remove(FileOfFirstGroup());
  EXPECT_EQ(store_->Verify().code(), StatusCode::kDataLoss);
  EXPECT_FALSE(std::filesystem::exists(FileOfFirstGroup()));
  std::filesystem::copy(root_ / "old", FileOfFirstGroup());
  EXPECT_EQ(store_->Verify().code(), StatusCode::kDataLoss);
}

}  // namespace
}  // namespace sixfold::storage
