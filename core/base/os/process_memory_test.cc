#include "core/base/os/process_memory.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

TEST(ProcessMemoryTest, TheLowestLimitOfAnyAncestorCounts) {
  const TemporaryDirectory directory("cgroup");
  const std::string root = directory / "root";
  std::filesystem::create_directories(root + "/a/b");
  std::filesystem::create_directories(root + "/memory");
  EXPECT_EQ(ControlGroupMemoryBytes("0::/a/b\n", root), UINT64_MAX);
  std::ofstream(root + "/a/b/memory.max") << "max\n";
  std::ofstream(root + "/a/memory.max") << "3000\n";
  EXPECT_EQ(ControlGroupMemoryBytes("0::/a/b\n", root), 3000u);
  // A container sees its own group at the root of a version 1 hierarchy.
  std::ofstream(root + "/memory/memory.limit_in_bytes") << "2000\n";
  EXPECT_EQ(ControlGroupMemoryBytes("5:cpu:/x\n4:memory:/docker/1\n0::/\n", root), 2000u);
}

}  // namespace
}  // namespace sixfold
