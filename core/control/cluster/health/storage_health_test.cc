#include "core/control/cluster/health/storage_health.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sixfold::control {
namespace {

class StorageHealthTest : public testing::Test {
 protected:
  static ClusterConfig ThreeAzs() {
    ClusterConfig config;
    for (const char* const name : {"az-a", "az-b", "az-c"}) config.azs.emplace_back().name = name;
    return config;
  }

  StorageHealthTest() {
    for (uint64_t id = 1; id <= 6; ++id) {
      CopyStatus& copy = azs_[(id - 1) / 2].copies.emplace_back();
      copy.id = id;
      copy.state = "ok";
    }
    Observe();
  }

  CopyStatus& Copy(uint64_t id) { return azs_[(id - 1) / 2].copies[(id - 1) % 2]; }
  /// Lets one second pass and delivers the status of every AZ.
  void Observe() {
    now_ms_ += 1000;
    for (size_t i = 0; i < 3; ++i) health_.Observe(i, azs_[i], now_ms_);
  }
  Health Report() const {
    Health health;
    health_.Report(&health);
    return health;
  }
  std::vector<std::string> Reasons() const {
    std::vector<std::string> texts;
    for (const HealthReason& reason : Report().reasons) texts.push_back(reason.text);
    return texts;
  }

  const ClusterConfig config_ = ThreeAzs();
  StorageHealth health_{config_};
  StorageStatus azs_[3];
  uint64_t now_ms_ = 0;
};

TEST_F(StorageHealthTest, ANewCopyIsHealthyOnlyWhenAllAzsHaveCompletedItsAdmission) {
  Copy(6).id = 7;
  for (StorageStatus& az : azs_)
    az.membership = {.members = {1, 2, 3, 4, 5, 6}, .next = {1, 2, 3, 4, 5, 7}};
  for (StorageStatus& az : azs_) {
    Observe();
    EXPECT_THAT(Reasons(), testing::ElementsAre("copy 7 in az-c is being admitted to the volume"));
    az.membership = {.members = {1, 2, 3, 4, 5, 7}};
  }
  Observe();
  EXPECT_THAT(Reasons(), testing::IsEmpty());
}

TEST_F(StorageHealthTest, EachFaultTakesACopyOutOfTheQuorum) {
  Copy(1).state = Copy(2).state = "detached";
  const CopyStatus healthy = Copy(3);
  const std::pair<void (*)(CopyStatus&), const char*> faults[] = {
      {[](CopyStatus& copy) { copy.state = "rebuilding"; }, "is rebuilding"},
      {[](CopyStatus& copy) { copy.state = "failed"; }, "has failed"},
      {[](CopyStatus& copy) { copy.member = false; }, "is not a member of the volume"},
      {[](CopyStatus& copy) { copy.log_full = true; }, "is out of log space"}};
  for (const auto& [inject, text] : faults) {
    Copy(3) = healthy;
    Observe();
    EXPECT_TRUE(health_.HasWriteQuorum());
    inject(Copy(3));
    Observe();
    EXPECT_FALSE(health_.HasWriteQuorum()) << text;
    EXPECT_THAT(Reasons(), testing::Contains(std::string("copy 3 in az-b ") + text));
  }
}

TEST_F(StorageHealthTest, CopiesThatAreAlwaysSlightlyBehindAreHealthy) {
  for (uint64_t second = 1; second <= 100; ++second) {
    for (StorageStatus& az : azs_) {
      az.vdl = (second + 3) * 1000;
      az.apply_lag_ms = az.apply_stalled_ms = az.backpressure_ms = 3000;
      for (CopyStatus& copy : az.copies) {
        copy.state = "behind";
        copy.durable_lsn = second * 1000;
      }
    }
    Observe();
    ASSERT_THAT(Reasons(), testing::IsEmpty());
  }
}

TEST_F(StorageHealthTest, ReportsALaggingCopyWhoseDaemonHasAStaleVdl) {
  azs_[0].vdl = azs_[1].vdl = 500;
  for (uint64_t id = 1; id <= 4; ++id) Copy(id).durable_lsn = 500;
  for (int second = 0; second <= 10; ++second) Observe();
  EXPECT_THAT(Reasons(), testing::ElementsAre(testing::StartsWith("copy 5 in az-c is behind"),
                                              testing::StartsWith("copy 6 in az-c is behind")));
}

TEST_F(StorageHealthTest, AFullRecentLayerTakesOutBothCopies) {
  azs_[0].backpressure_ms = azs_[1].backpressure_ms = config_.settings.quorum_loss_timeout_ms;
  Observe();
  EXPECT_FALSE(health_.HasWriteQuorum());
}

TEST_F(StorageHealthTest, OneMissedStatusRequestIsTolerated) {
  health_.Observe(0, DeadlineExceeded("no answer"), now_ms_ + 2000);
  EXPECT_THAT(Reasons(), testing::IsEmpty());
  health_.Observe(0, DeadlineExceeded("no answer"), now_ms_ + 5000);
  health_.Observe(1, Unavailable("connection refused"), now_ms_);
  EXPECT_EQ(Report().missing.size(), 2u);
  EXPECT_FALSE(health_.HasWriteQuorum());
}

TEST_F(StorageHealthTest, OnOneHostAnyAzThatAppliesIsEnough) {
  const InstanceConfig instance{"db-1", "az-a"};
  for (StorageStatus& az : azs_) {
    EXPECT_TRUE(health_.CanRead(instance));
    EXPECT_FALSE(health_.IsCutOff(instance));
    az.apply_error = "no space left";
    az.apply_stalled_ms = 1000;
    Observe();
  }
  EXPECT_FALSE(health_.CanRead(instance));
  EXPECT_TRUE(health_.IsCutOff(instance));
  EXPECT_THAT(Reasons(), testing::Contains("AZ az-a cannot apply the log: no space left"));
}

TEST_F(StorageHealthTest, CopyErrorDegradesTheClusterButWarningDoesNot) {
  azs_[1].warnings = {"the recent layer is on disk"};
  Observe();
  EXPECT_FALSE(Report().degraded());
  EXPECT_THAT(Report().warnings, testing::ElementsAre("az-b: the recent layer is on disk"));
  Copy(1).reason = "the disk is full";
  Observe();
  EXPECT_THAT(Reasons(), testing::ElementsAre("copy 1 in az-a has a problem: the disk is full"));
}

TEST_F(StorageHealthTest, ThreeCopiesAreAQuorumOnlyAfterTheOthersWereDeclaredLost) {
  for (StorageStatus& az : azs_) az.membership.version = 1;
  Copy(4).state = Copy(5).state = Copy(6).state = "failed";
  Observe();
  EXPECT_FALSE(health_.HasWriteQuorum());
  azs_[1].membership.write_quorum = 3;
  Observe();
  EXPECT_TRUE(health_.HasWriteQuorum());
  EXPECT_FALSE(health_.BeginDetach(0, 1).ok());
  azs_[0].membership.version = 4;  // A fourth member was admitted.
  Observe();
  EXPECT_FALSE(health_.HasWriteQuorum());
}

TEST_F(StorageHealthTest, ConcurrentDetachesCannotBreakTheQuorumTogether) {
  Copy(1).state = "failed";
  Observe();
  EXPECT_TRUE(health_.BeginDetach(1, 3).ok());
  EXPECT_EQ(health_.BeginDetach(2, 5).code(), StatusCode::kFailedPrecondition);
  EXPECT_TRUE(health_.BeginDetach(0, 1).ok());  // A failed copy does not count anyway.
  health_.EndDetach(1, 3);
  EXPECT_TRUE(health_.BeginDetach(2, 5).ok());
}

}  // namespace
}  // namespace sixfold::control
