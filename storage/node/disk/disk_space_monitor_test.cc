#include "storage/node/disk/disk_space_monitor.h"

#include <gtest/gtest.h>

#include "core/base/disk/forwarding_disk.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kSegmentBytes = 64 << 10;

/// Reports the free space that the test has set, and can keep one copy's reserve from growing.
class MeasuredDisk final : public ForwardingDisk {
 public:
  explicit MeasuredDisk(Disk& below) : ForwardingDisk(below) {}

  StatusOr<DiskSpace> Space(const std::string&) override {
    return DiskSpace{uint64_t{1} << 30, available_bytes};
  }
  StatusOr<uint64_t> ResizeReserve(const std::string& path, uint64_t bytes) override {
    reserve_bytes = without_reserve && path.starts_with(*without_reserve) ? 0 : bytes;
    return reserve_bytes;
  }

  uint64_t available_bytes = 0;
  uint64_t reserve_bytes = 0;  // The size of the reserve that was last resized.
  std::optional<std::string> without_reserve;
};

class DiskSpaceMonitorTest : public testing::Test {
 protected:
  void SetUp() override {
    std::vector<CopyId> ids;
    for (uint64_t id = 1; id <= kCopies; ++id) ids.emplace_back(id);
    for (uint32_t number = 0; number < 2; ++number) {
      CopySlot& slot = *slots_.emplace_back(std::make_unique<CopySlot>());
      slot.number = number;
      slot.directory = directory_ / fmt::format("copy-{}", number);
      ASSERT_EQ(CopyHost::Format(disk_, slot.directory, {kVolume, "c", "az-a"}, ids[number],
                                 MembershipState::kMember, Membership::Initial(ids)),
                OkStatus());
      auto host =
          CopyHost::Open(disk_, slot.directory, {.segment_bytes = kSegmentBytes}, Lsn(), [] {});
      ASSERT_TRUE(host.ok()) << host.status();
      slot.host = *std::move(host);
      slot.base = BaseStore::Open({.directory = slot.base_directory(), .volume = kVolume}).value();
    }
  }

  const TemporaryDirectory directory_{"space"};
  EventLoop loop_;
  PosixDisk posix_{loop_};
  MeasuredDisk disk_{posix_};
  std::vector<std::unique_ptr<CopySlot>> slots_;
};

TEST_F(DiskSpaceMonitorTest, ACopyFreesSpaceWhileItsNeighborCannotRestoreItsReserve) {
  disk_.without_reserve = slots_[0]->directory;
  const CopySpace &starved = slots_[0]->space, &neighbor = slots_[1]->space;

  DiskSpaceMonitor monitor(disk_, slots_, kSegmentBytes, {2, 2});
  for (uint64_t step = 0; step < 100; ++step) {
    disk_.available_bytes = step << 18;
    ASSERT_TRUE(monitor.Tick(step * 1'000, nullptr, Lsn()));
    ASSERT_TRUE(!starved.full() || neighbor.low()) << disk_.available_bytes;
    ASSERT_TRUE(starved.full() || step > 0);
  }
  EXPECT_FALSE(starved.full());
  EXPECT_FALSE(neighbor.low());
}

TEST_F(DiskSpaceMonitorTest, ADropOnABorrowedDiskUsesOnlyTheReserveOfItsCopy) {
  constexpr uint64_t kOwnerBytes = 1 << 20;
  constexpr Lsn kDrop(1'000'000);
  DiskSpaceMonitor monitor(disk_, slots_, kSegmentBytes, {1, 1}, /*borrows_disks=*/true);
  uint64_t now_ms = 0;
  const auto may_checkpoint = [&](uint64_t available_bytes, Lsn last_drop) {
    disk_.available_bytes = available_bytes;
    now_ms += 10'000;
    EXPECT_TRUE(monitor.Tick(now_ms, nullptr, last_drop));
    return now_ms >= slots_[0]->space.retry_at_ms;
  };

  EXPECT_FALSE(may_checkpoint(kOwnerBytes, Lsn()));
  EXPECT_GT(disk_.reserve_bytes, 0u);
  EXPECT_TRUE(may_checkpoint(kOwnerBytes, kDrop));
  EXPECT_EQ(disk_.reserve_bytes, 0u);
  EXPECT_TRUE(may_checkpoint(2 * kOwnerBytes, Lsn()));  // The rows are removed afterwards.
  EXPECT_FALSE(may_checkpoint(kOwnerBytes, kDrop));

  EXPECT_TRUE(may_checkpoint(1 << 30, Lsn()));
  EXPECT_GT(disk_.reserve_bytes, 0u);
  EXPECT_FALSE(may_checkpoint(2 * kOwnerBytes, Lsn()));
}

}  // namespace
}  // namespace sixfold::storage
