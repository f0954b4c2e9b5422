#include "core/control/cluster/failover/fast_failover.h"

#include <gtest/gtest.h>

#include <map>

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

/// An instance whose host reports only when the test says so, and which counts its promotions.
class ReportedInstance final : public Instance {
 public:
  explicit ReportedInstance(const InstanceConfig& config) : Instance(config) {
    Report(InstanceRole::kReader, 7);
  }
  void Report(InstanceRole role, uint64_t epoch) {
    page_.emplace();
    page_->role = role;
    page_->state = topology::InstanceState::kReady;
    page_->epoch = epoch;
    ++seen_ms_;
  }
  int promotions() const { return promotions_; }

  void Poll(uint64_t) override {}
  bool running() const override { return true; }
  bool unknown() const override { return false; }
  uint64_t pid() const override { return 1; }
  uint64_t start_time() const override { return 1; }
  uint64_t restarts() const override { return 0; }
  uint64_t seen_ms() const override { return seen_ms_; }
  Call SendRequest(std::string_view request, uint64_t, Call::Done) override {
    promotions_ += request.starts_with(R"({"cmd":"promote",)");
    return {};
  }
  void Kill() override {}
  void Terminate() override {}

 private:
  uint64_t seen_ms_ = 0;
  int promotions_ = 0;
};

/// Runs on host b of three. The writer is on host a, and the best reader on host b.
class FastFailoverTest : public ::testing::Test {
 protected:
  FastFailoverTest() {
    topology::Topology record{.epoch = Epoch(7), .revision = 3, .writer = "a"};
    for (const char* name : {"a", "b", "c"}) {
      config_.hosts.push_back({.name = name});
      config_.azs.push_back({.name = name, .host = name});
      config_.instances.push_back({.id = name, .az = name});
      instances_.push_back(std::make_unique<ReportedInstance>(config_.instances.back()));
      record.members.push_back({.id = name, .state = topology::MemberState::kUp});
    }
    config_.this_host = "b";
    store_.Put(record);
    instances_[0]->Report(InstanceRole::kWriter, 7);
  }

  /// Lets the daemon of `az` answer that the writer of `epoch` has been silent for `silent_ms`.
  void Answer(const std::string& az, uint64_t silent_ms, uint64_t epoch = 7) {
    answers_[az] = fmt::format(R"({{"epoch":{},"silent_ms":{}}})", epoch, silent_ms);
  }
  void PollFor(uint64_t duration_ms, uint64_t step_ms = 20, bool may_promote = true) {
    for (uint64_t ms = 0; ms < duration_ms; ms += step_ms) {
      clock_.AdvanceMillis(step_ms);
      failover_.Poll({instances_[0].get(), instances_[1].get(), instances_[2].get()}, may_promote);
    }
  }
  int promotions() const { return instances_[1]->promotions() + instances_[2]->promotions(); }

  PollClock clock_;
  ClusterConfig config_;
  LocalTopologyStore store_{{}, [](const topology::Topology&) {}};
  std::vector<std::unique_ptr<ReportedInstance>> instances_;
  std::map<std::string, std::string> answers_;
  FastFailover failover_{clock_, config_, store_,
                         [this](const AzConfig& az, const std::string&, uint64_t, Call::Done done) {
                           if (answers_.contains(az.name)) done(answers_[az.name]);
                           return Call();
                         }};
};

TEST_F(FastFailoverTest, PromotesOnceWhenTwoAzsConfirmTheSilence) {
  Answer("b", 400);
  Answer("c", 400);
  PollFor(280);
  EXPECT_EQ(promotions(), 0);
  PollFor(2'000);
  EXPECT_EQ(instances_[1]->promotions(), 1);
  EXPECT_EQ(instances_[2]->promotions(), 0);
}

TEST_F(FastFailoverTest, KeepsAWriterThatAnotherAzHears) {
  Answer("b", 400);
  Answer("c", 40);
  PollFor(2'000);
  EXPECT_EQ(promotions(), 0);
}

TEST_F(FastFailoverTest, DoesNotCompeteWithANewerEpoch) {
  Answer("b", 400, 8);
  Answer("c", 400, 8);
  PollFor(2'000);
  EXPECT_EQ(promotions(), 0);
}

TEST_F(FastFailoverTest, DoesNotCountItsOwnStallAsSilence) {
  Answer("b", 5'000);
  Answer("c", 5'000);
  PollFor(20);
  PollFor(5'000, 5'000);
  PollFor(100);
  EXPECT_EQ(promotions(), 0);
}

TEST_F(FastFailoverTest, LetsTheHostOfTheBestReaderGoFirst) {
  config_.this_host = "c";
  Answer("b", 400);
  Answer("c", 400);
  PollFor(580);
  EXPECT_EQ(promotions(), 0);
  PollFor(200);
  EXPECT_EQ(instances_[2]->promotions(), 1);
}

TEST_F(FastFailoverTest, FollowsANewWriterEvenIfItMayNotPromote) {
  Answer("b", 400);
  Answer("c", 400);
  PollFor(1'000, 20, /*may_promote=*/false);
  EXPECT_EQ(promotions(), 0);
  instances_[2]->Report(InstanceRole::kWriter, 8);
  PollFor(20, 20, /*may_promote=*/false);
  EXPECT_EQ(store_.record().writer, "c");
  EXPECT_EQ(store_.record().epoch, Epoch(8));
  EXPECT_EQ(store_.record().Find("a")->state, topology::MemberState::kDown);
}

}  // namespace
}  // namespace sixfold::control
