#include "core/server/logs/log_file.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/base/disk/temporary_folder.h"

namespace sixfold::server {
namespace {

std::string ContentOf(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

TEST(LogFile, KeepsSoManyFilesOfThatSize) {
  const TemporaryFolder folder("log");
  const std::string path = folder / "audit.log";
  for (int i = 1; i <= 5; ++i)  // each writes what it has at its end
    LogFile(path, "", {.most_bytes = 20, .files = 3}).Append(fmt::format("entry number {}\n", i));
  EXPECT_EQ(ContentOf(path), "entry number 5\n");
  EXPECT_EQ(ContentOf(path + ".1"), "entry number 3\nentry number 4\n");
  EXPECT_EQ(ContentOf(path + ".2"), "entry number 1\nentry number 2\n");
  for (int i = 6; i <= 7; ++i)
    LogFile(path, "", {.most_bytes = 20, .files = 3}).Append(fmt::format("entry number {}\n", i));
  EXPECT_EQ(ContentOf(path + ".2"), "entry number 3\nentry number 4\n");
  EXPECT_FALSE(std::filesystem::exists(path + ".3"));
}

TEST(LogFile, IsThereBeforeItsFirstEntry) {
  const TemporaryFolder folder("log");
  const LogFile file(folder / "slow.log", "header\n");
  EXPECT_EQ(ContentOf(folder / "slow.log"), "header\n");
}

}  // namespace
}  // namespace sixfold::server
