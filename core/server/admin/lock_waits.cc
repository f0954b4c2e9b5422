#include "core/server/admin/lock_waits.h"

#include "core/engine/exec/functions/user_locks.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxListedBlockers = 16;

/// Returns null if `what` is not a lock.
const char* AwaitedLockType(txn::WaitFor what) {
  switch (what) {
    case txn::WaitFor::kNothing:
    case txn::WaitFor::kSleep:
    case txn::WaitFor::kService:
    case txn::WaitFor::kCommit:
      return nullptr;
    case txn::WaitFor::kRow:
      return "row";
    case txn::WaitFor::kUserLock:
      return "user";
    default:
      return "metadata";
  }
}

}  // namespace

SessionLockWaits FindLockWaits(Server& server) {
  SessionLockWaits waits;
  server.connections().ForEachSession([&waits](Session& session, bool /*logged_in*/) {
    const char* const lock = AwaitedLockType(session.activity().waits_for());
    if (lock == nullptr) return;
    const WaitMeter::Wait wait = session.activity().waits().last();
    const uint64_t id = session.connection_id().value();
    waits[id] = {id, lock, wait.in_progress ? wait.duration_ns / 1'000'000'000 : 0};
  });
  const auto add_blocker = [&waits](uint64_t waiter, uint64_t blocker) {
    if (blocker != 0 && blocker != waiter && waits.contains(waiter))
      waits[waiter].blocked_by.insert(blocker);
  };
  for (const auto& [id, wait] : waits) add_blocker(id, exec::UserLockBlocker(id));
  auto* const transactions = server.instance().transactions();
  if (waits.empty() || transactions == nullptr) return waits;
  for (const auto& [waiter, blocker] : transactions->locks().Blockers(kMaxListedBlockers))
    add_blocker(waiter.value(), blocker.value());
  return waits;
}

}  // namespace sixfold::server
