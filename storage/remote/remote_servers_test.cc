// Tests how a RemoteVolumeReader uses several servers: failures, leases, routes and the window.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/client/volume_history.h"
#include "storage/log/system_keys.h"
#include "storage/log/window_rows.h"
#include "storage/placement/placement.h"
#include "storage/remote/server/snapshot_leases.h"
#include "storage/remote/test_servers.h"

namespace sixfold::storage::remote {
namespace {

using testing::HasSubstr;

class RemoteServersTest : public testing::Test {
 protected:
  void OpenOnTwoAzs() {
    servers_.Add("b", "b");
    servers_.Add("a", "a");
    reader_ = servers_.Open().value();
  }
  /// The node "a2" stores the keys from `split_` on. A request is evaluated to the node's name.
  void OpenOnTwoNodes() {
    for (const std::string name : {"a", "a2"}) {
      const auto locate = [this, name](ReadView&, const KeyPosition& position) {
        const KeyLocation low = {{"", split_}, "a"}, high = {{split_, ""}, "a2"};
        KeyLocation location = low.range.Contains(position) ? low : high;
        if (location.node == name) location.node.clear();
        return location;
      };
      servers_.Add(name, "a", {.evaluate = [name](const auto&) { return name; }, .locate = locate});
    }
    reader_ = servers_.Open(/*cache_bytes=*/0).value();
  }
  /// Commits a placement in which "a2", "b2" and "c2" own the keys from `split_` on, or nothing.
  void Place(bool second_nodes_own) {
    Placement placement{.volume = reader_->volume(), .version = 1};
    for (uint32_t az = 0; az < kPlacementAzs; ++az) {
      const std::string first(1, "abc"[az]), second = first + "2";
      placement.nodes.push_back({{first, az, /*first=*/true}});
      placement.nodes.push_back({{second, az}});
      placement.ranges[az] = {{{"", split_}, first},
                              {{split_, ""}, second_nodes_own ? second : first}};
    }
    servers_.Put(kPlacementKey, placement.Encode());
  }
  VolumeHistory& OpenWindowOnFourNodes() {
    for (const std::string name : {"a", "a2", "b", "b2"}) servers_.Add(name, name.substr(0, 1));
    servers_.Put(kWindowFloorKey, EncodeWindowStart(SystemClock().WallMicros()));
    reader_ = servers_.Open().value();
    Place(/*second_nodes_own=*/true);
    return *reader_->history();
  }
  void Describe(const std::string& name, const DescribeReply& description) {
    servers_.server(name).on_reply = [description](RequestType type, std::string* reply) {
      if (type != RequestType::kDescribe) return;
      reply->clear();
      EncodeMessage(description, reply);
    };
  }
  Lsn Follow() {
    EXPECT_EQ(reader_->FollowChanges(), OkStatus());
    return reader_->Progress().applied;
  }
  uint64_t RequestsOf(const std::string& name) {
    return servers_.server(name).service->counters().requests;
  }

  TestServers servers_;
  std::unique_ptr<RemoteVolumeReader> reader_;
  std::string split_ = "row00050";
};

TEST_F(RemoteServersTest, MovesToAnotherAzWithItsCacheAndReturnsHome) {
  servers_.Put("z", "first");
  OpenOnTwoAzs();
  EXPECT_EQ(TestServers::Get(*reader_, Follow(), "z"), "first");
  EXPECT_EQ(reader_->counters().server, "a");

  servers_.server("a").down = true;
  EXPECT_EQ(TestServers::Get(*reader_, reader_->Progress().applied, "k"), "missing");
  servers_.Put("z", "second");
  EXPECT_EQ(TestServers::Get(*reader_, Follow(), "z"), "second");
  EXPECT_EQ(reader_->counters().server, "b");
  EXPECT_EQ(reader_->counters().misses, 2u);

  servers_.server("a").down = false;
  servers_.Advance(2000);
  reader_->RenewLeases();
  Follow();
  EXPECT_EQ(reader_->counters().server, "a");
  EXPECT_EQ(reader_->counters().switches, 2u);
}

TEST_F(RemoteServersTest, FailsWhenNoAzAnswers) {
  const Lsn lsn = servers_.Put("k", "value");
  OpenOnTwoAzs();
  servers_.server("a").down = servers_.server("b").down = true;
  EXPECT_THAT(TestServers::Get(*reader_, lsn, "k"), HasSubstr("no AZ has answered"));
  EXPECT_TRUE(absl::IsUnavailable(servers_.Open().status()));
}

TEST_F(RemoteServersTest, RefusesAnLsnThatTheStreamHasNotReached) {
  OpenOnTwoAzs();
  const Lsn lsn = servers_.Put("k", "value");
  EXPECT_FALSE(reader_->WaitApplied(lsn, 0));
  EXPECT_TRUE(absl::IsFailedPrecondition(reader_->OpenView(lsn).status()));
  Follow();
  EXPECT_TRUE(reader_->WaitApplied(lsn, 0));
}

TEST_F(RemoteServersTest, LeaseKeepsASnapshotUntilItExpires) {
  const Lsn snapshot = servers_.Put("k", "old");
  OpenOnTwoAzs();
  reader_->SetCacheBytes(0);
  const auto hold = reader_->Hold(snapshot, ConnectionId(7)).value();
  reader_->RenewLeases();
  servers_.Put("k", "new");
  servers_.volume().Checkpoint();
  EXPECT_EQ(TestServers::Get(*reader_, snapshot, "k"), "old");

  servers_.Advance(SnapshotLeases::kLeaseMs);
  for (const char* name : {"a", "b"}) servers_.server(name).service->ExpireLeases();
  EXPECT_THAT(TestServers::Get(*reader_, snapshot, "k"), HasSubstr("snapshot too old"));
}

TEST_F(RemoteServersTest, LeaseKeepsThePositionOfAStalledStream) {
  const Lsn position = servers_.Put("k", "old");
  OpenOnTwoAzs();
  servers_.Put("k", "new");
  reader_->RenewLeases();
  servers_.volume().Checkpoint();
  EXPECT_EQ(TestServers::Get(*reader_, position, "k"), "old");
}

TEST_F(RemoteServersTest, FollowsRedirectionsAndRemembersThem) {
  const TestServers::Table rows = servers_.Fill("row", 100, 10);
  OpenOnTwoNodes();
  const Lsn lsn = Follow();
  EXPECT_EQ(TestServers::Scan(**reader_->OpenView(lsn)).value(), rows);
  EXPECT_EQ(TestServers::Scan(**reader_->OpenView(lsn), {}, /*backward=*/true).value(), rows);
  const uint64_t first_node_requests = RequestsOf("a");
  EXPECT_EQ(TestServers::Get(*reader_, lsn, "row00070"), rows.at("row00070"));
  EXPECT_EQ(RequestsOf("a"), first_node_requests);

  split_ = "row00080";
  EXPECT_EQ(TestServers::Get(*reader_, lsn, "row00070"), rows.at("row00070"));
  EXPECT_EQ(RequestsOf("a"), first_node_requests + 1);
}

TEST_F(RemoteServersTest, EvaluatesARangeNodeByNode) {
  OpenOnTwoNodes();
  const Lsn lsn = servers_.Put("k", "value");
  const EvaluateReply first = reader_->Evaluate({lsn, {"a", "z"}, "request"}).value();
  EXPECT_EQ(first.covered, (KeyRange{"a", split_}));
  EXPECT_EQ(first.payload, "a");
  const EvaluateReply second = reader_->Evaluate({lsn, {split_, "z"}, "request"}).value();
  EXPECT_EQ(second.covered, (KeyRange{split_, "z"}));
  EXPECT_EQ(second.payload, "a2");
}

TEST_F(RemoteServersTest, ReadsTheBacktrackWindow) {
  OpenOnTwoNodes();
  Place(/*second_nodes_own=*/true);
  const Lsn before_window = servers_.Put("row00010", "old");
  VolumeHistory& history = *reader_->history();
  EXPECT_TRUE(absl::IsFailedPrecondition(history.Earliest(Follow()).status()));
  servers_.Put(kWindowFloorKey, EncodeWindowStart(SystemClock().WallMicros()));
  const Lsn past = servers_.Put("k", "value");
  servers_.Commit({{MutationKind::kDelete, "row00010", ""}, {MutationKind::kPut, "row00090", "v"}});
  servers_.volume().Checkpoint();
  const Lsn now = Follow();

  VolumeHistory& local = *servers_.volume().history();
  EXPECT_EQ(history.Earliest(now)->lsn, local.Earliest(now)->lsn);
  EXPECT_EQ(history.LsnAt(INT64_MAX / 2, now), local.LsnAt(INT64_MAX / 2, now));
  EXPECT_EQ(history.Bytes().value(), 2 * local.Bytes().value());
  EXPECT_EQ(TestServers::Scan(*history.OpenPastView(past).value()).value(),
            (TestServers::Table{{"k", "value"}, {"row00010", "old"}}));
  EXPECT_TRUE(absl::IsOutOfRange(history.OpenPastView(before_window).status()));
  std::vector<std::string> changed;
  const auto visit = [&](std::string_view key) { return !changed.emplace_back(key).empty(); };
  ASSERT_EQ(history.VisitChangedKeys(past, now, "", "", visit), OkStatus());
  EXPECT_THAT(changed, testing::IsSupersetOf({"row00010", "row00090"}));
}

TEST_F(RemoteServersTest, ReportsTheLongestWindowOfAWholeAz) {
  VolumeHistory& history = OpenWindowOnFourNodes();
  Describe("a", {Lsn(1)});
  Describe("a2", {Lsn(4)});
  Describe("b", {Lsn(3)});
  Describe("b2", {Lsn(2)});
  EXPECT_EQ(history.Earliest(Follow()).value().lsn, Lsn(3));
  servers_.server("b2").down = true;
  EXPECT_EQ(history.Earliest(Follow()).value().lsn, Lsn(4));
}

TEST_F(RemoteServersTest, WaitsOnlyOnceWhileEachAzHasAnOwnerDown) {
  VolumeHistory& history = OpenWindowOnFourNodes();
  servers_.server("a2").down = servers_.server("b2").down = true;
  for (const uint64_t limit_ms : {3'100, 200, 200}) {
    const uint64_t start_ms = servers_.MonotonicMillis();
    EXPECT_THAT(ToString(history.Earliest(Follow()).status()), HasSubstr("no AZ has all"));
    EXPECT_LT(servers_.MonotonicMillis() - start_ms, limit_ms);
  }
  Describe("a", {.bytes = 10});
  Describe("b", {.bytes = 20});
  EXPECT_EQ(history.Bytes().value(), 20u);
}

TEST_F(RemoteServersTest, DoesNotNeedNodesThatOwnNothing) {
  VolumeHistory& history = OpenWindowOnFourNodes();
  servers_.server("a2").down = servers_.server("b2").down = true;
  Place(/*second_nodes_own=*/false);
  EXPECT_EQ(history.Earliest(Follow()).status(), OkStatus());
  EXPECT_EQ(reader_->Size().status(), OkStatus());
}

}  // namespace
}  // namespace sixfold::storage::remote
