// Tests Reboots with fake instances. The tests complete each failover by hand.
#include "core/control/cluster/failover/reboots.h"

#include <gtest/gtest.h>

#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/health/storage_health.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {
namespace {

using topology::InstanceRole;
using topology::InstanceState;

class FakeInstance final : public Instance {
 public:
  explicit FakeInstance(const std::string& id) : Instance({id, "az-a", 0, 1}) {
    Start(InstanceRole::kReader);
  }
  /// Simulates a new process that is ready immediately.
  void Start(InstanceRole role) {
    ++pid_;
    page_.emplace();
    page_->role = role;
    page_->state = InstanceState::kReady;
    page_->epoch = 1;
  }

  void Poll(uint64_t /*now_ms*/) override {}
  bool running() const override { return true; }
  bool unknown() const override { return false; }
  uint64_t pid() const override { return pid_; }
  uint64_t start_time() const override { return 1; }
  uint64_t restarts() const override { return 0; }
  uint64_t seen_ms() const override { return 1; }
  Call SendRequest(std::string_view /*request*/, uint64_t /*timeout_ms*/,
                   Call::Done /*done*/) override {
    return {};  // The fake has nothing to drain, so it returns a call that is already inactive.
  }
  void Kill() override { Start(InstanceRole::kReader); }
  void Terminate() override { Start(InstanceRole::kReader); }

 private:
  uint64_t pid_ = 0;
};

class RebootsTest : public testing::Test {
 protected:
  RebootsTest() {
    config_.azs.push_back({.name = "az-a"});
    writer_.Start(InstanceRole::kWriter);
    election_.Begin();
  }
  void Reboot(FakeInstance& instance) {
    reboots_.Add(instance, /*drain_timeout_ms=*/0,
                 [this](const Status& status) { ended_ = status; });
    reboots_.Poll(++now_ms_);
  }

  uint64_t now_ms_ = 1;
  EventLoop loop_;
  SystemClock clock_;
  ClusterConfig config_;
  LocalTopologyStore store_{{.epoch = Epoch(1), .writer = "db-1"}, [](const auto&) {}};
  FakeInstance writer_{"db-1"}, reader_{"db-2"};
  StorageHealth storage_{config_};
  Election election_{loop_, clock_, config_, store_, storage_, {&writer_, &reader_}};
  Call::Done failover_;
  Reboots reboots_{election_, [this](uint64_t, const Call::Done& answer) { failover_ = answer; }};
  std::optional<Status> ended_;
};

TEST_F(RebootsTest, RestartsAReader) {
  const uint64_t old_pid = reader_.pid();
  Reboot(reader_);
  reboots_.Poll(++now_ms_);
  EXPECT_EQ(reader_.pid(), old_pid + 1);
  reboots_.Poll(++now_ms_);
  ASSERT_TRUE(ended_);
  EXPECT_TRUE(ended_->ok()) << ToString(*ended_);
  EXPECT_FALSE(failover_);
}

TEST_F(RebootsTest, WriterRebootFinishesAfterTheFailover) {
  Reboot(writer_);
  ASSERT_TRUE(failover_);
  writer_.Start(InstanceRole::kReader);  // The old writer restarts before the failover ends.
  reboots_.Poll(++now_ms_);
  EXPECT_FALSE(ended_);
  failover_(std::string("{}"));
  reboots_.Poll(++now_ms_);
  ASSERT_TRUE(ended_);
  EXPECT_TRUE(ended_->ok()) << ToString(*ended_);
}

TEST_F(RebootsTest, WriterKeepsRunningIfTheFailoverFails) {
  const uint64_t old_pid = writer_.pid();
  Reboot(writer_);
  ASSERT_TRUE(failover_);
  failover_(Unavailable("another failover is in progress"));
  ASSERT_TRUE(ended_);
  EXPECT_EQ(ended_->code(), StatusCode::kUnavailable);
  EXPECT_EQ(writer_.pid(), old_pid);
}

}  // namespace
}  // namespace sixfold::control
