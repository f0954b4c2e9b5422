#include "core/base/os/program_path.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

TEST(ProgramPathTest, FindsProgramsInTheLayoutOfThePackages) {
  const TemporaryDirectory prefix("programs");
  for (const char* directory : {"bin", "sbin"})
    std::filesystem::create_directory(prefix / directory);
  for (const char* file : {"bin/client", "sbin/server", "bin/both", "sbin/both"})
    std::ofstream(prefix / file) << "";
  EXPECT_EQ(FindSiblingProgram(prefix / "sbin", "client"), prefix / "bin/client");
  EXPECT_EQ(FindSiblingProgram(prefix / "bin", "server"), prefix / "sbin/server");
  EXPECT_EQ(FindSiblingProgram(prefix / "sbin", "both"), prefix / "sbin/both");
  EXPECT_EQ(FindSiblingProgram(prefix / "sbin", "absent"), prefix / "sbin/absent");
}

}  // namespace
}  // namespace sixfold
