#include "core/postgres/roles/primary.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/instance/volume_engine.h"
#include "core/postgres/mount/file_classes.h"
#include "core/postgres/postmaster/admin_statements.h"
#include "core/postgres/postmaster/settings.h"
#include "core/postgres/roles/replication_password.h"
#include "storage/client/writer/quorum_writer.h"
#include "storage/log/system_keys.h"

namespace sixfold::postgres {
namespace {

constexpr int64_t kFilesPollUs = 200'000;
constexpr uint64_t kRecoveryCheckMs = 500;
constexpr uint64_t kMinRecoveryIdleMs = 10'000;
/// Tables stop growing at this room for further log. The rest is for the WAL and the checkpoints of
/// other statements, such as the DROP TABLE that frees space.
constexpr uint64_t kReservedRoomBytes = 128 << 20;

}  // namespace

StatusOr<std::unique_ptr<Primary>> Primary::Start(Dependencies dependencies) {
  std::unique_ptr<Primary> self(new Primary(std::move(dependencies)));
  RETURN_IF_ERROR(WithContext(self->LoadFiles(), "cannot read the files of PostgreSQL"));
  const bool is_new = !self->files_->initialized();
  if (is_new) RETURN_IF_ERROR(WithContext(self->RunInitdb(), "initdb has failed"));
  RETURN_IF_ERROR(WithContext(self->Recover(), "PostgreSQL has not started"));
  if (is_new)
    RETURN_IF_ERROR(WithContext(self->CompleteInitialization(), "cannot create the master user"));
  ASSIGN_OR_RETURN(
      self->replication_password_,
      EnsureReplicationPassword(self->parts_.reader, self->parts_.writer.volume(), *self->files_));
  self->is_serving_ = true;
  return self;
}

Primary::~Primary() {
  latch_.End(Aborted("PostgreSQL is being stopped"));
  poller_.Join();
  postmaster_.reset();
  files_.reset();
}

Status Primary::LoadFiles() {
  // Recovery must be able to extend a table, so the reserve applies only afterward.
  const auto is_space_short = [this] {
    return is_serving_ && parts_.writer.room_bytes() < kReservedRoomBytes;
  };
  ASSIGN_OR_RETURN(
      files_,
      storage::files::VolumeFiles::Load(
          parts_.reader, parts_.writer, parts_.writer.recovered(),
          {.files = {ClassifyPath, is_space_short, parts_.launch.directory.FilesDirectory()},
           .on_failure = [this](const Status& error) { latch_.End(error); }}));
  poller_ = BackgroundThread([this] {
    while (latch_.Sleep(kFilesPollUs)) files_->Poll(parts_.clock.MonotonicMillis());
  });
  return OkStatus();
}

Status Primary::RunInitdb() {
  const uint32_t version = parts_.launch.installation.major_version;
  log::Info("creating the databases of a new volume with PostgreSQL {}", version);
  files_->PutRow(storage::kEngineKey, instance::EncodeVolumeEngine(kPostgresqlEngine, version));
  files_->Format();
  // The order of this locale does not depend on the C library, which may differ between hosts.
  std::vector<std::string> command = {"initdb",           fmt::format("--username={}", kAdminRole),
                                      "--auth=reject",    "--encoding=UTF8",
                                      "--locale=C.UTF-8", "--no-sync"};
  // The volume has its own checksums.
  if (version >= 18) command.emplace_back("--no-data-checksums");
  return RunTool(parts_.launch, *files_, latch_, std::move(command)).status();
}

Status Primary::Recover() {
  ASSIGN_OR_RETURN(postmaster_, StartPostmaster(parts_.launch, FixedSettings(), *files_, latch_));
  // Recovery can take any time, but it keeps reading files or committing their changes.
  const auto activity = [this] {
    return std::pair(parts_.launch.mount.progress->load(), parts_.writer.durable());
  };
  const uint64_t timeout_ms =
      std::max(parts_.cluster.settings.promote_timeout_ms, kMinRecoveryIdleMs);
  // Periods are counted, so that a pause of this process does not look like a hang of PostgreSQL.
  for (uint64_t idle_ms = 0; idle_ms < timeout_ms;) {
    const auto before = activity();
    const uint64_t end_ms = parts_.clock.MonotonicMillis() + kRecoveryCheckMs;
    RETURN_IF_ERROR(latch_.Await(
        [&] { return IsPostmasterReady(*files_) || parts_.clock.MonotonicMillis() >= end_ms; }));
    if (IsPostmasterReady(*files_)) return OkStatus();
    idle_ms = activity() == before ? idle_ms + kRecoveryCheckMs : 0;
  }
  return Unavailable(
      "it has accessed no file for {} ms, and is considered hung. If it needs more time, raise "
      "promote_timeout_ms",
      timeout_ms);
}

Status Primary::CompleteInitialization() {
  // A statement does not return after a failed commit, so it cannot run on this thread.
  std::atomic<bool> is_done = false;
  Status created;
  BackgroundThread statements([&] {
    created =
        InitializeDatabases(parts_.launch.channel, parts_.launch.directory.path(), parts_.cluster);
    is_done = true;
  });
  if (const Status awaited = latch_.Await([&] { return is_done.load(); }); !awaited.ok()) {
    postmaster_.reset();
    return awaited;
  }
  RETURN_IF_ERROR(created);
  files_->MarkInitialized();
  return Sync();
}

Status Primary::Sync() {
  const auto is_durable = std::make_shared<std::atomic<bool>>(false);
  files_->Sync([is_durable](const Status& status) { *is_durable = status.ok(); });
  return latch_.Await([is_durable] { return is_durable->load(); });
}

Status Primary::AdmitReaders(AdminSession& session) {
  ASSIGN_OR_RETURN(const std::string stored,
                   session.Execute("SELECT rolpassword FROM pg_authid WHERE rolname = user"));
  if (!stored.empty() && stored == replication_verifier_) return OkStatus();
  ASSIGN_OR_RETURN(const std::string verifier, session.HashPassword(replication_password_));
  RETURN_IF_ERROR(session.ExecuteFormatted("ALTER ROLE %I PASSWORD %L", kAdminRole, verifier));
  replication_verifier_ = verifier;
  return OkStatus();
}

}  // namespace sixfold::postgres
