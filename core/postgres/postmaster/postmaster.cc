#include "core/postgres/postmaster/postmaster.h"

#include "core/base/log.h"
#include "core/instance/volume_engine.h"
#include "core/postgres/mount/file_classes.h"
#include "core/postgres/postmaster/admin_statements.h"
#include "core/postgres/postmaster/settings.h"
#include "storage/client/writer/quorum_writer.h"
#include "storage/log/system_keys.h"

namespace sixfold::postgres {
namespace {

constexpr int64_t kAwaitPollUs = 2'000;
constexpr int64_t kFilesPollUs = 200'000;
/// Tables stop growing at this room for further log. The rest is for the WAL and the checkpoints of
/// other statements, such as the DROP TABLE that frees space.
constexpr uint64_t kReservedRoomBytes = 128 << 20;

void LogOutput(std::string_view line) { log::Info("postgres: {}", line); }

}  // namespace

StatusOr<std::unique_ptr<Postmaster>> Postmaster::Start(Dependencies dependencies) {
  ASSIGN_OR_RETURN(ClientChannel channel, ClientChannel::Create());
  std::unique_ptr<Postmaster> self(new Postmaster(std::move(dependencies), std::move(channel)));
  RETURN_IF_ERROR(WithContext(self->LoadFiles(), "cannot read the files of PostgreSQL"));
  const bool is_new = !self->files_->initialized();
  if (is_new) RETURN_IF_ERROR(WithContext(self->RunInitdb(), "initdb has failed"));
  RETURN_IF_ERROR(WithContext(self->Launch(), "PostgreSQL has not started"));
  if (is_new)
    RETURN_IF_ERROR(WithContext(self->CompleteInitialization(), "cannot create the master user"));
  self->is_serving_ = true;
  return self;
}

Postmaster::~Postmaster() {
  End(Aborted("PostgreSQL is being stopped"));
  poller_.Join();
  program_.reset();
  files_.reset();
}

Status Postmaster::LoadFiles() {
  // Recovery must be able to extend a table, so the reserve applies only afterward.
  const auto is_space_short = [this] {
    return is_serving_ && parts_.writer.room_bytes() < kReservedRoomBytes;
  };
  ASSIGN_OR_RETURN(files_, storage::files::VolumeFiles::Load(
                               parts_.reader, parts_.writer,
                               {.classify = ClassifyPath,
                                .is_space_short = is_space_short,
                                .on_failure = [this](const Status& error) { End(error); },
                                .local_directory = parts_.directory.LocalFilesDirectory()}));
  poller_ = BackgroundThread([this] { PollFiles(); });
  return OkStatus();
}

Status Postmaster::RunInitdb() {
  const uint32_t version = parts_.installation.major_version;
  log::Info("creating the databases of a new volume with PostgreSQL {}", version);
  files_->Format(storage::kEngineKey, instance::EncodeVolumeEngine(kPostgresqlEngine, version));
  // The order of this locale does not depend on the C library, which may differ between hosts.
  std::vector<std::string> command = {parts_.installation.PathOf("initdb"),
                                      fmt::format("--pgdata={}", kDataDirectory),
                                      fmt::format("--username={}", kAdminRole),
                                      "--auth=reject",
                                      "--encoding=UTF8",
                                      "--locale=C.UTF-8",
                                      "--no-sync"};
  // The volume has its own checksums.
  if (version >= 18) command.emplace_back("--no-data-checksums");
  ASSIGN_OR_RETURN(const auto initdb, MountedProgram::Start({parts_.directory.path(), command},
                                                            *files_, parts_.mount));
  RETURN_IF_ERROR(Await([&] { return initdb->sandbox().outcome().has_value(); }));
  return initdb->sandbox().Wait();
}

Status Postmaster::Launch() {
  SandboxSpec spec{.directory = parts_.directory.path(),
                   .command = OptionsOf(WithFixedSettings(parts_.parameters)),
                   .client_channel = channel_.postmaster_end(),
                   .on_output = LogOutput,
                   .on_exit = [this](const Status& outcome) { End(outcome); }};
  spec.command.insert(spec.command.begin(), parts_.installation.PathOf("postgres"));
  ASSIGN_OR_RETURN(program_, MountedProgram::Start(std::move(spec), *files_, parts_.mount));
  return Await([this] { return IsReady(); });
}

/// Reads the last line of postmaster.pid, as pg_ctl does.
bool Postmaster::IsReady() {
  char bytes[1024];
  const auto file = files_->Lookup(storage::files::kRootId, "postmaster.pid");
  const size_t count = file.ok() ? files_->Read(file->id, 0, bytes).value_or(0) : 0;
  return std::string_view(bytes, count).ends_with("\nready   \n");
}

Status Postmaster::CompleteInitialization() {
  // A statement does not return after a failed commit, so it cannot run on this thread.
  std::atomic<bool> is_done = false;
  Status created;
  BackgroundThread statements([&] {
    auto session = OpenSession(/*timeout_ms=*/0);
    created = session.ok() ? CreateMasterUser(*session, parts_.cluster) : session.status();
    is_done = true;
  });
  if (const Status awaited = Await([&] { return is_done.load(); }); !awaited.ok()) {
    program_.reset();
    return awaited;
  }
  RETURN_IF_ERROR(created);
  files_->MarkInitialized();
  return Sync();
}

StatusOr<AdminSession> Postmaster::OpenSession(uint64_t timeout_ms) const {
  return AdminSession::Open(channel_, parts_.directory.path(), timeout_ms);
}

Status Postmaster::Sync() {
  const auto is_durable = std::make_shared<std::atomic<bool>>(false);
  files_->Sync([is_durable](const Status& status) { *is_durable = status.ok(); });
  return Await([is_durable] { return is_durable->load(); });
}

Status Postmaster::Await(const std::function<bool()>& condition) const {
  while (!condition()) {
    MutexLock lock(mutex_);
    if (end_) return end_->ok() ? Aborted("PostgreSQL has shut down") : *end_;
    ended_.WaitFor(mutex_, kAwaitPollUs);
  }
  return OkStatus();
}

std::optional<Status> Postmaster::end() const {
  MutexLock lock(mutex_);
  return end_;
}

void Postmaster::End(const Status& reason) {
  MutexLock lock(mutex_);
  if (end_) return;
  end_ = reason;
  ended_.NotifyAll();
  parts_.on_end();
}

void Postmaster::PollFiles() {
  MutexLock lock(mutex_);
  while (!end_) {
    if (ended_.WaitFor(mutex_, kFilesPollUs)) continue;
    const MutexUnlock unlock(mutex_);
    files_->Poll();
  }
}

}  // namespace sixfold::postgres
