#include "storage/quorum/loss_declaration.h"

#include <gtest/gtest.h>

#include "storage/quorum/append_tracker.h"
#include "storage/quorum/recovery_session.h"

namespace sixfold::storage {
namespace {

class LossDeclarationTest : public ::testing::Test {
 protected:
  static std::set<CopyId> Copies(std::initializer_list<int> ids) {
    std::set<CopyId> copies;
    for (const int id : ids) copies.emplace(id);
    return copies;
  }

  static std::vector<CopyReport> Reports(std::initializer_list<int> ids, const Membership& known) {
    std::vector<CopyReport> reports;
    for (const CopyId copy : Copies(ids)) reports.push_back({.copy = copy, .membership = known});
    return reports;
  }

  static void ExpectRefusal(const std::vector<CopyReport>& reports, std::initializer_list<int> lost,
                            std::string_view text) {
    const Status status = PlanLossDeclaration(reports, Copies(lost)).status();
    EXPECT_EQ(status.code(), StatusCode::kFailedPrecondition);
    EXPECT_NE(MessageOf(status).find(text), std::string_view::npos) << MessageOf(status);
  }

  const Membership six_ =
      Membership::Initial({CopyId(1), CopyId(2), CopyId(3), CopyId(4), CopyId(5), CopyId(6)});
  const Membership three_ = six_.Without(Copies({4, 5, 6}));
};

TEST_F(LossDeclarationTest, ThreeSurvivorsBecomeTheOnlyWriteQuorum) {
  auto reports = Reports({1, 2, 3}, six_);
  reports[1].uncertain = true;
  const auto plan = PlanLossDeclaration(reports, Copies({4, 5, 6}));
  ASSERT_TRUE(plan.ok());
  EXPECT_EQ(plan->membership, three_);
  EXPECT_EQ(plan->uncertain, Copies({2}));
  EXPECT_TRUE(three_.IsWriteQuorum(Copies({1, 2, 3})));
  EXPECT_FALSE(three_.IsWriteQuorum(Copies({0, 1, 2, 4, 5, 6})));
  EXPECT_FALSE(three_.Contains(kVacant));
  EXPECT_EQ(*Membership::Decode(three_.Encode()), three_);
}

TEST_F(LossDeclarationTest, RefusesWhenUnsafeOrUnnecessary) {
  ExpectRefusal({}, {1, 2, 3}, "fewer than 3");
  ExpectRefusal(Reports({1, 2}, six_), {3, 4, 5, 6}, "fewer than 3");
  ExpectRefusal(Reports({1, 2, 3}, six_), {3, 4, 5}, "copy 3 is alive");
  ExpectRefusal(Reports({1, 2, 3, 4}, six_), {5, 6}, "form a write quorum");
  ExpectRefusal(Reports({1, 2, 3}, six_), {4, 5}, "declare-lost 4 5 6");
  ExpectRefusal(Reports({1, 2, 3}, six_), {4, 5, 6, 9}, "declare-lost 4 5 6");
}

TEST_F(LossDeclarationTest, NewAndDeclaredCopiesAreNoSurvivors) {
  auto reports = Reports({1, 2, 1000}, six_);
  reports[2].membership_state = MembershipState::kRebuilding;
  ExpectRefusal(reports, {3, 4, 5, 6}, "fewer than 3");
  reports = Reports({2, 4, 5, 6}, six_);
  reports[0].membership = three_;
  ExpectRefusal(reports, {1, 3}, "fewer than 3");
}

TEST_F(LossDeclarationTest, NeedsThreeSurvivorsInBothSetsOfAChange) {
  const Membership changing = *six_.Replacing(CopyId(3), CopyId(7));
  ExpectRefusal(Reports({1, 2, 3}, changing), {4, 5, 6, 7}, "one side of a copy replacement");
  const auto plan = PlanLossDeclaration(Reports({1, 2, 3, 7}, changing), Copies({4, 5, 6}));
  ASSERT_TRUE(plan.ok());
  EXPECT_FALSE(plan->membership.IsWriteQuorum(Copies({1, 2, 3})));
  EXPECT_TRUE(plan->membership.Settled()->IsWriteQuorum(Copies({1, 2, 7})));
}

TEST_F(LossDeclarationTest, CanBeRepeatedAfterOneCopyStoredIt) {
  auto reports = Reports({1, 2, 3}, six_);
  reports[2].membership = three_;
  const auto plan = PlanLossDeclaration(reports, Copies({4, 5, 6}));
  ASSERT_TRUE(plan.ok());
  EXPECT_EQ(plan->membership, three_);
}

TEST_F(LossDeclarationTest, IsOrderedBetweenItsRecordAndEveryLaterOne) {
  EXPECT_TRUE(three_.NewerThan(six_));
  EXPECT_TRUE(DeclaresLoss(three_, six_));
  const Membership later = *six_.Replacing(CopyId(3), CopyId(7));
  EXPECT_TRUE(later.NewerThan(three_));
  EXPECT_FALSE(DeclaresLoss(three_, later));
  const Membership other = six_.Without(Copies({3, 5, 6}));
  EXPECT_NE(other.NewerThan(three_), three_.NewerThan(other));
}

TEST_F(LossDeclarationTest, AnAnnulledRecordOfALostCopyDoesNotOverrideIt) {
  Membership annulled = six_.Replacing(CopyId(6), CopyId(7))->WithNextVersion().WithNextVersion();
  annulled.epoch = Epoch(3);
  Membership logged = three_.WithNextVersion();
  logged.epoch = Epoch(4);
  ASSERT_GT(annulled.version, logged.version);
  EXPECT_TRUE(logged.NewerThan(annulled));
  EXPECT_FALSE(annulled.NewerThan(logged));
}

TEST_F(LossDeclarationTest, RecoveryWaitsForEverySurvivorAndKeepsTheLongestLog) {
  RecoverySession session(three_, Epoch(2));
  for (CopyReport report : Reports({1, 2, 4, 5, 6}, three_)) {
    report.accepted = true;
    report.promised = Epoch(2);
    session.OnPromise(report);
  }
  session.Choose(/*all_answered=*/true);
  ASSERT_EQ(session.step(), RecoverySession::Step::kCollect);
  const LogTail longest{.end = kFirstLogLsn + kBlockBytes, .epoch = Epoch(1)};
  session.OnPromise({.copy = CopyId(3),
                     .accepted = true,
                     .promised = Epoch(2),
                     .tail = longest,
                     .membership = six_});
  session.Choose(/*all_answered=*/true);
  EXPECT_EQ(session.step(), RecoverySession::Step::kShip);
  EXPECT_EQ(session.chosen(), longest);
}

TEST_F(LossDeclarationTest, TheWriteQuorumIsFourAgainWithTheFourthCopy) {
  const Lsn first = kFirstLogLsn + kBlockBytes, second = first + kBlockBytes;
  AppendTracker tracker(three_, kFirstLogLsn);
  tracker.OnSent(first);
  for (const CopyId copy : Copies({0, 1, 2, 4, 5, 6})) EXPECT_FALSE(tracker.OnAck(copy, first));
  EXPECT_TRUE(tracker.OnAck(CopyId(3), first));

  const Membership four = *three_.Admitting(5, CopyId(7))->Settled();
  EXPECT_EQ(four.members[5], CopyId(7));
  tracker.SetMembership(four);
  tracker.OnSent(second);
  for (const CopyId copy : Copies({1, 2, 3})) EXPECT_FALSE(tracker.OnAck(copy, second));
  EXPECT_TRUE(tracker.OnAck(CopyId(7), second));
}

}  // namespace
}  // namespace sixfold::storage
