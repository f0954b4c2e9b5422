#include "core/engine/txn/multi_writer/multi_writer.h"

#include <utility>

#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/coordination.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/multi_writer/coordinator_volume.h"
#include "core/engine/txn/multi_writer/peer_server.h"
#include "core/engine/txn/multi_writer/writer_router.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// Owns the parts of both roles, and presents them to the server and to the TransactionManager.
class WriterRoles final : public MultiWriter, public Coordination {
 public:
  WriterRoles(TransactionManager& manager, MultiWriterOptions options)
      : manager_(manager),
        options_(std::move(options)),
        volume_(manager),
        service_(manager.locks(), volume_, manager.clock()),
        server_(service_, options_.timeouts.peer_silence_ms, counters_),
        client_(manager.reader(), manager.clock(), options_, counters_,
                [this](const CoordinatorState& state) { Follow(state); }),
        link_(client_, manager.clock(), options_),
        requests_(client_, link_, manager.clock(), counters_),
        router_(client_, link_, requests_, service_, manager.freshness()) {
    manager.locks().set_router(&router_);
  }

  // MultiWriter

  void Attach() override {
    MutexLock lock(role_mutex_);
    if (!is_changing_role_ && manager_.writer() == nullptr)
      link_.ChangeState(State::kDetached, State::kAttached);
  }
  void Detach() override { link_.ChangeState(State::kAttached, State::kDetached); }
  bool connected() const override { return client_.connected(); }
  void Serve(WriterSocket socket) override { server_.Serve(std::move(socket)); }
  std::vector<std::string> Peers() const override { return service_.Peers(); }
  std::vector<LockInfo> AllLocks() override {
    const std::map<uint64_t, OwnerIdentity> owners = client_.ReportAllLocks();
    const auto reply = requests_.Query(QueryMessage::Kind::kLocks, 0, /*killed=*/nullptr);
    if (!reply) return manager_.locks().All();
    StatusOr<std::vector<LockInfo>> locks = DecodeLockListing(reply->text, owners);
    if (!locks.ok()) ThrowStorageError(locks.status());
    return *std::move(locks);
  }
  void Stop() override {
    server_.Stop();
    link_.Stop();
  }
  const MultiWriterCounters& counters() const override { return counters_; }

  // Coordination

  bool is_peer() const override { return link_.state() != State::kDetached; }

  void BeginRoleChange() override {
    MutexLock lock(role_mutex_);
    is_changing_role_ = true;
    server_.Stop();
    link_.ChangeState(State::kAttached, State::kSuspended);
  }

  void EndRoleChange(storage::VolumeWriter* writer) override {
    MutexLock lock(role_mutex_);
    is_changing_role_ = false;
    link_.ChangeState(State::kSuspended, writer == nullptr ? State::kAttached : State::kDetached);
    if (writer == nullptr) return;
    server_.Start();
    client_.EpochOpened(manager_.last_commit());  // The promotion has waited for this LSN.
  }

  std::optional<Lsn> FetchSnapshotLsn(const std::atomic<int>* killed) override {
    const auto reply = requests_.Query(QueryMessage::Kind::kState, 0, killed);
    return reply ? std::optional(reply->state.snapshot) : std::nullopt;
  }

  void FetchFreshness(LockOwner& owner, uint32_t slot, const std::atomic<int>* killed) override {
    const auto reply = requests_.Query(QueryMessage::Kind::kFreshness, slot, killed);
    if (reply) router_.RequireLsn(owner, Lsn(reply->value));
  }

  std::optional<SequenceResult> UseSequence(const SequenceRequest& request) override {
    return requests_.UseSequence(request);
  }
  std::optional<uint64_t> NewStoredId() override { return requests_.NewStoredId(); }
  void ExpediteApply() override {
    client_.Query({.kind = QueryMessage::Kind::kExpediteApply}, nullptr);
  }
  bool OthersLockTables() const override {
    return client_.has_strong_locks() || service_.peers_have_strong_locks();
  }

  bool HasLostLocks(const LockOwner& owner) const override {
    const ClientOwner* const client = WriterRouter::ClientOf(owner);
    return client != nullptr && client_.IsLost(*client);
  }

  /// A peer that was paused may not have noticed yet that its connection has ended.
  bool ConfirmLocks(const LockOwner& owner, const std::atomic<int>* killed) override {
    const ClientOwner* const client = WriterRouter::ClientOf(owner);
    if (client != nullptr && client_.NeedsLocks(*client))
      requests_.Query(QueryMessage::Kind::kState, 0, killed);
    return !HasLostLocks(owner);
  }

  bool CommitsRemotely(const LockOwner& owner) const override {
    return is_peer() || WriterRouter::ClientOf(owner) != nullptr;
  }

  void SendCommit(std::shared_ptr<TransactionCore> core, const storage::CommitRequest& request,
                  size_t changes, std::function<void(CommitResult)> done) override {
    std::string encoded = EncodeCommit(request, changes, *core);
    const LockClient::Owner owner = WriterRouter::Bind(core->owner);
    const ReplyCallback finish = [this, core, done = std::move(done)](const Reply& reply) {
      done(FinishCommit(*core, reply));
    };
    while (!client_.Commit(owner, &encoded, finish)) {
      if (client_.IsLost(*owner) || !TryAwaitConnection()) return finish({ReplyCode::kLocksLost});
    }
  }

  void AnnounceCatalog(std::function<void()> done) override { service_.Announce(std::move(done)); }

 private:
  using State = CoordinatorLink::State;

  void Follow(const CoordinatorState& state) {
    manager_.catalog().RecordChange(state.catalog);
    manager_.binlog().FollowCoordinator(state.writes_binlog);
  }

  bool TryAwaitConnection() {
    try {
      return link_.AwaitConnection(/*killed=*/nullptr);
    } catch (const SqlError&) {
      return false;  // Any error refuses the commit, which has not been sent.
    }
  }

  CommitResult FinishCommit(TransactionCore& core, const Reply& reply) {
    manager_.locks().ReleaseAll(core.owner);
    core.lost_locks = reply.code == ReplyCode::kLocksLost;
    if (core.lost_locks || reply.code == ReplyCode::kRefused) return CommitResult::kRefused;
    if (reply.code != ReplyCode::kOk) return CommitResult::kUnknown;
    manager_.RecordCommit(reply.state.snapshot);
    for (const auto& [table, delta] : core.row_deltas) {
      if (is_peer()) manager_.AddRows(table, delta);
    }
    return CommitResult::kOk;
  }

  TransactionManager& manager_;
  const MultiWriterOptions options_;
  MultiWriterCounters counters_;
  Mutex role_mutex_;
  bool is_changing_role_ ABSL_GUARDED_BY(role_mutex_) = false;
  // The parts of the coordinator.
  CoordinatorVolume volume_;
  LockService service_;
  PeerServer server_;
  // The parts of a peer.
  LockClient client_;
  CoordinatorLink link_;
  PeerRequests requests_;
  WriterRouter router_;
};

}  // namespace

MultiWriter& MultiWriter::Install(TransactionManager& manager, MultiWriterOptions options) {
  auto roles = std::make_unique<WriterRoles>(manager, std::move(options));
  MultiWriter& installed = *roles;
  manager.SetCoordination(std::move(roles));
  return installed;
}

}  // namespace sixfold::txn
