#include "storage/recent/recent_layer.h"

#include <algorithm>
#include <filesystem>

#include "core/base/check.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/lmdb/version_key.h"
#include "storage/recent/recent_files.h"

namespace sixfold::storage {
namespace {

constexpr size_t kReserveBytes = size_t{4} << 20;
constexpr size_t kRoomCheckStepBytes = size_t{1} << 20;
// A move that frees no space is optional, so it waits until little has to be copied.
constexpr size_t kMaxBytesToMove = size_t{32} << 20;

Medium OtherThan(Medium medium) {
  return medium == Medium::kMemory ? Medium::kDisk : Medium::kMemory;
}

Status CreateIfMissing(const std::string& directory) {
  const Status created = SharedMemoryDirectories::Create(directory);
  return absl::IsAlreadyExists(created) ? OkStatus() : created;
}

/// Removes the environments that earlier daemons left in a directory, except `to_keep`.
Status RemoveEnvironments(const std::string& directory, const std::string& to_keep) {
  std::vector<std::string> found;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
    if (entry.path().filename().string().starts_with("recent-") && entry.path() != to_keep)
      found.push_back(entry.path().string());
  }
  for (const std::string& environment : found) RETURN_IF_ERROR(RemoveRecentEnv(environment));
  return OkStatus();
}

}  // namespace

RecentLayer::RecentLayer(RecentOptions options, Progress progress, SnapshotTable snapshots)
    : options_(std::move(options)),
      progress_(std::move(progress)),
      snapshots_(std::move(snapshots)) {}

RecentLayer::~RecentLayer() = default;

// ---- starting ----

StatusOr<std::unique_ptr<RecentLayer>> RecentLayer::Open(const RecentOptions& options) {
  RETURN_IF_ERROR(CreateIfMissing(options.directory));
  ASSIGN_OR_RETURN(Progress progress, Progress::Create(options.directory, options.volume));
  return Assemble(options, std::move(progress));
}

StatusOr<std::unique_ptr<RecentLayer>> RecentLayer::Inherit(const RecentOptions& options,
                                                            Progress progress) {
  progress.TakeOver();
  ProgressPage& page = progress.page();
  page.durable.store(page.applied.load());  // Nothing above `applied` has been verified.
  return Assemble(options, std::move(progress));
}

StatusOr<std::unique_ptr<RecentLayer>> RecentLayer::Assemble(const RecentOptions& options,
                                                             Progress progress) {
  ASSIGN_OR_RETURN(const Progress::ServedPaths paths, progress.ReadPaths());
  const Lsn applied(progress.page().applied.load());
  ASSIGN_OR_RETURN(SnapshotTable snapshots, SnapshotTable::Open(options.directory, true));
  std::unique_ptr<RecentLayer> layer(
      new RecentLayer(options, std::move(progress), std::move(snapshots)));
  for (const char* name : {"/progress", "/snapshots"}) {
    ASSIGN_OR_RETURN(layer->files_.emplace_back(), WatchedFile::At(options.directory + name));
  }
  layer->published_ = {paths.recent_directory, paths.base_directory, applied,
                       /*inherited=*/!paths.recent_directory.empty()};
  for (const std::string& directory : {options.directory, options.space.disk_directory})
    RETURN_IF_ERROR(RemoveEnvironments(directory, paths.recent_directory));
  RETURN_IF_ERROR(layer->Reset(options.start, paths.base_directory));
  return layer;
}

Status RecentLayer::Reset(Lsn from, std::string_view base_directory) {
  DiscardSuccessor();
  Medium medium = options_.space.preferred;
  if (!HasRoom(medium, 0, kReserveBytes) && HasRoom(OtherThan(medium), 0, kReserveBytes))
    medium = OtherThan(medium);
  ASSIGN_OR_RETURN(auto writer, NewEnvironment(medium));
  Install(std::move(writer), medium);
  digests_.ForgetUpTo(kMaxLsn);
  applied_ = from.value();
  covered_from_ = from.value();
  catalog_ = from;
  trimming_ = false;
  ProgressPage& page = progress_.page();
  if (published_.inherited && from < published_.applied) {
    SIM_MARK("readers use an inherited recent layer");
    page.covered_from.store(from.value());
    ServeBase(base_directory);
    return OkStatus();
  }
  // A reader with the old paths must not read above the old applied LSN or above `from`. A reader
  // with the new paths must not read below `from`.
  page.applied.store(std::min(published_.applied, from).value());
  page.covered_from.store(from.value());
  published_.base_directory = base_directory;
  SwitchReaders(Progress::BaseChange::kReopen);
  if (page.catalog.load() < from.value()) page.catalog.store(from.value());
  page.applied.store(from.value());
  published_.applied = from;
  return OkStatus();
}

// ---- applying and trimming ----

Status RecentLayer::Apply(std::span<const DurableRecord> records, Lsn applied_to,
                          uint64_t fingerprint) {
  CHECK_LE(covered_from(), applied());  // Invariant 1.
  CHECK_GE(applied_to, applied());
  for (const DurableRecord& record : records) CHECK_LE(record.lsn, applied_to);
  RETURN_IF_ERROR(ApplySlice(records));
  applied_.store(applied_to.value(), std::memory_order_release);
  if (published_.inherited) {
    if (applied_to < published_.applied) return OkStatus();
    SwitchReaders(Progress::BaseChange::kReopen);
  }
  published_.applied = applied_to;
  progress_.PublishApplied(applied_to, catalog_, fingerprint);
  return OkStatus();
}

Status RecentLayer::ApplySlice(std::span<const DurableRecord> records) {
  if (corrupt()) return Corruption();
  if (records.empty()) return OkStatus();
  size_t bytes = 0;
  for (const DurableRecord& record : records) bytes += record.mutations.rest().size();
  MakeRoom(kReserveBytes + writer_->GrowthFor(bytes));
  RETURN_IF_ERROR(AfterWrite(WriteRecords(records)));
  for (const DurableRecord& record : records) {
    if (record.changes_catalog) catalog_ = std::max(catalog_, record.lsn);
  }
  return OkStatus();
}

Status RecentLayer::WriteRecords(std::span<const DurableRecord> records) {
  RETURN_IF_ERROR(writer_->Begin());
  for (const DurableRecord& record : records) {
    MutationCursor mutations = record.mutations;
    Mutation mutation;
    while (mutations.Next(&mutation)) RETURN_IF_ERROR(WriteMutation(record.lsn, mutation));
    if (!mutations.ok()) return Corrupt("log record at LSN {} is corrupt", record.lsn);
  }
  return writer_->Commit();
}

Status RecentLayer::WriteMutation(Lsn lsn, const Mutation& mutation) {
  if (mutation.key.empty() || mutation.key.size() > kMaxUserKeyBytes) {
    return Corrupt("log record at LSN {} has a key of {} bytes", lsn, mutation.key.size());
  }
  if (mutation.kind != MutationKind::kMax)
    return writer_->Put(mutation.key,
                        {mutation.value, lsn, mutation.kind == MutationKind::kDelete});
  ASSIGN_OR_RETURN(const std::string larger, ResolveMax(lsn, mutation));
  return writer_->Put(mutation.key, {larger, lsn});
}

StatusOr<std::string> RecentLayer::ResolveMax(Lsn lsn, const Mutation& mutation) {
  ASSIGN_OR_RETURN(const auto before, writer_->NewestBefore(mutation.key, lsn));
  std::string result(mutation.value);
  if (before.has_value()) {
    if (!before->tombstone && before->value > mutation.value) result = before->value;
    return result;
  }
  std::string in_base;
  if (base_lookup_) {
    ASSIGN_OR_RETURN(bool found, base_lookup_(mutation.key, &in_base));
    if (found && in_base > result) result = in_base;
  }
  return result;
}

/// Ends a change of the environment, whether it succeeded or not.
Status RecentLayer::AfterWrite(const Status& status) {
  if (!status.ok()) {
    writer_->Abort();
    approved_bytes_ = 0;
  }
  digests_.Add(writer_->TakeDigestChanges());
  bytes_ = writer_->live_bytes();
  if (!published_.inherited) progress_.page().recent_txn.store(writer_->commits());
  if (status.ok() || !env().faulted()) return status;
  MarkCorrupt(status);
  return Corruption();
}

Status RecentLayer::Trim(Lsn up_to) {
  bool done = false;
  while (!done) {
    ASSIGN_OR_RETURN(done, TrimStep(up_to, 100'000));
  }
  return OkStatus();
}

StatusOr<bool> RecentLayer::TrimStep(Lsn up_to, size_t entries) {
  CHECK_LE(up_to, applied());
  if (corrupt()) return Corruption();
  if (up_to < covered_from() || (up_to == covered_from() && !trimming_)) return true;
  if (up_to > covered_from()) {
    // A successor must not get an older version of a key and then miss a newer one.
    DiscardSuccessor();
    trimming_ = true;
    covered_from_ = up_to.value();
    // Publish this before any version is removed.
    progress_.page().covered_from.store(up_to.value());
    digests_.ForgetUpTo(up_to);
  }
  if (!successor_.has_value()) {
    writer_->Trim(up_to);
    RETURN_IF_ERROR(AfterWrite(OkStatus()));
  }
  const auto medium = successor_.has_value() ? successor_->medium : ChooseSuccessor();
  trimming_ = medium.has_value() && !MoveStep(*medium, entries);
  if (corrupt()) return Corruption();
  return !trimming_;
}

void RecentLayer::RetryFailedMove() {
  if (!move_failed_) return;
  const size_t live_bytes = writer_->live_bytes();
  if (!HasRoom(medium_, 0, live_bytes) && !HasRoom(OtherThan(medium_), 0, live_bytes)) return;
  move_failed_ = false;
  approved_bytes_ = 0;
  trimming_ = true;
}

// ---- moving to another environment ----

/// Returns true if files that take `held_bytes` on `medium` can grow by `more_bytes`.
bool RecentLayer::HasRoom(Medium medium, uint64_t held_bytes, uint64_t more_bytes) const {
  const RecentSpace& space = options_.space;
  if (medium == Medium::kDisk)
    return !space.disk_directory.empty() && SpaceAt(space.disk_directory).free_bytes >= more_bytes;
  // Touching a page that shared memory cannot supply is a signal and not an error: keep a margin.
  return held_bytes + more_bytes <= space.memory_limit_bytes &&
         SpaceAt(options_.directory).free_bytes >= more_bytes + kReserveBytes;
}

/// Moves the layer to its other location if it cannot grow where it is. If neither has room, the
/// write is tried all the same, and fails with ResourceExhausted if it must.
void RecentLayer::MakeRoom(uint64_t more_bytes) {
  const uint64_t held_bytes = writer_->file_bytes();
  if (held_bytes + more_bytes <= approved_bytes_ || options_.space.disk_directory.empty()) return;
  more_bytes += kRoomCheckStepBytes;
  if (HasRoom(medium_, held_bytes, more_bytes)) {
    approved_bytes_ = held_bytes + more_bytes;
  } else if (HasRoom(OtherThan(medium_), 0, writer_->live_bytes() + more_bytes)) {
    SIM_MARK("the recent layer moves for lack of room");
    DiscardSuccessor();
    MoveStep(OtherThan(medium_), SIZE_MAX);
  }
}

std::optional<Medium> RecentLayer::ChooseSuccessor() const {
  const size_t live_bytes = writer_->live_bytes();
  const bool wasteful = writer_->IsWasteful();
  if (!wasteful && live_bytes > kMaxBytesToMove) return std::nullopt;
  const Medium preferred = options_.space.preferred;
  // The margin keeps the layer from moving back and forth.
  if (medium_ != preferred &&
      HasRoom(preferred, 0, 2 * live_bytes + kReserveBytes + kRoomCheckStepBytes)) {
    SIM_MARK("the recent layer moves back");
    return preferred;
  }
  if (!wasteful) return std::nullopt;
  const bool moves = !HasRoom(medium_, 0, live_bytes) && HasRoom(OtherThan(medium_), 0, live_bytes);
  return moves ? OtherThan(medium_) : medium_;
}

bool RecentLayer::MoveStep(Medium medium, size_t entries) {
  const StatusOr<bool> complete = CopyToSuccessor(medium, entries);
  if (!complete.ok()) {
    DiscardSuccessor();
    if (env().faulted()) {
      MarkCorrupt(complete.status());
      return true;
    }
    log::Warning("cannot move the recent layer; it stays in {}: {}", env().directory(),
                 MessageOf(complete.status()));
    move_failed_ = true;
    // A commit tries again only when the layer has grown, or when a write fails.
    approved_bytes_ = 2 * writer_->file_bytes() + 2 * kReserveBytes;
    return true;
  }
  if (!*complete) return false;
  if (medium != medium_) {
    log::Info("the recent layer ({} MiB) has moved to {}", writer_->live_bytes() >> 20,
              medium == Medium::kDisk ? "the data directory" : "shared memory");
  }
  Install(std::move(successor_->writer), medium);
  successor_.reset();
  if (!published_.inherited) SwitchReaders(Progress::BaseChange::kNone);
  return true;
}

StatusOr<bool> RecentLayer::CopyToSuccessor(Medium medium, size_t entries) {
  if (!successor_.has_value()) {
    ASSIGN_OR_RETURN(auto writer, NewEnvironment(medium));
    successor_ = Successor{std::move(writer), medium, {}};
  }
  CHECK(successor_->medium == medium);
  TrieWriter& target = *successor_->writer;
  auto complete = writer_->CopyTo(target, covered_from(), entries, &successor_->position);
  target.TakeDigestChanges();  // The digests already include these versions.
  return complete;
}

void RecentLayer::DiscardSuccessor() {
  if (!successor_.has_value()) return;
  RemoveRecentEnv(successor_->writer->env()->directory()).IgnoreError();
  successor_.reset();
}

StatusOr<std::unique_ptr<TrieWriter>> RecentLayer::NewEnvironment(Medium medium) {
  const std::string& parent =
      medium == Medium::kDisk ? options_.space.disk_directory : options_.directory;
  RETURN_IF_ERROR(CreateIfMissing(parent));
  // The name includes the generation, so that a name that readers have seen is never reused.
  const std::string directory = fmt::format(
      "{}/recent-{}-{}", parent, progress_.page().generation.load() / 2, ++environments_);
  RETURN_IF_ERROR(RemoveRecentEnv(directory));
  auto writer = TrieWriter::Create(directory);
  if (!writer.ok()) RemoveRecentEnv(directory).IgnoreError();
  return writer;
}

void RecentLayer::Install(std::unique_ptr<TrieWriter> writer, Medium medium) {
  if (writer_ != nullptr && env().directory() != published_.recent_directory)
    RemoveRecentEnv(env().directory()).IgnoreError();
  const auto old = std::exchange(writer_, std::move(writer));
  if (old != nullptr && retire_handler_) retire_handler_(old->env(), old->file_bytes());
  medium_ = medium;
  move_failed_ = false;
  approved_bytes_ = 0;
  bytes_ = writer_->live_bytes();
  MutexLock lock(mutex_);
  shared_env_ = writer_->env();
}

// ---- readers ----

/// Sends readers to the writer's environment, and removes the one that they have used. Its memory
/// is freed when the last of them has moved on.
void RecentLayer::SwitchReaders(Progress::BaseChange base_change) {
  const std::string old = std::exchange(published_.recent_directory, env().directory());
  published_.inherited = false;
  ProgressPage& page = progress_.page();
  page.recent_txn.store(0);
  progress_.PublishPaths(published_.recent_directory, published_.base_directory, base_change);
  page.recent_txn.store(writer_->commits());
  if (old.empty()) return;
  if (const Status removed = RemoveRecentEnv(old); !removed.ok())
    log::Warning("cannot remove an old recent layer: {}", MessageOf(removed));
}

void RecentLayer::ServeBase(std::string_view base_directory) {
  published_.base_directory = base_directory;
  progress_.PublishPaths(published_.recent_directory, published_.base_directory);
}

std::shared_ptr<const RecentEnv> RecentLayer::ShareEnv() const {
  MutexLock lock(mutex_);
  return shared_env_;
}

// ---- corruption ----

Status RecentLayer::Verify() {
  if (!corrupt()) {
    if (const Status verified = VerifyFiles(); !verified.ok()) MarkCorrupt(verified);
  }
  MutexLock lock(mutex_);
  return corruption_;
}

Status RecentLayer::VerifyFiles() const {
  for (const WatchedFile& file : files_) RETURN_IF_ERROR(file.Check());
  RETURN_IF_ERROR(writer_->Verify());
  RETURN_IF_ERROR(progress_.Verify(options_.volume));
  const ProgressPage& page = progress_.page();
  if (page.corrupt.load() != 0) return Corrupt("an instance has found corruption in it");
  ASSIGN_OR_RETURN(const Progress::ServedPaths paths, progress_.ReadPaths());
  if (Lsn(page.applied.load()) != published_.applied ||
      Lsn(page.covered_from.load()) != covered_from() ||
      paths.recent_directory != published_.recent_directory ||
      paths.base_directory != published_.base_directory) {
    return Corrupt("the progress page is stale");
  }
  return OkStatus();
}

void RecentLayer::MarkCorrupt(const Status& cause) {
  {
    MutexLock lock(mutex_);
    corruption_.Update(Corrupt("{}", MessageOf(cause)));
  }
  corrupt_.store(true);
  progress_.page().corrupt.store(1);
}

/// Returns the error for a change that is refused. It is not DataLoss, which would blame the log.
Status RecentLayer::Corruption() const {
  MutexLock lock(mutex_);
  return Unavailable("shared memory must be rebuilt: {}", MessageOf(corruption_));
}

}  // namespace sixfold::storage
