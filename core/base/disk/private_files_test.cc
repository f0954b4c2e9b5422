#include "core/base/disk/private_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

class PrivateFilesTest : public testing::Test {
 protected:
  ~PrivateFilesTest() override { ::umask(umask_before_); }

  unsigned ModeOf(const std::string& name) const {
    struct stat info {};
    EXPECT_EQ(::stat((top_ / name).c_str(), &info), 0) << name;
    return info.st_mode & 07777;
  }

  const mode_t umask_before_ = ::umask(0);
  const TemporaryDirectory top_{"private"};
};

TEST_F(PrivateFilesTest, CreatesPrivateParentsAndLeavesExistingOnes) {
  ASSERT_EQ(::mkdir((top_ / "a").c_str(), 0755), 0);
  ASSERT_TRUE(CreatePrivateDirectories(top_ / "a/b/c/").ok());
  EXPECT_EQ(ModeOf("a"), 0755u);
  EXPECT_EQ(ModeOf("a/b"), 0700u);
  EXPECT_EQ(ModeOf("a/b/c"), 0700u);
  std::ofstream(top_ / "file") << "x";
  EXPECT_FALSE(CreatePrivateDirectories(top_ / "file").ok());
}

TEST_F(PrivateFilesTest, SecuresATreeWithoutFollowingLinks) {
  for (const char* name : {"tree", "tree/inner", "outside"})
    ASSERT_EQ(::mkdir((top_ / name).c_str(), 0777), 0);
  for (const char* name : {"tree/inner/file", "outside/file"}) std::ofstream(top_ / name) << "x";
  ASSERT_EQ(::symlink("../outside", (top_ / "tree/link").c_str()), 0);
  ASSERT_TRUE(SecureDirectoryTree(top_ / "tree").ok());
  EXPECT_EQ(ModeOf("tree"), 0700u);
  EXPECT_EQ(ModeOf("tree/inner"), 0700u);
  EXPECT_EQ(ModeOf("tree/inner/file"), 0600u);
  EXPECT_EQ(ModeOf("outside"), 0777u);
  EXPECT_EQ(ModeOf("outside/file"), 0666u);
}

TEST_F(PrivateFilesTest, RefusesADirectoryOfAnotherUser) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can give a directory to another user";
  ASSERT_EQ(::mkdir((top_ / "theirs").c_str(), 0777), 0);
  ASSERT_EQ(::chown((top_ / "theirs").c_str(), 61002, 61002), 0);
  EXPECT_THAT(ToString(SecureDirectory(top_ / "theirs")), testing::HasSubstr("chown -R 0 "));
  EXPECT_EQ(ModeOf("theirs"), 0777u);
}

}  // namespace
}  // namespace sixfold
