// Fuzzes both ends of the lock protocol. The input is a sequence of steps (input.h). Bit 0 of the
// action selects one of two peers, and the other bits select one of these:
//
//   0  The peer sends a message to the coordinator.
//   1  The peer sends the body without a frame.
//   2  The peer reconnects, after `type` times 10 ms.
//   3  A LockClient receives a message, while a lock request, a query and a commit are outstanding.
//
// No lock may outlive its connection, and each call of the client must end exactly once.
#include <optional>

#include "core/base/log.h"
#include "core/engine/txn/multi_writer/coordinator_volume.h"
#include "core/engine/txn/multi_writer/lock_client.h"
#include "core/engine/txn/multi_writer/peer_session.h"
#include "core/engine/txn/state/memory_volume.h"
#include "core/engine/txn/transaction_manager.h"
#include "test/fuzz/input.h"
#include "test/fuzz/protocols/manual_clock.h"

namespace sixfold::txn::lock_fuzzer {
namespace {

std::string FrameOf(const fuzz::Step& step) {
  std::string frame;
  PutFixed<uint64_t>(&frame, 1 + step.body.size());
  PutFixed(&frame, step.type);
  return frame + step.body;
}

/// Checks that the replies of the coordinator can be decoded, and discards all messages.
class CheckingSink final : public MessageSink {
 public:
  void Send(std::string head, std::string tail) override {
    const auto decode = [](MessageType type, ByteReader* body) {
      return type == MessageType::kReply ? DecodeMessage<Reply>(body).status() : OkStatus();
    };
    CHECK(frames_.Receive(head + tail, decode).ok());
  }
  void Wake() override {}
  void Close() override {}

 private:
  FrameBuffer frames_;
};

class Coordinator {
 public:
  Coordinator() {
    manager_.SetWriter(&volume_);
    for (const size_t peer : {0, 1}) Connect(peer);
  }
  ~Coordinator() {
    for (auto& session : sessions_) session.reset();
    CHECK_EQ(manager_.locks().held_locks() + manager_.locks().waiting(), size_t{0});
    CHECK(!service_.State().has_strong_locks);
  }

  void Receive(size_t peer, std::string_view bytes) {
    if (!sessions_[peer]->Receive(bytes).ok()) Connect(peer);
    for (const size_t each : {0, 1})
      if (!sessions_[each]->Poll().ok()) Connect(each);
  }
  void Connect(size_t peer, uint64_t delay_ms = 0) {
    clock_.Advance(delay_ms);
    sessions_[peer].emplace(service_, std::make_shared<CheckingSink>(), 1'000, counters_);
    std::string hello;
    AppendMessage(&hello, HelloMessage{.instance = peer == 0 ? "a" : "b"});
    CHECK(sessions_[peer]->Receive(hello).ok());
  }

 private:
  fuzz::ManualClock clock_;
  MemoryVolume volume_;
  TransactionManager manager_{volume_, clock_};
  MultiWriterCounters counters_;
  CoordinatorVolume coordinator_{manager_};
  LockService service_{manager_.locks(), coordinator_, clock_};
  std::optional<PeerSession> sessions_[2];
};

class Client {
 public:
  Client() { client_.Connect(std::make_shared<CheckingSink>()); }
  ~Client() {
    client_.Disconnect();
    client_.AbandonCommits();
    CHECK_EQ(open_calls_, 0);
  }

  void Receive(std::string_view bytes) {
    if (client_.Receive(bytes).ok() && client_.Poll().ok()) {
      if (open_calls_ == 0 && client_.connected()) StartCalls();
      return;
    }
    client_.Disconnect();
    client_.Connect(std::make_shared<CheckingSink>());
  }

 private:
  void StartCalls() {
    const auto done = [this](const Reply& reply) {
      DecodeLockListing(reply.text, {}).IgnoreError();
      if (reply.code != ReplyCode::kWaiting) CHECK_GT(open_calls_--, 0);
    };
    const AcquireMessage request{.lock = *RecordLockRequest("\x70\x01row", LockMode::kExclusive)};
    std::string changes = "changes";
    open_calls_ += client_.Acquire(std::make_shared<ClientOwner>(), request, done);
    open_calls_ += client_.Query({.kind = QueryMessage::Kind::kLocks}, done);
    open_calls_ += client_.Commit(std::make_shared<ClientOwner>(), &changes, done);
  }

  fuzz::ManualClock clock_;
  MemoryVolume volume_;
  MultiWriterCounters counters_;
  LockClient client_{volume_, clock_, {.instance = "a"}, counters_, [](const CoordinatorState&) {}};
  int open_calls_ = 0;
};

void Run(fuzz::Input input) {
  Coordinator coordinator;
  Client client;
  while (!input.empty()) {
    const fuzz::Step step = input.TakeStep();
    const size_t peer = step.action % 2;
    switch (step.action / 2 % 4) {
      case 0:
        coordinator.Receive(peer, FrameOf(step));
        break;
      case 1:
        coordinator.Receive(peer, step.body);
        break;
      case 2:
        coordinator.Connect(peer, step.type * uint64_t{10});
        break;
      default:
        client.Receive(FrameOf(step));
    }
  }
}

}  // namespace
}  // namespace sixfold::txn::lock_fuzzer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  [[maybe_unused]] static const bool quiet =
      (log::Redirect([](log::Level, std::string_view) {}), true);
  txn::lock_fuzzer::Run({data, size});
  return 0;
}
