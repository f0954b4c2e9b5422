#include "core/base/disk/replace_file.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

TEST(ReplaceFile, RemovalIncludesTheRemainsOfAnInterruptedReplacement) {
  const TemporaryDirectory root("files");
  for (const bool was_first_write : {false, true}) {
    if (!was_first_write) {
      ASSERT_EQ(ReplaceFile(root / "secret", "old"), OkStatus());
    }
    std::ofstream(root / "secret.new") << "new";
    EXPECT_EQ(RemoveDurably(root / "secret"), OkStatus());
    EXPECT_TRUE(std::filesystem::is_empty(root.path()));
  }
}

TEST(ReplaceFile, RemovalOfAFileThatCannotExistSucceeds) {
  const TemporaryDirectory root("files");
  ASSERT_EQ(ReplaceFile(root / "file", "text"), OkStatus());
  EXPECT_EQ(RemoveDurably(root / "absent/secret"), OkStatus());
  EXPECT_EQ(RemoveDurably(root / "file/secret"), OkStatus());
}

TEST(ReplaceFile, RemovalOfADirectoryIncludesItsContents) {
  const TemporaryDirectory root("files");
  std::filesystem::create_directories(root / "copies/first");
  ASSERT_EQ(ReplaceFile(root / "copies/first/log", "text"), OkStatus());
  EXPECT_EQ(RemoveDurably(root / "copies"), OkStatus());
  EXPECT_TRUE(std::filesystem::is_empty(root.path()));
}

}  // namespace
}  // namespace sixfold
