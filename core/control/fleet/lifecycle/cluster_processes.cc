#include "core/control/fleet/lifecycle/cluster_processes.h"

#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {

StatusOr<bool> ClusterProcesses::PollRunning(const DefinedCluster& cluster,
                                             const RuntimeStart& start) {
  if (phase_ == Phase::kRunning && accepts_clients_ == start.accept_clients) return true;
  // Adopted processes may have clients, so they are adopted only if clients are welcome.
  if (phase_ != Phase::kUnknown || !start.accept_clients) {
    ASSIGN_OR_RETURN(const bool stopped, PollStopped());
    if (!stopped) return false;
  }
  RETURN_IF_ERROR(LoadRuntimeConfig(owner_, id_, MissingPassword::kRefuse).status());
  ASSIGN_OR_RETURN(cluster_, start_(cluster, start));
  accepts_clients_ = start.accept_clients;
  phase_ = Phase::kRunning;
  return true;
}

StatusOr<bool> ClusterProcesses::PollStopped() {
  if (phase_ == Phase::kRunning) {
    phase_ = Phase::kStopping;
    cluster_->Stop([this] { phase_ = Phase::kExited; });
  } else if (phase_ == Phase::kExited) {
    // A cluster that stops during its start has not adopted all processes, so they are checked.
    cluster_.reset();
    phase_ = Phase::kUnknown;
  }
  if (phase_ != Phase::kUnknown) return phase_ == Phase::kStopped;
  const auto file = LoadRuntimeConfig(owner_, id_);
  if (!absl::IsNotFound(file.status())) {
    RETURN_IF_ERROR(file.status());
    ASSIGN_OR_RETURN(const bool ended, KillLeftoverProcesses(file->clusters.front()));
    if (!ended) return false;
  }
  phase_ = Phase::kStopped;
  return true;
}

void ClusterProcesses::KillAll() {
  if (cluster_ != nullptr) cluster_->supervisor().processes().KillAll();
}

}  // namespace sixfold::control
