// A randomized test of the quorum protocol. It runs six copies and any number of independent
// writers, with lost connections, crashes during writes, slow disks, and peers that fetch batches
// from each other. Each seed produces one history, and a failure prints its seed.
//
// After every step, the test checks that:
// - every batch that a writer reported as durable is in the log of every epoch that opens later;
// - a copy applies only batches that a writer reported as durable, and all copies apply the same
//   ones;
// - each epoch is opened by at most one writer.
//
// At the end all copies are restarted, and a new writer must be able to open the volume and commit.
#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <optional>

#include "core/base/random.h"
#include "storage/quorum/append_tracker.h"
#include "storage/quorum/chaos_copy.h"
#include "storage/quorum/recovery_session.h"

namespace sixfold::storage {
namespace {

struct Line {
  std::deque<ToCopy> out;
  std::deque<ToWriter> in;
  bool promised = false;
  Lsn rewound;
};

struct ChaosWriter {
  Uuid id;
  Epoch epoch;
  RecoverySession session;
  std::optional<AppendTracker> tracker;
  std::vector<BatchHeader> sent;  // All batches sent, starting with the epoch opening.
  std::map<CopyId, Line> lines;
  bool dead = false;
  bool shipped = false;

  ChaosWriter(const Uuid& uuid, const Membership& membership, Epoch e)
      : id(uuid), epoch(e), session(membership, e) {}
  bool open() const { return tracker.has_value() && !dead; }
  LogTail tail() const {
    const BatchHeader& last = sent.back();
    return {last.end_lsn, last.epoch, last.first_lsn, last.checksum};
  }
};

class World {
 public:
  explicit World(uint64_t seed) : random_(seed) {
    for (uint64_t id = 1; id <= kCopies; ++id) ids_.emplace_back(id);
    membership_ = Membership::Initial(ids_);
    for (CopyId id : ids_)
      copies_.emplace(id, std::make_unique<ChaosCopy>(id, membership_, random_));
  }

  void Chaos(int steps) {
    for (int i = 0; i < steps && !testing::Test::HasFailure(); ++i) {
      const uint64_t dice = random_.Uniform(1000);
      if (dice < 2) {
        NewWriter();
      } else if (dice < 4) {
        AnyCopy().up() ? Crash(AnyId()) : void();
      } else if (dice < 40) {
        for (CopyId id : ids_) {
          if (!copies_.at(id)->up() && random_.Uniform(2) == 0) copies_.at(id)->Restart();
        }
      } else if (dice < 45) {
        BreakLine();
      } else if (dice < 60) {
        FetchFromPeer();
      } else {
        Progress();
      }
      Check();
    }
  }

  /// Restarts all copies and checks that, without further faults, a new writer can commit.
  void Settle() {
    for (CopyId id : ids_) {
      if (!copies_.at(id)->up()) copies_.at(id)->Restart();
    }
    for (int attempt = 0; attempt < 20; ++attempt) {
      writers_.clear();
      ChaosWriter* writer = NewWriter();
      for (int i = 0; i < 20000 && !writer->dead && !testing::Test::HasFailure(); ++i) {
        Progress();
        Check();
        if (!writer->open() || writer->sent.size() < 6) continue;
        if (writer->tracker->vdl() >= writer->sent[5].end_lsn) return;
      }
    }
    const ChaosWriter& last = *writers_.back();
    ADD_FAILURE() << "no writer could open and commit: step "
                  << static_cast<int>(last.session.step()) << ", " << last.session.promises()
                  << " promises, dead " << last.dead << ", sent " << last.sent.size();
  }

  size_t epochs_opened() const { return opened_.size(); }
  size_t durable_batches() const { return durable_.size(); }

 private:
  CopyId AnyId() { return ids_[random_.Uniform(ids_.size())]; }
  ChaosCopy& AnyCopy() { return *copies_.at(AnyId()); }

  void Crash(CopyId id) {
    ChaosCopy& copy = *copies_.at(id);
    if (!copy.up()) return;
    copy.Crash();
    for (auto& writer : writers_) writer->lines[id] = Line();
  }

  ChaosWriter* NewWriter() {
    Epoch highest;
    for (CopyId id : ids_) {
      if (!copies_.at(id)->up()) continue;
      const CopyReport report = copies_.at(id)->state().Report();
      highest = std::max({highest, report.promised, report.tail.epoch});
    }
    // Two candidates may choose the same epoch.
    const Epoch epoch = highest + 1 + random_.Uniform(2);
    writers_.push_back(std::make_unique<ChaosWriter>(Uuid::Generate(random_), membership_, epoch));
    for (CopyId id : ids_) Connect(*writers_.back(), id);
    return writers_.back().get();
  }

  void Connect(ChaosWriter& writer, CopyId id) {
    writer.lines[id] = Line();
    if (copies_.at(id)->up())
      writer.lines[id].out.push_back({MessageType::kPromise, writer.epoch, writer.id, {}, {}});
  }

  void BreakLine() {
    if (writers_.empty()) return;
    ChaosWriter& writer = *writers_[random_.Uniform(writers_.size())];
    writer.lines[AnyId()] = Line();
  }

  void FetchFromPeer() {
    ChaosCopy& lagging = AnyCopy();
    ChaosCopy& ahead = AnyCopy();
    if (&lagging != &ahead && lagging.up() && ahead.up()) lagging.TakeFromPeer(ahead);
  }

  /// Performs one normal event: a write completes, a message arrives, or a writer appends a batch.
  void Progress() {
    const CopyId id = AnyId();
    ChaosCopy& copy = *copies_.at(id);
    if (copy.up() && copy.writing() && random_.Uniform(2) == 0)
      return Answer(id, copy.FinishWrite());
    if (writers_.empty()) return;
    // Mostly choose a recent writer, but occasionally wake an old one.
    const size_t youngest = std::min<size_t>(writers_.size(), 3);
    ChaosWriter& writer = random_.Uniform(20) == 0
                              ? *writers_[random_.Uniform(writers_.size())]
                              : *writers_[writers_.size() - 1 - random_.Uniform(youngest)];
    if (writer.dead) return;
    Line& line = writer.lines[id];
    const uint64_t what = random_.Uniform(10);
    if (what < 4 && !line.out.empty()) {
      const ToCopy message = line.out.front();
      line.out.pop_front();
      if (copy.up()) Answer(id, copy.Handle(message), &writer);
    } else if (what < 8 && !line.in.empty()) {
      const ToWriter message = line.in.front();
      line.in.pop_front();
      Receive(writer, id, message);
    } else if (what == 8 && line.out.empty() && line.in.empty() && !line.promised) {
      Connect(writer, id);
    } else if (what == 9 && writer.open()) {
      random_.Uniform(2) == 0 ? AppendOne(writer) : Announce(writer);
    }
    if (!writer.open()) Advance(writer);
  }

  /// Delivers acknowledgements to the writer that the copy follows, and rejections to the
  /// requester.
  void Answer(CopyId id, const std::vector<ToWriter>& answers, ChaosWriter* requester = nullptr) {
    for (const ToWriter& answer : answers) {
      for (auto& writer : writers_) {
        if (writer->epoch != answer.epoch || writer->dead) continue;
        const bool refusal = answer.type == MessageType::kPromiseReply && !answer.report.accepted;
        if (refusal && writer.get() != requester) continue;
        if (answer.ack.state == AckState::kFenced && writer.get() != requester) continue;
        if (answer.type == MessageType::kAck && answer.ack.state != AckState::kFenced &&
            copies_.at(id)->state().writer() != writer->id) {
          continue;
        }
        if (answer.type == MessageType::kPromiseReply && answer.report.accepted &&
            copies_.at(id)->state().writer() != writer->id) {
          continue;
        }
        writer->lines[id].in.push_back(answer);
      }
    }
  }

  void Receive(ChaosWriter& writer, CopyId id, const ToWriter& message) {
    Line& line = writer.lines[id];
    if (message.type == MessageType::kPromiseReply) {
      line.promised = message.report.accepted;
      if (!writer.tracker.has_value()) {
        writer.session.OnPromise(message.report);
      } else if (!message.report.accepted && message.report.promised > writer.epoch) {
        writer.dead = true;
      } else if (message.report.accepted) {
        const bool ours = message.report.tail.epoch == writer.epoch;
        Resend(writer, id, ours ? message.report.tail.last_lsn : message.report.vdl);
      }
      return;
    }
    if (message.ack.state == AckState::kFenced) {
      writer.dead = true;
      return;
    }
    if (!writer.tracker.has_value()) {
      writer.session.OnAck(id, message.ack.end);
    } else {
      if (writer.tracker->OnAck(id, message.ack.end)) RecordDurable(writer);
      if (message.ack.state == AckState::kGap && line.rewound != message.ack.end) {
        line.rewound = message.ack.end;
        Resend(writer, id, message.ack.end);
      }
    }
  }

  void Resend(ChaosWriter& writer, CopyId id, Lsn from) {
    for (const BatchHeader& batch : writer.sent) {
      if (batch.prev_end >= from)
        writer.lines[id].out.push_back({MessageType::kAppend, writer.epoch, writer.id, batch, {}});
    }
  }

  void Advance(ChaosWriter& writer) {
    using Step = RecoverySession::Step;
    if (writer.dead) return;
    if (writer.session.step() == Step::kCollect) {
      bool all_answered = true;
      for (CopyId id : ids_) {
        if (copies_.at(id)->up() && !writer.lines[id].promised) all_answered = false;
      }
      writer.session.Choose(all_answered);
    }
    switch (writer.session.step()) {
      case Step::kCollect:
        return;
      case Step::kRestart:
        writer.dead = true;
        return;
      case Step::kFailed:
        ADD_FAILURE() << writer.session.status();
        return;
      case Step::kShip:
        return Ship(writer);
      case Step::kOpen:
        return SendOpening(writer);
      case Step::kDone:
        return Open(writer);
    }
  }

  void Ship(ChaosWriter& writer) {
    if (writer.shipped) return;
    ChaosCopy& source = *copies_.at(writer.session.source());
    if (!source.up() || source.state().promised() != writer.epoch) {
      writer.dead = true;
      return;
    }
    writer.shipped = true;
    for (const auto& lagging : writer.session.lagging()) {
      for (const BatchHeader& batch : source.log()) {
        if (batch.end_lsn > writer.session.chosen().end) break;
        if (batch.first_lsn < std::min(lagging.from, writer.session.chosen().last_lsn)) continue;
        writer.lines[lagging.copy].out.push_back(
            {MessageType::kAppend, writer.epoch, writer.id, batch, {}});
      }
    }
  }

  void SendOpening(ChaosWriter& writer) {
    if (!writer.sent.empty()) return;
    BatchHeader header = Batch(writer, writer.session.chosen(),
                               writer.session.opening_lsn() - writer.session.chosen().end);
    header.flags = kBatchOpensEpoch;
    header.end_lsn = header.first_lsn + kBlockBytes;
    writer.sent.push_back(header);
    writer.session.OnOpening(header.end_lsn);
    for (CopyId id : ids_) {
      if (writer.lines[id].promised)
        writer.lines[id].out.push_back({MessageType::kAppend, writer.epoch, writer.id, header, {}});
    }
  }

  BatchHeader Batch(const ChaosWriter& writer, const LogTail& tail, uint64_t gap) {
    BatchHeader h;
    h.epoch = writer.epoch;
    h.first_lsn = tail.end + gap;
    h.end_lsn = h.first_lsn + kBlockBytes * (1 + random_.Uniform(3));
    tail.Chain(&h);
    h.vdl = writer.tracker.has_value() ? writer.tracker->vdl() : Lsn();
    h.checksum = random_.Next64() | 1;
    return h;
  }

  void Open(ChaosWriter& writer) {
    ASSERT_TRUE(opened_.emplace(writer.epoch, writer.id).second)
        << "epoch " << writer.epoch.value() << " opened twice";
    writer.tracker.emplace(membership_, writer.sent.front().end_lsn);
    RecordDurable(writer);
    // The log of the new epoch must contain every batch that was ever reported as durable.
    const std::map<Lsn, uint64_t> chain = ChainBelow(writer.sent.front());
    for (const auto& [prev_end, checksum] : durable_) {
      if (prev_end >= writer.sent.front().prev_end) continue;
      const auto found = chain.find(prev_end);
      ASSERT_TRUE(found != chain.end() && found->second == checksum)
          << "epoch " << writer.epoch.value() << " lost the durable batch behind "
          << prev_end.value();
    }
    for (const auto& [prev_end, checksum] : chain) durable_.emplace(prev_end, checksum);
  }

  /// Returns all batches that precede `opening`, from any copy that holds it.
  std::map<Lsn, uint64_t> ChainBelow(const BatchHeader& opening) {
    for (CopyId id : ids_) {
      if (!copies_.at(id)->up()) continue;
      const auto& log = copies_.at(id)->log();
      const auto at = std::find_if(log.begin(), log.end(),
                                   [&](const auto& b) { return b.checksum == opening.checksum; });
      if (at == log.end()) continue;
      std::map<Lsn, uint64_t> chain;
      for (auto batch = log.begin(); batch != at; ++batch) chain[batch->prev_end] = batch->checksum;
      return chain;
    }
    return {};
  }

  void AppendOne(ChaosWriter& writer) {
    if (writer.tail().end - writer.tracker->vdl() > kMaxAheadBytes / 2) return;
    const BatchHeader header = Batch(writer, writer.tail(), 0);
    writer.sent.push_back(header);
    writer.tracker->OnSent(header.end_lsn);
    for (CopyId id : ids_) {
      if (writer.lines[id].promised)
        writer.lines[id].out.push_back({MessageType::kAppend, writer.epoch, writer.id, header, {}});
    }
  }

  void Announce(ChaosWriter& writer) {
    for (CopyId id : ids_) {
      if (writer.lines[id].promised) {
        writer.lines[id].out.push_back(
            {MessageType::kVdl, writer.epoch, writer.id, {}, writer.tracker->vdl()});
      }
    }
  }

  void RecordDurable(const ChaosWriter& writer) {
    for (const BatchHeader& batch : writer.sent) {
      if (batch.end_lsn > writer.tracker->vdl()) break;
      const auto [held, fresh] = durable_.emplace(batch.prev_end, batch.checksum);
      ASSERT_EQ(held->second, batch.checksum)
          << "two durable batches behind " << batch.prev_end.value();
    }
  }

  void Check() {
    for (CopyId id : ids_) {
      ChaosCopy& copy = *copies_.at(id);
      if (!copy.up()) continue;
      const Lsn applicable = copy.state().applicable();
      ASSERT_LE(applicable, copy.state().durable());
      for (auto batch = copy.log().rbegin(); batch != copy.log().rend(); ++batch) {
        if (batch->end_lsn > applicable) continue;
        const auto known = durable_.find(batch->prev_end);
        ASSERT_TRUE(known != durable_.end() && known->second == batch->checksum)
            << "copy " << id.value() << " applies what is not durable, behind "
            << batch->prev_end.value();
        if (checked_[id].contains(batch->checksum)) break;
        checked_[id].insert(batch->checksum);
      }
    }
  }

  SeededRandom random_;
  std::vector<CopyId> ids_;
  Membership membership_;
  std::map<CopyId, std::unique_ptr<ChaosCopy>> copies_;
  std::vector<std::unique_ptr<ChaosWriter>> writers_;
  std::map<Lsn, uint64_t> durable_;  // Maps each durable batch's prev_end to its checksum.
  std::map<Epoch, Uuid> opened_;
  std::map<CopyId, std::set<uint64_t>> checked_;
};

TEST(QuorumChaos, NothingDurableIsLostAndNothingElseIsApplied) {
  const char* only = std::getenv("SIXFOLD_SEED");
  const uint64_t first = only != nullptr ? std::strtoull(only, nullptr, 10) : 1;
  const uint64_t last = only != nullptr ? first : 100;
  size_t epochs = 0, batches = 0;
  for (uint64_t seed = first; seed <= last; ++seed) {
    SCOPED_TRACE("SIXFOLD_SEED=" + std::to_string(seed));
    World world(seed);
    world.Chaos(6000);
    if (!HasFailure()) world.Settle();
    epochs += world.epochs_opened();
    batches += world.durable_batches();
    if (HasFailure()) return;
  }
  // Check that the histories were not trivial: many epochs opened and many batches became durable.
  EXPECT_GT(epochs, 2 * (last - first + 1));
  EXPECT_GT(batches, 25 * (last - first + 1));
}

}  // namespace
}  // namespace sixfold::storage
