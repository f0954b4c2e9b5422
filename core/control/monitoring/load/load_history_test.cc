#include "core/control/monitoring/load/load_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold::control {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

constexpr int64_t kStart = 29'000'000ll * 60;  // A whole minute.

/// Returns an instance's reply for one second in which `sessions` sessions ran `statement`.
std::string LoadReply(int64_t at_s, const std::string& user, const std::string& statement,
                      int sessions) {
  return fmt::format(R"({{"ok":true,"now":{},"texts":["CPU","{}","{}","host","shop"],)"
                     R"("seconds":[{{"at":{},"load":[[0,1,2,3,4,{}]]}}]}})",
                     at_s + 1, statement, user, at_s, sessions);
}

LoadQuery HourQuery(int64_t from_s, LoadDimension by) {
  LoadQuery query;
  query.instance = "db-1";
  query.from_s = from_s;
  query.to_s = from_s + 3600;
  query.step_s = 1800;
  query.by = by;
  return query;
}

TEST(LoadHistory, AggregatesByStep) {
  const TemporaryDirectory directory("load");
  auto history = std::move(*LoadHistory::Open(directory / "load"));
  for (int i = 0; i < 90; ++i) {
    const auto next = history->Add("db-1", LoadReply(kStart + i, "ann", "SELECT ?", 2));
    ASSERT_TRUE(next.ok()) << ToString(next.status());
    EXPECT_EQ(*next, kStart + i);
  }
  ASSERT_TRUE(history->Add("db-1", LoadReply(kStart + 1800, "bob", "COMMIT", 60)).ok());
  ASSERT_TRUE(history->Add("db-2", LoadReply(kStart, "eve", "SELECT ?", 9)).ok());

  const auto by_user = history->Query(HourQuery(kStart, LoadDimension::kUser));
  ASSERT_TRUE(by_user.ok()) << ToString(by_user.status());
  ASSERT_THAT(*by_user, SizeIs(2));
  EXPECT_EQ((*by_user)[0].name, "ann");
  EXPECT_THAT((*by_user)[0].values, ElementsAre(0.1, 0.0));
  EXPECT_DOUBLE_EQ((*by_user)[0].average, 0.05);
  EXPECT_EQ((*by_user)[1].name, "bob");
  const auto by_wait = history->Query(HourQuery(kStart, LoadDimension::kWait));
  ASSERT_THAT(*by_wait, SizeIs(1));
  EXPECT_EQ((*by_wait)[0].name, "CPU");

  LoadQuery of_bob = HourQuery(kStart, LoadDimension::kStatement);
  of_bob.filters[static_cast<size_t>(LoadDimension::kUser)] = "bob";
  const auto his_statements = history->Query(of_bob);
  ASSERT_THAT(*his_statements, SizeIs(1));
  EXPECT_EQ((*his_statements)[0].name, "COMMIT");
  of_bob.filters[static_cast<size_t>(LoadDimension::kWait)] = "io";
  EXPECT_THAT(*history->Query(of_bob), SizeIs(0));
}

TEST(LoadHistory, SurvivesReopeningAndExpiresAfterSevenDays) {
  const TemporaryDirectory directory("load");
  auto history = std::move(*LoadHistory::Open(directory / "load"));
  ASSERT_TRUE(history->Add("db-1", LoadReply(kStart, "ann", "SELECT ?", 60)).ok());
  ASSERT_TRUE(history->Add("db-1", LoadReply(kStart + 60, "ann", "SELECT ?", 60)).ok());
  history.reset();
  history = std::move(*LoadHistory::Open(directory / "load"));
  const LoadQuery query = HourQuery(kStart, LoadDimension::kStatement);
  auto known = history->Query(query);
  ASSERT_THAT(*known, SizeIs(1));  // The minute that was still in memory is lost.
  EXPECT_EQ((*known)[0].name, "SELECT ?");
  EXPECT_DOUBLE_EQ((*known)[0].average, 60.0 / 3600);

  const int64_t later = kStart + 9 * 86'400;
  ASSERT_TRUE(history->Add("db-1", LoadReply(later, "bob", "DO ?", 1)).ok());
  ASSERT_TRUE(history->Add("db-1", LoadReply(later + 60, "bob", "DO ?", 1)).ok());
  EXPECT_THAT(*history->Query(query), SizeIs(0));
  EXPECT_THAT(*history->Query(HourQuery(later, LoadDimension::kStatement)), SizeIs(1));
}

TEST(LoadHistory, RejectsMalformedReplies) {
  const TemporaryDirectory directory("load");
  auto history = std::move(*LoadHistory::Open(directory / "load"));
  EXPECT_FALSE(history->Add("db-1", "nonsense").ok());
  EXPECT_FALSE(history->Add("db-1", R"({"ok":false,"error":"unknown command"})").ok());
  EXPECT_FALSE(
      history->Add("db-1", R"({"now":2,"texts":[],"seconds":[{"at":1,"load":[[7,7,7,7,7,1]]}]})")
          .ok());
}

}  // namespace
}  // namespace sixfold::control
