// Tests the coordinator with peers that are silent or send invalid messages.
#include "core/engine/txn/multi_writer/peer_session.h"

#include "core/base/random.h"
#include "core/engine/txn/multi_writer/coordinator_volume.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {
namespace {

class RecordingSink final : public MessageSink {
 public:
  void Send(std::string head, std::string) override {
    const auto record = [this](MessageType, ByteReader* body) {
      replies.push_back(*DecodeMessage<Reply>(body));
      return OkStatus();
    };
    EXPECT_TRUE(FrameBuffer().Receive(head, record).ok());
  }
  void Wake() override {}
  void Close() override {}

  std::vector<Reply> replies;
};

class SteppedPeerClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ms * 1'000'000; }
  int64_t WallMicros() const override { return 0; }

  uint64_t now_ms = 1;
};

class LeasedCoordinator final : public CoordinatorVolume {
 public:
  using CoordinatorVolume::CoordinatorVolume;
  uint64_t lease_end_ms() const override { return end_ms; }

  uint64_t end_ms = UINT64_MAX;
};

class PeerSessionTest : public TxnTest {
 protected:
  static constexpr std::string_view kRowKey = "\x70\x01row";

  PeerSessionTest() { Reconnect(); }

  void Reconnect() {
    session_.emplace(service_, sink_, /*silence_ms=*/1000, counters_);
    ASSERT_TRUE(session_->Receive(Frames(HelloMessage{.instance = "peer"})).ok());
    ASSERT_EQ(sink_->replies.back().code, ReplyCode::kWelcome);
  }
  static std::string Frames(const auto&... messages) {
    std::string frames;
    (AppendMessage(&frames, messages), ...);
    return frames;
  }
  static AcquireMessage Acquire(uint64_t owner, std::string_view key = kRowKey) {
    return {.call = owner, .owner = owner, .lock = *RecordLockRequest(key, LockMode::kExclusive)};
  }
  static std::string Commit(uint64_t owner, std::vector<std::string_view> keys = {kRowKey}) {
    storage::CommitRequest request;
    for (const std::string_view key : keys)
      request.mutations.push_back({storage::MutationKind::kPut, key, "value"});
    TransactionCore core(TxnId(1), std::shared_ptr<TableLocks>());
    core.slots = {1, 2};
    core.row_deltas = {{TableId(0x70), 1}};
    const std::string changes = EncodeCommit(request, keys.size(), core);
    std::string frame;
    AppendMessage(&frame, CommitMessage{.call = 99, .owner = owner}, changes.size());
    return frame + changes;
  }

  SteppedPeerClock stepped_;
  MultiWriterCounters counters_;
  LeasedCoordinator coordinator_{manager_};
  LockService service_{manager_.locks(), coordinator_, stepped_};
  const std::shared_ptr<RecordingSink> sink_ = std::make_shared<RecordingSink>();
  std::optional<PeerSession> session_;
};

TEST_F(PeerSessionTest, RequestsWaitUntilTheLeaseCoversTheirArrival) {
  const auto answered = [&](uint64_t call) {
    return std::ranges::count(sink_->replies, call, &Reply::call) == 1;
  };
  coordinator_.end_ms = 100;
  for (const uint64_t call : {1, 2}) {
    stepped_.now_ms = 200 * call;
    const QueryMessage query{.call = call, .kind = QueryMessage::Kind::kState};
    ASSERT_TRUE(session_->Receive(Frames(query)).ok());
  }
  EXPECT_TRUE(session_->Poll().ok());
  EXPECT_FALSE(answered(1));

  coordinator_.end_ms = 300;
  stepped_.now_ms = 1'399;
  EXPECT_TRUE(session_->Poll().ok());
  EXPECT_TRUE(answered(1));
  stepped_.now_ms = 1'400;
  EXPECT_TRUE(absl::IsUnavailable(session_->Poll()));
  EXPECT_FALSE(answered(2));
}

TEST_F(PeerSessionTest, ASilentPeerLosesItsLocksAndHoldsUpNoAnnouncement) {
  ASSERT_TRUE(session_->Receive(Frames(OpenOwnerMessage{1}, Acquire(1))).ok());
  bool is_announced = false;
  service_.Announce([&] { is_announced = true; });
  stepped_.now_ms += 999;
  EXPECT_TRUE(session_->Poll().ok());
  EXPECT_FALSE(is_announced);
  stepped_.now_ms += 1;
  EXPECT_FALSE(session_->Poll().ok());
  session_.reset();
  EXPECT_TRUE(is_announced);
  EXPECT_EQ(manager_.locks().held_locks(), 0u);
}

TEST_F(PeerSessionTest, AnOwnerOfAnEarlierConnectionCannotCommit) {
  ASSERT_TRUE(session_->Receive(Frames(OpenOwnerMessage{1}, Acquire(1))).ok());
  Reconnect();
  const size_t commits = volume_.commits();
  ASSERT_TRUE(session_->Receive(Commit(1)).ok());
  EXPECT_EQ(sink_->replies.back().code, ReplyCode::kLocksLost);
  EXPECT_EQ(volume_.commits(), commits);
}

TEST_F(PeerSessionTest, InvalidCommitsAreNotLogged) {
  const size_t commits = volume_.commits();
  ASSERT_TRUE(session_->Receive(Frames(OpenOwnerMessage{1}) + Commit(1, {kRowKey, kRowKey})).ok());
  EXPECT_EQ(sink_->replies.back().code, ReplyCode::kRefused);
  EXPECT_FALSE(session_->Receive(Frames(OpenOwnerMessage{2}) + Commit(2, {{"\0\1", 2}})).ok());
  EXPECT_EQ(volume_.commits(), commits);
}

TEST_F(PeerSessionTest, AnotherVersionIsRefusedWithTheReason) {
  session_.emplace(service_, sink_, /*silence_ms=*/1000, counters_);
  EXPECT_FALSE(session_->Receive(Frames(HelloMessage{.version = 0, .instance = "peer"})).ok());
  EXPECT_NE(sink_->replies.back().text.find("same release"), std::string::npos);
}

TEST_F(PeerSessionTest, DamagedConversationsLeaveNoLocks) {
  const std::string_view table("\0\1table", 7);
  const std::string conversation =
      Frames(OpenOwnerMessage{1}, OpenOwnerMessage{2, 1}, OpenOwnerMessage{3},
             TransferMessage{2, table, LockMode::kIntendExclusive}, Acquire(2), Acquire(3),
             Acquire(1, table), AcknowledgeMessage{1}, CancelMessage{3},
             LowerMessage{2, kRowKey, true}, QueryMessage{5, QueryMessage::Kind::kHasWaiters, 2},
             SequenceMessage{6, {.operation = SequenceRequest::Operation::kTake}}) +
      Commit(2) + Frames(ReleaseMessage{7, 3});
  SeededRandom random(1);
  for (int round = 0; round < 3000; ++round) {
    std::string damaged = conversation;
    for (uint64_t left = random.Uniform(4); left > 0; --left)
      damaged[random.Uniform(damaged.size())] =
          static_cast<char>(random.Uniform(round % 2 ? 8 : 256));
    const std::string_view bytes = damaged;
    const size_t split = random.Uniform(bytes.size());
    const bool accepted = session_->Receive(bytes.substr(0, split)).ok() && session_->Poll().ok() &&
                          session_->Receive(bytes.substr(split)).ok() && session_->Poll().ok();
    ASSERT_TRUE(accepted || damaged != conversation);
    Reconnect();
    ASSERT_EQ(manager_.locks().held_locks() + manager_.locks().waiting(), 0u);
    ASSERT_FALSE(service_.State().has_strong_locks);
  }
}

}  // namespace
}  // namespace sixfold::txn
