#include "storage/global/state_writer.h"

#include "core/base/check.h"
#include "storage/client/writer/quorum_writer.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

/// A secondary stays this far ahead, so that it need not reopen its volume after each failover in
/// the primary cluster.
constexpr uint64_t kSpareEpochs = 16;

}  // namespace

/// Drops the tasks of a writer that has been destroyed while the loop goes on.
class StateWriter::CancelableLoop final : public TaskLoop {
 public:
  explicit CancelableLoop(TaskLoop& loop) : loop_(loop) {}

  Timer After(uint64_t delay_us, std::function<void()> callback) override {
    return loop_.After(delay_us, std::move(callback));
  }
  Timer Every(uint64_t period_us, std::function<void()> callback) override {
    return loop_.Every(period_us, std::move(callback));
  }
  std::unique_ptr<OneShot> MakeOneShot(std::function<void()> callback) override {
    return loop_.MakeOneShot(std::move(callback));
  }
  void Post(std::move_only_function<void()> function) override {
    loop_.Post([function = std::move(function), alive = std::weak_ptr(alive_)]() mutable {
      if (!alive.expired()) function();
    });
  }

 private:
  TaskLoop& loop_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

StateWriter::StateWriter(const ReplicatorParts& parts, Epoch min_epoch)
    : parts_(parts), min_epoch_(min_epoch), loop_(std::make_unique<CancelableLoop>(parts.loop)) {
  const auto opened = [this](const Status& status) {
    recovered_ = status.ok();
    error_.Update(WithContext(status, "cannot open the volume for writing"));
  };
  writer_ = QuorumWriter::OpenOn({*loop_, parts.clock, parts.random, parts.storage_network},
                                 parts.options.volume, opened, {.min_epoch = min_epoch});
}

StateWriter::StateWriter(const ReplicatorParts& parts, std::unique_ptr<VolumeWriter> writer)
    : parts_(parts), recovered_(true), writer_(std::move(writer)) {}

StateWriter::~StateWriter() {
  error_.Update(Aborted("the writer is closed"));
  writer_.reset();
}

void StateWriter::Tick() {
  if (!recovered_ || !error_.ok()) return;
  if (writer_->fenced()) error_ = Unavailable("another process has opened the volume for writing");
  if (opened() || !settled()) return;
  // If the volume cannot be read now, the next tick tries again.
  const auto view = parts_.reader.OpenView(parts_.reader.Progress().applied);
  if (!view.ok()) return;
  const StatusOr<MemberState> state = ReadMemberState(**view, parts_.options.volume_id);
  if (state.ok()) durable_ = submitted_ = *state;
  if (absl::IsDataLoss(state.status())) error_ = state.status();
}

bool StateWriter::settled() const {
  return undecided_.empty() && parts_.reader.Progress().applied >= writer_->durable();
}

Lsn StateWriter::durable_lsn() const { return writer_->durable(); }

bool StateWriter::RequireEpoch(Epoch epoch) {
  if (writer_->epoch() >= epoch) return true;
  min_epoch_ = epoch + kSpareEpochs;
  error_.Update(Aborted("the primary has reached epoch {}", epoch));
  return false;
}

bool StateWriter::needs_newer_epoch() const { return min_epoch_ > writer_->epoch(); }

void StateWriter::Commit(const MemberState& next, CommitRequest changes) {
  if (!error_.ok()) return;
  const std::string role = next.role == submitted_.role ? "" : EncodeRoleRow(next.role);
  const std::string position = EncodePositionRow(next.position);
  const std::string seeding = next.seeding ? EncodeSeedingRow(*next.seeding) : "";
  std::vector<Mutation>& mutations = changes.mutations;
  mutations.push_back({MutationKind::kPut, kGlobalPositionKey, position});
  if (!role.empty()) mutations.push_back({MutationKind::kPut, kGlobalRoleKey, role});
  if (next.seeding != submitted_.seeding)
    mutations.push_back(
        {next.seeding ? MutationKind::kPut : MutationKind::kDelete, kSeedingMarkerKey, seeding});
  if (next.seeding.has_value() != submitted_.seeding.has_value()) {
    changes.changes_catalog = true;  // This is how instances notice it (backtrack_guard.h).
    if (next.seeding) mutations.push_back({MutationKind::kPut, kLastSeedingKey, {}});
  }
  changes.txn = TxnId(++commits_);
  changes.chain = chain_;
  changes.depends_on_chain = true;
  submitted_ = next;
  undecided_.push_back({next});
  writer_->Commit(changes, [this](CommitOutcome outcome, Lsn) { OnDecided(outcome); });
}

void StateWriter::OnDecided(CommitOutcome outcome) {
  if (!error_.ok()) return;
  if (outcome != CommitOutcome::kDurable) {
    const std::string full_disk = writer_->RefusingFullDisk();
    error_ = full_disk.empty() ? Unavailable("a commit has not reached a write quorum")
                               : ResourceExhausted("the disk of {} is full", full_disk);
    return;
  }
  CHECK(!undecided_.empty());
  Undecided commit = std::move(undecided_.front());
  undecided_.pop_front();
  durable_ = std::move(commit.state);
  for (const auto& waiter : commit.waiters) waiter();
}

void StateWriter::WhenDurable(std::function<void()> then) {
  if (!error_.ok()) return;
  if (undecided_.empty()) return then();
  undecided_.back().waiters.push_back(std::move(then));
}

}  // namespace sixfold::storage::global
