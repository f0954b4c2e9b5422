#include "core/control/cluster/backup/backup_status.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/view/feature_metrics.h"

namespace sixfold::control {
namespace {

constexpr int64_t kTestSecondUs = 1'000'000;

BackupStatus RestorableBackup() {
  return {{.url = "s3://b/p", .intervals = {{1'000'000, 2'000'000}, {5'000'000, 7'500'000}}}};
}

TEST(BackupStatus, SurvivesEncoding) {
  BackupStatus status = RestorableBackup();
  status.host = "host-b";
  status.gap_us = 3;
  status.shortened = status.lagging = true;
  status.verification = {"s3://b/p", 9, "object x is damaged", 4, 5};
  const std::string text = EncodeStruct(status);
  const auto parsed = ParseStruct<BackupStatus>(text, "the status");
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(EncodeStruct(*parsed), text);
  EXPECT_EQ(parsed->earliest_restorable_us(), 1'000'000);
  EXPECT_EQ(parsed->latest_restorable_us(), 7'500'000);
  EXPECT_THAT(parsed->Warnings(),
              testing::ElementsAre(testing::Key("lag"), testing::Key("gap"), testing::Key("window"),
                                   testing::Key("verification")));
}

TEST(BackupStatus, ATimeInTheFutureWarnsAndDoesNotHideTheLag) {
  BackupStatus status{{.url = "s3://b/p", .intervals = {{1, 1000 * kTestSecondUs}}}};
  status.host = "host-a";
  status.confirmed_us = 100 * kTestSecondUs;
  status.MeasureLag(400 * kTestSecondUs);
  EXPECT_EQ(status.lag_us, 300 * kTestSecondUs);
  EXPECT_THAT(status.Warnings(), testing::ElementsAre(testing::Key("clock")));
  status.MeasureLag(1002 * kTestSecondUs);
  EXPECT_EQ(status.lag_us, 2 * kTestSecondUs);
  EXPECT_THAT(status.Warnings(), testing::IsEmpty());
}

TEST(BackupStatus, AWrongClockIsNotReportedAsLag) {
  for (const auto member : {&BackupStatus::repeats_us, &BackupStatus::skew_us}) {
    BackupStatus status = RestorableBackup();
    status.host = "host-a";
    status.*member = 600 * kTestSecondUs;
    status.confirmed_us = 399 * kTestSecondUs;
    status.MeasureLag(400 * kTestSecondUs);
    EXPECT_EQ(status.lag_us, kTestSecondUs);
    EXPECT_THAT(status.Warnings(), testing::ElementsAre(testing::Key("clock")));
  }
}

TEST(BackupStatus, RejectsMalformedText) {
  for (const char* text :
       {"", "[]", "{}", R"({"url":1,"intervals":[]})", R"({"url":"","intervals":[{}]})",
        R"({"url":"","intervals":[],"pid":""})"})
    EXPECT_TRUE(absl::IsDataLoss(ParseStruct<BackupStatus>(text, "the status").status())) << text;
}

TEST(BackupStatus, MetricsOmitUnknownTimes) {
  MetricsText starting("c"), running("c");
  AddMetrics(BackupStatus{{.url = "s3://b/p"}}, &starting);
  AddMetrics(RestorableBackup(), &running);
  EXPECT_THAT(starting.text(), testing::HasSubstr("sixfold_backup_restorable{cluster=\"c\"} 0\n"));
  EXPECT_THAT(starting.text(), testing::Not(testing::HasSubstr("_seconds{")));
  EXPECT_THAT(running.text(),
              testing::HasSubstr("latest_restorable_timestamp_seconds{cluster=\"c\"} 7.5\n"));
}

TEST(BackupSchedule, VerifiesAtOnceAndThenAtTheInterval) {
  constexpr int64_t kNowUs = 1'000'000 * kTestSecondUs;
  BackupStatus status = RestorableBackup();
  EXPECT_FALSE(IsVerificationDue(status, 0, kNowUs));
  status.verify_interval_s = 86'400;
  EXPECT_TRUE(IsVerificationDue(status, 0, kNowUs));
  EXPECT_FALSE(IsVerificationDue(status, kNowUs - 1, kNowUs)) << "after a cancellation";
  status.verification = {.finished_us = kNowUs};
  EXPECT_FALSE(IsVerificationDue(status, 0, kNowUs + 86'399 * kTestSecondUs));
  EXPECT_TRUE(IsVerificationDue(status, 0, kNowUs + 86'400 * kTestSecondUs));
  status.verification->error = "timeout";
  EXPECT_TRUE(IsVerificationDue(status, 0, kNowUs + 3'600 * kTestSecondUs));
  status.error = "unreachable";
  EXPECT_FALSE(IsVerificationDue(status, 0, kNowUs + 86'400 * kTestSecondUs));
}

}  // namespace
}  // namespace sixfold::control
