#include "core/postgres/instance.h"

#include <csignal>

#include "core/instance/instance_memory.h"
#include "core/postgres/instance_list.h"
#include "core/postgres/postmaster/settings.h"
#include "storage/client/writer/quorum_writer.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kApplyStallUs = 10'000'000;

Status CheckInitialNames(const ClusterConfig& cluster) {
  const std::string &user = cluster.master_user, &database = cluster.database_name;
  if (user == kAdminRole || user == "public" || user == "none" || user.starts_with("pg_"))
    return InvalidArgument("master_user: the name {} is reserved; choose another one", user);
  if (database == "template0" || database == "template1")
    return InvalidArgument("database_name: the name {} is reserved; choose another one", database);
  return OkStatus();
}

}  // namespace

Instance::Instance(const ClusterConfig& cluster, const InstanceConfig& self, Clock& clock,
                   const Account& account, topology::InstanceStatusPage& page,
                   std::function<void()> on_end)
    : VolumeRole(cluster, self, clock),
      account_(account),
      page_(page),
      on_end_(std::move(on_end)),
      directory_(cluster, self.id, account) {
  page_.memory_bytes = instance::EffectiveMemoryBytes(ResourcesOf(cluster, self).memory_bytes);
  page_.engine_down = 1;
}

Status Instance::OpenReader() {
  RETURN_IF_ERROR(CheckInitialNames(cluster()));
  RETURN_IF_ERROR(directory_.Create());
  RETURN_IF_ERROR(VolumeRole::OpenReader());
  page_.engine_version = ReadVersion().value_or(0);
  ASSIGN_OR_RETURN(channel_, ClientChannel::Create());
  ASSIGN_OR_RETURN(Installation installation, FindInstallation());
  // This also shows whether a sandbox can be created.
  ASSIGN_OR_RETURN(ParameterCatalog catalog,
                   ParameterCatalog::Load(std::move(installation), directory_.path()));
  configuration_.emplace(cluster(), *cluster().FindInstance(id()), std::move(catalog), directory_);
  return configuration_->catalog().Check(configuration_->parameters());
}

void Instance::StartStandby(uint16_t replication_port, int64_t delay_us) {
  standby_ = std::make_unique<StandbyRunner>(
      Standby::Dependencies{clock(), reader(), volume(), replication_port, standby_status_},
      std::bind_front(&Instance::PrepareLaunch, this), delay_us);
}

StatusOr<Installation> Instance::FindInstallation() const {
  const auto recorded = static_cast<uint32_t>(page_.engine_version.load());
  return Installation::Find(recorded != 0 ? recorded : cluster().major_version);
}

StatusOr<Launch> Instance::PrepareLaunch() {
  ASSIGN_OR_RETURN(page_.engine_version, ReadVersion());
  ASSIGN_OR_RETURN(const Installation installation, FindInstallation());
  ASSIGN_OR_RETURN(const Configuration::Run run, configuration_->BeginRun(has_failed_to_start_));
  ++page_.engine_starts;
  RETURN_IF_ERROR(PublishInstances());
  page_.memory_bytes = instance::EffectiveMemoryBytes(run.resources.memory_bytes);
  TextMap settings = SettingsOf(run.command_line);
  settings.try_emplace("cluster_name", id());
  return Launch{
      directory_,          *channel_,
      installation,        {account_.user, account_.group, &page_.busy, &page_.worker_progress},
      std::move(settings), run.resources.max_connections};
}

Status Instance::AwaitApplied(Lsn lsn) {
  for (Lsn applied = Progress().applied; !reader().WaitApplied(lsn, kApplyStallUs);)
    if (std::exchange(applied, Progress().applied) == applied)
      return Unavailable("no AZ on this host has applied the log for {} s; see `sixfoldctl status`",
                         kApplyStallUs / 1'000'000);
  return OkStatus();
}

Status Instance::BeginWriting() {
  standby_->Suspend();
  Status started = StartPrimary();
  has_failed_to_start_ = !started.ok();
  if (!started.ok()) standby_->Resume();
  return started;
}

Status Instance::StartPrimary() {
  ASSIGN_OR_RETURN(const Launch launch, PrepareLaunch());
  ASSIGN_OR_RETURN(primary_,
                   Primary::Start({cluster(), clock(), reader(), writer(), launch, on_end_}));
  page_.engine_version = launch.installation.major_version;
  return OkStatus();
}

uint64_t Instance::LagMicros() const {
  const uint64_t volume_lag_us = VolumeRole::LagMicros();
  if (standby_ == nullptr || Progress().epoch.value() == 0) return volume_lag_us;
  return std::max(volume_lag_us, standby_->LagMicros());
}

uint64_t Instance::lease_end_ms() const { return writer().lease_end_ms(); }

StatusOr<AdminSession> Instance::OpenSession(uint64_t timeout_ms) const {
  if (!is_serving()) return Unavailable("PostgreSQL is not running there; see the instance's log");
  return AdminSession::Open(*channel_, directory_.path(), {timeout_ms});
}

/// SIGHUP would end a postmaster that has not installed its handlers yet.
void Instance::ReloadIfNeeded() {
  if (!is_serving() || !needs_reload_.exchange(false)) return;
  is_writer() ? primary_->sandbox().Signal(SIGHUP) : standby_->Signal(SIGHUP);
}

Status Instance::Configure(const messages::ConfigureCommand& command) {
  ASSIGN_OR_RETURN(const bool has_changed, configuration_->Update(command));
  if (has_changed) needs_reload_ = true;
  ReloadIfNeeded();
  return OkStatus();
}

Status Instance::FollowCertificate() {
  ASSIGN_OR_RETURN(const bool has_changed, directory_.CopyCertificate());
  if (has_changed) needs_reload_ = true;
  ReloadIfNeeded();
  return OkStatus();
}

Status Instance::PublishInstances() {
  return directory_.WriteConfigFile(kInstancesFile, DescribeInstances(*this, clock()));
}

}  // namespace sixfold::postgres
