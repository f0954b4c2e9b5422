#include "core/engine/plan/advice/plan_advisor.h"

#include <gtest/gtest.h>

namespace sixfold::plan {
namespace {

class PlanAdvisorTest : public testing::Test {
 protected:
  void SetUp() override { Execute(10'000, {{"t", 50}}); }

  void Execute(uint64_t rows, const Corrections& errors = {}) {
    advisor_.RecordExecution(statement_, advisor_.Find(statement_), rows, errors);
  }
  bool IsCorrected() const { return advisor_.Find(statement_).corrections != nullptr; }

  const StatementIdentity statement_{"digest", "shop"};
  PlanAdvisor advisor_;
};

TEST_F(PlanAdvisorTest, ACorrectionAppliesOnlyInItsDatabase) {
  EXPECT_TRUE(IsCorrected());
  EXPECT_EQ(advisor_.Find({"digest", "other"}).corrections, nullptr);
}

TEST_F(PlanAdvisorTest, AnErrorThatTwoSessionsReportCountsOnce) {
  advisor_.RecordExecution(statement_, PlanAdvice(), 10'000, {{"t", 50}});
  EXPECT_EQ(*advisor_.Find(statement_).corrections, (Corrections{{"t", 50}}));
}

TEST_F(PlanAdvisorTest, AHarmfulCorrectionIsWithdrawnAndNotRepeated) {
  Execute(100'000);
  EXPECT_FALSE(IsCorrected());
  Execute(10'000, {{"t", 50}});
  EXPECT_FALSE(IsCorrected());
}

TEST_F(PlanAdvisorTest, AUselessCorrectionExpiresLongBeforeAGoodOne) {
  for (int i = 0; i < 1000; ++i) Execute(10);
  EXPECT_TRUE(IsCorrected());
  for (int i = 0; i < 20; ++i) Execute(10'000);
  EXPECT_FALSE(IsCorrected());
}

}  // namespace
}  // namespace sixfold::plan
