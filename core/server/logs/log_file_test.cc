#include "core/server/logs/log_file.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::server {
namespace {

std::string ContentOf(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

TEST(LogFile, RotatesBySizeAndLimitsFileCount) {
  const TemporaryDirectory directory("log");
  const std::string path = directory / "audit.log";
  for (int i = 1; i <= 5; ++i)  // Each destructor flushes its entry.
    LogFile(path, "", {.max_bytes = 20, .files = 3}).Append(fmt::format("entry number {}\n", i));
  EXPECT_EQ(ContentOf(path), "entry number 5\n");
  EXPECT_EQ(ContentOf(path + ".1"), "entry number 3\nentry number 4\n");
  EXPECT_EQ(ContentOf(path + ".2"), "entry number 1\nentry number 2\n");
  for (int i = 6; i <= 7; ++i)
    LogFile(path, "", {.max_bytes = 20, .files = 3}).Append(fmt::format("entry number {}\n", i));
  EXPECT_EQ(ContentOf(path + ".2"), "entry number 3\nentry number 4\n");
  EXPECT_FALSE(std::filesystem::exists(path + ".3"));
}

TEST(LogFile, CreatesFileBeforeFirstEntry) {
  const TemporaryDirectory directory("log");
  const LogFile file(directory / "slow.log", "header\n");
  EXPECT_EQ(ContentOf(directory / "slow.log"), "header\n");
}

}  // namespace
}  // namespace sixfold::server
