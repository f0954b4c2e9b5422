#include "core/server/handoff/graceful_shutdown.h"

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/server/connection_registry.h"
#include "core/server/handoff/handoff_port.h"
#include "core/server/instance.h"
#include "core/server/mysql/connection.h"
#include "core/server/server_state.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kDrainingPollUs = 20'000;
constexpr uint64_t kHandoffPollUs = 5'000;
// The time allowed for running statements and recent transactions.
constexpr uint64_t kRunningWorkTimeoutMs = 1'000;
constexpr uint64_t kHandoffTimeoutMs = 3'000;  // The time allowed for the whole handoff.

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
  return handoff_blocker != HandoffBlocker::kPinned && !old_transaction &&
         elapsed_ms < kRunningWorkTimeoutMs;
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
