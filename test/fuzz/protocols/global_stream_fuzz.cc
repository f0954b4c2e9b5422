// Fuzzes both ends of the stream between the members of a global database. The input is a sequence
// of steps (input.h), each of which is one message. The bits of the action mean:
//
//   1  The message goes to the Receiver of a secondary, instead of the StreamServer of a primary.
//   2  The body is sent as it is. Otherwise it is compressed if its type requires that, and its log
//      batches get valid checksums.
//   4  The body is followed by 20,000 bytes, which is more than a key can have.
//   8  Half a second passes first.
//
// The secondary's commits must be valid, and its volume must end with the state that it reports.
#include <set>

#include "core/base/checksum.h"
#include "core/base/log.h"
#include "core/base/runtime/event_loop.h"
#include "core/engine/txn/state/memory_volume.h"
#include "storage/global/receiver.h"
#include "storage/global/stream_server.h"
#include "storage/log/system_keys.h"
#include "test/fuzz/input.h"
#include "test/fuzz/protocols/manual_clock.h"
#include "test/fuzz/protocols/read_servers.h"

namespace sixfold::storage::global::fuzzer {
namespace {

const Uuid kOwnVolume = *Uuid::Parse("0b8a7a51-8d0e-4a3c-9a51-1d2c3b4a5f60");

/// Has at most one connection, to which the fuzzer delivers messages. It discards what is sent.
class ScriptedNetwork final : public Network {
 public:
  StatusOr<std::unique_ptr<Listener>> Listen(const std::string&, OnAccept on_accept) override {
    on_accept_ = std::move(on_accept);
    return std::unique_ptr<Listener>();
  }
  void Connect(const std::string&, OnConnect on_connect) override {
    on_connect_ = std::move(on_connect);
  }

  void Deliver(uint16_t type, std::string_view body) {
    if (on_connect_) std::exchange(on_connect_, nullptr)(std::make_unique<End>(on_message_));
    if (!on_message_ && on_accept_) on_accept_(std::make_unique<End>(on_message_));
    // The callback may destroy the connection, so a copy is called.
    if (const Connection::OnMessage callback = on_message_) callback(type, body);
  }

 private:
  struct End final : Connection {
    explicit End(OnMessage& callback) : callback(callback) {}
    ~End() override { callback = nullptr; }
    void Start(OnMessage on_message, OnClose) override { callback = std::move(on_message); }
    void Send(uint16_t, std::string_view, std::string_view) override {}
    size_t queued_bytes() const override { return 0; }

    OnMessage& callback;
  };

  OnAccept on_accept_;
  OnConnect on_connect_;
  Connection::OnMessage on_message_;
};

/// Has the parts of a replicator whose storage daemons do not answer.
struct Member {
  explicit Member(VolumeReader& reader)
      : parts{{Loop(), clock, random, storage, peers, reader}, options, log} {}

  static EventLoop& Loop() {
    static EventLoop loop;
    return loop;
  }

  fuzz::ManualClock clock;
  SeededRandom random{1};
  ScriptedNetwork storage, peers;
  const ReplicatorOptions options{
      .settings = {"global", "self", "address", {{"peer", {"address"}}}},
      .volume = {.storage_sockets = {"a", "b", "c"}},
      .volume_id = kOwnVolume,
      .message_bytes = 256};
  LocalLog log{storage, clock, options.volume, kOwnVolume, [] {}};
  const ReplicatorParts parts;
};

class Primary {
 public:
  Primary() {
    CHECK(server_.Listen().ok());
    server_.SetState({.role = {.volume = kOwnVolume}});
  }

  void Receive(uint8_t type, std::string_view body, uint64_t delay_ms) {
    member_.clock.Advance(delay_ms);
    CHECK_LE(server_.status().size(), size_t{1});
    member_.peers.Deliver(type, body);
    server_.Tick();
  }

 private:
  Member member_{fuzz::FilledReadServers().volume()};
  StreamServer server_{member_.parts};
};

/// Checks that a commit has what a real volume requires of it.
class CheckingWriter final : public VolumeWriter {
 public:
  explicit CheckingWriter(VolumeWriter& volume) : volume_(volume) {}

  void Commit(const CommitRequest& request, CommitCallback done) override {
    std::set<std::string_view> keys;
    for (const Mutation& mutation : request.mutations) CHECK(keys.insert(mutation.key).second);
    for (const std::string& prefix : request.dropped_prefixes) CHECK(!IsLocalKey(prefix));
    volume_.Commit(request, std::move(done));
  }
  Lsn durable() const override { return volume_.durable(); }
  Epoch epoch() const override { return Epoch(100); }
  bool fenced() const override { return false; }
  bool writable() const override { return true; }

 private:
  VolumeWriter& volume_;
};

class Secondary {
 public:
  Secondary() {
    writer_.Tick();
    writer_.Commit(BeginSeeding({.role = {kOwnVolume, true, 1, "peer"}}, Lsn()));
  }
  ~Secondary() {
    CHECK(ReadMemberState(**volume_.OpenView(volume_.durable()), kOwnVolume).value() ==
          writer_.durable());
  }

  void Receive(uint8_t type, std::string_view body, uint64_t delay_ms) {
    if (!writer_.error().ok()) return;
    member_.clock.Advance(delay_ms);
    for (int i = 0; i < 2; ++i) receiver_.Tick();  // It clears the volume, and then connects.
    member_.peers.Deliver(type, body);
    CHECK_GE(contact_.LagUs(member_.clock.WallMicros()), -1);
  }

 private:
  txn::MemoryVolume volume_;
  Member member_{volume_};
  StateWriter writer_{member_.parts, std::make_unique<CheckingWriter>(volume_)};
  SourceContact contact_;
  Receiver receiver_{member_.parts, writer_, contact_};
};

/// Gives valid checksums to the batches of a LogMessage, and chains them to the batch before.
void SealBatches(std::string& body, uint64_t* last_checksum) {
  const auto message = LogMessage::Decode(body);
  for (std::string_view rest = message.ok() ? message->batches : ""; !rest.empty();) {
    StatusOr<BatchHeader> header = BatchHeader::Decode(rest);
    if (!header.ok() || rest.size() < header->unpadded_bytes()) return;
    char* const batch = body.data() + (rest.data() - body.data());
    header->prev_checksum = *last_checksum;
    header->EncodeTo(batch);
    *last_checksum = Checksum64(rest.substr(kBatchHeaderBytes, header->payload_bytes),
                                Checksum64(rest.substr(0, kBatchHeaderBytes - 8)));
    StoreFixed(batch + kBatchHeaderBytes - 8, *last_checksum);
    rest.remove_prefix(header->unpadded_bytes());
  }
}

void Run(fuzz::Input input) {
  static MessageCodec codec;
  Primary primary;
  Secondary secondary;
  uint64_t last_checksum = 0;
  while (!input.empty()) {
    fuzz::Step step = input.TakeStep();
    const auto type = static_cast<StreamMessage>(step.type);
    if (step.action & 4) step.body.append(20'000, 'k');
    if (!(step.action & 2) && (type == StreamMessage::kLog || type == StreamMessage::kChunk)) {
      if (type == StreamMessage::kLog) SealBatches(step.body, &last_checksum);
      step.body = codec.Compress(step.body);
    }
    const uint64_t delay_ms = step.action & 8 ? 500 : 0;
    if (step.action & 1) {
      secondary.Receive(step.type, step.body, delay_ms);
    } else {
      primary.Receive(step.type, step.body, delay_ms);
    }
  }
}

}  // namespace
}  // namespace sixfold::storage::global::fuzzer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold;
  [[maybe_unused]] static const bool quiet =
      (log::Redirect([](log::Level, std::string_view) {}), true);
  storage::global::fuzzer::Run({data, size});
  return 0;
}
