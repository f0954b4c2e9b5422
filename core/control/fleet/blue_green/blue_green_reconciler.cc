#include "core/control/fleet/blue_green/blue_green_reconciler.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kBlueGreenIdleMs = 1'000;
constexpr uint64_t kBlueGreenWaitMs = 50;
constexpr uint64_t kBlueGreenCatchUpMs = 5;
/// A callback is lost if its cluster stops. The round is then given up after this time.
constexpr uint64_t kBlueGreenRoundTimeoutMs = 10'000;
constexpr uint64_t kEndpointMoveTimeoutMs = 60'000;
constexpr uint64_t kMaxSideStatusAgeMs = 15'000;
/// Commits are paused only once the standby is at most this far behind.
constexpr uint64_t kMaxLagBeforePauseMs = 500;
constexpr uint64_t kRepeatDisconnectionMs = 1'000;

std::string StoppedReplicationText(const BlueGreenSideStatus& standby) {
  return "the standby has stopped replicating" +
         (standby.error.empty() ? "" : ": " + standby.error);
}

}  // namespace

BlueGreenReconciler::BlueGreenReconciler(const Dependencies& dependencies, std::string id)
    : parts_(dependencies), id_(std::move(id)) {}

StatusOr<BlueGreenSideStatus> BlueGreenReconciler::StatusOf(const BlueGreenMember& member) const {
  const auto found = replies_.find(member.volume);
  if (found == replies_.end() ||
      parts_.clock.MonotonicMillis() > found->second.first + kMaxSideStatusAgeMs)
    return Unavailable("it has not answered yet");
  return found->second.second;
}

// ---- rounds ----

void BlueGreenReconciler::Wake() {
  is_woken_ = true;
  if (!round_) EndRound(0);
}

void BlueGreenReconciler::BeginRound() {
  if (!parts_.catalog.store().known()) return EndRound(kBlueGreenIdleMs);
  const BlueGreenRecord& latest = parts_.catalog.records().at(id_);
  if (latest.term != record_.term || latest.state != record_.state) {
    attempt_ = {.began_ms = parts_.clock.MonotonicMillis()};
    obstacle_.clear();
  }
  record_ = latest;
  round_.emplace();
  const bool moves = record_.state == BlueGreenState::kMoving;
  const bool awaits_hosts = DeletionAwaitsHosts();
  timer_ = parts_.loop.After(
      (moves || awaits_hosts ? kEndpointMoveTimeoutMs : kBlueGreenRoundTimeoutMs) * 1000,
      [this] { EndRound(0); });
  if (moves) return Move();
  if (awaits_hosts) return AwaitOutdatedHosts();
  if (record_.state == BlueGreenState::kSwitching) return Switch();
  record_.state == BlueGreenState::kDeleting ? Delete() : Follow();
}

void BlueGreenReconciler::EndRound(uint64_t delay_ms) {
  round_.reset();
  disconnection_.Cancel();
  timer_ = parts_.loop.After(std::exchange(is_woken_, false) ? 0 : delay_ms * 1000,
                             [this] { BeginRound(); });
}

void BlueGreenReconciler::Wait(std::string_view obstacle) {
  obstacle_ = obstacle;
  EndRound(kBlueGreenWaitMs);
}

void BlueGreenReconciler::Send(const BlueGreenMember& member,
                               const messages::BlueGreenCommand& command, Next next) {
  parts_.clusters.Send(
      member, command,
      round_->Guard([this, volume = member.volume, next = std::move(next)](const Reply& reply) {
        replies_.insert_or_assign(volume, std::pair(parts_.clock.MonotonicMillis(), reply));
        next(reply);
      }));
}

void BlueGreenReconciler::Advance(BlueGreenCatalog::Modify modify) {
  parts_.catalog.store().Update(parts_.catalog.Advance(record_, std::move(modify)),
                                round_->Guard([this](const Status& stored) {
                                  stored.ok() || absl::IsAborted(stored) ? EndRound(0)
                                                                         : Wait(MessageOf(stored));
                                }));
}

// ---- between switchovers ----

void BlueGreenReconciler::Follow() {
  const auto observed = [this](const Reply& standby) {
    const bool has_role = standby.ok() && standby->roles == record_.Roles();
    if (has_role && !std::exchange(has_reported_stop_, !standby->is_replicating) &&
        !standby->is_replicating)
      parts_.clusters.ReportStoppedReplication(record_, standby->error);
    // An operation may be waiting for the standby to connect.
    const bool is_new = record_.state == BlueGreenState::kCreating ||
                        parts_.clock.MonotonicMillis() < attempt_.began_ms + kBlueGreenIdleMs;
    EndRound(is_new ? kBlueGreenWaitMs : kBlueGreenIdleMs);
  };
  Send(record_.production(), {record_.Roles()},
       [=, this](const Reply&) { Send(record_.standby(), {record_.Roles()}, observed); });
}

// ---- a switchover ----

void BlueGreenReconciler::Switch() {
  const uint64_t timeout_s = record_.switchover.timeout_s;
  const bool is_abandoned = !record_.switchover.failure.empty();
  if (!is_abandoned && parts_.clock.MonotonicMillis() > attempt_.began_ms + timeout_s * 1000)
    return Abandon(fmt::format("it timed out after {} s ({})", timeout_s, obstacle_));
  messages::BlueGreenCommand command{record_.Roles(), "", attempt_.prepares && !is_abandoned};
  command.roles.term += is_abandoned;  // The same roles in the next term prevent a late handover.
  Send(record_.production(), command, [this](const Reply& production) {
    if (!production.ok())
      return Wait(fmt::format("production does not answer: {}", MessageOf(production.status())));
    if (production->roles.deployment == id_ && production->roles.term == record_.term + 1)
      return Conclude(*production);
    if (production->roles != record_.Roles())
      return Wait("production has later roles than the record of this host");
    if (!production->conflict.empty())
      return Abandon("production cannot take part: " + production->conflict);
    if (!attempt_.prepares || production->is_prepared) return CatchUp(*production);
    attempt_ = {.began_ms = attempt_.began_ms};
    Wait(production->obstacle);
  });
}

void BlueGreenReconciler::CatchUp(const BlueGreenSideStatus& production) {
  if (!attempt_.sampled_gtids || attempt_.prepares) {
    attempt_.sampled_gtids = production.gtids;
    attempt_.sampled_ms = parts_.clock.MonotonicMillis();
  }
  const messages::BlueGreenCommand command{record_.Roles(), *attempt_.sampled_gtids,
                                           attempt_.prepares};
  Send(record_.standby(), command, [this](const Reply& standby) {
    if (!standby.ok() || standby->roles != record_.Roles()) {
      attempt_ = {.began_ms = attempt_.began_ms};
      return Wait(fmt::format("the standby does not answer: {}", MessageOf(standby.status())));
    }
    if (!standby->conflict.empty())
      return Abandon("the standby cannot take part: " + standby->conflict);
    if (!standby->is_replicating) return Abandon(StoppedReplicationText(*standby));
    if (standby->has_peer_gtids && standby->is_prepared) return HandOver(*standby);
    if (!standby->has_peer_gtids || obstacle_.empty())
      obstacle_ = "waiting for the standby to catch up";
    if (!standby->has_peer_gtids) return EndRound(kBlueGreenCatchUpMs);
    attempt_.prepares =
        parts_.clock.MonotonicMillis() <= attempt_.sampled_ms + kMaxLagBeforePauseMs;
    attempt_.sampled_gtids.reset();
    EndRound(0);
  });
}

/// After the handover, no cluster is writable at production's addresses until the store has moved
/// them. It is therefore attempted only if that move is likely to succeed.
void BlueGreenReconciler::HandOver(const BlueGreenSideStatus& standby) {
  if (const Status& problem = parts_.catalog.store().problem(); !problem.ok()) {
    attempt_ = {.began_ms = attempt_.began_ms};
    return Wait(MessageOf(problem));
  }
  const StoreEntries none;
  StoreTransaction trial(none);
  if (const auto moved = parts_.clusters.MoveEndpoints(record_, trial); !moved.ok())
    return Abandon(std::string(MessageOf(moved.status())));
  messages::BlueGreenCommand command{record_.Roles(), standby.gtids};
  std::swap(command.roles.production, command.roles.standby);
  command.roles.is_moving = true;
  ++command.roles.term;
  Send(record_.production(), command, [this, term = command.roles.term](const Reply& production) {
    if (production.ok() && production->roles.term == term) return Conclude(*production);
    EndRound(kBlueGreenCatchUpMs);
  });
}

void BlueGreenReconciler::Abandon(const std::string& reason) {
  Advance([reason](BlueGreenRecord& record, StoreTransaction&) {
    if (record.switchover.failure.empty()) record.switchover.failure = reason;
    return OkStatus();
  });
}

void BlueGreenReconciler::Conclude(const BlueGreenSideStatus& decided) {
  if (!decided.roles.is_moving) {
    return Advance([](BlueGreenRecord& record, StoreTransaction&) {
      record.state = BlueGreenState::kAvailable;
      ++record.term;
      return OkStatus();
    });
  }
  const auto move = [&clusters = parts_.clusters](BlueGreenRecord& record,
                                                  StoreTransaction& transaction) {
    ASSIGN_OR_RETURN(record.switchover.warnings, clusters.MoveEndpoints(record, transaction));
    record.green_is_production = !record.green_is_production;
    record.switchover.failure.clear();
    record.state = BlueGreenState::kMoving;
    ++record.term;
    return OkStatus();
  };
  Send(record_.standby(), {decided.roles, decided.gtids}, [=, this](const Reply& standby) {
    if (standby.ok() && standby->roles == decided.roles) return Advance(move);
    Wait(fmt::format("production has given up its role, and the standby has not taken it yet: {}",
                     standby.ok() ? "it lacks transactions" : MessageOf(standby.status())));
  });
}

void BlueGreenReconciler::Move() {
  obstacle_ = "moving the endpoints";
  // A host that does not answer must not keep the clients of the others on the wrong cluster.
  disconnection_ = parts_.loop.Every(kRepeatDisconnectionMs * 1000, [this] {
    parts_.clusters.Disconnect(record_.standby(), {record_.term, /*repeat=*/true}, [] {});
  });
  const auto complete = [this](const BlueGreenClusters::Warnings& warnings) {
    Advance([warnings](BlueGreenRecord& record, StoreTransaction&) {
      std::ranges::copy(warnings, std::back_inserter(record.switchover.warnings));
      record.switchover.is_complete = true;
      record.has_outdated_hosts = !warnings.empty();
      record.state = BlueGreenState::kAvailable;
      ++record.term;
      return OkStatus();
    });
  };
  parts_.clusters.AwaitEndpoints(record_, round_->Guard([=, this](const auto& warnings) {
    disconnection_.Cancel();
    // Production can still have clients that reached it at its former addresses.
    const auto arrive = Countdown(2, round_->Guard([=] { complete(warnings); }));
    parts_.clusters.Disconnect(record_.production(), {record_.term}, arrive);
    parts_.clusters.Disconnect(record_.standby(), {record_.term, /*repeat=*/true}, arrive);
  }));
}

// ---- the deletion ----

bool BlueGreenReconciler::DeletionAwaitsHosts() const {
  return record_.state == BlueGreenState::kDeleting && record_.has_outdated_hosts &&
         !record_.deletes_green && parts_.clusters.Exists(record_.blue) &&
         parts_.clusters.Exists(record_.green);
}

void BlueGreenReconciler::AwaitOutdatedHosts() {
  const auto confirm = [this] {
    Advance([](BlueGreenRecord& record, StoreTransaction&) {
      record.has_outdated_hosts = false;
      return OkStatus();
    });
  };
  parts_.clusters.AwaitEndpoints(record_, round_->Guard([=, this](const auto& pending) {
    if (pending.empty())
      return parts_.clusters.Disconnect(record_.standby(), {record_.term, /*repeat=*/true},
                                        round_->Guard(confirm));
    obstacle_ = fmt::format(
        "a host may still send the application to the standby, which stays read-only until you "
        "repair or remove that host: {}",
        pending.front());
    EndRound(kBlueGreenIdleMs);
  }));
}

void BlueGreenReconciler::Delete() {
  Release(record_.production(), [this](bool is_production_free) {
    Release(record_.standby(), [=, this](bool is_standby_free) {
      if (!is_production_free || !is_standby_free) return EndRound(kBlueGreenWaitMs);
      parts_.catalog.store().Update(
          BlueGreenCatalog::Erase(id_),
          round_->Guard([this](const Status& erased) { Wait(MessageOf(erased)); }));
    });
  });
}

/// A switchover that was in progress can have reached the next term, so the final one is the term
/// after that. A volume is further ahead only if the store has gone back in time.
void BlueGreenReconciler::Release(const BlueGreenMember& member,
                                  const std::function<void(bool)>& done) {
  if (!parts_.clusters.Exists(member)) return done(true);
  if (record_.deletes_green && member == record_.green) {
    obstacle_ = "the green cluster is being deleted";
    return done(false);
  }
  messages::BlueGreenRoles ended{.term = record_.term + 2};
  if (const Reply last = StatusOf(member); last.ok() && last->roles.deployment == id_)
    ended.term = std::max(ended.term, last->roles.term + 1);
  Send(member, {ended}, [this, done](const Reply& reply) {
    if (!reply.ok()) obstacle_ = MessageOf(reply.status());
    done(reply.ok() && reply->roles.deployment != id_);
  });
}

// ---- all records ----

BlueGreenReconcilers::BlueGreenReconcilers(TaskLoop& loop, const Clock& clock, StoreReplica& store,
                                           BlueGreenClusters& clusters)
    : catalog_(store, [this] { FollowCatalog(); }), parts_{loop, clock, catalog_, clusters} {
  FollowCatalog();
}

void BlueGreenReconcilers::FollowCatalog() {
  std::erase_if(reconcilers_,
                [this](const auto& entry) { return !catalog_.records().contains(entry.first); });
  for (const auto& [id, record] : catalog_.records()) {
    std::unique_ptr<BlueGreenReconciler>& reconciler = reconcilers_[id];
    if (reconciler == nullptr) reconciler = std::make_unique<BlueGreenReconciler>(parts_, id);
    reconciler->Wake();
  }
}

}  // namespace sixfold::control
