#include "core/server/handoff/graceful_shutdown.h"

#include <algorithm>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/instance/server_state.h"
#include "core/server/connection_registry.h"
#include "core/server/handoff/handoff_port.h"
#include "core/server/instance.h"
#include "core/server/mysql/connection.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kDrainingPollUs = 20'000;
constexpr uint64_t kHandoffPollUs = 5'000;
// The time allowed for running statements and recent transactions.
constexpr uint64_t kRunningWorkTimeoutMs = 1'000;
constexpr uint64_t kHandoffTimeoutMs = 3'000;  // The time allowed for the whole handoff.
constexpr uint64_t kHoldPollUs = 2'000;
constexpr uint64_t kFirstHoldMs = 50;
constexpr uint64_t kLongestHoldMs = 800;

}  // namespace

void GracefulShutdown::DrainConnections(uint64_t timeout_ms, Done done) {
  if (state_.shutting_down()) return done();
  CancelConnectionDraining();
  done_.push_back(std::move(done));
  draining_since_us_ = clock_.WallMicros();
  phase_start_ms_ = clock_.MonotonicMillis();
  timeout_ms_ = timeout_ms;
  if (!instance_.is_writer()) state_.SetDraining(true);
  watch_ = loop_.Every(kDrainingPollUs, [this] { Poll(); });
  Poll();
}

void GracefulShutdown::CancelConnectionDraining() {
  if (!state_.shutting_down()) Finish();
}

void GracefulShutdown::StopGracefully(Done done) {
  if (handoff_finished_) return done();
  CancelConnectionDraining();
  done_.push_back(std::move(done));
  if (state_.shutting_down()) return;
  hold_watch_.Cancel();
  phase_start_ms_ = clock_.MonotonicMillis();
  timeout_ms_ = kHandoffTimeoutMs;
  state_.BeginShutdown();
  if (connections_.connection_count() == 0) return Finish();
  // Check all connections again, because their blockers may be out of date.
  connections_.PostToEachConnection(pool_, &Connection::CheckHandoff);
  watch_ = loop_.Every(kHandoffPollUs, [this] { Poll(); });
}

void GracefulShutdown::Poll() {
  const uint64_t elapsed_ms = clock_.MonotonicMillis() - phase_start_ms_;
  size_t waiting = 0;
  connections_.ForEachConnection(
      [&](Connection& connection) { waiting += NeedsMoreTime(connection, elapsed_ms); });
  const bool no_proxy = state_.shutting_down() && !handoffs_.has_proxy();
  if (waiting == 0 || no_proxy || elapsed_ms >= timeout_ms_) return Finish();
  connections_.PostToEachConnection(pool_, &Connection::CheckHandoff);
}

bool GracefulShutdown::NeedsMoreTime(Connection& connection, uint64_t elapsed_ms) const {
  const HandoffBlocker handoff_blocker = connection.handoff_blocker();
  const int64_t since_us = connection.session().activity().transaction_since_us();
  // Connection draining does not wait for newer transactions, because a busy client starts one
  // after another.
  const bool old_transaction = since_us != 0 && since_us <= draining_since_us_;
  if (!state_.shutting_down())
    return old_transaction ||
           (!instance_.is_writer() && (handoff_blocker == HandoffBlocker::kUnknown ||
                                       handoff_blocker == HandoffBlocker::kPinned));
  if (handoff_blocker == HandoffBlocker::kNothing) return true;
  // A session that is still busy after the hold has had its time.
  if (holds_sessions() && BusyMillis(connection) >= kLongestHoldMs) return false;
  return handoff_blocker != HandoffBlocker::kPinned && !old_transaction &&
         elapsed_ms < kRunningWorkTimeoutMs;
}

bool GracefulShutdown::HoldSessions(uint64_t timeout_ms, std::function<void(size_t)> done) {
  if (state_.shutting_down() || hold_watch_.active()) return false;
  held_ = std::move(done);
  hold_deadline_ms_ = clock_.MonotonicMillis() + timeout_ms;
  hold_limit_ms_ = kFirstHoldMs;
  hold_changed_ms_ = clock_.MonotonicMillis() - kFirstHoldMs;
  hold_watch_ = loop_.Every(kHoldPollUs, [this] { PollHold(); });
  connections_.PostToEachConnection(pool_, &Connection::CheckHandoff);
  return true;
}

uint64_t GracefulShutdown::BusyMillis(Connection& connection) const {
  const SessionActivity& activity = connection.session().activity();
  if (const int64_t since_us = activity.transaction_since_us(); since_us != 0)
    return static_cast<uint64_t>(std::max<int64_t>(clock_.WallMicros() - since_us, 0)) / 1000;
  if (connection.handoff_blocker() == HandoffBlocker::kUnknown) return 0;  // It may be idle.
  const uint64_t since_ms = activity.last_active_ms();
  return clock_.MonotonicMillis() - since_ms;
}

GracefulShutdown::Activity GracefulShutdown::CountActivity() const {
  Activity activity;
  connections_.ForEachConnection([&](Connection& connection) {
    activity.sessions += connection.logged_in();
    const HandoffBlocker blocker = connection.handoff_blocker();
    if (blocker == HandoffBlocker::kNothing || blocker == HandoffBlocker::kPinned) return;
    if (BusyMillis(connection) < kLongestHoldMs) {
      activity.recent += connection.logged_in();
    } else {
      activity.long_running += connection.logged_in();
    }
  });
  return activity;
}

void GracefulShutdown::PollHold() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const bool overdue = now_ms >= hold_deadline_ms_;
  if (overdue) hold_limit_ms_ = kLongestHoldMs;
  const bool limit_passed = now_ms - hold_changed_ms_ >= hold_limit_ms_;
  const Activity activity = CountActivity();
  if (!holds_sessions()) {
    // Between two attempts, the sessions are served for at least as long as they may be held.
    if (overdue || (limit_passed && activity.long_running == 0)) return SetHolding(true);
  } else if (overdue ? activity.recent == 0 || limit_passed
                     : activity.recent + activity.long_running == 0) {
    hold_watch_.Cancel();
    handoffs_.ReturnToSameInstance();
    return std::exchange(held_, nullptr)(activity.sessions);
  } else if (limit_passed) {
    hold_limit_ms_ = std::min(2 * hold_limit_ms_, kLongestHoldMs);
    return SetHolding(false);
  }
  connections_.PostToEachConnection(pool_, &Connection::CheckHandoff);
}

void GracefulShutdown::SetHolding(bool holding) {
  holding_ = holding;
  hold_changed_ms_ = clock_.MonotonicMillis();
  connections_.PostToEachConnection(pool_, &Connection::CheckHandoff);
}

void GracefulShutdown::Finish() {
  watch_.Cancel();
  if (state_.shutting_down()) {
    handoff_finished_ = true;
    handoffs_.CancelPendingHandoffs();
  }
  for (const Done& done : std::exchange(done_, {})) done();
}

}  // namespace sixfold::server
