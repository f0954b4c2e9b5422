#include "core/base/disk/file_system.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

TEST(FileSystem, StatErrorIsNotAMissingFile) {
  const TemporaryDirectory root("files");
  EXPECT_TRUE(PathExists(root.path()).value());
  EXPECT_FALSE(PathExists(root / "none").value());
  std::filesystem::create_symlink("loop", root / "loop");
  EXPECT_FALSE(PathExists(root / "loop").ok());
}

TEST(FileSystem, AReserveFileGrowsAndShrinks) {
  const TemporaryDirectory root("files");
  for (const uint64_t bytes : {1 << 20, 4 << 20, 2 << 20, 0}) {
    EXPECT_EQ(ResizeReserveFile(root / "reserve", bytes).value(), bytes);
    EXPECT_EQ(std::filesystem::file_size(root / "reserve"), bytes);
  }
}

}  // namespace
}  // namespace sixfold
