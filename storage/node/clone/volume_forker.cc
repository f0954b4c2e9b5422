#include "storage/node/clone/volume_forker.h"

#include <algorithm>
#include <set>

#include "core/base/check.h"
#include "core/base/log.h"
#include "storage/copy/clone/base_clone.h"
#include "storage/log/system_keys.h"
#include "storage/placement/stored_placement.h"

namespace sixfold::storage {

using topology::ForkReply;
using topology::ForkRequest;
using topology::ForkStep;

namespace {

constexpr uint64_t kForkSilenceMs = 20'000;  // It exceeds the coordinator's timeouts of two steps.
constexpr uint64_t kForkLocateMs = 8'000;
constexpr uint64_t kForkCheckpointMs = 20'000;  // A checkpoint that is running may take longer.
constexpr uint64_t kForkSecondCopyMs = 2'000;   // The wait for a copy that lags its sibling.

Status BacktrackInProgress() {
  return FailedPrecondition("a backtrack is in progress; create the clone after it has finished");
}

Status CloneUnlessBacktracking(BaseStore& base, const Placement& placement,
                               const CloneCopy& clone) {
  std::string marker;
  ASSIGN_OR_RETURN(const bool backtracking, base.GetNewest(kBacktrackMarkerKey, &marker));
  if (backtracking) return BacktrackInProgress();
  ASSIGN_OR_RETURN(const BaseOptions options, clone.PrepareMounts());
  RETURN_IF_ERROR(CloneBase(base, options));
  if (placement.version == 0) return OkStatus();
  ASSIGN_OR_RETURN(const auto cloned, BaseStore::Open(options));
  return cloned->SetLocalRow(kPlacementKey, PlacementOfClone(placement, options.volume).Encode());
}

std::vector<std::string> OwnersInAz(const Placement& placement, const NodeOptions& options) {
  std::set<std::string> owners = {options.az};
  for (const PlacedRange& range : placement.ranges[options.az_index]) owners.insert(range.owner);
  return {owners.begin(), owners.end()};
}

}  // namespace

void VolumeForker::Answer(const std::string& request, std::function<void(std::string)> reply) {
  Done done = [reply = std::move(reply)](const StatusOr<ForkReply>& outcome) {
    reply(topology::EncodeForkReply(outcome));
  };
  const auto parsed = topology::ParseForkRequest(request);
  if (!parsed.ok()) return done(parsed.status());
  Handle(*parsed, std::move(done));
}

void VolumeForker::Handle(const ForkRequest& request, Done done) {
  if (request.step == ForkStep::kPrepare) return done(Prepare(request));
  if (request.step == ForkStep::kAbort) {
    const Status reset = Reset(request);
    return done(reset.ok() ? StatusOr<ForkReply>(ForkReply()) : reset);
  }
  if (!attempt_.has_value() || attempt_->request.attempt != request.attempt ||
      attempt_->request.target.volume != request.target.volume ||
      attempt_->stage > Stage::kLocating)
    return done(Aborted("the fork was interrupted by a restart, a timeout or heavy load"));
  if (attempt_->done) attempt_->done(Aborted("another AZ has named the fork point"));
  attempt_->request = request;
  attempt_->done = std::move(done);
  const bool seeds = request.step == ForkStep::kSeed;
  attempt_->stage = seeds ? Stage::kCheckpointing : Stage::kLocating;
  attempt_->deadline_ms = now_ms() + (seeds ? kForkCheckpointMs : kForkLocateMs);
  if (seeds) {
    attempt_->limit = request.point.lsn;
    serving_.checkpointer().LimitTo(attempt_->limit, /*force=*/true);
  }
  Tick();
}

/// Ends an earlier attempt for the same clone, and removes what it has left.
Status VolumeForker::Reset(const ForkRequest& request) {
  if (!options_.mount_of_clone)
    return FailedPrecondition("this storage daemon cannot create clones");
  if (request.target.volume.IsNil() || request.target.volume == copies_.volume() ||
      options_.mount_of_clone(options_.mounts[0], request.target.cluster_id) == options_.mounts[0])
    return InvalidArgument("a clone needs a cluster ID and a volume ID of its own");
  if (request.target.volume == newest_.target.volume && request.attempt < newest_.attempt)
    return Aborted("a later attempt has begun");
  if (attempt_.has_value()) {
    const topology::ForkTarget& running = attempt_->request.target;
    if (running.volume != request.target.volume || attempt_->stage == Stage::kCloning)
      return Unavailable("the volume is being cloned for cluster {}", running.cluster_id);
    End(Aborted("the fork was aborted"));
  }
  newest_ = request;
  for (const auto& slot : copies_.slots()) {
    const CloneCopy clone(seams_.disk, options_, copies_, *slot, request.target);
    const Status removed = clone.Remove(copies_.volume());
    // The disk of a copy that is offline may have failed. It is not seeded in any case.
    if (slot->online() || absl::IsFailedPrecondition(removed)) RETURN_IF_ERROR(removed);
  }
  return OkStatus();
}

StatusOr<ForkReply> VolumeForker::Prepare(const ForkRequest& request) {
  RETURN_IF_ERROR(Reset(request));
  ForkReply reply{.owners = OwnersInAz(placement_, options_)};
  if (!serving_.started()) return reply;
  const Lsn limit = serving_.feeder().checkpoint_limit();
  reply.point.lsn = limit;
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves() && !(slot->log_only() && reply.copies > 0)) continue;
    const CloneCopy clone(seams_.disk, options_, copies_, *slot, request.target);
    const Status usable = clone.CheckMounts();
    if (absl::IsResourceExhausted(usable)) return usable;
    if (!usable.ok()) continue;
    ++reply.copies;
    if (slot->log_only()) continue;
    reply.point.lsn = std::max({reply.point.lsn, slot->base->totals().highest,
                                slot->base->applied_lsn(), slot->host->state().tail().end});
  }
  if (reply.copies == 0) return reply;
  CHECK(!attempt_.has_value(), "only one attempt may run at a time");
  attempt_ = {.request = request, .limit = limit, .deadline_ms = now_ms() + kForkSilenceMs};
  serving_.checkpointer().LimitTo(limit, /*force=*/false);
  return reply;
}

void VolumeForker::Tick() {
  if (!attempt_.has_value() || attempt_->stage == Stage::kCloning) return;
  if (attempt_->stage == Stage::kCheckpointing) return TryClone();
  if (attempt_->stage == Stage::kLocating) TryLocate();
  RecentFeeder& feeder = serving_.feeder();
  const bool delays_commits =
      feeder.IsOverflowing() && feeder.recent().covered_from() >= attempt_->limit;
  if (!delays_commits && now_ms() < attempt_->deadline_ms) return;
  log::Warning("the fork for the clone {} has made no progress; checkpoints resume",
               attempt_->request.target.cluster_id);
  End(Unavailable("the log has not been applied up to LSN {}; check that the cluster has a writer",
                  attempt_->request.point.lsn));
}

/// The checkpoint limit is durable and lies outside every large transaction.
void VolumeForker::TryLocate() {
  topology::ForkPoint point{serving_.feeder().checkpoint_limit(), serving_.writer_epoch()};
  if (point.lsn < attempt_->request.point.lsn) return;
  for (const auto& slot : copies_.slots()) {
    if (!slot->online()) continue;
    point.epoch =
        std::max({point.epoch, slot->host->state().promised(), slot->host->state().tail().epoch});
    point.time_us = std::max(point.time_us, slot->host->log().tail_stamp().time_us);
  }
  attempt_->stage = Stage::kPrepared;
  attempt_->deadline_ms = now_ms() + kForkSilenceMs;
  std::exchange(attempt_->done, nullptr)(ForkReply{.point = point});
}

void VolumeForker::TryClone() {
  if (serving_.checkpoint_thread().busy()) return;
  size_t arrived = 0, behind = 0;
  for (const auto& slot : copies_.slots()) {
    if (slot->serves()) ++(slot->base->applied_lsn() < attempt_->limit ? behind : arrived);
  }
  if (arrived > 0)
    attempt_->deadline_ms = std::min(attempt_->deadline_ms, now_ms() + kForkSecondCopyMs);
  if (behind == 0 || now_ms() >= attempt_->deadline_ms) CloneBaseStores();
}

void VolumeForker::CloneBaseStores() {
  CHECK(attempt_->stage == Stage::kCheckpointing);
  CHECK_EQ(attempt_->limit, attempt_->request.point.lsn);  // Invariant 2.
  attempt_->stage = Stage::kCloning;
  auto parts = std::make_shared<std::vector<Part>>();
  for (const auto& slot : copies_.slots()) {
    StatusOr<CloneCopy> clone =
        CloneCopy(seams_.disk, options_, copies_, *slot, attempt_->request.target);
    const Status created = clone->CreateDirectories();
    if (!created.ok()) {
      clone = created;
    } else if (slot->log_only()) {
      // It has no rows to share. SeedCopies() gives the clone an empty log in its place.
    } else if (!slot->serves()) {
      clone = Unavailable("it is offline or being rebuilt");
    } else if (slot->base->applied_lsn() != attempt_->limit) {
      clone = Unavailable("its base store is at LSN {} instead of {}", slot->base->applied_lsn(),
                          attempt_->limit);
    }
    parts->push_back({slot.get(), std::move(clone)});
  }
  serving_.checkpoint_thread().RunExclusive(
      [parts, volume = copies_.volume(), node = options_.az] {
        const auto clone = [&](Part& part) -> Status {
          ASSIGN_OR_RETURN(part.placement, ReadStoredPlacement(*part.slot->base, volume, node));
          return CloneUnlessBacktracking(*part.slot->base, part.placement, *part.clone);
        };
        for (Part& part : *parts) {
          if (!part.clone.ok() || part.slot->base == nullptr) continue;
          if (const Status cloned = clone(part); !cloned.ok()) part.clone = cloned;
        }
      },
      [this, parts] { End(SeedCopies(*parts)); });
}

StatusOr<ForkReply> VolumeForker::SeedCopies(const std::vector<Part>& parts) {
  CHECK(attempt_.has_value() && attempt_->stage == Stage::kCloning);
  const auto& [step, attempt, target, point] = attempt_->request;
  ForkReply reply;
  for (const Part& part : parts) {
    if (part.slot->serves()) serving_.checkpointer().NotifyGroupsChanged(*part.slot);
    if (part.clone.status() == BacktrackInProgress()) return part.clone.status();
    Status seeded = part.clone.status();
    if (part.slot->log_only() && reply.copies == 0)
      seeded.Update(Unavailable("the full copy of its AZ was not cloned"));
    if (seeded.ok())
      seeded = part.clone->Seed({copies_.volume(), point.lsn, point.epoch, point.time_us});
    if (seeded.ok() && !part.slot->log_only()) reply.owners = OwnersInAz(part.placement, options_);
    reply.copies += seeded.ok();
    if (seeded.ok()) continue;
    reply.warning = fmt::format("copy {} in {} was not cloned: {}", part.slot->id(), options_.az,
                                MessageOf(seeded));
    log::Warning("{}; the clone {} rebuilds that copy", reply.warning, target.cluster_id);
    const CloneCopy clone(seams_.disk, options_, copies_, *part.slot, target);
    if (part.slot->online()) RETURN_IF_ERROR(clone.Remove(copies_.volume()));
  }
  log::Info("cloned {} copies at LSN {} for cluster {}", reply.copies, point.lsn,
            target.cluster_id);
  return reply;
}

void VolumeForker::End(StatusOr<ForkReply> outcome) {
  const Done done = std::exchange(attempt_, std::nullopt)->done;
  serving_.checkpointer().LimitTo(kMaxLsn, /*force=*/false);
  if (done) done(std::move(outcome));
}

}  // namespace sixfold::storage
