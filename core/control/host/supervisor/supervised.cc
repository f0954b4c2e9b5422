#include "core/control/host/supervisor/supervised.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <iterator>

#include "core/base/check.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/cluster/topology/control_socket.h"
#include "core/cluster/topology/instance_status.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kHealthyAfterMs = 1'000;  // Running for this long resets the backoff.
constexpr uint64_t kMinAuxiliaryDelayMs = 100, kMaxAuxiliaryDelayMs = 10'000;

}  // namespace

Supervised::Supervised(const Context& context, ProcessKind kind, std::string subject,
                       ProcessSpec spec, Hooks hooks, std::optional<ProcessIdentity> recorded)
    : context_(context),
      kind_(kind),
      subject_(std::move(subject)),
      spec_(std::move(spec)),
      hooks_(std::move(hooks)),
      recorded_(recorded) {}

bool Supervised::has_survivor() const {
  return recorded_ && topology::ProcessAlive(recorded_->pid, recorded_->start_time);
}

void Supervised::SetWanted(bool wanted) {
  if (wanted == wanted_) return;
  if (!wanted) return Stop([] {});
  wanted_ = true;
  delay_ms_ = 0;
  if (stopping_) return;
  if (const auto recorded = std::exchange(recorded_, std::nullopt)) {
    auto adopted =
        Process::Adopt(context_.loop, *recorded, [this](const ProcessEnd& end) { OnEnd(end); });
    if (adopted.ok()) return Started(*std::move(adopted), /*adopted=*/true);
  }
  Spawn();
}

void Supervised::Replace() {
  if (!wanted_ || stopping_) return;
  SetWanted(false);
  SetWanted(true);
}

void Supervised::Started(std::unique_ptr<Process> process, bool adopted) {
  process_ = std::move(process);
  log::Info("{}: {} process {}", name(), adopted ? "adopted" : "started", pid());
  started_ms_ = context_.clock.MonotonicMillis();
  if (hooks_.started) hooks_.started(adopted);
}

void Supervised::Spawn() {
  CHECK(wanted_ && !running(), "{}", name());
  ProcessSpec spec = spec_;
  if (hooks_.complete_spec) hooks_.complete_spec(*this, &spec);
  if (TraitsOf(kind_).is_auxiliary && ::access(spec.arguments[0].c_str(), X_OK) != 0) {
    const std::string failure =
        fmt::format("cannot run {}: {}", spec.arguments[0], std::strerror(errno));
    if (std::exchange(failure_, failure) != failure) log::Warning("{}", failure);
    return SpawnAfter(kMinAuxiliaryDelayMs);
  }
  auto process = Process::Spawn(context_.loop, context_.state, spec,
                                [this](const ProcessEnd& end) { OnEnd(end); });
  if (!process.ok()) {
    if (std::exchange(failure_, MessageOf(process.status())) != failure_)
      log::Error("{}; retrying", failure_);
    return SpawnAfter(BackOff());
  }
  if (delay_ms_ == 0) failure_.clear();  // After a crash, the new process has yet to prove itself.
  Started(*std::move(process), /*adopted=*/false);
}

void Supervised::SpawnAfter(uint64_t delay_ms) {
  timer_ = context_.loop.After(delay_ms * 1000, [this] { Spawn(); });
}

uint64_t Supervised::BackOff() {
  const bool is_auxiliary = TraitsOf(kind_).is_auxiliary;
  const uint64_t min_ms =
      is_auxiliary ? kMinAuxiliaryDelayMs : context_.settings.restart_delay_ms_min;
  const uint64_t max_ms =
      is_auxiliary ? kMaxAuxiliaryDelayMs : context_.settings.restart_delay_ms_max;
  delay_ms_ = delay_ms_ == 0 ? min_ms : std::min(2 * delay_ms_, max_ms);
  return delay_ms_;
}

void Supervised::OnEnd(const ProcessEnd& end) {
  const uint64_t ended_pid = pid();
  ended_process_ = std::move(process_);
  last_end_ = end;
  timer_.Cancel();
  const bool expected = std::exchange(exit_expected_, false);
  if (std::exchange(stopping_, false)) {
    log::Info("{}: process {} stopped ({})", name(), ended_pid, end.ToString());
    context_.state.ForgetProcess(name());
    if (wanted_) SpawnAfter(0);
  } else if (expected || end.exit_status == topology::kRestartExitStatus) {
    log::Info("{}: process {} {}", name(), ended_pid,
              expected ? "has made way for a new one" : "has asked to be restarted");
    SpawnAfter(0);
  } else {
    if (context_.clock.MonotonicMillis() - started_ms_ >= kHealthyAfterMs) delay_ms_ = 0;
    SpawnAfter(BackOff());
    log::Warning("{}: process {} exited ({}); restarting it in {} ms", name(), ended_pid,
                 end.ToString(), delay_ms_);
    failure_ = fmt::format("{} exited ({}); see {}", name(), end.ToString(), log_file());
    ++restarts_;
  }
  const auto stopped = std::exchange(stopped_, {});
  if (hooks_.ended) hooks_.ended(end);
  for (const auto& done : stopped) done();
}

Status Supervised::StartSuccessor() {
  CHECK(running() && !stopping_);
  const ProcessIdentity identity = process_->identity();
  const std::string record = fmt::format("{}-retired-{}", name(), identity.pid);
  const auto forget = [this, record, pid = identity.pid](const ProcessEnd&) {
    context_.state.ForgetProcess(record);
    predecessors_.erase(pid);
  };
  auto predecessor = Process::Adopt(context_.loop, identity, forget);
  if (!predecessor.ok()) {
    ExpectExit();  // It has just exited.
    return OkStatus();
  }
  RETURN_IF_ERROR(context_.state.RecordProcess(record, identity));
  predecessors_[identity.pid] = *std::move(predecessor);
  process_.reset();
  Spawn();
  return OkStatus();
}

void Supervised::SignalPredecessors(int signal_number) {
  for (const auto& [pid, process] : predecessors_) process->Signal(signal_number);
}

void Supervised::Stop(std::function<void()> done) {
  SignalPredecessors(SIGTERM);
  wanted_ = false;
  failure_.clear();
  if (!process_) {
    timer_.Cancel();
    return done();
  }
  stopped_.push_back(std::move(done));
  if (std::exchange(stopping_, true)) return;
  process_->Signal(SIGTERM);
  process_->Signal(SIGCONT);  // A stopped process cannot handle SIGTERM until it resumes.
  timer_ = context_.loop.After(context_.settings.stop_timeout_ms * 1000, [this] {
    log::Warning("{}: did not stop within {} ms; killing it", name(),
                 context_.settings.stop_timeout_ms);
    if (process_) process_->Signal(SIGKILL);
  });
}

void Supervised::Kill() {
  if (process_) process_->Signal(SIGKILL);
}

void Supervised::Terminate() {
  if (process_) process_->Signal(SIGTERM);
}

std::string LastLogLine(const std::string& path) {
  if (!CheckDiskResponds(path).ok()) return "";
  std::ifstream stream(path);
  std::string last;
  for (std::string line; std::getline(stream, line);)
    if (!line.empty()) last = line;
  return last;
}

const ProcessTraits& TraitsOf(ProcessKind kind) {
  // clang-format off
  static constexpr ProcessTraits kTraits[] = {
      // program              name_prefix           subject_option  outlives_daemon  is_auxiliary
      {"sixfold-storage",     "storage-",           "--az",         true,            false},
      {"sixfold-storage",     "storage-",           "--node",       true,            false},
      {"sixfold-read-server", "read-server-",       "--node",       true,            false},
      {"sixfold-backup",      "sixfold-backup",     "",             true,            true},
      {"sixfold-replicator",  "sixfold-replicator", "",             true,            false},
      {"sixfold-compute",     "",                   "--instance",   true,            false},
      {"sixfold-proxy",       "proxy",              "",             true,            false},
      {"sixfold-rds-api",     "sixfold-rds-api",    "",             false,           false},
      {"sixfold-publisher",   "sixfold-publisher",  "",             false,           true},
      {"etcd",                "etcd",               "",             true,            true},
  };
  // clang-format on
  static_assert(std::size(kTraits) == static_cast<size_t>(ProcessKind::kEtcd) + 1);
  return kTraits[static_cast<size_t>(kind)];
}

std::string ProcessName(ProcessKind kind, std::string_view subject) {
  return std::string(TraitsOf(kind).name_prefix).append(subject);
}

}  // namespace sixfold::control
