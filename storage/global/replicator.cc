#include "storage/global/replicator.h"

#include "core/base/log.h"
#include "storage/backtrack/window_keeper.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

/// The log is polled at this interval, which adds half of it to the average lag.
constexpr uint64_t kReplicatorTickUs = 4'000;
constexpr uint64_t kRoleChangeTimeoutMs = 10'000;
constexpr uint64_t kStateRefreshMs = 200;
/// This leaves time to learn whether the process that took the volume has changed the role.
constexpr uint64_t kReopenDelayMs = 500;

StatusOr<bool> HasSharedRows(ReadView& view) {
  const auto cursor = view.NewCursor(kLocalKeysEnd, "");
  RETURN_IF_ERROR(cursor->SeekForward(kLocalKeysEnd));
  RETURN_IF_ERROR(view.Verify());
  return cursor->Valid();
}

}  // namespace

StatusOr<std::unique_ptr<Replicator>> Replicator::Start(const ReplicatorSeams& seams,
                                                        ReplicatorOptions options) {
  std::unique_ptr<Replicator> replicator(new Replicator(seams, std::move(options)));
  RETURN_IF_ERROR(replicator->server_.Listen());
  return replicator;
}

Replicator::Replicator(const ReplicatorSeams& seams, ReplicatorOptions options)
    : options_(std::move(options)),
      log_(seams.storage_network, seams.clock, options_.volume, options_.volume_id,
           [this] { server_.OnFetched(); }),
      parts_{seams, options_, log_},
      server_(parts_),
      tick_(seams.loop.Every(kReplicatorTickUs, [this] { Tick(); })) {}

Replicator::~Replicator() { Reply(Unavailable("the replicator is stopping")); }

void Replicator::Change(RoleChange change, Done done) {
  Reply(Unavailable("a later request has replaced this one"));
  request_ = {std::move(change), std::move(done),
              parts_.clock.MonotonicMillis() + kRoleChangeTimeoutMs};
}

void Replicator::Reply(const Status& status) {
  if (request_.has_value()) std::exchange(request_, {})->done(status);
}

void Replicator::Tick() {
  log_.Tick();
  if (writer_ != nullptr) SuperviseWriter();
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  if (writer_ == nullptr && now_ms >= next_refresh_ms_) error_.Update(RefreshState());
  if (state_.has_value()) server_.SetState(*state_);
  const bool changing = request_.has_value() && ServeRequest();
  const bool secondary = state_.has_value() && state_->role.secondary;
  if (writer_ == nullptr && (changing || secondary) && now_ms >= reopen_at_ms_)
    writer_ = std::make_unique<StateWriter>(parts_, min_epoch_);
  if (changing) receiver_.reset();
  if (writing() && !changing && receiver_ == nullptr && writer_->settled()) {
    if (secondary) receiver_ = std::make_unique<Receiver>(parts_, *writer_, contact_);
    if (!secondary) CloseWriter();
  }
  if (receiver_ != nullptr) receiver_->Tick();
  server_.Tick();
}

Status Replicator::RefreshState() {
  const LocalLog::Reports reports = log_.reports();
  const Lsn applied = parts_.reader.Progress().applied;
  // A new secondary has never had a writer, so there is nothing to apply or to read.
  if (!state_ && reports.has_quorum && reports.durable <= kFirstLogLsn) state_.emplace();
  // A stale view could show a promoted volume as a secondary, whose writer would then be fenced.
  if (!reports.has_quorum || applied < std::max(reports.durable, state_lsn_))
    return state_ ? OkStatus() : Unavailable("waiting for the storage daemons");
  ASSIGN_OR_RETURN(const auto view, parts_.reader.OpenView(applied));
  ASSIGN_OR_RETURN(state_, ReadMemberState(*view, options_.volume_id));
  next_refresh_ms_ = parts_.clock.MonotonicMillis() + kStateRefreshMs;
  if (!state_->role.secondary) error_ = OkStatus();
  return OkStatus();
}

void Replicator::SuperviseWriter() {
  writer_->Tick();
  if (writer_->opened()) {
    state_ = writer_->durable();
    state_lsn_ = writer_->durable_lsn();
    error_ = OkStatus();
  }
  if (writer_->error().ok()) return;
  if (writer_->min_epoch() > min_epoch_) {
    min_epoch_ = writer_->min_epoch();
  } else {
    error_ = writer_->error();
    log::Warning("replication is interrupted and will be resumed: {}", MessageOf(error_));
    reopen_at_ms_ = parts_.clock.MonotonicMillis() + kReopenDelayMs;
  }
  CloseWriter();
}

void Replicator::CloseWriter() {
  receiver_.reset();
  writer_.reset();
}

bool Replicator::ServeRequest() {
  if (parts_.clock.MonotonicMillis() >= request_->deadline_ms) {
    request_->obstacle.Update(error_);
    request_->obstacle.Update(Unavailable("the volume is not open for writing"));
    Reply(Unavailable("the change has not completed yet: {}", MessageOf(request_->obstacle)));
    return false;
  }
  if (!state_.has_value()) return false;
  // Without a receiver, the writer's commits in flight may be those of a change.
  if (writer_ != nullptr && receiver_ == nullptr && !(writing() && writer_->settled())) return true;
  const StatusOr<MemberState> next = Plan(*state_);
  request_->obstacle = next.status();
  if (!next.ok()) {
    if (absl::IsFailedPrecondition(next.status()) || absl::IsInvalidArgument(next.status()))
      Reply(next.status());
    return false;
  }
  if (*next == *state_) {
    // The caller may elect a writer next, which must not be fenced by this one.
    if (!state_->role.secondary) CloseWriter();
    Reply(OkStatus());
    return false;
  }
  if (writing() && receiver_ == nullptr) request_->obstacle = CommitChange(*next);
  return true;
}

StatusOr<MemberState> Replicator::Plan(const MemberState& state) const {
  const Lsn applied = parts_.reader.Progress().applied;
  RoleChangeContext context{options_, state, contact_,
                            writing() ? writer_->durable_lsn() : applied};
  if (!state.role.secondary) {
    const auto view = parts_.reader.OpenView(applied);
    const StatusOr<bool> has_rows = view.ok() ? HasSharedRows(**view) : view.status();
    if (!has_rows.ok()) return Unavailable("{}", MessageOf(has_rows.status()));
    context.has_rows = *has_rows;
  }
  return PlanRoleChange(request_->change, context);
}

Status Replicator::CommitChange(const MemberState& next) {
  // Nothing would advance the floor of a secondary's backtrack window.
  SystemCommit commit;
  ASSIGN_OR_RETURN(const auto view, parts_.reader.OpenView(parts_.reader.Progress().applied));
  RETURN_IF_ERROR(EndWindow(*view, commit));
  log::Info("becoming {} in generation {}",
            next.role.secondary ? "a secondary of " + next.role.source : "the primary",
            next.role.generation);
  writer_->Commit(next, commit.ToRequest(TxnId()));
  // A promoted secondary keeps what it last heard, which shows how much a failover has lost.
  SourceContact kept{.received_bytes = contact_.received_bytes};
  if (!next.role.secondary) {
    kept.durable = contact_.durable;
    kept.heard_us = contact_.heard_us;
  }
  contact_ = kept;
  return OkStatus();
}

std::string_view Replicator::StateName() const {
  if (!state_->role.secondary) return "primary";
  if (state_->seeding.has_value()) return "seeding";
  if (contact_.loss.has_value()) return "diverged";
  if (state_->demoted()) return "demoted";
  const bool resumes = parts_.clock.MonotonicMillis() < contact_.resumes_by_ms;
  return contact_.streaming || resumes ? "streaming" : "connecting";
}

topology::ReplicatorStatus Replicator::status() const {
  topology::ReplicatorStatus status;
  status.error = MessageOf(error_.ok() ? contact_.error : error_);
  status.durable_lsn = parts_.reader.Progress().durable.value();
  if (!state_.has_value()) return status;
  const auto& [role, position, seeding] = *state_;
  status.role = role.secondary ? "secondary" : "primary";
  status.state = StateName();
  status.generation = state_->generation();
  status.source = role.source;
  status.successor = role.successor;
  status.connected = contact_.streaming;
  status.source_lsn = contact_.durable.value();
  status.last_contact_us = contact_.heard_us;
  status.lag_us = contact_.LagUs(parts_.clock.WallMicros());
  status.received_bytes = contact_.received_bytes;
  status.loss = contact_.loss;
  status.secondaries = server_.status();
  if (role.secondary) status.position = Summarize(position);
  if (!role.secondary && !position.origin.IsNil()) status.fork = Summarize(position);
  if (seeding.has_value()) status.seeding = {seeding->copied_bytes, seeding->total_bytes};
  return status;
}

}  // namespace sixfold::storage::global
