#include "core/server/monitor/wait_meter.h"

#include <algorithm>

#include "core/base/clock.h"

namespace sixfold::server {
namespace {

constexpr auto kRelaxed = std::memory_order_relaxed;

bool IsForLock(txn::WaitFor what) {
  return what != txn::WaitFor::kUserLock && what != txn::WaitFor::kSleep &&
         what != txn::WaitFor::kService && what != txn::WaitFor::kCommit;
}

}  // namespace

std::string_view WaitEvent(txn::WaitFor what) {
  switch (what) {
    case txn::WaitFor::kNothing:
      return "";
    case txn::WaitFor::kRow:
      return "wait/synch/cond/innodb/row_lock_wait";
    case txn::WaitFor::kCommit:
      return "wait/io/aurora_redo_log_flush";
    case txn::WaitFor::kSleep:
      return "wait/synch/cond/sql/Item_func_sleep::cond";
    case txn::WaitFor::kService:
      return "wait/io/socket/sql/external_service";
    default:
      return "wait/lock/metadata/sql/mdl";
  }
}

void WaitStats::Add(const WaitStats& other) {
  count += other.count;
  total_ns += other.total_ns;
  min_ns = std::min(min_ns, other.min_ns);
  max_ns = std::max(max_ns, other.max_ns);
}

void AddWaits(WaitsByKind* all, const WaitsByKind& more) {
  for (size_t kind = 0; kind < more.size(); ++kind) (*all)[kind].Add(more[kind]);
}

void WaitMeter::BeginBlocking() {
  const txn::WaitFor what = waits_for();
  if (what == txn::WaitFor::kNothing || in_progress_.load(kRelaxed)) return;
  began_ns_.store(clock_.MonotonicNanos(), kRelaxed);
  last_.store(what, kRelaxed);
  in_progress_.store(true, std::memory_order_release);
}

void WaitMeter::EndBlocking() {
  if (!in_progress_.load(kRelaxed)) return;
  const txn::WaitFor what = last_.load(kRelaxed);
  const uint64_t duration_ns = clock_.MonotonicNanos() - began_ns_.load(kRelaxed);
  duration_ns_.store(duration_ns, kRelaxed);
  in_progress_.store(false, std::memory_order_release);
  if (IsForLock(what)) statement_lock_ns_.fetch_add(duration_ns, kRelaxed);
  Kind& kind = kinds_[static_cast<size_t>(what)];
  kind.count.fetch_add(1, kRelaxed);
  kind.total_ns.fetch_add(duration_ns, kRelaxed);
  // The only other writer is Reset(), and a race with it affects at most one wait.
  if (duration_ns < kind.min_ns.load(kRelaxed)) kind.min_ns.store(duration_ns, kRelaxed);
  if (duration_ns > kind.max_ns.load(kRelaxed)) kind.max_ns.store(duration_ns, kRelaxed);
}

WaitMeter::Wait WaitMeter::last() const {
  const bool in_progress = in_progress_.load(std::memory_order_acquire);
  const uint64_t began_ns = began_ns_.load(kRelaxed);
  const uint64_t duration_ns =
      in_progress ? clock_.MonotonicNanos() - began_ns : duration_ns_.load(kRelaxed);
  return {last_.load(kRelaxed), began_ns, duration_ns, in_progress};
}

WaitsByKind WaitMeter::stats() const {
  WaitsByKind stats;
  for (size_t i = 0; i < stats.size(); ++i) {
    const Kind& kind = kinds_[i];
    stats[i] = {kind.count.load(kRelaxed), kind.total_ns.load(kRelaxed), kind.min_ns.load(kRelaxed),
                kind.max_ns.load(kRelaxed)};
  }
  return stats;
}

void WaitMeter::Reset() {
  for (Kind& kind : kinds_) {
    kind.count.store(0, kRelaxed);
    kind.total_ns.store(0, kRelaxed);
    kind.min_ns.store(UINT64_MAX, kRelaxed);
    kind.max_ns.store(0, kRelaxed);
  }
}

}  // namespace sixfold::server
