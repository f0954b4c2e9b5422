#include "storage/stream/log_reader.h"

#include <gtest/gtest.h>

#include <array>
#include <optional>

#include "core/base/bytes.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage {
namespace {

/// Connects a reader to the daemons "0", "1" and "2", whose replies the test supplies.
class LogReaderTest : public testing::Test, public Clock, public Network {
 protected:
  static constexpr Lsn kFrom{8192};
  static constexpr uint64_t kTimeoutMs = 100;

  struct Link final : Connection {
    Link(LogReaderTest& test, size_t daemon) : test(test), daemon(daemon) {}
    void Start(OnMessage on_message, OnClose on_close) override {
      test.deliver_[daemon] = std::move(on_message);
      test.close_[daemon] = std::move(on_close);
    }
    void Send(uint16_t type, std::string_view head, std::string_view) override {
      if (static_cast<MessageType>(type) == MessageType::kHello) return;
      test.asked_ += std::to_string(daemon);
      test.tag_ = LoadFixed<uint64_t>(head.data());
    }
    size_t queued_bytes() const override { return 0; }

    LogReaderTest& test;
    const size_t daemon;
  };

  uint64_t MonotonicNanos() const override { return now_ms_ * 1'000'000; }
  int64_t WallMicros() const override { return 0; }
  StatusOr<std::unique_ptr<Listener>> Listen(const std::string&, OnAccept) override {
    return Unavailable("the reader does not listen");
  }
  void Connect(const std::string& address, OnConnect on_connect) override {
    const size_t daemon = std::stoul(address);
    on_connect(std::make_unique<Link>(*this, daemon));
    Deliver(daemon, MessageType::kHelloReply, HelloReply().Encode());
  }

  void Start(LogReaderOptions options) {
    options.timeout_ms = kTimeoutMs;
    reader_.emplace(links_, *this, std::move(options));
    links_.KeepConnected();
  }
  void Read() {
    reader_->Read(kFrom, [this](LogReply reply) { replies_.push_back(std::move(reply)); });
  }
  void Deliver(size_t daemon, MessageType type, std::string_view body) {
    deliver_[daemon](static_cast<uint16_t>(type), body);
  }
  void Answer(FetchReply reply) {
    reply.tag = tag_;
    Deliver(asked_.back() - '0', MessageType::kFetchReply, reply.Encode());
  }
  void ReadAndAnswer(FetchReply reply) {
    Read();
    Answer(std::move(reply));
  }
  void Follow(FollowLogReply reply) {
    Read();
    reply.tag = tag_;
    Deliver(asked_.back() - '0', MessageType::kFollowLogReply, reply.Encode());
  }
  void Wait(uint64_t duration_ms) {
    now_ms_ += duration_ms;
    reader_->Tick();
  }

  uint64_t now_ms_ = 1;
  std::array<Connection::OnMessage, 3> deliver_;
  std::array<Connection::OnClose, 3> close_;
  std::string asked_;  // The daemon of each request.
  uint64_t tag_ = 0;   // The tag of the last request.
  std::vector<LogReply> replies_;
  PeerLinks links_{*this, *this, Hello(), [] { return Uuid(); }, {"0", "1", "2"}};
  std::optional<LogReader> reader_;
};

TEST_F(LogReaderTest, StaysOnlyWithADaemonThatSuppliesLog) {
  Start({.first_daemon = 2});
  ReadAndAnswer({.batches = "log"});
  ReadAndAnswer({});
  ReadAndAnswer({.result = FetchResult::kRefused});
  ReadAndAnswer({.batches = "invalid"});
  reader_->Leave(replies_.back().daemon);
  Read();
  EXPECT_EQ(asked_, "22012");
  EXPECT_EQ(replies_.front().batches, "log");
}

TEST_F(LogReaderTest, TriesEachDaemonOnceAndPinsBeforeEachRequest) {
  Start({.tries_all = true, .before_request = [this](size_t) { asked_ += 'p'; }});
  ReadAndAnswer({.result = FetchResult::kRecycled});
  Answer({.result = FetchResult::kRecycled});
  Wait(kTimeoutMs);
  EXPECT_EQ(asked_, "p0p1p2");
  ASSERT_EQ(replies_.size(), 1u);
  EXPECT_EQ(replies_[0].result, FetchResult::kFailed);
  EXPECT_EQ(replies_[0].recycled, 2u);
}

TEST_F(LogReaderTest, FailsAtTheNextTickWithoutAUsableDaemon) {
  Start({.is_usable = [](const PeerLinks::Peer&) { return false; }});
  reader_->Read(kFrom, [this](const LogReply&) { Read(); });
  Wait(0);
  EXPECT_TRUE(replies_.empty());
  Wait(0);
  EXPECT_EQ(replies_.size(), 1u);
  EXPECT_EQ(asked_, "");
}

TEST_F(LogReaderTest, DiscardsMisdirectedLateCanceledAndMalformedReplies) {
  Start({});
  Read();
  Deliver(1, MessageType::kFetchReply, FetchReply{.tag = tag_}.Encode());
  Wait(kTimeoutMs);
  Answer({.batches = "late"});
  Read();
  reader_->Cancel();
  Answer({.batches = "canceled"});
  Read();
  Deliver(1, MessageType::kFetchReply, FetchReply{.tag = tag_}.Encode().substr(0, sizeof(tag_)));
  ASSERT_EQ(replies_.size(), 2u);
  EXPECT_FALSE(replies_[0].answered || replies_[1].answered);
}

TEST_F(LogReaderTest, AvoidsASilentDaemonForSomeTime) {
  Start({.avoid_ms = 1'000});
  Read();
  Wait(kTimeoutMs);
  for (int i = 0; i < 4; ++i) ReadAndAnswer({});
  Wait(1'000);
  Read();
  EXPECT_EQ(asked_, "012120");
}

TEST_F(LogReaderTest, DoublesTheTimeoutUntilADaemonReplies) {
  Start({.timeout_doublings = 2});
  for (int round = 0; round < 2; ++round) {
    for (const uint64_t factor : {1, 2, 4, 4}) {
      Read();
      Wait(factor * kTimeoutMs - 1);
      EXPECT_TRUE(reader_->busy());
      Wait(1);
      EXPECT_FALSE(reader_->busy());
    }
    ReadAndAnswer({});
  }
}

TEST_F(LogReaderTest, FollowsAnIdleDaemonButNotOneThatIsBehindOrCutOff) {
  Start({.return_after_ms = 1'000, .follows = true});
  for (int i = 0; i < 4; ++i) Follow({.vdl = kFrom, .has_writer = true});
  for (int i = 0; i < 3; ++i) Follow({.vdl = kFrom + 1, .has_writer = true});
  Follow({.vdl = kFrom});
  Follow({.batches = "log"});
  Wait(1'000);
  Read();
  EXPECT_EQ(asked_, "0000000120");
}

TEST_F(LogReaderTest, ReturnsToTheFirstDaemonAsSoonAsItReconnects) {
  Start({.return_after_ms = 30'000});
  Read();
  close_[0](Unavailable("the daemon has crashed"));
  Wait(0);
  EXPECT_FALSE(reader_->busy());
  ReadAndAnswer({.batches = "log"});
  Wait(1'000);
  links_.KeepConnected();
  Read();
  EXPECT_EQ(asked_, "010");
}

}  // namespace
}  // namespace sixfold::storage
