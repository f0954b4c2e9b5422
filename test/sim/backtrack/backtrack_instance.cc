#include "test/sim/backtrack/backtrack_instance.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kBacktrackInstancePollUs = 2'000;
/// Small commits give the faults many chances to interrupt a backtrack.
constexpr storage::RewindLimits kSimRewindLimits{.keys = 8, .bytes = 4 << 10};

}  // namespace

/// Reports the prefixes that are really dropped to the model.
class BacktrackInstance::PurgeRecorder final : public storage::VolumeWriter {
 public:
  PurgeRecorder(storage::VolumeWriter& writer, BacktrackModel& model)
      : writer_(writer), model_(model) {}

  void Commit(const storage::CommitRequest& request, storage::CommitCallback done) override {
    model_.OnPurge(request.dropped_prefixes);
    writer_.Commit(request, std::move(done));
  }
  Lsn durable() const override { return writer_.durable(); }
  Epoch epoch() const override { return writer_.epoch(); }
  bool fenced() const override { return writer_.fenced(); }
  bool writable() const override { return writer_.writable(); }

 private:
  storage::VolumeWriter& writer_;
  BacktrackModel& model_;
};

BacktrackInstance::BacktrackInstance(SimCluster& cluster, BacktrackModel& model, size_t host,
                                     bool promote)
    : cluster_(cluster),
      model_(model),
      host_(host),
      process_(cluster.world(), cluster.host(host).machine,
               fmt::format("backtrack-{}-{}", promote ? "writer" : "reader", host)),
      network_(cluster.wires(), process_) {
  poll_timer_ = process_.loop().Every(kBacktrackInstancePollUs, [this] { Poll(); });
  if (!promote) return;
  storage::VolumeOptions options = cluster.VolumeOptionsOf(host);
  options.indexes_commit_times = true;
  writer_ = storage::QuorumWriter::OpenOn(
      {process_.loop(), process_.clock(), process_.random(), network_}, options,
      [this](const Status& status) { opened_ = status; });
}

BacktrackInstance::~BacktrackInstance() {
  process_.MarkCrashed();
  driver_.reset();
  writer_.reset();
}

bool BacktrackInstance::ended() const {
  if (in_doubt_ || (opened_.has_value() && (!opened_->ok() || writer_->fenced()))) return true;
  if (guard_ == nullptr) return false;
  const auto seen = guard_->observation();
  return seen.changed && !(seen.in_progress && writer_ != nullptr) &&
         !(writer_ == nullptr && SIM_BROKEN(kPartlyRewoundServed));
}

bool BacktrackInstance::PauseClient(bool paused) {
  paused_ = paused;
  return !in_flight_;
}

storage::BacktrackDriver& BacktrackInstance::driver() {
  driver_due_ns_ = 0;
  return *driver_;
}

StatusOr<std::vector<storage::DeferredDrop>> BacktrackInstance::DeferredDrops() {
  ASSIGN_OR_RETURN(const auto view, guard_->OpenView(guard_->Progress().applied));
  return storage::ReadDeferredDrops(*view);
}

bool BacktrackInstance::EnsureReader() {
  if (guard_ != nullptr) return true;
  if (cluster_.host(host_).nodes_started == 0 || cluster_.host(host_).node == nullptr) return false;
  auto reader =
      storage::MappedVolumeReader::OpenAzs({cluster_.SharedMemoryOf(host_)}, process_.clock());
  if (reader.ok()) guard_ = std::make_unique<storage::BacktrackGuard>(*std::move(reader));
  return reader.ok();
}

void BacktrackInstance::Poll() {
  if (!EnsureReader() || ended()) return;
  // Reading before the poll shows that a view is safe even if the instance has noticed nothing.
  if (process_.random().Uniform(16) == 0) {
    if (const auto view = guard_->OpenView(guard_->Progress().applied); view.ok())
      model_.CheckServedView(process_.name(), **view).IgnoreError();
  }
  guard_->Poll();
  if (!opened_.has_value() || ended()) return;
  if (driver_ == nullptr) StartDriver();
  if (driver_ != nullptr) StepDriver();
  if (serving()) RunClient();
}

void BacktrackInstance::StartDriver() {
  const Lsn applied = guard_->Progress().applied;
  if (applied < writer_->durable()) return;
  const auto seen = guard_->Examine(applied);
  if (!seen.ok() || ended()) return;
  if (!seen->in_progress) {
    const auto view = guard_->OpenView(applied);
    if (!view.ok() || !model_.Recover(**view).ok()) return;
    recovered_ = true;
  }
  recorder_ = std::make_unique<PurgeRecorder>(*writer_, model_);
  transactions_ = std::make_unique<storage::DeferringWriter>(*recorder_);
  driver_ = std::make_unique<storage::BacktrackDriver>(
      storage::BacktrackDriver::Dependencies{process_.clock(), guard_->unguarded(), *recorder_,
                                             *transactions_, rules_},
      storage::WindowOptions{.window_us = kWindowUs}, kSimRewindLimits);
}

void BacktrackInstance::StepDriver() {
  const uint64_t now_ns = cluster_.world().now_ns();
  if (now_ns >= driver_due_ns_) driver_due_ns_ = now_ns + driver_->Step() * kUs;
}

void BacktrackInstance::RunClient() {
  if (paused_ || in_flight_ || cluster_.world().now_ns() < client_due_ns_) return;
  in_flight_ = true;
  const storage::SystemCommit commit = model_.NextTransaction(process_.random());
  transactions_->Commit(
      commit.ToRequest(TxnId(++transactions_begun_)), [this](storage::CommitOutcome outcome, Lsn) {
        if (process_.crashed()) return;
        in_flight_ = in_doubt_ = outcome == storage::CommitOutcome::kUnknown;
        if (outcome == storage::CommitOutcome::kRefused) model_.OnRefused();
        if (outcome == storage::CommitOutcome::kDurable) model_.OnCommitted(now_us());
        client_due_ns_ = cluster_.world().now_ns() + (1 + process_.random().Uniform(20)) * kMs;
      });
}

}  // namespace sixfold::sim
