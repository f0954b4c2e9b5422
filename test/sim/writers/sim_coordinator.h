// SimCoordinator opens an epoch of the simulated volume, and runs the production LockService and
// PeerSessions on it. It takes the place of the TransactionManager.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <string>

#include "core/engine/txn/freshness.h"
#include "core/engine/txn/multi_writer/peer_session.h"
#include "test/sim/sim_cluster.h"
#include "test/sim/writers/sim_message_sink.h"

namespace sixfold::sim {

class SimCoordinator final : public txn::CoordinatedVolume {
 public:
  static constexpr uint64_t kPeerSilenceMs = 300;

  /// Listens on the process's name.
  SimCoordinator(SimCluster& cluster, size_t host, SimProcess& process, Network& network);
  ~SimCoordinator() override;

  void Poll();
  /// Returns true if the epoch could not be opened or has ended, so that the process would exit.
  bool ended() const;

  std::optional<Epoch> epoch() const override;
  txn::CoordinatorState State() const override { return {.snapshot = writer_->durable()}; }
  Lsn RequiredLsn(uint32_t slot) const override { return freshness_.RequiredLsn(slot); }
  void ExpediteApply() override { writer_->ExpediteApply(); }
  StatusOr<uint64_t> ReserveIds(uint64_t count) override;
  StatusOr<txn::SequenceResult> UseSequence(const txn::SequenceRequest&) override {
    return FailedPrecondition("the simulated volume has no sequences");
  }
  Status Commit(std::shared_ptr<txn::TransactionCore> core, txn::PeerCommit commit,
                std::function<void(txn::CommitResult)> done) override;

 private:
  struct Peer {
    std::shared_ptr<SimMessageSink> sink;
    std::unique_ptr<txn::PeerSession> session;
  };

  void Accept(std::unique_ptr<Connection> connection);

  txn::MultiWriterCounters counters_;
  txn::Freshness freshness_;
  SystemClock unused_clock_;  // The LockTable reads the time only for a thread that sleeps.
  txn::LockTable locks_;
  txn::LockService service_;
  uint64_t ids_taken_ = 0;
  std::vector<std::shared_ptr<txn::TransactionCore>> undecided_;
  std::optional<Status> opened_;
  std::unique_ptr<storage::QuorumWriter> writer_;
  std::list<Peer> peers_;
  std::unique_ptr<Listener> listener_;
};

}  // namespace sixfold::sim
