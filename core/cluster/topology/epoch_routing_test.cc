#include "core/cluster/topology/epoch_routing.h"

#include <gtest/gtest.h>

namespace sixfold::topology {
namespace {

Topology RecordOfEpoch5(MemberState writer_state = MemberState::kUp) {
  return {.epoch = Epoch(5),
          .writer = "a",
          .members = {{.id = "a", .state = writer_state}, {.id = "b"}}};
}

InstanceStatus ReadyAs(InstanceRole role, uint64_t epoch) {
  return {.role = role, .state = InstanceState::kReady, .epoch = epoch};
}

TEST(FollowEpoch, NeverReturnsToAFormerWriter) {
  const InstanceStatus former = ReadyAs(InstanceRole::kWriter, 5);
  Topology routes = FollowEpoch(RecordOfEpoch5(), {}, {former, ReadyAs(InstanceRole::kWriter, 6)});
  EXPECT_EQ(routes.writer, "b");
  EXPECT_EQ(routes.Find("b")->state, MemberState::kUp);
  routes = FollowEpoch(RecordOfEpoch5(), routes, {former, std::nullopt});
  EXPECT_EQ(routes.writer, "b");
  EXPECT_EQ(routes.Find("a")->state, MemberState::kDown);
}

TEST(FollowEpoch, SendsNoClientToAWriterWithoutItsLease) {
  InstanceStatus writer = ReadyAs(InstanceRole::kWriter, 5);
  writer.isolated = true;
  EXPECT_EQ(FollowEpoch(RecordOfEpoch5(), {}, {writer, std::nullopt}).Find("a")->state,
            MemberState::kDown);
}

TEST(FollowEpoch, TreatsARestartedWriterAsAReaderUnlessItIsBeingUpgraded) {
  const InstanceStatus reader = ReadyAs(InstanceRole::kReader, 5);
  EXPECT_EQ(FollowEpoch(RecordOfEpoch5(), {}, {reader, reader}).writer, "");
  EXPECT_EQ(FollowEpoch(RecordOfEpoch5(MemberState::kDown), {}, {reader, reader}).writer, "a");
}

}  // namespace
}  // namespace sixfold::topology
