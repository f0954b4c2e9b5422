#include "core/base/disk/directory_lock.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/file.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

class DirectoryLockTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const std::string& path : {copy_, first_ + "/run", second_ + "/run"})
      std::filesystem::create_directories(path);
  }
  static UniqueFd RunSupervisor(const std::string& data_dir) {
    UniqueFd lock(::open((data_dir + "/run/sixfoldd.lock").c_str(), O_RDWR | O_CREAT, 0600));
    EXPECT_EQ(::flock(lock.get(), LOCK_EX | LOCK_NB), 0);
    return lock;
  }

  const TemporaryDirectory root_{"lock"};
  const std::string copy_ = root_ / "copy", first_ = root_ / "first", second_ = root_ / "second";
};

TEST_F(DirectoryLockTest, IsExclusiveUntilReleased) {
  auto lock = LockDirectory(copy_, first_);
  ASSERT_TRUE(lock.ok()) << lock.status();
  EXPECT_TRUE(absl::IsFailedPrecondition(LockDirectory(copy_, first_).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckDirectoryIsFree(copy_, second_)));
  lock->Reset();
  EXPECT_TRUE(LockDirectory(copy_, second_).ok());
}

TEST_F(DirectoryLockTest, ARunningClusterKeepsItsCopyWhileTheDaemonRestarts) {
  UniqueFd supervisor = RunSupervisor(first_);
  ASSERT_TRUE(LockDirectory(copy_, first_).ok());
  EXPECT_THAT(ToString(LockDirectory(copy_, second_).status()),
              testing::HasSubstr("running cluster with data_dir " + first_));
  EXPECT_TRUE(LockDirectory(copy_, first_).ok());
  supervisor.Reset();
  EXPECT_TRUE(LockDirectory(copy_, second_).ok());
}

TEST_F(DirectoryLockTest, ACopiedDirectoryIsFree) {
  const UniqueFd supervisor = RunSupervisor(first_);
  const auto lock = LockDirectory(copy_, first_);
  ASSERT_TRUE(lock.ok());
  std::filesystem::copy(copy_, root_ / "clone");
  EXPECT_TRUE(LockDirectory(root_ / "clone", second_).ok());
}

}  // namespace
}  // namespace sixfold
