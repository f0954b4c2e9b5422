#include "storage/node/checkpoint/host_checkpoint_lock.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::storage {
namespace {

class HostCheckpointLockTest : public testing::Test {
 protected:
  const TemporaryDirectory directory_{"checkpoint-lock"};
  const UniqueFd first_file_ = HostCheckpointLock::OpenFile(directory_ / "lock");
  const UniqueFd second_file_ = HostCheckpointLock::OpenFile(directory_ / "lock");
};

TEST_F(HostCheckpointLockTest, HasOneHolderAtATime) {
  HostCheckpointLock first(first_file_.get()), second(second_file_.get());
  EXPECT_TRUE(first.TryAcquire());
  EXPECT_TRUE(first.TryAcquire());
  EXPECT_FALSE(second.TryAcquire());
  first.Release();
  EXPECT_TRUE(second.TryAcquire());
}

TEST_F(HostCheckpointLockTest, IsReleasedWhenItIsDestroyed) {
  HostCheckpointLock second(second_file_.get());
  {
    HostCheckpointLock first(first_file_.get());
    EXPECT_TRUE(first.TryAcquire());
    EXPECT_FALSE(second.TryAcquire());
  }
  EXPECT_TRUE(second.TryAcquire());
}

TEST_F(HostCheckpointLockTest, AnUnusableFileDoesNotPreventCheckpoints) {
  const UniqueFd file = HostCheckpointLock::OpenFile(directory_ / "missing/lock");
  EXPECT_TRUE(HostCheckpointLock(file.get()).TryAcquire());
}

}  // namespace
}  // namespace sixfold::storage
