#include "core/control/host/peers/volume_creation.h"

#include "core/base/log.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/control/host/peers/etcd_topology_store.h"
#include "core/control/host/peers/topology_publisher.h"
#include "core/control/host/supervisor/storage_status.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEtcdFirstStartTimeoutMs = 120'000;

}  // namespace

Status VolumeCreation::Decide(EventLoop& loop, const Clock& clock) {
  ASSIGN_OR_RETURN(const auto known, state_.Get("volume/id"));
  ASSIGN_OR_RETURN(const auto created, state_.Get("volume/created"));
  if (known) volume_id_ = *known;
  if (config_.is_multi_host() && created) {
    // If etcd has lost these facts, a host with empty disks would create another volume.
    topology_.etcd()->ProposeVolume(volume_id_);
    topology_.etcd()->RecordCreated();
  }
  if (config_.is_multi_host()) return created ? OkStatus() : AgreeOnVolume(loop, clock);
  creating_ = known && !created;  // The first start was interrupted.
  if (known || created) return OkStatus();
  ASSIGN_OR_RETURN(creating_, IsFirstStart(config_));
  // The control state was lost and the copies are taken over: never format their mounts.
  if (!creating_) return state_.Put("volume/created", "1");
  SystemRandom random;
  volume_id_ = Uuid::Generate(random).ToString();
  log::Info("cluster {}: first start; creating volume {}", config_.id, volume_id_);
  topology_.DiscardRecord();
  return state_.Put("volume/id", volume_id_);
}

Status VolumeCreation::Assign(const std::string& volume_id, bool format) {
  ASSIGN_OR_RETURN(const auto known, state_.Get("volume/id"));
  ASSIGN_OR_RETURN(const auto created, state_.Get("volume/created"));
  if (known && *known != volume_id)
    return FailedPrecondition("data_dir {} belongs to volume {}, but cluster {} has volume {}",
                              config_.data_dir, *known, config_.id, volume_id);
  volume_id_ = volume_id;
  creating_ = format && !created;
  if (!known) RETURN_IF_ERROR(state_.Put("volume/id", volume_id_));
  return creating_ || created ? OkStatus() : state_.Put("volume/created", "1");
}

Status VolumeCreation::AgreeOnVolume(EventLoop& loop, const Clock& clock) {
  EtcdTopologyStore& etcd = *topology_.etcd();
  SystemRandom random;
  const bool begun = !volume_id_.empty();
  etcd.ProposeVolume(begun ? volume_id_ : Uuid::Generate(random).ToString());
  const uint64_t begin_ms = clock.MonotonicMillis();
  while (!etcd.known() || etcd.volume_id().empty()) {
    if (clock.MonotonicMillis() - begin_ms > kEtcdFirstStartTimeoutMs)
      return Unavailable(
          "cluster {}: the first start requires etcd, which did not respond within {} s: {}",
          config_.id, kEtcdFirstStartTimeoutMs / 1000,
          etcd.last_error().empty() ? "etcd has no leader" : etcd.last_error());
    loop.RunOnce();
  }
  volume_id_ = etcd.volume_id();
  creating_ = !etcd.created();
  if (creating_ && !begun) {
    ASSIGN_OR_RETURN(creating_, IsFirstStart(config_));
  }
  if (!creating_) RETURN_IF_ERROR(state_.Put("volume/created", "1"));
  if (creating_ && !begun) topology_.DiscardRecord();
  return state_.Put("volume/id", volume_id_);
}

bool VolumeCreation::TryComplete(const StorageMonitor& storage) {
  // Copies that were taken over without the control state supply the ID.
  if (const auto* status = volume_id_.empty() ? storage.Newest() : nullptr;
      status != nullptr && !status->volume_id.empty() &&
      state_.Put("volume/id", status->volume_id).ok())
    volume_id_ = status->volume_id;
  if (!creating_ || !storage.AllAnswer()) return false;
  for (size_t i = 0; i < config_.azs.size(); ++i) {
    const auto& status = storage.last(i);
    if (status->copies.size() != 2 || status->volume_id != volume_id_) return false;
  }
  if (Status put = state_.Put("volume/created", "1"); !put.ok()) {
    log::Error("cannot record that the volume was created, retrying: {}", MessageOf(put));
    return false;
  }
  log::Info("cluster {}: created volume {} with six copies", config_.id, volume_id_);
  if (EtcdTopologyStore* const etcd = topology_.etcd()) etcd->RecordCreated();
  creating_ = false;
  return true;
}

std::string RecordedVolume(const ControlState& state) {
  return state.Get("volume/id").value_or(std::nullopt).value_or("");
}

}  // namespace sixfold::control
