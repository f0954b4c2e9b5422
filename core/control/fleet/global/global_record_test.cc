#include "core/control/fleet/global/global_record.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/random.h"
#include "core/control/fleet/global/member_step.h"
#include "core/control/fleet/global/primary_change.h"
#include "core/control/fleet/global/record_edits.h"

namespace sixfold::control {
namespace {

using testing::HasSubstr;

GlobalRecord ThreeActiveMembers() {
  GlobalRecord record{.uuid = "u",
                      .primary = {.term = 1, .generation = 1, .member = "a", .confirmed = true}};
  for (const char* key : {"a", "b", "c"})
    record.members[key] = {.cluster = key, .volume = key, .stage = MemberStage::kActive};
  return record;
}

void AssignForTest(GlobalRecord& record, const std::string& key, PrimaryChange change) {
  record.primary = {.term = 1,
                    .generation = NextGeneration(record.primary.generation, key, change),
                    .change = change,
                    .member = key,
                    .previous = record.primary.member};
}

GlobalRecord RandomlyEditedRecord(Random& random) {
  GlobalRecord record = ThreeActiveMembers();
  for (uint64_t edits = random.Uniform(6); edits > 0; --edits) {
    const std::string key(1, static_cast<char>('a' + random.Uniform(4)));
    GlobalMember& member = record.members[key];
    switch (random.Uniform(5)) {
      case 0:
        AssignForTest(record, key, static_cast<PrimaryChange>(1 + random.Uniform(2)));
        break;
      case 1:
        record.primary.confirmed = true;
        break;
      case 2:
        member.stage_generation = record.primary.generation;
        member.stage = std::max(member.stage, static_cast<MemberStage>(random.Uniform(4)));
        break;
      case 3:
        member.region = std::to_string(random.Uniform(9)), ++member.version;
        break;
      default:
        record.settings = {record.settings.version + 1, key};
    }
  }
  return record;
}

GlobalRecord MergedRecord(GlobalRecord left, const GlobalRecord& right) {
  left.Merge(right);
  return left;
}

topology::ReplicatorStatus StatusInState(const std::string& state, const std::string& source = "") {
  return {.role = state == "primary" ? "primary" : "secondary",
          .state = state,
          .generation = 1,
          .source = source};
}

TEST(GlobalRecord, RegionsConvergeInAnyOrder) {
  SeededRandom random(1);
  for (int round = 0; round < 200; ++round) {
    const GlobalRecord x = RandomlyEditedRecord(random), y = RandomlyEditedRecord(random),
                       z = RandomlyEditedRecord(random);
    ASSERT_EQ(MergedRecord(x, y), MergedRecord(y, x));
    ASSERT_EQ(MergedRecord(MergedRecord(x, y), z), MergedRecord(x, MergedRecord(y, z)));
    ASSERT_EQ(MergedRecord(MergedRecord(x, y), y), MergedRecord(x, y));
    ASSERT_EQ(*ParseGlobalRecord(EncodeGlobalRecord(x)), x);
  }
}

TEST(GlobalRecord, AFailoverOutranksAConcurrentSwitchover) {
  GlobalRecord switched = ThreeActiveMembers(), failed = switched;
  AssignForTest(switched, "c", PrimaryChange::kSwitchover);
  switched.primary.confirmed = true;
  AssignForTest(failed, "b", PrimaryChange::kFailover);
  EXPECT_EQ(MergedRecord(switched, failed).primary.member, "b");
}

TEST(GlobalRecord, ADeposedPrimaryCannotRemoveItsSuccessor) {
  GlobalRecord stale = ThreeActiveMembers(), current = stale;
  ASSERT_TRUE(DetachGlobalMember(stale, "b", /*force=*/true).ok());
  ASSERT_TRUE(DetachGlobalMember(stale, "c", /*force=*/true).ok());
  AssignForTest(current, "b", PrimaryChange::kFailover);
  current.members["b"].stage_generation = current.primary.generation;
  EXPECT_NE(MergedRecord(stale, current).FindMember("b"), nullptr);
  EXPECT_EQ(MergedRecord(stale, current).FindMember("c"), nullptr);
}

TEST(GlobalRecord, RejectsMalformedText) {
  for (const char* text : {"", "[]", "{}", R"({"uuid":1})", R"({"uuid":"u","members":{"../x":{}}})",
                           R"({"uuid":"u","members":{"x":{"stage":9}}})"})
    EXPECT_EQ(ParseGlobalRecord(text).status().code(), StatusCode::kDataLoss) << text;
}

TEST(GlobalRecord, TakesTenSecondaries) {
  GlobalRecords records{{"u", {.uuid = "u"}}};
  const auto add = [&records](size_t n) {
    return AddGlobalMember(records, "u", std::to_string(n), {.volume = std::to_string(n)}, true);
  };
  for (size_t n = 0; n <= 10; ++n) ASSERT_TRUE(add(n).ok());
  EXPECT_THAT(std::string(MessageOf(add(11))), HasSubstr("already has 10 secondaries"));
  ASSERT_TRUE(DetachGlobalMember(records["u"], "3", /*force=*/true).ok());
  EXPECT_TRUE(add(11).ok());
}

TEST(GlobalRecord, AnEncryptedPrimaryNeedsEncryptedSecondaries) {
  GlobalRecords records{{"u", {.uuid = "u"}}};
  ASSERT_TRUE(AddGlobalMember(records, "u", "a", {.volume = "a", .encrypted = true}, false).ok());
  EXPECT_FALSE(AddGlobalMember(records, "u", "b", {.volume = "b"}, true).ok());
  EXPECT_TRUE(AddGlobalMember(records, "u", "b", {.volume = "b", .encrypted = true}, true).ok());
}

TEST(MemberStep, ASwitchoverElectsNoWriterAndForcesNothing) {
  GlobalRecord record = ThreeActiveMembers();
  AssignForTest(record, "b", PrimaryChange::kSwitchover);
  for (const char* key : {"a", "b", "c"})
    EXPECT_NE(WriterPolicyOf(record, key), WriterPolicy::kElect);
  EXPECT_THAT(NextMemberStep(record, "a", StatusInState("primary")).command, HasSubstr("demote"));
  EXPECT_THAT(NextMemberStep(record, "b", StatusInState("streaming", "a")).command,
              HasSubstr(R"("force":false)"));
  EXPECT_EQ(NextMemberStep(record, "c", StatusInState("streaming", "a")).kind,
            MemberStep::Kind::kWait);
}

TEST(MemberStep, ADivergedTargetAbandonsTheSwitchover) {
  GlobalRecord record = ThreeActiveMembers();
  AssignForTest(record, "b", PrimaryChange::kSwitchover);
  ASSERT_EQ(NextMemberStep(record, "b", StatusInState("diverged", "a")).kind,
            MemberStep::Kind::kAbandon);
  ReturnToPreviousPrimary(record.primary, 1);
  EXPECT_THAT(NextMemberStep(record, "a", StatusInState("demoted")).command,
              HasSubstr(R"("force":true)"));
  EXPECT_EQ(WriterPolicyOf(record, "b"), WriterPolicy::kNoWriter);
}

TEST(MemberStep, OneOfTwoConcurrentFirstMembersLeaves) {
  GlobalRecords one{{"u", {.uuid = "u"}}}, other = one;
  ASSERT_TRUE(AddGlobalMember(one, "u", "a", {.volume = "a"}, false).ok());
  ASSERT_TRUE(AddGlobalMember(other, "u", "b", {.volume = "b"}, false).ok());
  const GlobalRecord record = MergedRecord(one["u"], other["u"]);
  EXPECT_EQ(NextMemberStep(record, "a", StatusInState("primary")).kind, MemberStep::Kind::kLeave);
  EXPECT_EQ(NextMemberStep(record, "b", StatusInState("primary")).kind, MemberStep::Kind::kConfirm);
}

TEST(MemberStep, AnOldPrimaryDiscardsRowsOnlyAfterTheirSnapshot) {
  GlobalRecord record = ThreeActiveMembers();
  AssignForTest(record, "b", PrimaryChange::kFailover);
  record.primary.confirmed = true;
  EXPECT_THAT(NextMemberStep(record, "a", StatusInState("primary")).command,
              HasSubstr(R"("discard":false)"));
  record.members["a"].divergent.generation = 1;  // This snapshot is from an earlier failover.
  EXPECT_EQ(NextMemberStep(record, "a", StatusInState("diverged", "b")).kind,
            MemberStep::Kind::kSaveDivergent);
  record.members["a"].divergent.generation = record.primary.generation;
  EXPECT_THAT(NextMemberStep(record, "a", StatusInState("diverged", "b")).command,
              HasSubstr("reseed"));
  topology::ReplicatorStatus again = StatusInState("diverged", "b");
  again.position.lsn = 8192;  // It has rejoined, and has diverged once more in the same generation.
  EXPECT_EQ(NextMemberStep(record, "a", again).kind, MemberStep::Kind::kSaveDivergent);
}

}  // namespace
}  // namespace sixfold::control
