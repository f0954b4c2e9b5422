#include "storage/node/disk/copy_seed.h"

#include <gtest/gtest.h>

#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {
namespace {

class CopySeedTest : public testing::Test {
 protected:
  Status Seed(uint64_t copy) {
    return SeedCopy(disk_, PathOf(copy), {kVolume, "restored", "az-a"}, CopyId(copy), lineage_);
  }
  std::unique_ptr<CopyHost> Open(uint64_t copy) {
    return CopyHost::Open(disk_, PathOf(copy), {.segment_bytes = 64 << 10}, lineage_.fork_lsn,
                          [] {})
        .value();
  }
  std::string PathOf(uint64_t copy) const { return directory_ / std::to_string(copy); }

  const TemporaryDirectory directory_{"seed"};
  EventLoop loop_;
  PosixDisk disk_{loop_};
  Lineage lineage_{kWriter, Lsn(1'000'003), Epoch(7), 1'700'000'000'000'000};
};

TEST_F(CopySeedTest, TheLogContinuesFromTheForkAndIsDurable) {
  ASSERT_TRUE(Seed(1).ok());
  const auto host = Open(1);
  const CopyReport report = host->Report();
  EXPECT_EQ(report.log_start, lineage_.fork_lsn);
  EXPECT_GT(report.tail.end, lineage_.fork_lsn);
  EXPECT_GT(report.promised, lineage_.fork_epoch);
  EXPECT_EQ(report.tail_stamp.time_us, lineage_.fork_time_us);
  EXPECT_EQ(report.membership, Membership::Founding());
  EXPECT_FALSE(report.uncertain);
  EXPECT_EQ(host->state().applicable(), report.tail.end);
  EXPECT_EQ(host->superblock().lineage, lineage_);
}

TEST_F(CopySeedTest, SeparatelySeededCopiesHaveIdenticalLogs) {
  ASSERT_TRUE(Seed(1).ok());
  ASSERT_TRUE(Seed(6).ok());
  EXPECT_EQ(Open(1)->Report().tail, Open(6)->Report().tail);
}

TEST_F(CopySeedTest, CanBeRepeatedUntilTheSuperblockExists) {
  ASSERT_TRUE(Seed(1).ok());
  EXPECT_EQ(Seed(1).code(), StatusCode::kAlreadyExists);
  ASSERT_TRUE(disk_.Remove(PathOf(1) + "/superblock").ok());
  ASSERT_TRUE(Seed(1).ok());
  EXPECT_EQ(Open(1)->log().index().size(), 1u);
}

TEST_F(CopySeedTest, RefusesACopyThatIsNotAFoundingMember) {
  EXPECT_EQ(Seed(0).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(Seed(7).code(), StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace sixfold::storage
