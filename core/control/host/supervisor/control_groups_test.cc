#include "core/control/host/supervisor/control_groups.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "core/base/disk/temporary_directory.h"
#include "core/control/host/supervisor/instance_groups.h"
#include "core/control/host/supervisor/process.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {
namespace {

using testing::HasSubstr;

/// Simulates a control group with an ordinary directory that contains the same files.
class ControlGroupsTest : public testing::Test {
 protected:
  ControlGroupsTest() {
    Write("cgroup.procs", fmt::format("{}\n", ::getpid()));
    Write("cgroup.controllers", "cpuset cpu io memory pids\n");
  }
  void Write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ / name) << text;
  }
  std::string Read(const std::string& name) const {
    std::ifstream stream(directory_ / name);
    return {std::istreambuf_iterator<char>(stream), {}};
  }

  const TemporaryDirectory directory_{"groups"};
};

TEST_F(ControlGroupsTest, AppliesTheLimitsOfTheSizeClass) {
  const ControlGroups groups(directory_.path());
  EXPECT_TRUE(groups.limits_memory() && groups.limits_cpu());
  EXPECT_EQ(groups.last_error(), "");
  EXPECT_EQ(Read("control/cgroup.procs"), std::to_string(::getpid()));
  EXPECT_EQ(Read("cgroup.subtree_control"), "+memory +cpu");
  const std::string group = groups.Make("db-1@demo", {.memory_bytes = 64 << 20, .cores = 3});
  EXPECT_EQ(group, directory_ / "db-1@demo");
  EXPECT_EQ(Read("db-1@demo/memory.max"), std::to_string(64 << 20));
  EXPECT_EQ(Read("db-1@demo/memory.high"), std::to_string(63 << 20));
  EXPECT_EQ(Read("db-1@demo/cpu.max"), "300000 100000");
  EXPECT_TRUE(EnterGroup(group, 17).ok());
  EXPECT_EQ(Read("db-1@demo/cgroup.procs"), "17");
}

TEST_F(ControlGroupsTest, MissingControllerIsNotLimited) {
  Write("cgroup.controllers", "cpu pids\n");
  const ControlGroups groups(directory_.path());
  EXPECT_TRUE(groups.limits_cpu());
  EXPECT_FALSE(groups.limits_memory());
  EXPECT_EQ(groups.last_error(), directory_.path() + " has no controller for memory");
  EXPECT_EQ(Read("cgroup.subtree_control"), "+cpu");
  groups.Make("db-1@demo", {.memory_bytes = 64 << 20, .cores = 3});
  EXPECT_EQ(Read("db-1@demo/cpu.max"), "300000 100000");
  EXPECT_FALSE(std::filesystem::exists(directory_ / "db-1@demo/memory.max"));
}

TEST_F(ControlGroupsTest, FollowTheCapacityOfAServerlessInstance) {
  const ControlGroups groups(directory_.path());
  ClusterConfig config{.id = "demo", .instances = {{.id = "db-1"}}};
  config.serverless = ServerlessConfig{.min_acu = 0.5, .max_acu = 16};
  config.settings.recent_bytes = 0;
  InstanceGroups instances(groups, config);
  instances.CreateForInstance("db-1");
  for (const auto& [acu, cpu_max] : {std::pair(0.5, "200000 100000"), {12, "400000 100000"}}) {
    instances.Update("db-1", /*pid=*/0, acu);
    EXPECT_EQ(Read("db-1@demo/cpu.max"), cpu_max);
    EXPECT_EQ(Read("db-1@demo/memory.high"), std::to_string(MemoryBytesOfCapacity(acu)));
    EXPECT_EQ(Read("db-1@demo/memory.max"), std::to_string(32ull << 30));
  }
}

TEST(GroupLimits, AreNotLoweredIntoTheMemoryInUse) {
  constexpr uint64_t kGib = 1 << 30;
  InstanceResources resources{.workers = 2, .memory_bytes = 2 * kGib, .has_class = true};
  EXPECT_EQ(GroupLimitsOf(resources, {0, 4 * kGib, 16 * kGib}, 0).memory_bytes, 5 * kGib);
  EXPECT_EQ(GroupLimitsOf(resources, {0, 1 * kGib, 5 * kGib}, 0).memory_bytes, 2 * kGib);
  // An instance cannot raise its limit by approaching it.
  EXPECT_EQ(GroupLimitsOf(resources, {0, 2 * kGib, 2 * kGib}, 0).memory_bytes, 2 * kGib);
  resources.range = ServerlessConfig();
  EXPECT_GT(GroupLimitsOf(resources, {0.5, 1 * kGib, 2 * kGib}, 0).reclaim_above_bytes, kGib);
}

TEST_F(ControlGroupsTest, WorksWithoutControlGroups) {
  const ControlGroups groups(directory_ / "gone");
  EXPECT_THAT(groups.last_error(), HasSubstr("create the control group"));
  EXPECT_EQ(groups.control(), "");
  EXPECT_EQ(groups.Make("db-1@demo", {.memory_bytes = 64 << 20, .cores = 3}), "");
  EXPECT_FALSE(groups.Remove("db-1@demo"));
  // If a group cannot be created, the process goes to the group without limits.
  const ControlGroups others(directory_.path());
  EXPECT_EQ(others.Make("no/directory", {.memory_bytes = 64 << 20, .cores = 3}), others.control());
}

TEST_F(ControlGroupsTest, ReportsAnOomKill) {
  const ControlGroups groups(directory_.path());
  groups.Make("db-1@demo", {.memory_bytes = 64 << 20, .cores = 3});
  EXPECT_FALSE(groups.Remove("db-1@demo"));
  Write("db-1@demo/memory.events", "low 0\nhigh 7\nmax 9\noom 1\noom_kill 0\noom_group_kill 1\n");
  EXPECT_FALSE(groups.Remove("db-1@demo"));
  Write("db-1@demo/memory.events", "low 0\nhigh 7\nmax 9\noom 1\noom_kill 1\noom_group_kill 0\n");
  EXPECT_TRUE(groups.Remove("db-1@demo"));
}

TEST_F(ControlGroupsTest, LimitsAreLiftedForTheNextSixfoldd) {
  EXPECT_TRUE(LiftLimits(directory_.path()).ok());
  EXPECT_FALSE(std::filesystem::exists(directory_ / "cgroup.subtree_control"));
  Write("cgroup.subtree_control", "cpu memory\n");
  EXPECT_TRUE(LiftLimits(directory_.path()).ok());
  EXPECT_EQ(Read("cgroup.subtree_control"), "-cpu -memory");
}

TEST_F(ControlGroupsTest, AProcessEntersItsGroupBeforeItsProgramRuns) {
  const auto state = std::move(*ControlState::Open(directory_ / "state"));
  EventLoop loop;
  Write("cgroup.procs", "");
  ProcessSpec spec;
  spec.name = "child";
  spec.arguments = {"/bin/cat", directory_ / "cgroup.procs"};
  spec.log_file = directory_ / "log";
  spec.control_group = directory_.path();
  const auto process = Process::Spawn(loop, *state, spec, [&](const ProcessEnd&) { loop.Stop(); });
  ASSERT_TRUE(process.ok()) << ToString(process.status());
  loop.Run();
  EXPECT_EQ(Read("log"), "0");  // In cgroup.procs, "0" means the writing process.
}

TEST(GroupDirectory, IsFoundWhereverTheGroupsAreMounted) {
  constexpr std::string_view kUnified =
      "24 1 0:22 / /sys rw - sysfs sysfs rw\n"
      "30 24 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw\n";
  EXPECT_EQ(GroupDirectory("0::/system.slice/sixfold.service\n", kUnified),
            "/sys/fs/cgroup/system.slice/sixfold.service");
  EXPECT_EQ(GroupDirectory("0::/\n", kUnified), "/sys/fs/cgroup");
  constexpr std::string_view kBeside =
      "32 31 0:29 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n"
      "41 31 0:38 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n";
  EXPECT_EQ(GroupDirectory("4:memory:/a\n1:cpu:/b\n0::/c\n", kBeside), "/sys/fs/cgroup/unified/c");
  constexpr std::string_view kPart = "9 8 0:26 /box/one /groups rw - cgroup2 cgroup2 rw\n";
  EXPECT_EQ(GroupDirectory("0::/box/one\n", kPart), "/groups");
  EXPECT_EQ(GroupDirectory("0::/box/one/x\n", kPart), "/groups/x");
  EXPECT_EQ(GroupDirectory("0::/box/one-more\n", kPart), "");
  EXPECT_EQ(GroupDirectory("4:memory:/a\n", kUnified), "");
  EXPECT_EQ(GroupDirectory("0::/a\n", "nonsense\n - cgroup2 \n"), "");
  EXPECT_EQ(GroupDirectory("", ""), "");
}

}  // namespace
}  // namespace sixfold::control
