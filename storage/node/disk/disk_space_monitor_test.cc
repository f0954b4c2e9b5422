#include "storage/node/disk/disk_space_monitor.h"

#include <gtest/gtest.h>

#include "core/base/disk/forwarding_disk.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kSegmentBytes = 64 << 10;

/// Reports the free space that the test has set. The reserve of one copy cannot grow.
class MeasuredDisk final : public ForwardingDisk {
 public:
  explicit MeasuredDisk(Disk& below) : ForwardingDisk(below) {}

  StatusOr<DiskSpace> Space(const std::string&) override {
    return DiskSpace{uint64_t{1} << 30, available_bytes};
  }
  StatusOr<uint64_t> ResizeReserve(const std::string& path, uint64_t bytes) override {
    return path.starts_with(without_reserve) ? 0 : bytes;
  }

  uint64_t available_bytes = 0;
  std::string without_reserve;
};

TEST(DiskSpaceMonitorTest, ACopyFreesSpaceWhileItsNeighborCannotRestoreItsReserve) {
  const TemporaryDirectory directory("space");
  EventLoop loop;
  PosixDisk posix(loop);
  MeasuredDisk disk(posix);
  std::vector<std::unique_ptr<CopySlot>> slots;
  std::vector<CopyId> ids;
  for (uint64_t id = 1; id <= kCopies; ++id) ids.emplace_back(id);
  for (uint32_t number = 0; number < 2; ++number) {
    CopySlot& slot = *slots.emplace_back(std::make_unique<CopySlot>());
    slot.number = number;
    slot.directory = directory / fmt::format("copy-{}", number);
    ASSERT_EQ(CopyHost::Format(disk, slot.directory, {kVolume, "c", "az-a"}, ids[number],
                               MembershipState::kMember, Membership::Initial(ids)),
              OkStatus());
    auto host =
        CopyHost::Open(disk, slot.directory, {.segment_bytes = kSegmentBytes}, Lsn(), [] {});
    ASSERT_TRUE(host.ok()) << host.status();
    slot.host = *std::move(host);
    slot.rebuilding = true;  // It has no base store.
  }
  disk.without_reserve = slots[0]->directory;
  const CopySpace &starved = slots[0]->space, &neighbor = slots[1]->space;

  DiskSpaceMonitor monitor(disk, slots, kSegmentBytes, {2, 2});
  for (uint64_t step = 0; step < 100; ++step) {
    disk.available_bytes = step << 18;
    ASSERT_TRUE(monitor.Tick(step * 1'000, nullptr));
    ASSERT_TRUE(!starved.full() || neighbor.low()) << disk.available_bytes;
    ASSERT_TRUE(starved.full() || step > 0);
  }
  EXPECT_FALSE(starved.full());
  EXPECT_FALSE(neighbor.low());
}

}  // namespace
}  // namespace sixfold::storage
