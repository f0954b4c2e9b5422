#include "core/control/cluster/failover/writer_watchdog.h"

#include <gtest/gtest.h>

#include <set>

namespace sixfold::control {
namespace {

using topology::InstanceRole;

class PollClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ms_ * 1'000'000; }
  int64_t WallMicros() const override { return 0; }
  void AdvanceMillis(uint64_t ms) { now_ms_ += ms; }

 private:
  uint64_t now_ms_ = 1'000;
};

/// An instance whose host reports only when the test says so, and which records its promotions.
class ReportedInstance final : public Instance {
 public:
  using Instance::Instance;
  void Report(InstanceRole role, uint64_t epoch, uint64_t now_ms) {
    page_ = {.role = role, .state = topology::InstanceState::kReady, .epoch = epoch};
    seen_ms_ = now_ms;
  }

  void Poll(uint64_t) override {}
  bool running() const override { return true; }
  bool unknown() const override { return false; }
  uint64_t pid() const override { return 1; }
  uint64_t start_time() const override { return 1; }
  uint64_t restarts() const override { return 0; }
  uint64_t seen_ms() const override { return seen_ms_; }
  Call SendRequest(std::string_view request, uint64_t, Call::Done) override {
    promotion = ReceivedCommand(std::string(request)).As<messages::PromoteCommand>();
    return {};
  }
  void Kill() override {}
  void Terminate() override {}

  std::optional<messages::PromoteCommand> promotion;

 private:
  uint64_t seen_ms_ = 0;
};

/// Runs on host b of three. The writer is on host a, and the best reader on host b.
class WriterWatchdogTest : public ::testing::Test {
 protected:
  enum class Writer { kCommits, kStalls, kIsSilent };
  static constexpr uint64_t kNever = 60'000;

  WriterWatchdogTest() {
    store_.Put({.epoch = Epoch(epoch_), .writer = "a"});
    for (size_t az = 0; az < 3; ++az) storage_.Observe(az, StorageStatus(), 0);
    Poll(Writer::kCommits);
  }

  static ClusterConfig ThreeHosts() {
    ClusterConfig config;
    for (const char* name : {"a", "b", "c"}) {
      config.hosts.push_back({.name = name});
      config.azs.push_back({.name = name, .host = name});
      config.instances.push_back({.id = name, .az = name});
    }
    config.this_host = "b";
    return config;
  }

  void Poll(Writer writer, uint64_t step_ms = 20) {
    clock_.AdvanceMillis(step_ms);
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (writer != Writer::kIsSilent) a_.Report(InstanceRole::kWriter, epoch_, now_ms);
    if (writer == Writer::kCommits) confirmed_ms_ = now_ms;
    for (ReportedInstance* reader : {&b_, &c_})
      reader->Report(InstanceRole::kReader, epoch_, now_ms);
    watchdog_.Poll({&a_, &b_, &c_}, confirmed_ms_, may_promote_);
  }

  uint64_t MillisUntilProposal(Writer writer) {
    b_.promotion = c_.promotion = std::nullopt;
    uint64_t ms = 0;
    for (; ms < kNever && !b_.promotion && !c_.promotion; ms += 20) Poll(writer);
    return ms;
  }

  PollClock clock_;
  ClusterConfig config_ = ThreeHosts();
  LocalTopologyStore store_{{}, [](const topology::Topology&) {}};
  StorageHealth storage_{config_};
  ReportedInstance a_{config_.instances[0]}, b_{config_.instances[1]}, c_{config_.instances[2]};
  uint64_t epoch_ = 7;
  uint64_t confirmed_ms_ = 0;
  bool may_promote_ = true;
  std::set<std::string> blocked_;  // For example, "ca" if host c does not reach instance a.
  WriterWatchdog watchdog_{clock_, config_, store_, storage_,
                           [this](const std::string& host, const Instance& instance) {
                             return !blocked_.contains(host + instance.id());
                           }};
};

TEST_F(WriterWatchdogTest, ProposesToReplaceASilentWriter) {
  ASSERT_EQ(MillisUntilProposal(Writer::kIsSilent), 300u);
  EXPECT_EQ(b_.promotion.value().suspect_epoch, 7u);
  EXPECT_EQ(b_.promotion.value().silence_ms, 300u);
}

TEST_F(WriterWatchdogTest, LetsTheHostOfTheBestReaderGoFirst) {
  config_.this_host = "c";
  EXPECT_EQ(MillisUntilProposal(Writer::kIsSilent), 600u);
  EXPECT_TRUE(c_.promotion);
  Poll(Writer::kCommits);
  EXPECT_EQ(MillisUntilProposal(Writer::kStalls), 4'000u);
}

TEST_F(WriterWatchdogTest, DoesNotCountItsOwnStall) {
  Poll(Writer::kIsSilent, 50'000);
  EXPECT_EQ(MillisUntilProposal(Writer::kIsSilent), 200u);
}

TEST_F(WriterWatchdogTest, RespectsThePolicy) {
  may_promote_ = false;
  EXPECT_EQ(MillisUntilProposal(Writer::kIsSilent), kNever);
}

TEST_F(WriterWatchdogTest, BacksOffUntilAFailoverHelps) {
  for (const uint64_t timeout_ms : {3'000u, 6'000u, 12'000u, 24'000u, 24'000u}) {
    EXPECT_EQ(MillisUntilProposal(Writer::kStalls), timeout_ms);
    ++epoch_;
  }
  EXPECT_EQ(MillisUntilProposal(Writer::kCommits), kNever);
  EXPECT_EQ(MillisUntilProposal(Writer::kStalls), 3'000u);
}

TEST_F(WriterWatchdogTest, MovesAWorkingWriterOnlyToWhereMoreHostsReachIt) {
  blocked_ = {"ca", "ab"};
  EXPECT_EQ(MillisUntilProposal(Writer::kCommits), kNever);
  blocked_ = {"ca"};
  EXPECT_EQ(MillisUntilProposal(Writer::kCommits), 3'000u);
}

}  // namespace
}  // namespace sixfold::control
