#include "core/control/cluster/failover/writer_watchdog.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"
#include "core/control/cluster/failover/failover_target.h"

namespace sixfold::control {
namespace {

/// A longer time between two polls means that this process was stalled, not the writer.
constexpr uint64_t kLongestCountedPollMs = 100;
constexpr uint64_t kProposalIntervalMs = 500;
constexpr uint64_t kTurnsPerTimeout = 3;
constexpr unsigned kMaxDoublings = 3;

}  // namespace

void WriterWatchdog::Poll(const std::vector<Instance*>& instances, uint64_t confirmed_ms,
                          bool may_promote) {
  if (!config_.is_multi_host()) return;
  const topology::Topology& record = store_.record();
  const auto found = std::ranges::find(instances, record.writer, &Instance::id);
  const Instance* const writer = found != instances.end() ? *found : nullptr;
  const bool may_replace = config_.settings.supervise || writer == nullptr || !writer->latest();
  const Turn turn = may_promote && may_replace ? TurnAmong(instances, writer) : Turn();
  UpdateBackoff(NewestEpoch(record, instances), confirmed_ms);
  Measure(writer, turn, confirmed_ms);
  if (turn.reader == nullptr || promotion_.active() || polled_ms_ < next_proposal_ms_) return;

  const uint64_t timeout_ms = config_.settings.host_timeout_ms;
  const uint64_t stall_ms =
      (timeout_ms << doublings_) + turn.position * timeout_ms / kTurnsPerTimeout;
  const uint64_t silence_ms = SilenceLimitMs(writer) * (turn.position + 1);
  const auto command = [&](uint64_t required_silence_ms) {
    return messages::PromoteCommand{newest_epoch_.value(), stall_ms, record.epoch.value(),
                                    required_silence_ms};
  };
  if (for_ms_.unreachable >= stall_ms) {
    Propose(*turn.reader, command(0), "some hosts cannot reach it");
  } else if (silence_ms != 0 && for_ms_.silent >= silence_ms) {
    Propose(*turn.reader, command(silence_ms), "it does not respond");
  } else if (std::min(for_ms_.stalled, for_ms_.eligible) >= stall_ms) {
    Propose(*turn.reader, command(stall_ms),
            fmt::format("it has confirmed no commit for {} ms", stall_ms));
  }
}

/// Lag and failed promotions are left out, because the hosts would not agree on them.
WriterWatchdog::Turn WriterWatchdog::TurnAmong(const std::vector<Instance*>& instances,
                                               const Instance* writer) const {
  std::vector<Candidate> candidates;
  for (const Instance* const instance : instances) {
    if (!instance->ready() || instance->writer() || instance == writer) continue;
    const topology::InstanceStatus& page = *instance->page();
    const topology::Member* const member = store_.record().Find(instance->id());
    const bool shares_fault =
        writer != nullptr && config_.HostOf(instance->config()) == config_.HostOf(writer->config());
    candidates.push_back(
        {.id = instance->id(),
         .tier = instance->config().tier,
         .lag_bytes = page.durable_lsn - std::min(page.applied_lsn, page.durable_lsn),
         .cannot_read = shares_fault || !storage_.CanRead(instance->config()),
         .accepts_writes = member != nullptr && member->accepts_writes});
  }
  for (uint64_t position = 0; !candidates.empty(); ++position) {
    const std::string chosen = *ChooseFailoverTarget(candidates);
    Instance* const reader = *std::ranges::find(instances, chosen, &Instance::id);
    if (config_.IsLocal(reader->config())) return {reader, position};
    std::erase_if(candidates, [&](const Candidate& candidate) { return candidate.id == chosen; });
  }
  return {};
}

void WriterWatchdog::Measure(const Instance* writer, const Turn& turn, uint64_t confirmed_ms) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const uint64_t step_ms =
      std::min(now_ms - std::exchange(polled_ms_, now_ms), kLongestCountedPollMs);
  const uint64_t heard_ms = std::max(confirmed_ms, writer != nullptr ? writer->latest_ms() : 0);
  for_ms_.silent = std::min(for_ms_.silent + step_ms, now_ms - heard_ms);
  for_ms_.stalled = std::min(for_ms_.stalled + step_ms, now_ms - confirmed_ms);
  const bool works = writer != nullptr && for_ms_.stalled < config_.settings.host_timeout_ms / 2;
  const bool is_eligible = turn.reader != nullptr;
  // A writer whose host reports a stall may only be too busy to answer probes.
  const bool may_work = works || (writer != nullptr && writer->unknown() && !writer->reachable());
  const bool is_unreachable =
      may_work && is_eligible && IsReachedByMoreHosts(*turn.reader, *writer);
  for_ms_.working = works ? for_ms_.working + step_ms : 0;
  for_ms_.eligible = is_eligible ? for_ms_.eligible + step_ms : 0;
  for_ms_.unreachable = is_unreachable ? for_ms_.unreachable + step_ms : 0;
}

void WriterWatchdog::UpdateBackoff(Epoch newest, uint64_t confirmed_ms) {
  const uint64_t timeout_ms = config_.settings.host_timeout_ms;
  if (newest > newest_epoch_) {
    const bool ends_stall = for_ms_.stalled >= timeout_ms / 2 && for_ms_.eligible >= timeout_ms / 2;
    if (ends_stall) doublings_ = std::min(doublings_ + 1, kMaxDoublings);
    newest_epoch_ = newest;
    for_ms_.stalled = for_ms_.working = for_ms_.unreachable = 0;
    last_refusal_.clear();
  }
  const bool is_first_writer = confirmed_ms != 0 && !std::exchange(has_seen_writer_, true);
  if (is_first_writer || for_ms_.working >= 2 * timeout_ms) doublings_ = 0;
}

bool WriterWatchdog::IsReachedByMoreHosts(const Instance& reader, const Instance& writer) const {
  int lead = writer.reachable() ? 0 : 1;
  for (const HostConfig& host : config_.hosts) {
    if (host.name == config_.this_host) continue;
    lead += int{reaches_(host.name, reader).value_or(false)} -
            int{reaches_(host.name, writer).value_or(true)};
  }
  return lead > 0;
}

uint64_t WriterWatchdog::SilenceLimitMs(const Instance* writer) const {
  // The cluster may just be starting.
  if (!has_seen_writer_ || !config_.settings.supervise) return 0;
  if (writer != nullptr) return config_.settings.writer_silence_ms;
  // The writer has ended. A leader, even one that this host cannot see, gets the first turn.
  return store_.has_leader() ? 0 : config_.settings.host_timeout_ms / kTurnsPerTimeout;
}

void WriterWatchdog::Propose(Instance& reader, const messages::PromoteCommand& command,
                             const std::string& cause) {
  const auto done = [this, cause, id = reader.id(), writer = store_.record().writer,
                     epoch = command.suspect_epoch](const StatusOr<std::string>& reply) {
    next_proposal_ms_ = clock_.MonotonicMillis() + kProposalIntervalMs;
    const Status status = StatusOfReply(reply);
    if (status.ok() && writer.empty())
      return log::Info("cluster {}: {} has taken over, because there was no writer", config_.id,
                       id);
    if (status.ok())
      return log::Warning("cluster {}: lost writer {} (epoch {}): {}; {} has taken over",
                          config_.id, writer, epoch, cause, id);
    if (std::exchange(last_refusal_, MessageOf(status)) != MessageOf(status))
      log::Info("cluster {}: {} does not take over as the writer: {}", config_.id, id,
                last_refusal_);
  };
  promotion_ =
      reader.SendRequest(EncodeCommand(command), config_.settings.promote_timeout_ms, done);
}

}  // namespace sixfold::control
