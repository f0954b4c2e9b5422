#include "core/base/disk/disk_guard.h"

#include <gtest/gtest.h>

#include "core/base/disk/private_files.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/disk/text_file.h"
#include "test/lib/hung_disk.h"

namespace sixfold {
namespace {

TEST(DiskGuard, AWriteThatTimesOutDoesNotTakeEffectLater) {
  const TemporaryDirectory directory("guard");
  const std::string file = directory.path() + "/file";
  ASSERT_TRUE(UpdateTextFile(file, "old").ok());
  DiskGuard guard(directory.path(), /*timeout_ms=*/50);
  {
    const HungDisk hung(guard);
    EXPECT_EQ(UpdateTextFile(file, "new"), guard.TimeoutError());
    EXPECT_EQ(CheckDiskResponds(file), guard.TimeoutError());
    EXPECT_EQ(RemovePath(file).status(), guard.TimeoutError());
    EXPECT_EQ(CreatePrivateDirectories(file + ".d"), guard.TimeoutError());
  }
  EXPECT_EQ(ReadTextFile(file).value_or(""), "old");
}

TEST(DiskGuard, DeferredWritesKeepTheirOrder) {
  const TemporaryDirectory directory("guard");
  const std::string file = directory.path() + "/file";
  DiskGuard guard(directory.path());
  {
    const HungDisk hung(guard);
    for (const char* text : {"first", "second"})
      ASSERT_TRUE(AccessDiskLater(file, std::bind_front(UpdateTextFile, file, text)).ok());
    EXPECT_TRUE(absl::IsNotFound(ReadTextFile(file).status()));
  }
  EXPECT_EQ(ReadTextFile(file).value_or(""), "second");
}

TEST(DiskGuard, OtherDirectoriesAreNotAffected) {
  const TemporaryDirectory directory("guard");
  DiskGuard guard(directory.path() + "/data", /*timeout_ms=*/50);
  const HungDisk hung(guard);
  EXPECT_TRUE(UpdateTextFile(directory.path() + "/data2", "text").ok());
}

}  // namespace
}  // namespace sixfold
