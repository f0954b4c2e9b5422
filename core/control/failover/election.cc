#include "core/control/failover/election.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/control/failover/successor.h"
#include "core/control/health/storage_health.h"

namespace sixfold::control {

using Json = nlohmann::json;
using topology::Member;
using topology::MemberState;

namespace {

/// At the very start the instances come up one by one: wait this long for the best tier.
constexpr uint64_t kGatherMs = 2'000;
constexpr uint64_t kRetryPromotionMs = 100;
constexpr uint64_t kDemoteTimeoutMs = 5'000;
constexpr uint64_t kAskAgainMs = 500;
constexpr uint64_t kPutAgainMs = 500;
/// The storage of a host is unreachable while its sixfoldd is. That sixfoldd must therefore report
/// on the writer for this long before the writer counts as cut off from the log.
constexpr uint64_t kConfirmCutOffMs = 1'000;
/// What an instance answers while an earlier `promote` is at work.
constexpr std::string_view kUnderWay = "under way";

/// The reply's epoch, or why it is none.
StatusOr<Epoch> PromotedEpoch(const StatusOr<std::string>& reply) {
  if (!reply.ok()) return reply.status();
  const Json json = Json::parse(*reply, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return Internal("answered \"{}\"", *reply);
  if (!json.value("ok", false))
    return FailedPrecondition("{}", json.value("error", "no reason given"));
  if (!json.contains("epoch") || !json["epoch"].is_number_unsigned())
    return Internal("answered no epoch");
  return Epoch(json["epoch"].get<uint64_t>());
}

}  // namespace

Election::Election(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                   ClusterStore& store, const StorageHealth& storage,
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
  if (leading_ && !stopped_) RefreshMembers();
}

void Election::Begin() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& instance : instances_) instance->Poll(now_ms);
  if (store_.leads()) TakeOver();
}

/// From the record in force on, whoever decided it.
void Election::TakeOver() {
  leading_ = true;
  writer_could_read_ms_ = clock_.MonotonicMillis();
  published_ = topology_ = store_.record();
  topology_.cluster = config_.id;
  if (Find(topology_.writer) == nullptr) topology_.writer.clear();
  // Of a former run: what still runs was adopted and counts as it stands, so that no client
  // notices.
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& instance : instances_) {
    if (instance->ready())
      lost_ms_ = now_ms;  // should the writer be missing, there is nothing to wait for
  }
  Instance* const writer = Find(topology_.writer);
  // Of another host's writer nothing may be known yet; its silence will tell.
  const bool unheard = config_.several_hosts() && writer != nullptr && !writer->page() &&
                       (writer->running() || (writer->unknown() && WriterIsHeard()));
  if (unheard || (writer != nullptr && writer->ready() && writer->writer())) {
    phase_ = Phase::kSteady;
    lost_ms_ = 0;
  } else {
    phase_ = Phase::kNone;
    topology_.writer.clear();
  }
  RefreshMembers();
  Publish();
}

/// Another host decides, or nobody: what is under way is left to it.
void Election::LetGo() {
  leading_ = false;
  call_ = {};
  again_.Cancel();
  candidate_.clear();
  asked_again_ = false;
  phase_ = Phase::kNone;
  topology_ = {};
  Answer(Aborted("another host decides now"));
}

void Election::Stop() {
  stopped_ = true;
  call_ = {};
  Answer(Aborted("the cluster is being stopped"));
}

void Election::Tick() {
  if (stopped_) return;
  if (!store_.leads()) {
    if (leading_) LetGo();
    return RestartBroken();
  }
  if (!leading_) TakeOver();
  switch (phase_) {
    case Phase::kSteady:
      CheckWriter();
      break;
    case Phase::kNone:
      AdoptOrPromote();
      break;
    case Phase::kPromoting:
      CheckCandidate();
      break;
    case Phase::kDemoting:
      break;  // its call ends: an answer, a closed connection or the limit
  }
  RestartBroken();
  RefreshMembers();
}

void Election::CheckWriter() {
  Instance* const writer = Find(topology_.writer);
  if (writer->unknown() || !storage_.IsCutOff(writer->config()))
    writer_could_read_ms_ = clock_.MonotonicMillis();
  if (!writer->running() && writer->unknown() && WriterIsHeard()) return;
  if (!writer->running())
    return LoseWriter(config_.IsLocal(writer->config()) ? "its process ended"
                                                        : "it ended, or its host is silent");
  if (!config_.settings.supervise) return;
  if (writer->hung()) {
    if (config_.settings.kill_old_writer) writer->Kill();
    return LoseWriter("it hangs");
  }
  if (!writer->page() || writer->seen_ms() <= writer_since_ms_) return;
  if (writer->fenced()) return LoseWriter("it was fenced");
  if (!writer->writer()) return LoseWriter("it is no writer any more");
  if (AdoptNewerWriter()) return;  // as after a promotion whose answer was given up
  HandOverIfCutOff(*writer);
}

/// The statements of such a writer wait for its own commits. It stays unless a reader can do
/// better, which needs a write quorum to open the volume.
void Election::HandOverIfCutOff(const Instance& writer) {
  if (writer.seen_ms() < writer_could_read_ms_ + kConfirmCutOffMs) return;
  if (planned_ || !storage_.HasWriteQuorum()) return;
  const auto successor = Choose(writer.id());
  if (!successor || !storage_.CanRead(Find(*successor)->config())) return;
  log::Warning("writer {} hands over to {}: no AZ on its host applies the log", writer.id(),
               *successor);
  Failover(*successor, /*patience_ms=*/0, [](const Status& status) {
    if (!status.ok()) log::Warning("the writer could not hand over: {}", MessageOf(status));
  });
}

std::string Election::WhyNoWriter() const {
  if (!leading_) {
    return store_.leader().empty()
               ? "no host holds the lease in etcd, so none can promote a reader"
               : fmt::format("host {} has not promoted a reader yet", store_.leader());
  }
  if (!allowed_) return "the volume is being created";
  if (phase_ == Phase::kDemoting) return "a planned failover is in progress";
  if (std::ranges::none_of(instances_, &Instance::ready))
    return "no instance is ready to be promoted; see `sixfoldctl logs`";
  if (!storage_.HasWriteQuorum()) return "a promotion needs a write quorum";
  const auto candidate = std::ranges::find(instances_, candidate_, &Instance::id);
  if (candidate != instances_.end() && !storage_.CanRead((*candidate)->config()))
    return fmt::format("the promotion of {} waits for an AZ on its host to apply the log",
                       candidate_);
  if (!last_failure_.empty()) return last_failure_;
  return candidate_.empty() ? "instances are still starting"
                            : fmt::format("{} is being promoted", candidate_);
}

/// Do readers hear of the writer, by the volume? Then it is only its sixfoldd that is silent.
bool Election::WriterIsHeard() const {
  for (const Instance* const instance : instances_) {
    if (instance->id() == topology_.writer || !instance->ready()) continue;
    if (instance->page()->epoch == topology_.epoch.value() &&
        instance->page()->replica_lag_us < config_.settings.hang_after_ms * 1000)
      return true;
  }
  return false;
}

void Election::LoseWriter(std::string_view why) {
  log::Warning("writer {} of epoch {} is lost: {}", topology_.writer, topology_.epoch.value(), why);
  topology_.writer.clear();
  lost_ms_ = clock_.MonotonicMillis();
  phase_ = Phase::kNone;
  RefreshMembers();
  Publish();
  AdoptOrPromote();
}

bool Election::AdoptNewerWriter() {
  for (const auto& instance : instances_) {
    if (!instance->ready() || !instance->writer()) continue;
    const Epoch epoch(instance->page()->epoch);
    if (epoch <= topology_.epoch) continue;
    log::Info("{} is the writer of epoch {} already", instance->id(), epoch.value());
    SetWriter(instance->id(), epoch);
    return true;
  }
  return false;
}

void Election::CheckCandidate() {
  if (asked_again_ && AdoptNewerWriter()) return;
  // Killed, its connection closes, and that ends the call.
  Instance* const candidate = Find(candidate_);
  if (candidate->hung() && config_.settings.supervise && config_.settings.kill_old_writer)
    candidate->Kill();
}

void Election::AdoptOrPromote() {
  if (AdoptNewerWriter()) return;
  if (!allowed_ || !MayChooseNow()) return;
  if (const auto chosen = Choose("")) Promote(*chosen);
}

bool Election::MayChooseNow() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms < not_before_ms_) return false;
  if (lost_ms_ != 0) return true;
  // The start of the cluster: the lowest tier is wanted, so give it a moment to come up.
  bool all = true, any = false;
  for (const auto& instance : instances_) {
    all &= instance->ready();
    any |= instance->ready();
  }
  if (any && first_ready_ms_ == 0) first_ready_ms_ = now_ms;
  return all || (any && now_ms - first_ready_ms_ >= kGatherMs);
}

std::optional<std::string> Election::Choose(const std::string& except) {
  std::vector<Candidate> candidates;
  for (const auto& instance : instances_) {
    if (instance->id() == except || !instance->ready() || instance->writer()) continue;
    const auto& page = *instance->page();
    const uint64_t behind =
        page.durable_lsn > page.applied_lsn ? page.durable_lsn - page.applied_lsn : 0;
    candidates.push_back({instance->id(), instance->config().tier, behind, page.replica_lag_us,
                          failures_[instance->id()], !storage_.CanRead(instance->config())});
  }
  return ChooseSuccessor(candidates);
}

void Election::Promote(const std::string& id) {
  log::Info("promoting {}", id);
  asked_again_ = asked_again_ && candidate_ == id;
  candidate_ = id;
  phase_ = Phase::kPromoting;
  call_ = Find(id)->Ask(R"({"cmd":"promote"})", config_.settings.promote_timeout_ms,
                        [this, id](StatusOr<std::string> reply) { OnPromoted(id, reply); });
}

void Election::OnPromoted(const std::string& id, const StatusOr<std::string>& reply) {
  const auto epoch = PromotedEpoch(reply);
  if (epoch.ok() && *epoch > topology_.epoch) return SetWriter(id, *epoch);
  const Status why = epoch.ok() ? Internal("it answered epoch {}, not above {}", epoch->value(),
                                           topology_.epoch.value())
                                : epoch.status();
  // Without a quorum of copies no candidate can open the volume, and a second one would only fight
  // the first: the one at work goes on. A hung one is seen as such and killed.
  if (why.code() == StatusCode::kDeadlineExceeded ||
      MessageOf(why).find(kUnderWay) != std::string_view::npos)
    return AskAgain(id, why);
  PromotionFailed(id, why);
}

void Election::AskAgain(const std::string& id, const Status& why) {
  log::Warning("{} is still being promoted: {}", id, MessageOf(why));
  if (planned_) Answer(Unavailable("{} is still being promoted: {}", id, MessageOf(why)));
  asked_again_ = true;
  again_ = loop_.After(kAskAgainMs * 1000, [this, id] {
    if (phase_ == Phase::kPromoting && candidate_ == id) Promote(id);
  });
}

void Election::PromotionFailed(const std::string& id, const Status& why) {
  last_failure_ = fmt::format("{} could not be promoted: {}", id, MessageOf(why));
  log::Warning("{}", last_failure_);
  ++failures_[id];
  candidate_.clear();
  phase_ = Phase::kNone;
  lost_ms_ = clock_.MonotonicMillis();
  not_before_ms_ = lost_ms_ + kRetryPromotionMs;
  if (planned_ && id == planned_target_) Answer(WithContext(why, "promote " + id));
}

void Election::SetWriter(const std::string& id, Epoch epoch) {
  topology_.writer = id;
  topology_.epoch = epoch;
  topology_.revision = 0;
  candidate_.clear();
  call_ = {};
  asked_again_ = false;
  failures_.clear();
  last_failure_.clear();
  phase_ = Phase::kSteady;
  // The page may be older than the answer, and the endpoints must not wait for the next poll.
  writer_could_read_ms_ = writer_since_ms_ = clock_.MonotonicMillis();
  Find(id)->Poll(writer_since_ms_);
  RefreshMembers();
  Publish();
  if (lost_ms_ != 0)
    log::Info("writer {} of epoch {}, {} ms after the last was lost", id, epoch.value(),
              clock_.MonotonicMillis() - lost_ms_);
  else
    log::Info("writer {} of epoch {}", id, epoch.value());
  Answer(OkStatus());
}

void Election::Failover(const std::string& to, uint64_t patience_ms, Reply reply) {
  if (!leading_ || !store_.leads()) return reply(Unavailable("this host does not decide"));
  if (phase_ != Phase::kSteady || planned_)
    return reply(Unavailable("another change of the writer is under way"));
  if (!to.empty() && Find(to) == nullptr) return reply(NotFound("there is no instance {}", to));
  if (to == topology_.writer) return reply(OkStatus());
  const auto target = to.empty() ? Choose(topology_.writer) : std::optional<std::string>(to);
  if (!target) return reply(FailedPrecondition("no reader is ready to take over"));
  if (!Find(*target)->ready())
    return reply(FailedPrecondition("instance {} is not ready", *target));
  if (storage_.IsCutOff(Find(*target)->config()) &&
      !storage_.IsCutOff(Find(topology_.writer)->config()))
    return reply(FailedPrecondition(
        "instance {} cannot take over: no AZ on its host applies the log", *target));
  const std::string old_writer = topology_.writer;
  log::Info("planned failover from {} to {}", old_writer, *target);
  planned_ = std::move(reply);
  planned_target_ = *target;
  call_ = Find(old_writer)->Drain(patience_ms, [this, old_writer](const auto&) {
    if (phase_ == Phase::kSteady && topology_.writer == old_writer) Demote(old_writer);
  });
}

void Election::Demote(const std::string& old_writer) {
  const std::string target = planned_target_;
  if (Instance* const next = Find(target); next == nullptr || !next->ready())
    return Answer(FailedPrecondition("instance {} is not ready any more", target));
  topology_.writer.clear();
  lost_ms_ = clock_.MonotonicMillis();
  phase_ = Phase::kDemoting;
  RefreshMembers();
  Publish();
  call_ = Find(old_writer)
              ->Ask(R"({"cmd":"demote"})", kDemoteTimeoutMs,
                    [this, old_writer, target](StatusOr<std::string> answer) {
                      OnDemoted(old_writer, target, answer);
                    });
}

void Election::OnDemoted(const std::string& old_writer, const std::string& target,
                         const StatusOr<std::string>& reply) {
  const Json json = reply.ok() ? Json::parse(*reply, nullptr, /*allow_exceptions=*/false) : Json();
  if (!json.is_object() || !json.value("ok", false)) {
    log::Warning("{} did not step down ({}); its epoch ends when {} opens the volume", old_writer,
                 reply.ok() ? *reply : std::string(MessageOf(reply.status())), target);
    if (config_.settings.kill_old_writer) Find(old_writer)->Kill();
  }
  Promote(target);
}

void Election::RestartBroken() {
  const std::string& writer = topology().writer;
  for (const auto& instance : instances_) {
    if (instance->id() == writer || instance->id() == candidate_) continue;
    if (instance->fenced()) instance->Terminate();
    // A hung reader serves nobody, and what it holds open keeps the copies from reusing their
    // pages.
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
    if (instance->id() == topology_.writer && instance->unknown()) member.state = MemberState::kUp;
    // An instance that thinks it writes but is not the writer is nobody's target.
    if (instance->writer() && instance->id() != topology_.writer) member.state = MemberState::kDown;
    if (config_.several_hosts()) {
      member.local = false;  // each host sees to its own
      member.mysql_address = config_.RelayAddress(instance->config());
    } else {
      member.mysql_address = "unix:" + config_.MysqlSocket(instance->id());
      member.pid = instance->pid();
      member.start_time = instance->start_time();
    }
    members.push_back(std::move(member));
  }
  topology_.members = std::move(members);
  Publish();
}

void Election::Publish() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (topology_ != published_) {
    topology_.revision = topology_.epoch == published_.epoch
                             ? std::max(topology_.revision, published_.revision + 1)
                             : topology_.revision;
    published_ = topology_;
  } else if (store_.record() == published_ || now_ms - put_ms_ < kPutAgainMs) {
    return;  // or it was not stored: it is tried again
  }
  put_ms_ = now_ms;
  store_.Put(published_);
}

void Election::Answer(const Status& status) {
  planned_target_.clear();
  if (planned_) std::exchange(planned_, nullptr)(status);
}

}  // namespace sixfold::control
