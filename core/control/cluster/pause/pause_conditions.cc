#include "core/control/cluster/pause/pause_conditions.h"

#include <utility>

#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/cluster/backup/backup_status.h"
#include "core/control/cluster/health/health.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {
namespace {

constexpr int64_t kResumeBeforeEventUs = 2'000'000;
/// A cluster does not pause for less than this before a scheduled event.
constexpr int64_t kShortestPauseUs = 3'000'000;

Status CheckBackupIsCurrent(const BackupStatus& backup, int64_t started_us) {
  if (!backup.enabled()) return OkStatus();
  if (backup.exporting) return FailedPrecondition("the backup is exporting the rows");
  if (backup.state() != "ok") return FailedPrecondition("the backup is {}", backup.state());
  if (backup.pid == 0 || backup.confirmed_us < started_us)
    return FailedPrecondition("the backup is starting");
  return OkStatus();
}

constexpr uint64_t kRecentWorkMs = 1'000;

}  // namespace

Status CheckConfigAllowsPause(const ClusterConfig& config) {
  if (!config.serverless || !config.serverless->pauses())
    return FailedPrecondition(
        "serverless.min_acu is not 0; run `sixfoldctl serverless set --min-acu 0`");
  if (config.instances.empty()) return FailedPrecondition("it has no instances");
  for (const InstanceConfig& instance : config.instances)
    if (!config.CapacityRangeOf(instance))
      return FailedPrecondition("instance {} is not serverless", instance.id);
  return OkStatus();
}

Status CheckNoBackgroundWork(const std::string& cluster, const Health& health,
                             const BackupStatus& backup, const Operations& operations,
                             int64_t started_us) {
  if (health.degraded()) return FailedPrecondition("it is degraded: {}", health.reasons[0].text);
  for (const OperationRecord& operation : operations.List())
    if (operation.cluster == cluster && !operation.finished())
      return FailedPrecondition("operation {} ({}) is running", operation.id, operation.kind);
  return CheckBackupIsCurrent(backup, started_us);
}

StatusOr<int64_t> ResumeTimeForEvents(const StatusOr<std::string>& reply, int64_t now_us) {
  const auto events = ResultOfReply<messages::ScheduledEventsResult>(reply);
  if (!events.ok())
    return FailedPrecondition("the writer did not report its scheduled events: {}",
                              reply.ok() ? *reply : std::string(MessageOf(reply.status())));
  if (events->running != 0) return FailedPrecondition("a scheduled event is running");
  if (events->has_pending_calls)
    return FailedPrecondition("a durable Lambda call has not been delivered");
  if (events->is_replica)
    RETURN_IF_ERROR(CheckCompatible({Feature::kExternalSource}, Feature::kPause));
  const int64_t next_us = events->next_us;
  if (next_us == 0) return 0;
  if (next_us - kResumeBeforeEventUs < now_us + kShortestPauseUs)
    return FailedPrecondition("a scheduled event is due");
  return next_us - kResumeBeforeEventUs;
}

void ReportPausedHosts(const ClusterConfig& config, const PeerHosts& peers, Health* health) {
  std::set<std::string> absent;
  for (const std::string& host : peers.Names()) {
    if (peers.report(host) != nullptr) continue;
    absent.insert(host);
    health->AddMissing(
        {ReasonKind::kControl, "host " + host, fmt::format("host {} is unreachable", host)});
  }
  const auto is_lost = [&](const AzConfig& az) { return absent.contains(az.host); };
  const auto can_start = [&](const auto& instance) {
    return !absent.contains(config.HostOf(instance));
  };
  health->writable = std::ranges::count_if(config.azs, is_lost) <= 1 &&
                     std::ranges::any_of(config.instances, can_start);
}

bool ClientActivity::Observe(uint64_t now_ms) {
  uint64_t work = 0, busy = 0;
  sessions_ = 0;
  for (const auto& instance : instances_) {
    const auto& page = instance->page();
    if (!page) continue;
    work += page->worker_progress + page->confirmed_handoffs;
    busy += page->busy;
    sessions_ += page->sessions;
  }
  const bool worked = std::exchange(work_, work) != work || busy > 0;
  if (worked) worked_ms_ = now_ms;
  working_ = now_ms < worked_ms_ + kRecentWorkMs;
  if (!worked && sessions_ == 0) return false;
  used_ms_ = now_ms;
  return true;
}

}  // namespace sixfold::control
