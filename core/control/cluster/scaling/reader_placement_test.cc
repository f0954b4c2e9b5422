#include <gtest/gtest.h>

#include "core/control/cluster/scaling/scaling_policy.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPlacementGib = uint64_t{1} << 30;

class ReaderPlacementTest : public testing::Test {
 protected:
  ReaderPlacementTest() {
    for (const char* name : {"a", "b", "c"})
      hosts_.push_back({name, {64 * kPlacementGib, 32 * kPlacementGib, /*cpus=*/8, /*load=*/1}});
  }

  std::string Place(uint64_t gib = 16) const {
    const PlacementCandidate* const host = PlaceReader(hosts_, gib * kPlacementGib);
    return host == nullptr ? "none" : host->name;
  }

  std::vector<PlacementCandidate> hosts_;
};

TEST_F(ReaderPlacementTest, NeedsMemoryThatIsAvailableAndNotPromised) {
  hosts_[0].resources.available_memory_bytes = 15 * kPlacementGib;
  hosts_[1].promised_memory_bytes = 49 * kPlacementGib;
  hosts_[2].instances = 5;
  EXPECT_EQ(Place(), "c");
  EXPECT_EQ(Place(32), "c");
  EXPECT_EQ(Place(33), "none");
}

TEST_F(ReaderPlacementTest, AssumesThatAnOlderReleaseHasEnoughMemory) {
  hosts_[1].resources = {};
  EXPECT_EQ(Place(1024), "b");
}

TEST_F(ReaderPlacementTest, PrefersAHostWithoutStorageUntilItIsSaturated) {
  hosts_[0].has_storage = hosts_[1].has_storage = true;
  hosts_[2].instances = 3;
  EXPECT_EQ(Place(), "c");
  hosts_[2].resources.load = 8;
  EXPECT_EQ(Place(), "a");
  hosts_[0].storage_down = true;
  EXPECT_EQ(Place(), "b");
}

TEST_F(ReaderPlacementTest, SpreadsTheInstancesAndThenComparesTheLoadPerCpu) {
  hosts_[0].instances = 1;
  hosts_[0].resources.load = 0;
  hosts_[2].resources.cpus = 64;
  hosts_[2].resources.load = 4;
  EXPECT_EQ(Place(), "c");
}

TEST_F(ReaderPlacementTest, FindsNothingWithoutHosts) {
  hosts_.clear();
  EXPECT_EQ(Place(), "none");
}

}  // namespace
}  // namespace sixfold::control
