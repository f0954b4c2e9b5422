#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"
#include "core/control/monitoring/metering/instance_counters.h"
#include "core/control/monitoring/metering/metric_history.h"
#include "core/control/monitoring/metering/usage_ledger.h"

namespace sixfold::control {
namespace {

class MeteringStoreTest : public testing::Test {
 protected:
  static constexpr int64_t kStart = 20'000 * kDaySeconds;

  size_t StoredRows() const {
    size_t rows = 0;
    EXPECT_TRUE(store_->Scan("a", [&](auto, auto) { return ++rows != 0; }).ok());
    return rows;
  }

  const TemporaryDirectory directory_{"metering"};
  const std::unique_ptr<KeyStore> store_ = *KeyStore::Open(directory_.path(), "test", 64 << 20);
};

class UsageLedgerTest : public MeteringStoreTest {
 protected:
  /// Discards the ledger without flushing it, as a crash does.
  void Restart() {
    ledger_.emplace(*store_);
    ASSERT_TRUE(ledger_->Load().ok());
  }
  void Record(double acu, int64_t until_s) {
    ledger_->Record("shop", {{"acu", acu, kStart}}, {.until_s = kStart + until_s});
  }
  double Total(int64_t from_s, int64_t to_s) {
    EXPECT_TRUE(ledger_->Flush().ok());
    return ledger_->Totals("shop", kStart + from_s, kStart + to_s).value()["acu"];
  }

  std::optional<UsageLedger> ledger_{std::in_place, *store_};
};

TEST_F(UsageLedgerTest, IsExactToTheSecondAcrossHours) {
  Record(0.5, 3'599);
  Record(4, 3'602);
  Record(1, 3'610);
  EXPECT_EQ(Total(0, 10'000), 3'599 * 0.5 + 12 + 8);
  EXPECT_EQ(Total(3'598, 3'600), 4.5);
  EXPECT_EQ(Total(3'601, 3'603), 5);
  EXPECT_EQ(Total(3'610, 3'700), 0);
  EXPECT_TRUE(ledger_->Totals("sho", 0, 2 * kStart)->empty());
}

TEST_F(UsageLedgerTest, CountsEachSecondOnceAcrossACrash) {
  Record(2, 100);
  EXPECT_EQ(Total(0, 1'000), 200);
  Record(2, 150);
  Restart();
  EXPECT_EQ(ledger_->cursors().at("shop").until_s, kStart + 100);
  Record(2, 200);
  Record(2, 200);
  EXPECT_EQ(Total(0, 1'000), 400);
}

TEST_F(UsageLedgerTest, RetainsOldUsageByTheHourAndThenDeletesIt) {
  Record(8, 900);
  Record(0, 3'600);
  Record(1, 7'200);
  ASSERT_TRUE(ledger_->Flush().ok());
  ASSERT_TRUE(ledger_->Expire(kStart + 6 * kDaySeconds).ok());
  EXPECT_EQ(Total(0, 900), 7'200);
  for (int repeat = 0; repeat < 2; ++repeat) {
    ASSERT_TRUE(ledger_->Expire(kStart + 8 * kDaySeconds).ok());
    EXPECT_EQ(Total(0, 7'200), 10'800);
    EXPECT_EQ(Total(0, 900), 1'800);
  }
  ASSERT_TRUE(ledger_->Expire(kStart + 456 * kDaySeconds).ok());
  EXPECT_EQ(StoredRows(), 0u);
  EXPECT_TRUE(ledger_->cursors().empty());
}

class MetricHistoryTest : public MeteringStoreTest {
 protected:
  static constexpr Metric kGauge = MetricNamed("DatabaseConnections");

  /// Returns the count, sum, minimum and maximum of each step, by its offset from kStart.
  std::map<int64_t, std::array<double, 4>> Steps(HistoryQuery query, Metric metric = kGauge) const {
    query.cluster = "shop";
    query.metrics = {metric};
    query.from_s = kStart;
    query.to_s = kStart + kDaySeconds;
    HistorySeries series = history_.Query(query).value();
    std::map<int64_t, std::array<double, 4>> steps;
    for (const auto& [start_s, step] : series[{metric, ""}])
      steps[start_s - kStart] = {static_cast<double>(step.count), step.sum, step.minimum,
                                 step.maximum};
    return steps;
  }

  const MetricSource writer_{"shop", "db-1", "writer"}, reader_{"shop", "db-2", "reader"};
  MetricHistory history_{*store_, /*max_rows=*/10};
};

TEST_F(MetricHistoryTest, EachInstanceContributesOneValuePerMinute) {
  using Expected = std::map<int64_t, std::array<double, 4>>;
  history_.Add(writer_, kStart, {kGauge, 2});
  history_.Add(writer_, kStart + 59, {kGauge, 6});
  history_.Add(reader_, kStart + 30, {kGauge, 10});
  history_.Add(writer_, kStart + 60, {kGauge, 1});
  history_.Add({"shop-2", "db-1", "writer"}, kStart, {kGauge, 100});
  for (const int64_t flushed_s : {0, 60, 120}) {
    ASSERT_TRUE(history_.Flush(kStart + flushed_s).ok());
    EXPECT_EQ(Steps({}), (Expected{{0, {2, 14, 2, 10}}, {60, {1, 1, 1, 1}}}));
    EXPECT_EQ(Steps({.role = "reader"}), (Expected{{0, {1, 10, 10, 10}}}));
    EXPECT_EQ(Steps({.instance = "db-1", .step_s = 300}), (Expected{{0, {2, 5, 1, 6}}}));
    EXPECT_EQ(Steps({.step_s = 3'600}), (Expected{{0, {3, 15, 1, 10}}}));
  }
}

TEST_F(MetricHistoryTest, SumsAmountsAndWeightsLatencies) {
  for (const auto& [value, weight] : {std::pair(1.0, 9.0), {11.0, 1.0}}) {
    history_.Add(writer_, kStart, {MetricNamed("CommitLatency"), value, weight});
    history_.Add(writer_, kStart, {MetricNamed("ConnectionAttempts"), value, weight});
  }
  EXPECT_EQ(Steps({}, MetricNamed("CommitLatency"))[0][1], 2);
  EXPECT_EQ(Steps({}, MetricNamed("ConnectionAttempts"))[0][1], 12);
}

TEST_F(MetricHistoryTest, AMinuteIsNotWrittenAgainAfterARestart) {
  for (const double value : {3, 5}) {
    history_.Add(writer_, kStart, {kGauge, value});
    ASSERT_TRUE(history_.Flush(INT64_MAX).ok());
  }
  EXPECT_THAT(Steps({.step_s = 3'600})[0], testing::ElementsAre(1, 3, 3, 3));
}

TEST_F(MetricHistoryTest, StaysWithinItsRowLimitAndItsRetention) {
  for (int64_t minute = 0; minute < 12; ++minute)
    for (const MetricSource& source : {writer_, reader_})
      history_.Add(source, kStart + minute * 60, {kGauge, 1});
  ASSERT_TRUE(history_.Flush(INT64_MAX).ok());
  ASSERT_TRUE(history_.Expire(kStart + 12 * 60).ok());
  EXPECT_EQ(Steps({}).size(), 5u);
  EXPECT_EQ(Steps({.step_s = 3'600})[0][0], 24);
  ASSERT_TRUE(history_.Expire(kStart + 456 * kDaySeconds).ok());
  EXPECT_EQ(StoredRows(), 0u);
}

TEST(InstanceCounters, DerivesRatesFromTwoReplies) {
  InstanceCounters counters;
  const auto add = [&counters](int scale, uint64_t at_ms) {
    const std::string reply = fmt::format(
        R"({{"queries":{0}00,"cpu_us":{0}000000,"max_cpus":2,"active_transactions":7,"statements":)"
        R"({{"select":{{"count":0,"seconds":0}},"commit":{{"count":{0}0,"seconds":{0}}}}}}})",
        scale);
    std::map<Metric, double> values;
    for (const MetricSample& sample : counters.Add(reply, at_ms).samples)
      values[sample.metric] = sample.value;
    return values;
  };
  EXPECT_THAT(add(1, 1'000),
              testing::ElementsAre(testing::Pair(MetricNamed("ActiveTransactions"), 7)));
  EXPECT_TRUE(counters.Add("nonsense", 2'000).samples.empty());
  const auto values = add(3, 5'000);
  EXPECT_EQ(values.at(MetricNamed("Queries")), 50);
  EXPECT_EQ(values.at(MetricNamed("CPUUtilization")), 25);
  EXPECT_EQ(values.at(MetricNamed("CommitThroughput")), 5);
  EXPECT_EQ(values.at(MetricNamed("CommitLatency")), 100);
  EXPECT_FALSE(values.contains(MetricNamed("Deadlocks")));
}

}  // namespace
}  // namespace sixfold::control
