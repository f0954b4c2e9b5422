#include "core/control/host/supervisor/local_instance.h"

#include <unistd.h>

#include "core/base/disk/text_file.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/os/process_usage.h"
#include "core/cluster/messages/instance_commands.h"

namespace sixfold::control {
namespace {

// A longer gap between polls means that sixfoldd or the host was paused.
constexpr uint64_t kAsleepMs = 150;
constexpr uint64_t kProbeEveryMs = 250;
constexpr uint64_t kProbeIdleReaderEveryMs = 1'000;
constexpr uint64_t kWorkingShare = 20;           // A process that uses 1/20 of a CPU is working.
constexpr uint64_t kWorkingReadBytesPerMs = 64;  // So is one that reads 16 pages a second.
constexpr uint64_t kDiskWaitFactor = 5;  // The longest wait for a disk, in units of hang_after_ms.

}  // namespace

LocalInstance::LocalInstance(EventLoop& loop, ProcessTable& table, const ClusterConfig& config,
                             const InstanceConfig& instance, const Supervised::Hooks& hooks)
    : Instance(instance),
      loop_(loop),
      config_(config),
      table_(table),
      process_(table.Add(ProcessKind::kInstance, instance.id,
                         {hooks.complete_spec, hooks.started,
                          [this, ended = hooks.ended](const ProcessEnd& end) {
                            ForgetProcess(end);
                            ended(end);
                          }})),
      reader_(config.StatusPage(instance.id)) {}

void LocalInstance::ForgetProcess(const ProcessEnd& end) {
  page_.reset();
  hung_ = probe_failed_ = super_read_only_ = standby_ = false;
  backtracking_ = end.exit_status == topology::kRestartExitStatus;
  configuration_.clear();
  pending_reboot_.clear();
  if (const auto* now = config_.FindInstance(id())) SetAz(now->az);
  probe_ = {};
  probed_ms_ = unanswered_ms_ = alive_ms_ = 0;
}

Call LocalInstance::SendRequest(std::string_view request, uint64_t timeout_ms, Call::Done done) {
  return Call::OnSocket(loop_, config_.ControlSocket(id()), request, timeout_ms, std::move(done));
}

void LocalInstance::RecordConfigured(EngineRun run, std::string configuration,
                                     std::vector<std::string> pending) {
  if (run != engine_run()) return;
  configured_run_ = run;
  configuration_ = std::move(configuration);
  pending_reboot_ = std::move(pending);
}

void LocalInstance::Poll(uint64_t now_ms) {
  const uint64_t gap_ms = polled_ms_ == 0 ? 0 : now_ms - polled_ms_;
  polled_ms_ = now_ms;
  if (gap_ms > kAsleepMs) alive_ms_ = now_ms;
  page_.reset();
  if (!process_.running()) return;
  auto page = reader_.Read();
  // The page may have been left behind by the instance's previous process.
  if (!page.ok() || page->pid != process_.identity().pid) return CheckStuckInExit(now_ms);
  alive_ms_ = now_ms;
  page_ = std::move(*page);
  // The thread that answers probes also updates the page. If it has done so since the probe began,
  // sixfoldd itself was too slow to send the probe or to read the answer.
  if (page_->updated_ns / 1'000'000 > probed_ms_) probe_failed_ = false;
  CheckProgress(now_ms, gap_ms > kAsleepMs ? gap_ms : 0);
  Probe(now_ms);
}

/// A statement may compute or read for a long time without reporting progress, whereas a process
/// whose workers are stuck uses far less CPU time, only for its heartbeats.
bool LocalInstance::HasWorked(const Effort& before, uint64_t elapsed_ms) const {
  const Effort now = MeasureEffort();
  return now.read_bytes > before.read_bytes + elapsed_ms * kWorkingReadBytesPerMs ||
         now.cpu_ms >= before.cpu_ms + std::max<uint64_t>(elapsed_ms / kWorkingShare, 10);
}

bool LocalInstance::IsWaitingForHost(uint64_t stalled_ms) const {
  const bool may_await_disk = stalled_ms < kDiskWaitFactor * config_.settings.hang_after_ms;
  return ThreadStatesOf(pid()).find_first_of(may_await_disk ? "RD" : "R") != std::string::npos;
}

std::optional<CpuTime> LocalInstance::cpu_time() const {
  const auto usage = UsageOf(process_.identity().pid);
  if (!usage) return std::nullopt;
  return CpuTime{config_.engine->has_child_processes ? TreeCpuMs(pid()) : usage->cpu_ms,
                 static_cast<uint64_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)))};
}

LocalInstance::Effort LocalInstance::MeasureEffort() const {
  return {UsageOf(pid()).value_or(ProcessUsage()).cpu_ms, DiskBytesReadBy(pid())};
}

void LocalInstance::CheckStuckInExit(uint64_t now_ms) {
  if (alive_ms_ == 0 || topology::ProcessAlive(pid(), start_time())) alive_ms_ = now_ms;
  if (now_ms - alive_ms_ >= config_.settings.hang_after_ms && !std::exchange(hung_, true))
    log::Warning("{} is hung: its process cannot finish exiting; check whether a disk hangs", id());
}

void LocalInstance::CheckProgress(uint64_t now_ms, uint64_t asleep_ms) {
  bool progressed = page_->busy == 0 || page_->worker_progress != progress_ || progressed_ms_ == 0;
  if (!progressed && !progressed_effort_) progressed_effort_ = MeasureEffort();
  if (!progressed && now_ms - progressed_ms_ >= config_.settings.hang_after_ms / 2)
    progressed = HasWorked(*progressed_effort_, now_ms - progressed_ms_);
  if (progressed) {
    progressed_ms_ = now_ms;
    progressed_effort_.reset();
  }
  progressed_ms_ = std::min(now_ms, progressed_ms_ + asleep_ms);
  progress_ = page_->worker_progress;
  const uint64_t still_ms = now_ms - progressed_ms_;
  // A hung process is sleeping or stopped, so it is not declared hung while a thread is runnable.
  // That does not count as progress, though: a heartbeat that happens to be running must not reset
  // the timer.
  const bool stalled = still_ms >= config_.settings.hang_after_ms;
  const bool hung = probe_failed_ || (stalled && (hung_ || !IsWaitingForHost(still_ms)));
  if (hung != hung_)
    log::Warning(
        "{} {}", id(),
        !hung ? std::string("is responding again")
        : probe_failed_
            ? fmt::format("is hung: its control socket did not respond within {} ms",
                          config_.settings.hang_after_ms)
            : fmt::format("is hung: {} sessions are busy, but none has made progress for {} ms",
                          page_->busy, still_ms));
  hung_ = hung;
}

void LocalInstance::Probe(uint64_t now_ms) {
  // An idle reader updates its page a few times a second, which shows that its main thread works.
  const bool idle_reader = !writer() && page_->busy == 0 && !probe_failed_ && !backtracking_ &&
                           now_ms < page_->updated_ns / 1'000'000 + kProbeEveryMs;
  const uint64_t interval_ms = idle_reader ? kProbeIdleReaderEveryMs : kProbeEveryMs;
  if (probe_.active() || now_ms - probed_ms_ < interval_ms ||
      page_->state == topology::InstanceState::kStarting)
    return;
  probed_ms_ = now_ms;
  const uint64_t sent_ms = now_ms;
  probe_ = topology::ControlCallAsync(
      loop_, config_.ControlSocket(id()), EncodeCommand(messages::StatusCommand{}),
      config_.settings.hang_after_ms,
      [this, sent_ms, effort = MeasureEffort()](StatusOr<std::string> reply) {
        // A timeout proves nothing if sixfoldd itself was paused. The next probe decides.
        const bool slept = polled_ms_ - sent_ms > config_.settings.hang_after_ms + kAsleepMs;
        unanswered_ms_ = absl::IsDeadlineExceeded(reply.status())
                             ? unanswered_ms_ + config_.settings.hang_after_ms
                             : 0;
        probe_failed_ = unanswered_ms_ != 0 && !slept &&
                        !HasWorked(effort, config_.settings.hang_after_ms) &&
                        !IsWaitingForHost(unanswered_ms_);
        if (!reply.ok()) return;
        const auto status = TryParseJsonText(*reply).get<messages::InstanceStatusResult>();
        super_read_only_ = status.super_read_only;
        standby_ = status.standby;
        backtracking_ = status.backtracking;
      });
}

}  // namespace sixfold::control
