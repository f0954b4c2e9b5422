#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

#include "core/base/disk/temporary_directory.h"
#include "core/base/version.h"
#include "core/cluster/release/feature_level.h"
#include "core/cluster/topology/instance_status.h"
#include "core/control/api/api_server.h"
#include "core/control/cluster/failover/failover_target.h"
#include "core/control/host/supervisor/process.h"
#include "core/control/host/supervisor/storage_status.h"
#include "core/control/host/supervisor/supervised.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/state/log_files.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

using testing::HasSubstr;

class ControlTest : public testing::Test {
 protected:
  ControlTest() { state_ = std::move(*ControlState::Open(directory_ / "state")); }

  ProcessSpec Shell(const std::string& script) {
    ProcessSpec spec;
    spec.name = "child";
    spec.arguments = {"/bin/sh", "-c", script};
    spec.log_file = directory_ / "log";
    return spec;
  }
  std::string LogText() {
    std::ifstream stream(directory_ / "log");
    return {std::istreambuf_iterator<char>(stream), {}};
  }

  const TemporaryDirectory directory_{"control"};
  EventLoop loop_;
  SystemClock clock_;
  std::unique_ptr<ControlState> state_;
};

TEST_F(ControlTest, StateSurvivesReopening) {
  ASSERT_TRUE(state_->Put("volume/id", "x").ok());
  ASSERT_TRUE(state_->RecordProcess("db-1", {17, 99}).ok());
  ASSERT_TRUE(state_->RecordProcess("db-2", {18, 98}).ok());
  state_->ForgetProcess("db-2");
  state_->ForgetProcess("db-2");
  ASSERT_TRUE(state_->Put("process/of-another-boot", "some-boot 1 2").ok());
  state_.reset();
  state_ = std::move(*ControlState::Open(directory_ / "state"));
  EXPECT_EQ(*state_->Get("volume/id"), "x");
  EXPECT_EQ(*state_->Get("volume/created"), std::nullopt);
  const auto processes = state_->Processes();
  ASSERT_EQ(processes->size(), 1u);
  EXPECT_EQ(processes->at("db-1").pid, 17u);
  EXPECT_EQ(processes->at("db-1").start_time, 99u);
}

TEST_F(ControlTest, ChildInheritsOnlyListedDescriptors) {
  std::ofstream(directory_ / "given") << "given";
  const UniqueFd given(::open((directory_ / "given").c_str(), O_RDONLY | O_CLOEXEC));
  const UniqueFd other(::open((directory_ / "given").c_str(), O_RDONLY));
  ProcessSpec spec = Shell("cat <&3; echo $NAME; ls /proc/self/fd | wc -l; exit 7");
  spec.inherited = {given.get()};
  spec.environment = {"NAME=value"};
  ProcessEnd end;
  auto process = Process::Spawn(loop_, *state_, spec, [&](const ProcessEnd& how) {
    end = how;
    loop_.Stop();
  });
  ASSERT_TRUE(process.ok()) << ToString(process.status());
  EXPECT_EQ(state_->Processes()->at("child").pid, (*process)->identity().pid);
  loop_.Run();
  EXPECT_EQ(end.exit_status, 7);
  EXPECT_THAT(LogText(), HasSubstr("givenvalue\n"));
  EXPECT_THAT(LogText(), HasSubstr("\n5\n"));  // Descriptors 0 to 3, and the one that ls opens.
}

TEST_F(ControlTest, AdoptionChecksTheStartTime) {
  auto started = Process::Spawn(loop_, *state_, Shell("sleep 1000"), [](const ProcessEnd&) {});
  ASSERT_TRUE(started.ok());
  const ProcessIdentity identity = (*started)->identity();
  EXPECT_EQ(Process::Adopt(loop_, {identity.pid, identity.start_time + 1}, [](const ProcessEnd&) {})
                .status()
                .code(),
            StatusCode::kNotFound);
  bool ended = false;
  auto adopted = Process::Adopt(loop_, identity, [&](const ProcessEnd&) {
    ended = true;
    loop_.Stop();
  });
  ASSERT_TRUE(adopted.ok());
  (*adopted)->Signal(SIGKILL);
  loop_.Run();
  EXPECT_TRUE(ended);
}

TEST_F(ControlTest, RestartsWithBackOffUntilStopped) {
  ClusterSettings settings;
  settings.restart_delay_ms_min = 1;
  settings.restart_delay_ms_max = 4;
  int starts = 0;
  Supervised child({loop_, clock_, *state_, settings}, ProcessKind::kProxy, "", Shell("exit 3"),
                   {.started = [&](bool) { ++starts; },
                    .ended =
                        [&](const ProcessEnd&) {
                          if (starts == 5) loop_.Stop();
                        }});
  child.SetWanted(true);
  loop_.Run();
  EXPECT_EQ(starts, 5);
  EXPECT_EQ(child.last_end()->exit_status, 3);
  bool stopped = false;
  child.Stop([&] { stopped = true; });
  EXPECT_TRUE(stopped);
}

TEST_F(ControlTest, ChildThatIgnoresSigtermIsKilledAfterTimeout) {
  ClusterSettings settings;
  settings.stop_timeout_ms = 50;
  Supervised child({loop_, clock_, *state_, settings}, ProcessKind::kProxy, "",
                   Shell("trap '' TERM; echo up; while :; do sleep 0.01; done"), {});
  child.SetWanted(true);
  EventLoop::Watch poll;
  poll = loop_.Every(5'000, [&] {
    if (!LogText().contains("up")) return;
    poll.Cancel();
    loop_.Stop();
  });
  loop_.Run();
  child.Stop([&] { loop_.Stop(); });
  loop_.Run();
  EXPECT_EQ(child.last_end()->signal, SIGKILL);
  EXPECT_TRUE(state_->Processes()->empty());
}

TEST_F(ControlTest, MissingProgramIsLogged) {
  ProcessSpec spec = Shell("");
  spec.arguments = {"/nonexistent/program"};
  ProcessEnd end;
  const auto process = Process::Spawn(loop_, *state_, spec, [&](const ProcessEnd& how) {
    end = how;
    loop_.Stop();
  });
  loop_.Run();
  EXPECT_EQ(end.exit_status, 127);
  EXPECT_EQ(LastLogLine(spec.log_file), "cannot run the program: No such file or directory");
}

TEST_F(ControlTest, ApiSupportsImmediateAndDeferredReplies) {
  ApiReply saved_reply;
  const ClusterSettings settings;
  const std::string path = directory_ / "api";
  auto server =
      ApiServer::Open(loop_, settings, path, [&](const ApiRequest& request, ApiReply reply) {
        if (request.path == "/later") {
          saved_reply = std::move(reply);
          loop_.Post([&] { saved_reply(200, "later"); });
        } else if (request.path == "/never") {
          saved_reply = std::move(reply);
        } else {
          reply(404, request.method + " " + request.body);
        }
      });
  ASSERT_TRUE(server.ok()) << ToString(server.status());
  std::thread client([&] {
    const auto first = CallApi(path, {"POST", "/x?y=z", "body"}, 2000);
    EXPECT_TRUE(first.ok()) << ToString(first.status());
    EXPECT_EQ(first->http_status, 404);
    EXPECT_EQ(first->body, "POST body");
    EXPECT_EQ(CallApi(path, {"GET", "/later", ""}, 2000)->body, "later");
    EXPECT_EQ(CallApi(path, {"GET", "/never", ""}, 20).status().code(),
              StatusCode::kDeadlineExceeded);
    // The client of /never has disconnected, so the reply must have no effect.
    loop_.Post([&] { saved_reply(200, "too late"); });
    loop_.Stop();
  });
  loop_.Run();
  client.join();
}

TEST_F(ControlTest, ReadsLogRangesAndRejectsOtherFiles) {
  const std::string logs = directory_ / "logs";
  std::filesystem::create_directories(logs + "/directory");
  std::ofstream(logs + "/a.log") << "first\nsecond\nthird\n";
  std::ofstream(directory_ / "secret") << "secret";
  std::filesystem::create_symlink(directory_ / "secret", logs + "/link");
  const auto listed = ListLogFiles(logs);
  ASSERT_EQ(listed.size(), 1u);
  EXPECT_EQ(listed[0].name, "a.log");
  EXPECT_EQ(listed[0].bytes, 19u);
  EXPECT_EQ(*ReadLogFile(logs, "a.log", std::nullopt, 100), "first\nsecond\nthird\n");
  EXPECT_EQ(*ReadLogFile(logs, "a.log", std::nullopt, 9), "third\n");
  EXPECT_EQ(*ReadLogFile(logs, "a.log", 0, 8), "first\nse");
  EXPECT_EQ(*ReadLogFile(logs, "a.log", 8, 100), "cond\nthird\n");
  EXPECT_EQ(*ReadLogFile(logs, "a.log", 1000, 100), "");
  for (const char* name : {"", ".", "..", "../secret", "link", "directory", "none"})
    EXPECT_EQ(ReadLogFile(logs, name, 0, 100).status().code(), StatusCode::kNotFound) << name;
}

TEST_F(ControlTest, CreatesDirectoriesAndRejectsForeignVolumes) {
  ClusterConfig config;
  config.id = "demo";
  config.data_dir = directory_ / "var";
  config.azs = {{"az-a", {directory_ / "a"}}, {"az-b", {directory_ / "b"}}};
  EXPECT_TRUE(CheckDataDir(config).ok());
  EXPECT_TRUE(CheckMounts(config).ok());
  EXPECT_TRUE(std::filesystem::is_directory(config.RunDir()));
  EXPECT_FALSE(*AnyCopyExists(config));
  std::filesystem::create_directories(config.CopyDir(config.azs[1], 0) + "/log");
  EXPECT_TRUE(CheckMounts(config).ok());
  EXPECT_TRUE(*AnyCopyExists(config));
  std::filesystem::create_directories(directory_ / "a/sixfold-other");
  EXPECT_THAT(std::string(MessageOf(CheckMounts(config))),
              HasSubstr("volume of another cluster (other)"));
  EXPECT_TRUE(IsNetworkFilesystem("nfs4"));
  EXPECT_TRUE(IsNetworkFilesystem("fuse"));
  EXPECT_TRUE(IsNetworkFilesystem("fuse.sshfs"));
  EXPECT_FALSE(IsNetworkFilesystem("ext4"));
  EXPECT_NE(FilesystemOf("/"), "");
}

TEST_F(ControlTest, DataOfANewerReleaseIsRefused) {
  ClusterConfig config;
  config.id = "demo";
  config.data_dir = directory_.path();
  const auto write = [&](const std::string& text) {
    std::ofstream(directory_ / "format") << text;
    return CheckDataFormat(config);
  };
  EXPECT_TRUE(CheckDataFormat(config).ok());
  EXPECT_TRUE(RecordDataFormat(config, feature_level::kLowestSupported).ok());
  EXPECT_TRUE(CheckDataFormat(config).ok());
  std::string recorded;
  std::getline(std::ifstream(directory_ / "format"), recorded);
  EXPECT_EQ(recorded, fmt::format("{} {}", kDataFormat, kVersion));

  const Status refused = write(fmt::format("{} 9.8.7\n", kDataFormat + 1));
  EXPECT_THAT(std::string(MessageOf(refused)), HasSubstr("Install 9.8.7 or later"));
  EXPECT_TRUE(write(fmt::format("{} 0.0.1\n", kDataFormat)).ok());
  // A corrupt file may have named a newer format.
  EXPECT_FALSE(write("").ok());
  EXPECT_FALSE(write("nonsense\n").ok());
}

TEST_F(ControlTest, TheDataFormatRisesWithTheFeatureLevel) {
  ClusterConfig config;
  config.data_dir = directory_.path();
  const auto format_at = [&](uint32_t level) {
    EXPECT_TRUE(RecordDataFormat(config, level).ok());
    int number = 0;
    std::ifstream(directory_ / "format") >> number;
    return number;
  };
  std::ofstream(directory_ / "format") << "2 0.0.1\n";
  EXPECT_EQ(format_at(feature_level::kSessionPreservation), 3);
  EXPECT_EQ(format_at(feature_level::kCompressedParts), 4);
  EXPECT_EQ(format_at(feature_level::kSessionPreservation), 4);
}

TEST(FailoverTargetTest, RanksByProximityThenTierThenLag) {
  EXPECT_EQ(ChooseFailoverTarget({}), std::nullopt);
  EXPECT_EQ(ChooseFailoverTarget({{"a", 1, 0, 10, 0}, {"b", 0, 0, 99, 0}}), "b");
  EXPECT_EQ(ChooseFailoverTarget({{"a", 1, 0, 10, 0}, {"b", 1, 0, 5, 0}}), "b");
  EXPECT_EQ(ChooseFailoverTarget({{"a", 1, 0, 5, 0}, {"b", 1, 0, 5, 0}}), "a");
  EXPECT_EQ(ChooseFailoverTarget({{"a", 0, 1 << 30, 5, 0}, {"b", 1, 4096, 5, 0}}), "b");
  EXPECT_EQ(ChooseFailoverTarget({{"a", 0, 0, 5, 1}, {"b", 1, 0, 5, 0}}), "b");
  EXPECT_EQ(ChooseFailoverTarget({{"a", 0, 0, 5, 0, /*cannot_read=*/true}, {"b", 1, 0, 5, 1}}),
            "b");
}

TEST(StorageStatus, ParsesValidInputAndRejectsMalformedInput) {
  const auto status = ParseStorageStatus(
      R"({"ok":true,"az":"az-a","volume_id":"v","epoch":3,"vdl":4096,"bytes":7,"groups":2,"copies":[)"
      R"({"id":1,"az":"az-a","path":"/p","state":"failed","reason":"gone","durable_lsn":5,"applied_lsn":4}]})");
  ASSERT_TRUE(status.ok()) << ToString(status.status());
  EXPECT_EQ(status->copies[0].durable_lsn, 5u);
  EXPECT_EQ(status->copies[0].reason, "gone");
  EXPECT_EQ(status->groups, 2u);
  // A daemon that stopped before a merge reports more groups, but its status is older.
  StorageStatus merged = *status;
  merged.groups = 1;
  merged.group_changes = 2;
  EXPECT_TRUE(IsNewer(merged, *status));
  EXPECT_FALSE(IsNewer(*status, merged));
  EXPECT_FALSE(ParseStorageStatus("{}").ok());
  EXPECT_FALSE(ParseStorageStatus("nonsense").ok());
  EXPECT_THAT(
      std::string(MessageOf(ParseStorageStatus(R"({"ok":false,"error":"starting"})").status())),
      HasSubstr("starting"));
}

}  // namespace
}  // namespace sixfold::control
