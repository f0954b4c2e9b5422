#include "core/instance/server_state.h"

#include "core/base/log.h"
#include "core/cluster/topology/instance_status.h"
#include "core/instance/remote_volume.h"
#include "core/instance/volume_role.h"

namespace sixfold::instance {

ServerState::ServerState(const Clock& clock) : clock_(clock) {}

ServerState::~ServerState() = default;

Status ServerState::Open(const ClusterConfig& cluster, const std::string& instance_id) {
  ASSIGN_OR_RETURN(
      status_, topology::InstanceStatusWriter::Create(cluster.StatusPage(instance_id), instance_id,
                                                      "unix:" + cluster.MysqlSocket(instance_id)));
  const InstanceConfig* const self = cluster.FindInstance(instance_id);
  status_->page().remote.store(self != nullptr && cluster.ReadsRemotely(*self) ? 1 : 0);
  status_->page().multimaster.store(cluster.engine_mode == EngineMode::kMultimaster);
  return OkStatus();
}

void ServerState::Publish(const VolumeRole& instance) {
  const storage::VolumeProgress progress = instance.Progress();
  auto& page = status_->page();
  const bool is_writer = instance.is_writer();
  // The role is stored last and read first, so that a writer never appears with another's epoch.
  page.epoch.store((is_writer ? instance.WriterEpoch() : progress.epoch).value());
  page.confirmed_ms.store(instance.ConfirmedMs());
  page.isolated.store(instance.IsIsolated());
  if (!promoting_)
    status_->SetRole(is_writer ? topology::InstanceRole::kWriter : topology::InstanceRole::kReader);
  page.replica_lag_us.store(instance.is_writer() ? 0 : instance.LagMicros());
  page.durable_lsn.store(progress.durable.value());
  page.applied_lsn.store(progress.applied.value());
  if (RemoteVolume* const remote = instance.remote_volume()) remote->Tick(page);
  page.updated_ns.store(clock_.MonotonicNanos());
}

void ServerState::SetReady() { status_->SetState(topology::InstanceState::kReady); }

void ServerState::SetDraining(bool draining) {
  if (fenced_ || shutting_down() || draining_ == draining) return;
  draining_ = draining;
  log::Info("{}", draining ? "draining connections: new clients are not accepted"
                           : "accepting new clients again");
  status_->SetState(draining ? topology::InstanceState::kDraining
                             : topology::InstanceState::kReady);
}

void ServerState::BeginShutdown() {
  SetDraining(true);
  shutting_down_.store(true, std::memory_order_relaxed);
}

void ServerState::SetStopping() { status_->SetState(topology::InstanceState::kDraining); }

void ServerState::SetFenced(Epoch epoch) {
  fenced_ = true;
  log::Warning(
      "fenced by epoch {}: another instance has become the writer; closing all client connections",
      epoch);
  status_->SetState(topology::InstanceState::kFenced);
}

std::atomic<uint64_t>* ServerState::worker_progress() {
  return status_ == nullptr ? nullptr : &status_->page().worker_progress;
}

}  // namespace sixfold::instance
