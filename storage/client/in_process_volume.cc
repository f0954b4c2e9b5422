#include "storage/client/in_process_volume.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <optional>
#include <thread>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/mutex.h"
#include "storage/client/batch_trailer.h"
#include "storage/client/commit_chain.h"
#include "storage/client/commit_time_index.h"
#include "storage/client/volume_reader.h"
#include "storage/copy/base_store.h"
#include "storage/log/record.h"
#include "storage/log/system_keys.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kFirstLsn = 4096;

struct QueuedCommit {
  std::string record;  // The encoded commit record.
  CommitCallback done;
  std::shared_ptr<CommitChain> chain;  // May be null.
  bool depends_on_chain = false;
  std::shared_ptr<BatchTrailer> trailer;  // May be null.
  std::string trailer_entry;
};

}  // namespace

struct InProcessVolume::State {
  std::optional<TemporaryDirectory> directory;  // Declared first, so that it is removed last.
  SystemClock clock;
  std::unique_ptr<RecentLayer> recent;
  std::unique_ptr<BaseStore> base;
  std::unique_ptr<MappedVolumeReader> reader;

  Mutex mutex;
  ConditionVariable changed;
  std::deque<QueuedCommit> queue ABSL_GUARDED_BY(mutex);
  bool paused ABSL_GUARDED_BY(mutex) = false;
  bool stopping ABSL_GUARDED_BY(mutex) = false;
  bool fenced ABSL_GUARDED_BY(mutex) = false;
  CommitOutcome outcome ABSL_GUARDED_BY(mutex) = CommitOutcome::kDurable;
  std::thread thread;

  Mutex store_mutex;  // Serializes the writer's thread and Checkpoint().
  Lsn end ABSL_GUARDED_BY(store_mutex) = Lsn(kFirstLsn);  // The end of the simulated log.
  uint64_t checkpoint_every ABSL_GUARDED_BY(store_mutex) = 0;
  uint64_t commits_since_checkpoint ABSL_GUARDED_BY(store_mutex) = 0;
  std::vector<DroppedPrefix> dropped ABSL_GUARDED_BY(store_mutex);  // Since the last checkpoint.
  bool has_window ABSL_GUARDED_BY(store_mutex) = false;
  int64_t commit_time_us ABSL_GUARDED_BY(store_mutex) = 0;

  void Run();
  /// Appends an encoded record to the simulated log, and returns a view of it.
  RecordView Append(std::string_view record) ABSL_EXCLUSIVE_LOCKS_REQUIRED(store_mutex);
  /// Applies a commit, its trailer and its row in the commit time index. Returns the commit's LSN.
  Lsn Apply(const QueuedCommit& commit) ABSL_EXCLUSIVE_LOCKS_REQUIRED(store_mutex);
  void CheckpointAll() ABSL_EXCLUSIVE_LOCKS_REQUIRED(store_mutex);
  void Decide(QueuedCommit commit, CommitOutcome decided);
};

void InProcessVolume::State::Run() {
  MutexLock lock(mutex);
  while (true) {
    while (!stopping && (paused || queue.empty())) changed.Wait(mutex);
    if (stopping) break;
    QueuedCommit commit = std::move(queue.front());
    queue.pop_front();
    CommitOutcome decided = fenced ? CommitOutcome::kRefused : outcome;
    lock.Unlock();
    Decide(std::move(commit), decided);
    lock.Lock();
  }
  auto rest = std::move(queue);
  lock.Unlock();
  for (QueuedCommit& commit : rest) commit.done(CommitOutcome::kRefused, Lsn(0));
}

RecordView InProcessVolume::State::Append(std::string_view record) {
  auto parsed = RecordView::Parse(&record, end);
  CHECK(parsed.ok(), "{}", ToString(parsed.status()));
  end = parsed->lsn();
  return *parsed;
}

Lsn InProcessVolume::State::Apply(const QueuedCommit& commit) {
  const RecordView record = Append(commit.record);
  std::vector<DurableRecord> records = {
      {record.lsn(), record.changes_catalog(), record.mutations()}};
  MutationCursor mutations = record.mutations();
  for (Mutation mutation; mutations.Next(&mutation) && IsLocalKey(mutation.key);) {
    if (mutation.key == kWindowFloorKey) has_window = mutation.kind != MutationKind::kDelete;
  }
  commit_time_us = std::max(commit_time_us, clock.WallMicros());
  std::string trailer_record;
  if (commit.trailer != nullptr) {
    commit.trailer->Add(commit.trailer_entry, commit.depends_on_chain, commit_time_us);
    trailer_record = commit.trailer->TakeRecord(Epoch(1));
    const RecordView trailer = Append(trailer_record);
    records.push_back({trailer.lsn(), false, trailer.mutations()});
  }
  const std::string time_record = EncodeCommitTimeRecord(Epoch(1), commit_time_us);
  if (has_window) {
    const RecordView time = Append(time_record);
    records.push_back({time.lsn(), false, time.mutations()});
  }
  recent->progress().page().durable.store(end.value());
  Status applied = recent->Apply(records, end);
  CHECK(applied.ok(), "{}", ToString(applied));
  recent->progress().page().heartbeat_ns.store(clock.MonotonicNanos());
  if (record.dropped_count() > 0) {
    auto prefixes = record.DroppedPrefixes();
    CHECK(prefixes.ok(), "{}", ToString(prefixes.status()));
    for (std::string_view prefix : *prefixes)
      dropped.push_back({std::string(prefix), record.lsn()});
  }
  return record.lsn();
}

void InProcessVolume::State::Decide(QueuedCommit commit, CommitOutcome decided) {
  if (commit.depends_on_chain && commit.chain->broken()) decided = CommitOutcome::kRefused;
  if (decided != CommitOutcome::kDurable) {
    // A commit with an unknown outcome is never applied here, so its dependants must not be either.
    if (commit.chain != nullptr) commit.chain->Break();
    commit.done(decided, Lsn(0));
    return;
  }
  MutexLock store_lock(store_mutex);
  const Lsn lsn = Apply(commit);
  ++commits_since_checkpoint;
  if (checkpoint_every != 0 && commits_since_checkpoint >= checkpoint_every) CheckpointAll();
  store_lock.Unlock();
  commit.done(CommitOutcome::kDurable, lsn);
}

void InProcessVolume::State::CheckpointAll() {
  commits_since_checkpoint = 0;
  Lsn to = recent->applied();
  CheckpointFloors floors = PrepareCheckpoint(*recent, to);
  auto batch = CheckpointBatchFromRecent(*recent, base->applied_lsn(), to);
  CHECK(batch.ok(), "{}", ToString(batch.status()));
  for (const DroppedPrefix& prefix : dropped) (*batch)->AddDropped(prefix.prefix, prefix.lsn);
  auto checkpointed = base->Checkpoint(**batch, to, floors);
  CHECK(checkpointed.ok(), "{}", ToString(checkpointed.status()));
  dropped.clear();
  batch->reset();
  Status trimmed = recent->Trim(to);
  CHECK(trimmed.ok(), "{}", ToString(trimmed));
}

InProcessVolume::InProcessVolume(std::unique_ptr<State> state) : state_(std::move(state)) {}

StatusOr<std::unique_ptr<InProcessVolume>> InProcessVolume::Create(
    std::vector<std::string> split_keys) {
  auto state = std::make_unique<State>();
  // Prefer a memory file system, because nothing here needs to be durable.
  bool in_memory = ::access("/dev/shm", W_OK) == 0;
  ASSIGN_OR_RETURN(auto directory,
                   TemporaryDirectory::Create("volume", in_memory ? "/dev/shm" : "/tmp"));
  state->directory.emplace(std::move(directory));
  RecentOptions options;
  options.directory = *state->directory / "recent";
  ASSIGN_OR_RETURN(state->recent, RecentLayer::Open(options));
  RETURN_IF_ERROR(state->recent->Apply({}, Lsn(kFirstLsn)));
  BaseOptions base_options;
  base_options.directory = *state->directory / "base";
  base_options.map_bytes = size_t{8} << 30;
  base_options.split_keys = std::move(split_keys);
  ASSIGN_OR_RETURN(state->base, BaseStore::Open(base_options));
  State* raw = state.get();
  state->recent->set_base_lookup(
      [raw](std::string_view key, std::string* value) { return raw->base->GetNewest(key, value); });
  state->recent->ServeBase(base_options.directory);
  ProgressPage& page = state->recent->progress().page();
  page.epoch.store(1);
  page.durable.store(kFirstLsn);
  page.heartbeat_ns.store(state->clock.MonotonicNanos());
  ASSIGN_OR_RETURN(state->reader, MappedVolumeReader::Open({options.directory}, state->clock));
  state->thread = std::thread([raw] { raw->Run(); });
  return std::unique_ptr<InProcessVolume>(new InProcessVolume(std::move(state)));
}

InProcessVolume::~InProcessVolume() {
  {
    MutexLock lock(state_->mutex);
    state_->stopping = true;
  }
  state_->changed.NotifyAll();
  state_->thread.join();
  state_->reader.reset();
  state_->recent.reset();
  state_->base.reset();
}

VolumeProgress InProcessVolume::Progress() const { return state_->reader->Progress(); }

bool InProcessVolume::WaitApplied(Lsn lsn, uint64_t timeout_us) {
  return state_->reader->WaitApplied(lsn, timeout_us);
}

StatusOr<std::unique_ptr<ReadView>> InProcessVolume::OpenView(Lsn lsn) {
  return state_->reader->OpenView(lsn);
}

StatusOr<VolumeSize> InProcessVolume::Size() { return state_->reader->Size(); }

StatusOr<std::unique_ptr<SnapshotHold>> InProcessVolume::Hold(Lsn lsn, ConnectionId owner) {
  return state_->reader->Hold(lsn, owner);
}

VolumeHistory* InProcessVolume::history() { return state_->reader->history(); }

void InProcessVolume::Commit(const CommitRequest& request, CommitCallback done) {
  std::vector<Mutation> mutations = request.mutations;
  std::sort(mutations.begin(), mutations.end(),
            [](const Mutation& a, const Mutation& b) { return a.key < b.key; });
  for (size_t i = 1; i < mutations.size(); ++i) {
    CHECK(mutations[i - 1].key != mutations[i].key, "a record has two mutations of the same key");
  }
  RecordHeader header;
  header.txn = request.txn;
  header.epoch = Epoch(1);
  header.wall_us = state_->clock.WallMicros();
  if (request.changes_catalog) header.flags |= kChangesCatalog;
  QueuedCommit commit;
  EncodeRecord(header, mutations, request.dropped_prefixes, &commit.record);
  commit.done = std::move(done);
  commit.trailer = request.trailer;
  commit.trailer_entry = request.trailer_entry;
  commit.chain = request.chain;
  commit.depends_on_chain = request.depends_on_chain;
  {
    MutexLock lock(state_->mutex);
    state_->queue.push_back(std::move(commit));
  }
  state_->changed.NotifyAll();
}

Lsn InProcessVolume::durable() const { return state_->reader->Progress().durable; }
Epoch InProcessVolume::epoch() const { return Epoch(1); }

bool InProcessVolume::fenced() const {
  MutexLock lock(state_->mutex);
  return state_->fenced;
}

bool InProcessVolume::writable() const { return !fenced(); }

MappedVolumeReader& InProcessVolume::mapped_reader() { return *state_->reader; }

void InProcessVolume::Checkpoint() {
  MutexLock lock(state_->store_mutex);
  state_->CheckpointAll();
}

size_t InProcessVolume::StaleReads() const {
  MutexLock lock(state_->store_mutex);
  size_t stale = 0;
  for (const auto& env : state_->base->Envs()) {
    const size_t newest = env->last_txn_id();
    for (const LmdbReader& reader : env->Readers()) stale += reader.txn_id < newest ? 1 : 0;
  }
  return stale;
}

void InProcessVolume::CheckpointEvery(uint64_t commits) {
  MutexLock lock(state_->store_mutex);
  state_->checkpoint_every = commits;
}

void InProcessVolume::Pause(bool paused) {
  MutexLock lock(state_->mutex);
  state_->paused = paused;
  state_->changed.NotifyAll();
}

void InProcessVolume::SetOutcome(CommitOutcome outcome) {
  MutexLock lock(state_->mutex);
  state_->outcome = outcome;
}

void InProcessVolume::SetFenced() {
  MutexLock lock(state_->mutex);
  state_->fenced = true;
}

}  // namespace sixfold::storage
