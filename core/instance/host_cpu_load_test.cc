#include "core/instance/host_cpu_load.h"

#include <gtest/gtest.h>

#include <sstream>

namespace sixfold::instance {
namespace {

TEST(HostCpuLoadTest, JudgesThePeriodSinceTheLastReading) {
  HostCpuLoad load;
  const auto is_busy = [&](const char* line) {
    std::istringstream text(line);
    return load.IsBusy(text);
  };
  EXPECT_FALSE(is_busy("cpu  10 0 10 9000 0 0 0 0 0 0"));
  EXPECT_TRUE(is_busy("cpu  60 0 50 9010 0 0 0 0 0 0"));
  EXPECT_TRUE(is_busy("cpu  60 0 50 9012 0 0 0 0 0 0"));    // This period is too short.
  EXPECT_FALSE(is_busy("cpu  90 0 60 9012 60 0 0 0 0 0"));  // I/O waits count as idle time.
  EXPECT_FALSE(is_busy(""));
}

}  // namespace
}  // namespace sixfold::instance
