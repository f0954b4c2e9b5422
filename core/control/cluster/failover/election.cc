#include "core/control/cluster/failover/election.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/topology/control_socket.h"
#include "core/control/cluster/failover/failover_target.h"
#include "core/control/cluster/health/storage_health.h"

namespace sixfold::control {

using topology::Member;
using topology::MemberState;

namespace {

/// When a cluster starts, its instances become ready one by one. The election waits this long for
/// the instance with the best promotion tier.
constexpr uint64_t kStartupWaitMs = 2'000;
/// After this time, a reader is promoted instead of the next process of a replaced writer.
constexpr uint64_t kWriterSuccessorWaitMs = 10'000;
constexpr uint64_t kRetryPromotionMs = 100;
constexpr uint64_t kMaxRetryPromotionMs = 1'000;
constexpr uint64_t kDemoteTimeoutMs = 5'000;
constexpr uint64_t kResendPromoteMs = 500;

/// Returns true if the applied configuration makes `instance` a writer of a multi-master cluster.
bool AcceptsWrites(const ClusterConfig& config, const Instance& instance) {
  const InstanceConfig* const applied = config.FindInstance(instance.id());
  return applied != nullptr && config.AcceptsWrites(*applied);
}

/// Returns true if `instance`, which may be null, runs a process that started in provisioned mode.
bool NeedsRestartForWriters(const Instance* instance) {
  return instance != nullptr && instance->ready() && !instance->page()->multimaster;
}

/// Returns the last time at which a writer with a status is known to have been able to commit.
uint64_t ConfirmedMsOf(const Instance& writer) {
  return writer.latest_ms() - std::min(writer.latest_ms(), writer.latest()->stalled_ms);
}

}  // namespace

Election::Election(TaskLoop& loop, const Clock& clock, const ClusterConfig& config,
                   TopologyStore& store, const StorageHealth& storage,
                   std::vector<Instance*> instances)
    : loop_(loop),
      clock_(clock),
      config_(config),
      store_(store),
      storage_(storage),
      instances_(std::move(instances)) {}

Instance* Election::Find(const std::string& id) {
  for (Instance* const instance : instances_)
    if (instance->id() == id) return instance;
  return nullptr;
}

void Election::SetInstances(std::vector<Instance*> instances) {
  instances_ = std::move(instances);
  if (!has_begun_ || stopped_) return;
  const bool names_writer = phase_ == Phase::kSteady || phase_ == Phase::kReplacing;
  if (names_writer && Find(topology_.writer) == nullptr) {
    log::Info("cluster {}: writer {} has been removed", config_.id, topology_.writer);
    topology_.writer.clear();
    lost_ms_ = instances_.empty() ? 0 : clock_.MonotonicMillis();
    first_ready_ms_ = 0;
    phase_ = Phase::kNone;
  }
  RefreshMembers();
}

void Election::Begin() {
  has_begun_ = true;
  topology_.cluster = config_.id;
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& instance : instances_) instance->Poll(now_ms);
  // Processes adopted from a previous sixfoldd keep their roles, so that clients notice nothing. A
  // writer on another host has not been reported yet.
  const Instance* const writer = Find(topology_.writer);
  if (writer != nullptr && (writer->unknown() || (writer->ready() && writer->writer()))) {
    phase_ = Phase::kSteady;
  } else {
    ClearWriter(/*is_starting=*/true);
  }
  RefreshMembers();
}

void Election::ClearWriter(bool is_starting) {
  topology_.writer.clear();
  phase_ = Phase::kNone;
  replaced_writer_.reset();
  if (!is_starting || std::ranges::any_of(instances_, &Instance::ready))
    lost_ms_ = clock_.MonotonicMillis();
}

void Election::Resume() {
  restarting_writer_ = std::exchange(topology_.writer, "");
  lost_ms_ = first_ready_ms_ = 0;
  writer_since_ms_ = clock_.MonotonicMillis();
  Begin();
}

void Election::StepDown() {
  call_ = {};
  retry_timer_.Cancel();
  candidate_.clear();
  if (phase_ != Phase::kSteady) ClearWriter(/*is_starting=*/false);
  FinishPlannedFailover(Aborted("this host is no longer the leader; try again"));
}

void Election::Stop() {
  stopped_ = true;
  call_ = {};
  FinishPlannedFailover(Aborted("the cluster is being stopped"));
}

void Election::Tick() {
  if (stopped_) return;
  if (!has_begun_) Begin();
  if (changing_writer() && !store_.is_leader() && !replaced_writer_) StepDown();
  if (read_only()) StopWriters();
  switch (phase_) {
    case Phase::kSteady:
      CheckWriter();
      break;
    case Phase::kNone:
      AdoptOrPromote();
      break;
    case Phase::kReplacing:
      AwaitWriterSuccessor();
      break;
    case Phase::kPromoting:
      CheckCandidate();
      break;
    case Phase::kDemoting:
      break;  // The demote request ends with a reply, a closed connection or a timeout.
  }
  RestartBroken();
  RefreshMembers();
}

void Election::SetWriterPolicy(WriterPolicy policy) {
  if (std::exchange(policy_, policy) == policy) return;
  // Readers that are ready now are promoted without the startup wait.
  if (!steady() && std::ranges::all_of(instances_, &Instance::ready))
    lost_ms_ = clock_.MonotonicMillis();
  if (has_begun_) Tick();
}

void Election::StopWriters() {
  follows_replicator_ = true;
  if (phase_ != Phase::kNone) {
    log::Info("cluster {}: it becomes a secondary, which has no writer", config_.id);
    topology_.writer.clear();
    candidate_.clear();
    replaced_writer_.reset();
    call_ = {};
    phase_ = Phase::kNone;
    RefreshMembers();
    FinishPlannedFailover(Aborted("the cluster has become a secondary of its global cluster"));
  }
  const auto writer = std::ranges::find_if(instances_, &Instance::writer);
  if (!store_.is_leader() || writer == instances_.end() || call_.active() ||
      clock_.MonotonicMillis() < not_before_ms_)
    return;
  not_before_ms_ = clock_.MonotonicMillis() + kRetryPromotionMs;
  call_ = (*writer)->SendRequest(EncodeCommand(messages::DemoteCommand{}), kDemoteTimeoutMs,
                                 [this, id = (*writer)->id()](const StatusOr<std::string>& reply) {
                                   Instance* const instance = Find(id);
                                   if (absl::IsDeadlineExceeded(reply.status()) && instance)
                                     instance->Kill();
                                 });
}

void Election::CheckWriter() {
  if (AdoptNewerWriter()) return;
  Instance* const writer = Find(topology_.writer);
  const auto& status = writer->latest();
  const bool is_reader = status && status->role != topology::InstanceRole::kWriter;
  if (replaced_writer_ &&
      (is_reader || (!writer->unknown() && writer->pid() != replaced_writer_->pid))) {
    phase_ = Phase::kReplacing;
    lost_ms_ = clock_.MonotonicMillis();
    // The writer keeps its role, so a planned failover that was draining it has not taken place.
    FinishPlannedFailover(Unavailable("the writer is being upgraded; try again afterwards"));
    return AwaitWriterSuccessor();
  }
  const bool is_reported = config_.IsLocal(writer->config()) ||
                           (!writer->unknown() && writer->seen_ms() > writer_since_ms_);
  if (is_reported && !writer->running()) return LoseWriter("its process exited");
  if (is_reported && writer->hung() && config_.settings.supervise) {
    if (config_.settings.kill_old_writer) writer->Kill();
    return LoseWriter("it is hung");
  }
  if (!status || writer->latest_ms() <= writer_since_ms_) return;
  if (is_reader) return LoseWriter("it no longer has the writer role");
  if (status->state == topology::InstanceState::kFenced && config_.settings.supervise)
    return LoseWriter("it was fenced");
  confirmed_ms_ = std::max(confirmed_ms_, ConfirmedMsOf(*writer));
}

void Election::FollowWriter(const std::string& id, Epoch epoch) {
  if (has_begun_ && !stopped_ && !read_only() && epoch > topology_.epoch && Find(id) != nullptr)
    SetWriter(id, epoch, clock_.MonotonicMillis());
}

Status Election::KeepWriter(const std::string& id) {
  if (phase_ != Phase::kSteady || planned_reply_ || topology_.writer != id)
    return Unavailable("{} is not the settled writer", id);
  replaced_writer_ = ReplacedWriter{Find(id)->pid(), Find(id)->restarts()};
  return OkStatus();
}

void Election::AwaitWriterSuccessor() {
  const Instance* const writer = Find(topology_.writer);
  if (AdoptNewerWriter()) return;
  if (writer->ready() && config_.IsLocal(writer->config())) return Promote(writer->id());
  if (writer->restarts() > replaced_writer_->restarts) return LoseWriter("its process exited");
  if (clock_.MonotonicMillis() - lost_ms_ >= kWriterSuccessorWaitMs)
    LoseWriter("its new process is not ready");
}

std::string Election::NoWriterReason() const {
  if (read_only()) return "the cluster is a secondary of a global cluster";
  if (policy_ == WriterPolicy::kHold) return "its role in the global cluster is being established";
  if (!allowed_)
    return config_.is_multi_host()
               ? "the volume is being created, which needs all three hosts to have joined"
               : "the volume is being created";
  if (phase_ == Phase::kReplacing) return "the writer is being upgraded";
  if (phase_ == Phase::kDemoting) return "a planned failover is in progress";
  if (std::ranges::none_of(instances_, &Instance::ready))
    return "no instance is ready to be promoted; see `sixfoldctl log list`";
  if (!storage_.HasWriteQuorum()) return "a promotion needs a write quorum";
  const auto candidate = std::ranges::find(instances_, candidate_, &Instance::id);
  if (candidate != instances_.end() && !storage_.CanRead((*candidate)->config()))
    return fmt::format("the promotion of {} is waiting for an AZ on its host to apply the log",
                       candidate_);
  if (!store_.is_leader()) return "no reader that this host can reach has been promoted yet";
  if (!last_failure_.empty()) return last_failure_;
  return candidate_.empty() ? "instances are still starting"
                            : fmt::format("{} is being promoted", candidate_);
}

std::string Election::WriterProblem() const {
  const auto found = std::ranges::find(instances_, topology_.writer, &Instance::id);
  if (found == instances_.end()) return "is not in the configuration of this host";
  const Instance& writer = **found;
  if (writer.backtracking()) return "serves no clients because a backtrack is in progress";
  if (!writer.unknown() && !writer.page()) return "is not running";
  if (writer.hung()) return "is not responding";
  if (writer.fenced()) return "was fenced by a newer epoch";
  if (!writer.reachable())
    return "cannot be reached from this host at " + config_.RelayAddress(writer.config());
  if (!writer.unknown() && !storage_.CanRead(writer.config()))
    return "cannot run statements: no AZ on its host applies the log";
  if (writer.latest() && writer.latest()->isolated)
    return "reaches too few copies to renew its lease";
  // A promotion counts as a confirmation, but the new writer may report an older stall of its AZ.
  const uint64_t age_ms = std::max(clock_.MonotonicMillis() - confirmed_ms_,
                                   writer.latest() ? writer.latest()->stalled_ms : 0);
  if (config_.is_multi_host() && age_ms >= config_.settings.host_timeout_ms)
    return fmt::format(
        "has been unable to commit for more than {} ms; check the disks and the storage ports of "
        "all hosts",
        config_.settings.host_timeout_ms);
  if (writer.page() && writer.page()->stalled_ms >= config_.settings.quorum_loss_timeout_ms)
    return "gets acknowledgements from fewer than 4 copies";
  if (writer.super_read_only()) return "refuses all changes because super_read_only is ON";
  return "";
}

void Election::LoseWriter(std::string_view why) {
  if (const Instance* const writer = Find(topology_.writer);
      writer->backtracking() && !writer->hung()) {
    restarting_writer_ = writer->id();
    why = "it restarts because of a backtrack";
  }
  // Another host cannot tell a planned failover from a crash.
  if (store_.is_leader() || !store_.has_leader())
    log::Warning("cluster {}: lost writer {} (epoch {}): {}", config_.id, topology_.writer,
                 topology_.epoch.value(), why);
  ClearWriter(/*is_starting=*/confirmed_ms_ == 0);
  RefreshMembers();
  AdoptOrPromote();
}

bool Election::AdoptNewerWriter() {
  for (const Instance* const instance : instances_) {
    const auto& status = instance->latest();
    if (!status || !status->serves_as_writer() || instance->hung()) continue;
    const Epoch epoch(status->epoch);
    const bool has_returned = epoch == topology_.epoch && phase_ == Phase::kNone &&
                              instance->latest_ms() > std::max(lost_ms_, writer_since_ms_);
    if (epoch <= topology_.epoch && !has_returned) continue;
    SetWriter(instance->id(), epoch, ConfirmedMsOf(*instance));
    return true;
  }
  return false;
}

void Election::CheckCandidate() {
  if (AdoptNewerWriter()) return;
  // Killing a hung candidate closes its connection, which ends the promote request.
  Instance* const candidate = Find(candidate_);
  if (candidate->hung() && config_.settings.supervise && config_.settings.kill_old_writer)
    candidate->Kill();
}

void Election::AdoptOrPromote() {
  if (read_only() || AdoptNewerWriter()) return;
  if (!store_.is_leader() || !may_promote() || !MayChooseNow()) return;
  if (const Instance* const previous = Find(restarting_writer_)) {
    const bool back = previous->ready() && !previous->writer();
    if (back) return Promote(std::exchange(restarting_writer_, ""));
    if (clock_.MonotonicMillis() - lost_ms_ < kStartupWaitMs) return;
    restarting_writer_.clear();
  }
  if (const auto chosen = Choose("")) Promote(*chosen);
}

bool Election::MayChooseNow() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms < not_before_ms_) return false;
  if (lost_ms_ != 0) return true;
  // The cluster is starting. Give the instance with the lowest tier some time to become ready.
  bool all = true, any = false;
  for (const auto& instance : instances_) {
    all &= instance->ready();
    any |= instance->ready();
  }
  if (any && first_ready_ms_ == 0) first_ready_ms_ = now_ms;
  return all || (any && now_ms - first_ready_ms_ >= kStartupWaitMs);
}

std::optional<std::string> Election::Choose(const std::string& except) {
  std::vector<Candidate> candidates;
  for (const auto& instance : instances_) {
    if (instance->id() == except || !instance->ready() || instance->writer()) continue;
    const auto& page = *instance->page();
    const uint64_t behind =
        page.durable_lsn > page.applied_lsn ? page.durable_lsn - page.applied_lsn : 0;
    candidates.push_back({instance->id(), instance->config().tier, behind, page.replica_lag_us,
                          failures_[instance->id()], !storage_.CanRead(instance->config()),
                          AcceptsWrites(config_, *instance)});
  }
  return ChooseFailoverTarget(candidates);
}

void Election::Promote(const std::string& id) {
  log::Info("cluster {}: {} {}", config_.id,
            replaced_writer_ ? "returning the writer role to" : "promoting", id);
  candidate_ = id;
  phase_ = Phase::kPromoting;
  is_promotion_slow_ = false;
  RequestPromotion(id);
}

void Election::RequestPromotion(const std::string& id) {
  messages::PromoteCommand command{NewestEpoch(topology_, instances_).value()};
  if (config_.is_multi_host()) {  // A later writer may be working where this host cannot see it.
    command.stall_ms = config_.settings.host_timeout_ms;
    command.suspect_epoch = follows_replicator_ ? command.after_epoch : topology_.epoch.value();
    command.is_writer_gone = true;
  }
  call_ = Find(id)->SendRequest(EncodeCommand(command), config_.settings.promote_timeout_ms,
                                [this, id](StatusOr<std::string> reply) { OnPromoted(id, reply); });
}

void Election::OnPromoted(const std::string& id, const StatusOr<std::string>& reply) {
  const auto result = ResultOfReply<messages::PromoteResult>(reply);
  if (result.ok() && Epoch(result->epoch) > topology_.epoch)
    return SetWriter(id, Epoch(result->epoch), clock_.MonotonicMillis());
  const Status why =
      result.ok() ? Internal("it reported epoch {}, which is not higher than the current epoch {}",
                             result->epoch, topology_.epoch.value())
                  : result.status();
  // Without a quorum of copies no candidate can open the volume, and a second candidate would only
  // compete with the first. So the current one continues. If it hangs, CheckCandidate() kills it.
  if (why.code() == StatusCode::kDeadlineExceeded ||
      MessageOf(why).contains(topology::kPromotionInProgress) ||
      MessageOf(why) == topology::kPromotionOutdated)
    return RetryPromotionLater(id, why);
  PromotionFailed(id, why);
}

void Election::RetryPromotionLater(const std::string& id, const Status& why) {
  if (!std::exchange(is_promotion_slow_, true))
    log::Warning("cluster {}: the promotion of {} has not finished yet, still waiting: {}",
                 config_.id, id, MessageOf(why));
  if (planned_reply_)
    FinishPlannedFailover(Unavailable(
        "the promotion of {} has not finished yet: {}. It continues; see `sixfoldctl status`", id,
        MessageOf(why)));
  retry_timer_ = loop_.After(kResendPromoteMs * 1000, [this, id] {
    if (phase_ == Phase::kPromoting && candidate_ == id) RequestPromotion(id);
  });
}

void Election::PromotionFailed(const std::string& id, const Status& why) {
  last_failure_ = fmt::format("{} could not be promoted: {}", id, MessageOf(why));
  log::Warning("cluster {}: {}", config_.id, last_failure_);
  replaced_writer_.reset();
  ++failures_[id];
  topology_.writer.clear();  // It is still set if the writer's process was being replaced.
  candidate_.clear();
  phase_ = Phase::kNone;
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (lost_ms_ == 0) lost_ms_ = now_ms;
  not_before_ms_ = now_ms + std::min(failures_[id] * kRetryPromotionMs, kMaxRetryPromotionMs);
  if (planned_reply_ && id == planned_target_)
    FinishPlannedFailover(MakeStatus(
        why.code(),
        "cannot promote {}: {}. The previous writer has stepped down, and the cluster is choosing "
        "another one; see `sixfoldctl status`",
        id, MessageOf(why)));
}

void Election::SetWriter(const std::string& id, Epoch epoch, uint64_t confirmed_ms) {
  const bool had_writer = steady();
  topology_.writer = id;
  topology_.epoch = epoch;
  confirmed_ms_ = confirmed_ms;
  restarting_writer_.clear();
  replaced_writer_.reset();
  candidate_.clear();
  call_ = {};
  follows_replicator_ = false;
  failures_.clear();
  last_failure_.clear();
  phase_ = Phase::kSteady;
  // The cached status page may predate the reply. Read it now, so that the endpoints do not have to
  // wait for the next poll.
  writer_since_ms_ = clock_.MonotonicMillis();
  Find(id)->Poll(writer_since_ms_);
  RefreshMembers();
  if (lost_ms_ != 0 && !had_writer && store_.is_leader())
    log::Info("cluster {}: {} is now the writer (epoch {}), {} ms after the previous writer {}",
              config_.id, id, epoch.value(), clock_.MonotonicMillis() - lost_ms_,
              planned_reply_ ? "stepped down" : "was lost");
  else
    log::Info("cluster {}: {} is now the writer (epoch {})", config_.id, id, epoch.value());
  FinishPlannedFailover(OkStatus());
}

void Election::Failover(const std::string& to, uint64_t drain_timeout_ms, Reply reply) {
  if (read_only())
    return reply(FailedPrecondition(
        "cluster {} is a secondary and has no writer; use `sixfoldctl global switchover`",
        config_.id));
  if (!store_.is_leader()) return reply(Unavailable("this host is not the leader; try again"));
  if (phase_ != Phase::kSteady || planned_reply_)
    return reply(Unavailable("another failover is in progress; try again when it has finished"));
  if (!to.empty() && Find(to) == nullptr) return reply(NotFound("there is no instance {}", to));
  if (to == topology_.writer) return reply(OkStatus());
  const auto target = to.empty() ? Choose(topology_.writer) : std::optional<std::string>(to);
  if (!target)
    return reply(FailedPrecondition("cannot fail over: no reader is ready to be promoted"));
  if (!Find(*target)->ready())
    return reply(FailedPrecondition(
        "cannot fail over: instance {} is not ready; see `sixfoldctl status`", *target));
  if (const auto best = Choose(topology_.writer);
      best && AcceptsWrites(config_, *Find(*best)) && !AcceptsWrites(config_, *Find(*target)))
    return reply(FailedPrecondition(
        "instance {} is a reader, so it cannot become the coordinator while the writer {} is "
        "ready; set `writer: true` for it first",
        *target, *best));
  if (storage_.IsCutOff(Find(*target)->config()) &&
      !storage_.IsCutOff(Find(topology_.writer)->config()))
    return reply(FailedPrecondition(
        "instance {} cannot take over as the writer: no AZ on its host is applying the log",
        *target));
  const std::string old_writer = topology_.writer;
  log::Info("cluster {}: planned failover from {} to {}", config_.id, old_writer, *target);
  planned_reply_ = std::move(reply);
  planned_target_ = *target;
  call_ = Find(old_writer)->Drain(drain_timeout_ms, [this, old_writer](const auto&) {
    if (phase_ == Phase::kSteady && topology_.writer == old_writer) Demote(old_writer);
  });
}

void Election::Demote(const std::string& old_writer) {
  const std::string target = planned_target_;
  if (Instance* const next = Find(target); next == nullptr || !next->ready())
    return FinishPlannedFailover(
        FailedPrecondition("failover canceled: instance {} is no longer ready", target));
  topology_.writer.clear();
  lost_ms_ = clock_.MonotonicMillis();
  phase_ = Phase::kDemoting;
  RefreshMembers();
  call_ = Find(old_writer)
              ->SendRequest(EncodeCommand(messages::DemoteCommand{}), kDemoteTimeoutMs,
                            [this, old_writer, target](StatusOr<std::string> answer) {
                              OnDemoted(old_writer, target, answer);
                            });
}

void Election::OnDemoted(const std::string& old_writer, const std::string& target,
                         const StatusOr<std::string>& reply) {
  if (!StatusOfReply(reply).ok()) {
    log::Warning(
        "cluster {}: cannot demote writer {} ({}); it will be fenced when {} opens the volume",
        config_.id, old_writer, reply.ok() ? *reply : std::string(MessageOf(reply.status())),
        target);
    if (config_.settings.kill_old_writer) Find(old_writer)->Kill();
  }
  Promote(target);
}

void Election::RestartBroken() {
  const std::string& writer = topology().writer;
  for (const auto& instance : instances_) {
    if (instance->id() == writer || instance->id() == candidate_) continue;
    if (instance->fenced()) instance->Terminate();
    // A hung reader serves no clients, and its open snapshots keep the copies from reusing pages.
    if (instance->hung() && config_.settings.kill_old_writer && config_.settings.supervise)
      instance->Kill();
  }
}

void Election::RefreshMembers() {
  std::vector<Member> members;
  for (const auto& instance : instances_) {
    Member member;
    member.id = instance->id();
    member.az = instance->config().az;
    member.tier = instance->config().tier;
    member.state = instance->member_state();
    member.accepts_writes = !read_only() && AcceptsWrites(config_, *instance) &&
                            !NeedsRestartForWriters(instance) &&
                            !NeedsRestartForWriters(Find(topology_.writer));
    if (instance->id() == topology_.writer && instance->unknown()) member.state = MemberState::kUp;
    if (instance->id() == topology_.writer && phase_ != Phase::kSteady)
      member.state = MemberState::kDown;
    // An instance that acts as the writer without being the chosen one must not receive clients.
    if (instance->writer() && instance->id() != topology_.writer) member.state = MemberState::kDown;
    member.local = config_.IsLocal(instance->config());
    if (!member.local) {
      member.mysql_address = config_.RelayAddress(instance->config());
    } else {
      member.mysql_address = "unix:" + config_.MysqlSocket(instance->id());
      member.pid = instance->pid();
      member.start_time = instance->start_time();
    }
    members.push_back(std::move(member));
  }
  topology_.members = std::move(members);
  const topology::Topology& published = store_.record();
  if (topology_ == published) return;
  topology_.revision = topology_.epoch == published.epoch ? published.revision + 1 : 0;
  store_.Put(topology_);
}

void Election::FinishPlannedFailover(const Status& status) {
  planned_target_.clear();
  if (planned_reply_) std::exchange(planned_reply_, nullptr)(status);
}

}  // namespace sixfold::control
