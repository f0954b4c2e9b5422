#include "test/sim/writers/sim_coordinator.h"

#include "core/engine/txn/transaction_ids.h"

namespace sixfold::sim {

SimCoordinator::SimCoordinator(SimCluster& cluster, size_t host, SimProcess& process,
                               Network& network)
    : locks_(unused_clock_), service_(locks_, *this, process.clock()) {
  writer_ =
      storage::QuorumWriter::OpenOn({process.loop(), process.clock(), process.random(), network},
                                    cluster.VolumeOptionsOf(host), [this](const Status& status) {
                                      opened_ = status;
                                      if (status.ok()) freshness_.RecordAll(writer_->durable());
                                    });
  listener_ = *network.Listen(process.name(), [this](std::unique_ptr<Connection> connection) {
    Accept(std::move(connection));
  });
}

SimCoordinator::~SimCoordinator() {
  opened_.reset();
  for (Peer& peer : peers_) peer.sink->Shutdown();
  peers_.clear();
  writer_.reset();
}

std::optional<Epoch> SimCoordinator::epoch() const {
  if (!opened_ || !opened_->ok() || writer_->fenced()) return std::nullopt;
  return writer_->epoch();
}

bool SimCoordinator::ended() const { return !undecided_.empty() || (opened_ && !epoch()); }

void SimCoordinator::Accept(std::unique_ptr<Connection> connection) {
  if (!epoch()) return;
  Peer& peer = peers_.emplace_back();
  peer.sink = std::make_shared<SimMessageSink>(
      std::move(connection),
      [&peer](std::string_view bytes) { return peer.session->Receive(bytes); });
  peer.session = std::make_unique<txn::PeerSession>(service_, peer.sink, kPeerSilenceMs, counters_);
}

void SimCoordinator::Poll() {
  peers_.remove_if([](Peer& peer) {
    if (!peer.sink->closed() && peer.session->Poll().ok()) return false;
    peer.sink->Shutdown();
    return true;
  });
}

StatusOr<uint64_t> SimCoordinator::ReserveIds(uint64_t count) {
  ids_taken_ += count;
  return (writer_->epoch().value() << txn::TransactionIds::kCounterBits) + ids_taken_ - count + 1;
}

Status SimCoordinator::Commit(std::shared_ptr<txn::TransactionCore> core, txn::PeerCommit commit,
                              std::function<void(txn::CommitResult)> done) {
  writer_->Commit(commit.request, [this, core, done](storage::CommitOutcome outcome, Lsn lsn) {
    if (!opened_) return;  // The process is being destroyed.
    if (outcome == storage::CommitOutcome::kUnknown) {
      undecided_.push_back(core);
      return done(txn::CommitResult::kUnknown);
    }
    const bool is_durable = outcome == storage::CommitOutcome::kDurable;
    for (const uint32_t slot : core->slots) freshness_.Record(slot, is_durable ? lsn : Lsn());
    locks_.ReleaseAll(core->owner);
    done(is_durable ? txn::CommitResult::kOk : txn::CommitResult::kRefused);
  });
  return OkStatus();
}

}  // namespace sixfold::sim
