// Tests Election with instances whose requests the tests answer by hand.
#include "core/control/cluster/failover/election.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/cluster/messages/instance_commands.h"
#include "core/control/cluster/health/storage_health.h"

namespace sixfold::control {
namespace {

class ManualInstance final : public Instance {
 public:
  ManualInstance(const std::string& id, topology::InstanceRole role)
      : Instance({id, "az-a", 0, 1}) {
    page_.emplace();
    page_->role = role;
    page_->state = topology::InstanceState::kReady;
    page_->epoch = 1;
  }
  bool has_request() const { return done_ != nullptr; }
  void Answer(StatusOr<std::string> reply) {
    ASSERT_TRUE(has_request());
    std::exchange(done_, nullptr)(std::move(reply));
  }

  void Poll(uint64_t /*now_ms*/) override {}
  bool running() const override { return true; }
  bool unknown() const override { return false; }
  uint64_t pid() const override { return 1; }
  uint64_t start_time() const override { return 1; }
  uint64_t restarts() const override { return 0; }
  uint64_t seen_ms() const override { return 1; }
  Call SendRequest(std::string_view /*request*/, uint64_t /*timeout_ms*/,
                   Call::Done done) override {
    done_ = std::move(done);
    return {};
  }
  void Kill() override {}
  void Terminate() override {}

 private:
  Call::Done done_;
};

TEST(ElectionTest, SlowPromotionContinuesAfterThePlannedFailoverHasReturned) {
  EventLoop loop;
  const SystemClock clock;
  ClusterConfig config;
  config.azs.push_back({.name = "az-a"});
  LocalTopologyStore store{{.epoch = Epoch(1), .writer = "db-1"}, [](const auto&) {}};
  ManualInstance writer("db-1", topology::InstanceRole::kWriter);
  ManualInstance reader("db-2", topology::InstanceRole::kReader);
  const StorageHealth storage(config);
  Election election(loop, clock, config, store, storage, {&writer, &reader});
  election.Begin();

  Status outcome;
  election.Failover("db-2", /*drain_timeout_ms=*/0,
                    [&](const Status& status) { outcome = status; });
  writer.Answer(std::string(R"({"ok":true})"));  // It has been drained.
  writer.Answer(std::string(R"({"ok":true})"));  // It has been demoted.
  reader.Answer(DeadlineExceeded("no reply"));
  EXPECT_EQ(outcome.code(), StatusCode::kUnavailable);
  ASSERT_THAT(std::string(MessageOf(outcome)),
              testing::HasSubstr("It continues; see `sixfoldctl status`"));

  const uint64_t deadline_ms = clock.MonotonicMillis() + 10'000;
  const auto wake_up = loop.Every(10'000, [] {});
  while (!reader.has_request() && clock.MonotonicMillis() < deadline_ms) loop.RunOnce();
  reader.Answer(EncodeSuccess(messages::PromoteResult{2}));
  EXPECT_EQ(election.topology().writer, "db-2");
}

}  // namespace
}  // namespace sixfold::control
