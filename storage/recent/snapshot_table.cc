#include "storage/recent/snapshot_table.h"

#include <unistd.h>

#include <algorithm>
#include <map>

#include "core/base/check.h"
#include "core/base/os/process_stat.h"

namespace sixfold::storage {

StatusOr<SnapshotTable> SnapshotTable::Open(const std::string& directory, bool create) {
  constexpr size_t kBytes = sizeof(Header) + kSlots * sizeof(SnapshotSlot);
  ASSIGN_OR_RETURN(SharedMapping mapping,
                   SharedMapping::Open(directory + "/snapshots", kBytes, create));
  SnapshotTable table(std::move(mapping));
  table.own_pid_ = static_cast<uint64_t>(::getpid());
  table.own_start_ = ProcessStartTime(::getpid());
  return table;
}

StatusOr<SnapshotSlot*> SnapshotTable::Publish(Lsn lsn, ConnectionId owner, uint64_t now_ns) {
  CHECK_GT(lsn.value(), 0u);
  for (size_t i = 0; i < kSlots; ++i) {
    SnapshotSlot& slot = slots()[i];
    uint64_t none = 0;
    if (slot.pid.load(std::memory_order_relaxed) != 0 ||
        !slot.pid.compare_exchange_strong(none, own_pid_)) {
      continue;
    }
    uint64_t used = header().used.load();
    while (used < i + 1 && !header().used.compare_exchange_weak(used, i + 1)) {
    }
    slot.process_start.store(own_start_);
    Republish(&slot, lsn, owner, now_ns);
    return &slot;
  }
  return ResourceExhausted(
      "cannot register a snapshot: all {} snapshot slots of this AZ are in use", kSlots);
}

void SnapshotTable::Republish(SnapshotSlot* slot, Lsn lsn, ConnectionId owner, uint64_t now_ns) {
  slot->owner.store(owner.value(), std::memory_order_relaxed);
  slot->since_ns.store(now_ns, std::memory_order_relaxed);
  slot->lsn.store(lsn.value());
  std::atomic_thread_fence(std::memory_order_seq_cst);
}

void SnapshotTable::Withdraw(SnapshotSlot* slot) {
  slot->lsn.store(0);
  slot->process_start.store(0);
  slot->pid.store(0);
}

bool SnapshotTable::IsRegistered(const SnapshotSlot* slot, Lsn lsn, uint64_t since_ns) const {
  return static_cast<uint64_t>(slot - slots()) < header().used.load() &&
         slot->pid.load() == own_pid_ && slot->process_start.load() == own_start_ &&
         slot->lsn.load() == lsn.value() && slot->since_ns.load() == since_ns;
}

/// Returns true if the slot certainly belongs to a dead process. It held `pid` before `process` was
/// read, but another process may have claimed it since then.
static bool IsAbandoned(const SnapshotSlot& slot, uint64_t pid,
                        const StatusOr<ProcessStat>& process) {
  const uint64_t start = slot.process_start.load();
  const bool dead = process.ok() ? start != 0 && start != process->start_time
                                 : absl::IsNotFound(process.status());
  return dead && slot.pid.load() == pid && slot.process_start.load() == start;
}

std::vector<SnapshotTable::LiveSnapshot> SnapshotTable::Collect() {
  std::atomic_thread_fence(std::memory_order_seq_cst);
  std::vector<LiveSnapshot> live;
  std::map<uint64_t, StatusOr<ProcessStat>> processes;  // By pid.
  size_t used = std::min<size_t>(header().used.load(), kSlots);
  for (size_t i = 0; i < used; ++i) {
    SnapshotSlot& slot = slots()[i];
    const uint64_t pid = slot.pid.load();
    if (pid == 0) continue;
    if (!processes.contains(pid)) processes[pid] = ReadProcessStat(pid);
    if (IsAbandoned(slot, pid, processes[pid])) {
      Withdraw(&slot);
      continue;
    }
    uint64_t lsn = slot.lsn.load();
    if (lsn == 0) continue;
    live.push_back(
        {Lsn(lsn), static_cast<int>(pid), ConnectionId(slot.owner.load()), slot.since_ns.load()});
  }
  std::sort(live.begin(), live.end(),
            [](const LiveSnapshot& a, const LiveSnapshot& b) { return a.lsn < b.lsn; });
  return live;
}

}  // namespace sixfold::storage
