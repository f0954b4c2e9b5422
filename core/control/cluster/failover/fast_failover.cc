#include "core/control/cluster/failover/fast_failover.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/control/cluster/failover/failover_target.h"

namespace sixfold::control {
namespace {

/// A longer time between two polls means that this process was stalled, not the other host.
constexpr uint64_t kLongestCountedPollMs = 100;
constexpr uint64_t kSilenceInquiryIntervalMs = 50;
constexpr uint64_t kSilenceInquiryTimeoutMs = 1'000;
constexpr ptrdiff_t kConfirmingAzs = 2;

/// Returns true if `reply` says that the writer of `epoch` has been silent for `silence_ms`.
bool ConfirmsSilence(const StatusOr<std::string>& reply, Epoch epoch, uint64_t silence_ms) {
  const auto result = ParseReply<messages::WriterSilenceResult>(reply, "the reply");
  return result.ok() && result->epoch == epoch.value() && result->silent_ms >= silence_ms;
}

}  // namespace

void FastFailover::Poll(const std::vector<Instance*>& instances, bool may_promote) {
  if (!config_.is_multi_host() || config_.settings.writer_silence_ms == 0) return;
  const auto writer = std::ranges::find(instances, store_.record().writer, &Instance::id);
  const Epoch epoch = store_.record().epoch;
  if (writer != instances.end() && !(*writer)->unknown())
    working_epoch_ = (*writer)->writer() ? epoch : Epoch();
  if (writer == instances.end() || !IsHostSilent(**writer)) {
    inquiries_ = {};
    return;
  }
  const std::string lost_host = config_.HostOf((*writer)->config());
  if (FollowNewWriter(instances, lost_host)) return;
  // The last report must show a working writer. Otherwise the cluster may just be starting.
  if (!may_promote || epoch != working_epoch_ || epoch == replaced_epoch_) return;
  Instance* const target = ChooseTarget(instances, lost_host);
  if (target != nullptr && StorageConfirmsSilence(epoch)) Promote(*target);
}

bool FastFailover::IsHostSilent(const Instance& writer) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  host_silent_ms_ += std::min(now_ms - std::exchange(polled_ms_, now_ms), kLongestCountedPollMs);
  if (std::exchange(writer_seen_ms_, writer.seen_ms()) != writer.seen_ms()) host_silent_ms_ = 0;
  return !config_.IsLocal(writer.config()) && host_silent_ms_ >= config_.settings.writer_silence_ms;
}

bool FastFailover::FollowNewWriter(const std::vector<Instance*>& instances,
                                   const std::string& lost_host) {
  topology::Topology record = store_.record();
  for (const Instance* const instance : instances) {
    if (!instance->ready() || !instance->writer() || record.Find(instance->id()) == nullptr ||
        Epoch(instance->page()->epoch) <= record.epoch)
      continue;
    record.writer = instance->id();
    record.epoch = Epoch(instance->page()->epoch);
  }
  if (record.epoch == store_.record().epoch) return false;
  record.revision = 0;
  for (topology::Member& member : record.members) {
    const InstanceConfig* const instance = config_.FindInstance(member.id);
    if (instance != nullptr && config_.HostOf(*instance) == lost_host)
      member.state = topology::MemberState::kDown;
    if (member.id == record.writer) member.state = topology::MemberState::kUp;
  }
  log::Info("{} has taken over as the writer (epoch {}) from {}, whose host {} does not respond",
            record.writer, record.epoch.value(), store_.record().writer, lost_host);
  store_.UseProvisionally(record);
  return true;
}

/// Lag and failed promotions are left out, because the hosts would not agree on them.
Instance* FastFailover::ChooseTarget(const std::vector<Instance*>& instances,
                                     const std::string& lost_host) const {
  std::vector<Candidate> candidates;
  for (const Instance* const instance : instances) {
    if (!instance->ready() || instance->writer() || config_.HostOf(instance->config()) == lost_host)
      continue;
    const topology::InstanceStatus& page = *instance->page();
    const topology::Member* const member = store_.record().Find(instance->id());
    candidates.push_back(
        {.id = instance->id(),
         .tier = instance->config().tier,
         .lag_bytes = page.durable_lsn - std::min(page.applied_lsn, page.durable_lsn),
         .accepts_writes = member != nullptr && member->accepts_writes});
  }
  // The best reader's host may not know the current writer yet, for example after a partition.
  // Each further period of silence therefore gives the next reader its turn.
  for (uint64_t turns = host_silent_ms_ / config_.settings.writer_silence_ms; turns > 0; --turns) {
    const std::optional<std::string> chosen = ChooseFailoverTarget(candidates);
    if (!chosen.has_value()) break;
    Instance* const instance = *std::ranges::find(instances, *chosen, &Instance::id);
    if (config_.IsLocal(instance->config())) return instance;
    std::erase_if(candidates, [&](const Candidate& candidate) { return candidate.id == *chosen; });
  }
  return nullptr;
}

bool FastFailover::StorageConfirmsSilence(Epoch epoch) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (Inquiry& inquiry : inquiries_) {
    if (now_ms - inquiry.sent_ms > kSilenceInquiryTimeoutMs) inquiry.silent_epoch = Epoch();
  }
  if (std::ranges::count(inquiries_, epoch, &Inquiry::silent_epoch) >= kConfirmingAzs) return true;
  for (size_t i = 0; i < inquiries_.size(); ++i) {
    Inquiry& inquiry = inquiries_[i];
    if (inquiry.call.active() || now_ms - inquiry.sent_ms < kSilenceInquiryIntervalMs) continue;
    inquiry.sent_ms = now_ms;
    inquiry.call = call_storage_(
        config_.azs.at(i), EncodeCommand(messages::WriterSilenceCommand{}),
        kSilenceInquiryTimeoutMs, [this, &inquiry, epoch](StatusOr<std::string> reply) {
          const bool silent = ConfirmsSilence(reply, epoch, config_.settings.writer_silence_ms);
          inquiry.silent_epoch = silent ? epoch : Epoch();
        });
  }
  return false;
}

/// If the promotion fails, the leader chooses a writer once the host has timed out.
void FastFailover::Promote(Instance& target) {
  replaced_epoch_ = store_.record().epoch;
  log::Warning(
      "lost writer {} (epoch {}): its host does not respond, and two AZs have not heard from it "
      "for {} ms; {} takes over",
      store_.record().writer, replaced_epoch_.value(), config_.settings.writer_silence_ms,
      target.id());
  promotion_ = target.SendRequest(
      EncodeCommand(messages::PromoteCommand{replaced_epoch_.value()}),
      config_.settings.promote_timeout_ms, [id = target.id()](const StatusOr<std::string>& reply) {
        if (const auto result = ResultOfReply<messages::PromoteResult>(reply); !result.ok())
          log::Warning("{} could not be promoted: {}", id, MessageOf(result.status()));
      });
}

}  // namespace sixfold::control
