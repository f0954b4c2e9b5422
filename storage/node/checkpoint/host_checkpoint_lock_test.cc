#include "storage/node/checkpoint/host_checkpoint_lock.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::storage {
namespace {

TEST(HostCheckpointLockTest, HasOneHolderAtATime) {
  const TemporaryDirectory directory("checkpoint-lock");
  HostCheckpointLock first(directory / "lock"), second(directory / "lock");
  EXPECT_TRUE(first.TryAcquire());
  EXPECT_TRUE(first.TryAcquire());
  EXPECT_FALSE(second.TryAcquire());
  first.Release();
  EXPECT_TRUE(second.TryAcquire());
}

TEST(HostCheckpointLockTest, AnUnusableFileDoesNotPreventCheckpoints) {
  const TemporaryDirectory directory("checkpoint-lock");
  EXPECT_TRUE(HostCheckpointLock(directory / "missing/lock").TryAcquire());
}

}  // namespace
}  // namespace sixfold::storage
