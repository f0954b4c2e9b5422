#include "core/postgres/roles/standby.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/disk/file_system.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "core/postgres/mount/file_classes.h"
#include "core/postgres/postmaster/settings.h"
#include "core/postgres/roles/replication_password.h"
#include "core/postgres/roles/wal_range.h"

namespace sixfold::postgres {
namespace {

using storage::files::FileId;
using storage::files::FileSnapshot;
using storage::files::kRootId;

constexpr int64_t kReplayPollUs = 100'000;
constexpr uint64_t kFilesCheckUs = 1'000'000;
constexpr uint64_t kReplayStatementTimeoutMs = 5'000;
constexpr uint64_t kMinRebasePauseUs = 1'000'000, kMaxRebasePauseUs = 10'000'000;
constexpr uint64_t kRebasePauseFactor = 20;  // The pause as a multiple of the last rebase's time.

Status RemoveEntries(storage::files::FileSystem& files, FileId directory) {
  ASSIGN_OR_RETURN(const auto entries, files.List(directory));
  for (const storage::files::FileInfo& entry : entries) {
    RETURN_IF_ERROR(RemoveEntries(files, entry.id));
    RETURN_IF_ERROR(files.Remove(directory, entry.name));
  }
  return OkStatus();
}

/// The writer's replication slots would make the standby keep WAL and old row versions for good.
Status MarkAsStandby(storage::files::FileSystem& files) {
  ASSIGN_OR_RETURN(const auto slots, files.Lookup(kRootId, "pg_replslot"));
  RETURN_IF_ERROR(RemoveEntries(files, slots.id));
  return files.CreateFile(kRootId, "standby.signal", 0600).status();
}

StatusOr<WalRange> CurrentWalRange(storage::VolumeReader& reader,
                                   StatusOr<WalRange> (*read)(storage::ReadView&)) {
  ASSIGN_OR_RETURN(const auto view, reader.OpenView(reader.Progress().applied));
  return read(*view);
}

StatusOr<uint64_t> WalEndOf(const FileSnapshot& snapshot) {
  ASSIGN_OR_RETURN(const auto view, snapshot.OpenView());
  ASSIGN_OR_RETURN(const WalRange range, ReadWalRange(*view));
  return range.end;
}

}  // namespace

Standby::~Standby() {
  latch_.End(Aborted("PostgreSQL is being stopped"));
  if (files_ != nullptr) files_->Close();
  rebaser_.Join();
  MutexLock lock(mutex_);
  postmaster_.reset();
}

Status Standby::Run() {
  Status outcome = WithContext(LoadFiles(), "cannot read the files of PostgreSQL");
  if (outcome.ok()) outcome = StartServer();
  if (outcome.ok()) outcome = AwaitReady();
  if (outcome.ok()) outcome = WatchReplay();
  Kill(outcome);
  const Status reason = *latch_.reason();
  return reason.ok() ? Aborted("PostgreSQL has shut down") : reason;
}

void Standby::Kill(const Status& reason) {
  latch_.End(reason);
  MutexLock lock(mutex_);
  parts_.status.is_serving = false;
  if (postmaster_ != nullptr) postmaster_->sandbox().Kill();
}

void Standby::Signal(int number) {
  MutexLock lock(mutex_);
  if (postmaster_ != nullptr) postmaster_->sandbox().Signal(number);
}

// ---- Start ----

Status Standby::LoadFiles() {
  ASSIGN_OR_RETURN(overlay_directory_,
                   TemporaryDirectory::Create("overlay", launch_.directory.path()));
  ASSIGN_OR_RETURN(FileSnapshot snapshot, FileSnapshot::Take(parts_.reader));
  ASSIGN_OR_RETURN(initial_wal_end_, WalEndOf(snapshot));
  ASSIGN_OR_RETURN(files_,
                   storage::files::OverlayFiles::Load(
                       std::move(snapshot),
                       {.classify = ClassifyPath, .local_directory = overlay_directory_->path()}));
  return MarkAsStandby(*files_);
}

StatusOr<TextMap> Standby::ReadCapacitySettings() {
  ASSIGN_OR_RETURN(const auto control_data, RunTool(launch_, *files_, latch_, {"pg_controldata"}));
  TextMap own = launch_.settings;
  own.try_emplace("max_connections", std::to_string(launch_.max_connections));
  return CapacitySettings(control_data, own);
}

Status Standby::CopyPassword() {
  ASSIGN_OR_RETURN(const std::string password,
                   ReadReplicationPassword(parts_.reader, parts_.volume));
  return launch_.directory.WriteConfigFile(kPasswordFile, fmt::format("*:*:*:*:{}\n", password));
}

Status Standby::StartServer() {
  RETURN_IF_ERROR(CopyPassword());
  ASSIGN_OR_RETURN(TextMap fixed, ReadCapacitySettings());
  fixed.merge(FixedStandbySettings(parts_.replication_port));
  MutexLock lock(mutex_);
  if (const auto reason = latch_.reason()) return *reason;
  ASSIGN_OR_RETURN(postmaster_, StartPostmaster(launch_, fixed, *files_, latch_));
  return OkStatus();
}

Status Standby::AwaitReady() {
  const uint64_t began_us = NowUs();
  // After this time, the first rebase would fail.
  const uint64_t deadline_us = began_us + storage::files::kChangeListRetentionMs * 1000;
  for (uint64_t check_us = began_us + kFilesCheckUs; check_us < deadline_us;
       check_us += kFilesCheckUs) {
    RETURN_IF_ERROR(latch_.Await([&] { return IsPostmasterReady(*files_) || NowUs() > check_us; }));
    if (IsPostmasterReady(*files_)) return OkStatus();
    RETURN_IF_ERROR(CheckFiles());
  }
  return DeadlineExceeded("its recovery has not finished within {} s",
                          (deadline_us - began_us) / 1'000'000);
}

// ---- Replay ----

Status Standby::WatchReplay() {
  rebaser_ = BackgroundThread([this] { RebaseRepeatedly(); });
  ReplayLag lag(initial_wal_end_);
  uint64_t checked_us = 0;
  do {
    RETURN_IF_ERROR(ObserveReplay(lag));
    if (NowUs() < checked_us + kFilesCheckUs) continue;
    checked_us = NowUs();
    RETURN_IF_ERROR(CheckFiles());
  } while (latch_.Sleep(kReplayPollUs));
  return OkStatus();
}

StatusOr<ReplayState> Standby::ReadReplayState() {
  if (!session_) {
    ASSIGN_OR_RETURN(
        session_, AdminSession::Open(launch_.channel, launch_.directory.path(),
                                     {.timeout_ms = kReplayStatementTimeoutMs, .latch = &latch_}));
  }
  // An idle writer sends a keepalive every five seconds, which is half of wal_sender_timeout.
  const auto text = session_->Execute(R"(
      SELECT json_build_array(replayed - '0/0', received - '0/0',
          EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'
                  AND abs(extract(epoch FROM now() - last_msg_receipt_time)) < 7),
          received <= replayed OR EXISTS (
              SELECT FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup'
              AND wait_event IN ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')),
          pg_is_wal_replay_paused())
      FROM pg_last_wal_replay_lsn() replayed,
           coalesce(pg_last_wal_receive_lsn(), '0/0') received)");
  const auto row = TryParseJsonText(text.value_or(""));
  if (row.is_array() && row.size() == 5 && row[0].is_number() && row[1].is_number())
    return ReplayState{row[0], row[1], row[2] == true, row[3] == true, row[4] == true};
  session_.reset();
  return text.ok() ? Internal("PostgreSQL reports the state {}", *text) : text.status();
}

Status Standby::ObserveReplay(ReplayLag& lag) {
  const auto volume = CurrentWalRange(parts_.reader, ReadNewestWalRange);
  const auto state = volume.ok() ? ReadReplayState() : volume.status();
  // The reported lag grows while it cannot be measured, which ends a standby that stays that way.
  if (!state.ok()) return has_served_ ? OkStatus() : state.status();
  if (state->is_paused)
    return Aborted("its replay has paused, for example because the writer has larger settings");
  if (!state->is_streaming) RETURN_IF_ERROR(CheckWalIsAvailable(*state));
  replayed_ = state->replayed;
  parts_.status.lag_us = lag.Observe(NowUs(), volume->end, *state);
  parts_.status.observed_us = NowUs();
  if (std::exchange(has_served_, true)) return OkStatus();
  MutexLock lock(mutex_);
  parts_.status.is_serving = !latch_.reason().has_value();
  return OkStatus();
}

Status Standby::CheckWalIsAvailable(const ReplayState& state) {
  const uint64_t needed = std::max({initial_wal_end_, state.replayed, state.received});
  for (const auto read : {ReadNewestWalRange, ReadWalRange}) {
    const auto volume = CurrentWalRange(parts_.reader, read);
    if (!volume.ok() || volume->begin <= needed) return OkStatus();
  }
  return Aborted("the writer has removed WAL that it needs. A larger wal_keep_size prevents that");
}

// ---- Files ----

Status Standby::CheckFiles() {
  constexpr uint64_t kHarmlessOverlayBytes = 64 << 20;
  if (const Status held = files_->CheckSnapshot(); absl::IsOutOfRange(held))
    return WithContext(held, "the volume has discarded its snapshot");
  const uint64_t bytes = parts_.status.overlay_bytes = files_->OverlayBytes();
  const std::string& directory = overlay_directory_->path();
  if (bytes <= std::max(kHarmlessOverlayBytes, AvailableBytesAt(directory).value_or(UINT64_MAX)))
    return OkStatus();
  return ResourceExhausted("its temporary files have {} MiB, which exceeds the free space in {}",
                           bytes >> 20, directory);
}

void Standby::RebaseRepeatedly() {
  for (uint64_t pause_us = kMinRebasePauseUs; latch_.Sleep(static_cast<int64_t>(pause_us));) {
    const StatusOr<uint64_t> worked_us = Rebase();
    if (!worked_us.ok() && !absl::IsUnavailable(worked_us.status()))
      return latch_.End(WithContext(worked_us.status(), "it cannot move to a newer snapshot"));
    pause_us = std::clamp(worked_us.value_or(0) * kRebasePauseFactor, kMinRebasePauseUs,
                          kMaxRebasePauseUs);
  }
}

StatusOr<uint64_t> Standby::Rebase() {
  ASSIGN_OR_RETURN(FileSnapshot snapshot, FileSnapshot::Take(parts_.reader));
  ASSIGN_OR_RETURN(const uint64_t wal_end, WalEndOf(snapshot));
  while (replayed_ < wal_end && !SIM_BROKEN(kRebaseKeepsNoBlocks))
    if (!latch_.Sleep(kReplayPollUs)) return 0;
  const uint64_t began_us = NowUs();
  RETURN_IF_ERROR(files_->Rebase(std::move(snapshot), ArePagesEquivalent));
  ++parts_.status.rebases;
  return NowUs() - began_us;
}

}  // namespace sixfold::postgres
