#include "test/sim/control/sim_data_plane.h"

#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/storage_commands.h"

namespace sixfold::control {
namespace {

using topology::InstanceRole;
using topology::InstanceState;

}  // namespace

bool SimDataPlane::Connects(size_t from_az, size_t to_az) const {
  return azs_[to_az].storage_runs &&
         deployment_.Connects(deployment_.HostOfAz(from_az), deployment_.HostOfAz(to_az),
                              Port::kStorage);
}

bool SimDataPlane::Reaches(size_t from_az, size_t to_az) const {
  return Connects(from_az, to_az) && !deployment_.DiskHangs(to_az);
}

std::optional<topology::InstanceStatus> SimDataPlane::Probe(size_t host, size_t az) const {
  const SimInstanceState& process = instance(az);
  const bool answers = process.pid != 0 && !process.hung &&
                       deployment_.Connects(host, deployment_.HostOfAz(az), Port::kRelay);
  return answers ? std::optional(process.page) : std::nullopt;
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
  deployment_.world().Schedule(nullptr, kStepMs * kMs, [this] { Advance(); });
}

void SimDataPlane::AdvanceInstance(size_t az) {
  auto& [pid, page, hung] = azs_[az].instance;
  if (pid == 0 || hung) return;
  if (page.state == InstanceState::kStarting && HasCopies(az) && deployment_.world().Chance(6))
    page.state = InstanceState::kReady;
  if (page.role == InstanceRole::kWriter) {
    const bool stalls = !CanCommit(az) && !deployment_.Has(ControlCanary::kStallNotReported);
    page.stalled_ms = stalls ? page.stalled_ms + kStepMs : 0;
    page.isolated = deployment_.hosts() > 1 && page.stalled_ms >= 1'000 &&
                    Connects(az, 0) + Connects(az, 1) + Connects(az, 2) < 2;
    for (size_t other = 0; other < kAzs; ++other)
      if (Connects(az, other) && page.epoch < azs_[other].epoch)
        page.state = InstanceState::kFenced;
    return;
  }
  page.epoch = azs_[az].epoch;
  page.replica_lag_us = (now_ms() - azs_[az].applied_ms) * 1000;
  if (azs_[az].promotion) AdvancePromotion(az);
}

std::optional<Status> SimDataPlane::Vote(size_t az) {
  storage::PreVote& vote = *azs_[az].vote;
  for (size_t other = 0; other < kAzs; ++other) {
    if (!Connects(az, other)) continue;
    const Az& daemon = azs_[other];
    const storage::CopyReport copy{.membership = storage::Membership::Founding()};
    storage::ProbeReply reply{Epoch(daemon.epoch), now_ms() - daemon.heard_ms,
                              now_ms() - daemon.progress_ms};
    if (Reaches(az, other)) reply.writable = {CopyId(2 * other + 1), CopyId(2 * other + 2)};
    vote.OnReply({.az = std::to_string(other), .copies = {copy, copy}}, reply, now_ms());
    if (other == az) vote.OnReadStall(daemon.stalled_ms, now_ms());
  }
  return vote.Decide(now_ms());
}

void SimDataPlane::AdvancePromotion(size_t az) {
  Az& own = azs_[az];
  if (own.vote) {
    const std::optional<Status> verdict = Vote(az);
    if (!verdict) return;
    own.vote.reset();
    if (!verdict->ok())
      return std::exchange(own.promotion, nullptr)(EncodeRefusal(MessageOf(*verdict)));
  }
  if (now_ms() >= own.recovery_end_ms)
    return std::exchange(own.promotion, nullptr)(EncodeRefusal("recovery has timed out"));
  if (!HasQuorum(az) || !deployment_.world().Chance(3)) return;
  // Fencing takes time, so an epoch cannot end in the instant in which it begins.
  if (std::exchange(epoch_opened_ms_, now_ms()) == now_ms()) return;
  own.instance.page.role = InstanceRole::kWriter;
  own.instance.page.epoch = ++epoch_;
  if (deployment_.hosts() > 1) own.instance.page.stalled_ms = own.stalled_ms;
  log::Info("db-{} opens epoch {}", az, epoch_);
  std::exchange(own.promotion, nullptr)(EncodeSuccess(messages::PromoteResult{epoch_}));
}

void SimDataPlane::AdvanceStorage(size_t az) {
  Az& own = azs_[az];
  own.stalled_ms = deployment_.DiskHangs(az) ? own.stalled_ms + kStepMs : 0;
  for (size_t other = 0; other < kAzs; ++other) {
    const auto& [pid, page, hung] = instance(other);
    if (page.role == InstanceRole::kWriter && page.state != InstanceState::kFenced && !hung &&
        page.epoch >= own.epoch && Connects(other, az)) {
      own.heard_ms = now_ms();
      if (page.epoch > own.epoch) own.progress_ms = now_ms();
      own.progress_ms = std::max(own.progress_ms, now_ms() - page.stalled_ms);
      own.epoch = page.epoch;
    }
    if (WritesLog(other) && Reaches(other, az)) {
      own.applied_ms = now_ms();
    } else if (Reaches(az, az) && Reaches(az, other)) {  // It catches up from its peers.
      own.applied_ms = std::max(own.applied_ms, azs_[other].applied_ms);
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
    azs_[az].recovery_end_ms = now_ms() + ClusterSettings().quorum_loss_timeout_ms;
    azs_[az].vote.reset();
    const storage::FailoverCondition condition{promote->stall_ms, Epoch(promote->suspect_epoch),
                                               promote->silence_ms, promote->is_writer_gone};
    if (promote->stall_ms != 0 && !deployment_.Has(ControlCanary::kVoteSkipped))
      azs_[az].vote.emplace(condition, now_ms());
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
