#include "test/sim/control/sim_data_plane.h"

#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/storage_commands.h"

namespace sixfold::control {
namespace {

using topology::InstanceRole;
using topology::InstanceState;

constexpr uint64_t kDataPlaneStepMs = 50;

}  // namespace

bool SimDataPlane::Reaches(size_t from_az, size_t to_az) const {
  return azs_[to_az].storage_runs && !deployment_.DiskHangs(to_az) &&
         deployment_.Connects(deployment_.HostOfAz(from_az), deployment_.HostOfAz(to_az),
                              Port::kStorage);
}

bool SimDataPlane::HasQuorum(size_t az) const {
  return Reaches(az, 0) + Reaches(az, 1) + Reaches(az, 2) >= 2;
}

bool SimDataPlane::WritesLog(size_t az) const {
  const SimInstanceState& writer = instance(az);
  return writer.page.role == InstanceRole::kWriter && writer.page.epoch == epoch_ && !writer.hung &&
         HasQuorum(az);
}

void SimDataPlane::Advance() {
  for (size_t az = 0; az < kAzs; ++az) AdvanceInstance(az);
  for (size_t az = 0; az < kAzs; ++az) AdvanceStorage(az);
  deployment_.world().Schedule(nullptr, kDataPlaneStepMs * kMs, [this] { Advance(); });
}

void SimDataPlane::AdvanceInstance(size_t az) {
  auto& [pid, page, hung, without_quorum_ms] = azs_[az].instance;
  if (pid == 0 || hung) return;
  if (page.state == InstanceState::kStarting && HasCopies(az) && deployment_.world().Chance(6))
    page.state = InstanceState::kReady;
  if (page.role == InstanceRole::kWriter) {
    const bool stalls = !HasQuorum(az) && !deployment_.Has(ControlCanary::kStallNotReported);
    without_quorum_ms = stalls ? without_quorum_ms + kDataPlaneStepMs : 0;
    if (HasQuorum(az) && page.epoch < epoch_) page.state = InstanceState::kFenced;
    return;
  }
  page.epoch = azs_[az].epoch;
  page.replica_lag_us = (now_ms() - azs_[az].applied_ms) * 1000;
  if (!azs_[az].promotion || !HasQuorum(az) || !deployment_.world().Chance(3)) return;
  page.role = InstanceRole::kWriter;
  page.epoch = ++epoch_;
  log::Info("db-{} opens epoch {}", az, epoch_);
  std::exchange(azs_[az].promotion, nullptr)(EncodeSuccess(messages::PromoteResult{epoch_}));
}

void SimDataPlane::AdvanceStorage(size_t az) {
  Az& own = azs_[az];
  own.stalled_ms = deployment_.DiskHangs(az) ? own.stalled_ms + kDataPlaneStepMs : 0;
  for (size_t other = 0; other < kAzs; ++other) {
    if (WritesLog(other) && Reaches(other, az)) {
      own.heard_ms = own.applied_ms = now_ms();
      own.epoch = epoch_;
    } else if (Reaches(az, az) && Reaches(az, other)) {  // It catches up from its peers.
      own.applied_ms = std::max(own.applied_ms, azs_[other].applied_ms);
      own.epoch = std::max(own.epoch, azs_[other].epoch);
    }
  }
}

StatusOr<StorageStatus> SimDataPlane::StatusOfStorage(size_t az) const {
  const Az& own = azs_[az];
  if (!own.storage_runs) return Unavailable("connection refused");
  const CopyStatus copy{.state = "ok", .durable_lsn = own.applied_ms};
  return StorageStatus{
      .vdl = own.applied_ms,
      .apply_stalled_ms = deployment_.Has(ControlCanary::kStallNotReported) ? 0 : own.stalled_ms,
      .copies = {copy, copy}};
}

std::string SimDataPlane::WriterSilence(size_t az) const {
  return EncodeStruct(messages::WriterSilenceResult{azs_[az].epoch, now_ms() - azs_[az].heard_ms});
}

void SimDataPlane::HandleRequest(size_t az, const std::string& request, const Call::Done& reply) {
  const SimInstanceState& process = instance(az);
  const ReceivedCommand received(request);
  const auto promote = received.As<messages::PromoteCommand>();
  if (process.pid == 0) return reply(Unavailable("connection refused"));
  if (!promote) {
    if (process.hung) return;
    reply(EncodeSuccess());
    if (received.Is<messages::DemoteCommand>()) KillInstance(az);
  } else if (azs_[az].promotion) {
    reply(EncodeRefusal(topology::kPromotionInProgress));
  } else if (process.page.role == InstanceRole::kWriter) {
    reply(EncodeSuccess(messages::PromoteResult{process.page.epoch}));
  } else if (promote->after_epoch < process.page.epoch) {
    reply(EncodeRefusal(topology::kPromotionOutdated));
  } else {
    azs_[az].promotion = reply;
  }
}

void SimDataPlane::Supervise(size_t az) {
  azs_[az].storage_runs = true;
  if (instance(az).pid == 0 && deployment_.world().Chance(3)) azs_[az].instance.pid = ++last_pid_;
}

void SimDataPlane::KillInstance(size_t az) {
  log::Info("db-{} exits", az);
  azs_[az].instance = {};
  if (azs_[az].promotion)
    std::exchange(azs_[az].promotion, nullptr)(Unavailable("connection closed"));
}

}  // namespace sixfold::control
