#include "core/control/cluster/failover/reboots.h"

#include "core/base/log.h"
#include "core/control/cluster/failover/election.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kStartTimeoutMs = 60'000;

}  // namespace

void Reboots::Add(Instance& instance, uint64_t drain_timeout_ms, Answer answer) {
  queue_.push_back(Reboot{&instance, drain_timeout_ms, std::move(answer)});
}

void Reboots::Forget(const Instance& instance) {
  for (auto reboot = queue_.begin(); reboot != queue_.end();) {
    if (reboot->instance != &instance) {
      ++reboot;
      continue;
    }
    const Answer answer = std::move(reboot->answer);
    reboot = queue_.erase(reboot);
    answer(Aborted("instance {} is being removed", instance.id()));
  }
}

void Reboots::Begin(Reboot& reboot, uint64_t now_ms) {
  Instance& instance = *reboot.instance;
  log::Info("{}: rebooting; open transactions have {} s to finish", instance.id(),
            reboot.drain_timeout_ms / 1000);
  reboot.old_pid = instance.pid();
  if (instance.id() == election_.topology().writer && election_.HasFailoverTarget()) {
    reboot.phase = Phase::kStarting;
    reboot.until_ms = now_ms + reboot.drain_timeout_ms + kStartTimeoutMs;
    reboot.failing_over = true;
    // If the failover is refused, the callback runs immediately and destroys `reboot`.
    return failover_(reboot.drain_timeout_ms,
                     [this, &instance](const StatusOr<std::string>& answer) {
                       if (queue_.empty() || queue_.front().instance != &instance) return;
                       queue_.front().failing_over = false;
                       if (!answer.ok()) Finish(answer.status());
                     });
  }
  reboot.phase = Phase::kDraining;
  reboot.drain = instance.Drain(reboot.drain_timeout_ms, [](const auto&) {});
}

void Reboots::Poll(uint64_t now_ms) {
  if (queue_.empty()) return;
  Reboot& reboot = queue_.front();
  Instance& instance = *reboot.instance;
  switch (reboot.phase) {
    case Phase::kWaiting:
      return Begin(reboot, now_ms);
    case Phase::kDraining:
      if (reboot.drain.active()) return;
      instance.Terminate();
      reboot.phase = Phase::kStarting;
      reboot.until_ms = now_ms + kStartTimeoutMs;
      return;
    case Phase::kStarting:
      // The new process may be ready before the new writer is. Wait for the failover too, because
      // the caller may request another failover next.
      if (!reboot.failing_over && instance.pid() != 0 && instance.pid() != reboot.old_pid &&
          instance.ready() && !instance.engine_down())
        return Finish(OkStatus());
      // If the former writer keeps running as a reader, restart it like any other reader.
      if (instance.pid() == reboot.old_pid && instance.ready() && !instance.writer() &&
          election_.CanRemove(instance.id()))
        instance.Terminate();
      if (now_ms >= reboot.until_ms)
        Finish(DeadlineExceeded(
            "instance {} did not become ready within {} s; see `sixfoldctl log list`",
            instance.id(), kStartTimeoutMs / 1000));
  }
}

void Reboots::Finish(const Status& status) {
  const Answer answer = std::move(queue_.front().answer);
  queue_.pop_front();
  answer(status);
}

}  // namespace sixfold::control
