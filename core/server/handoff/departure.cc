#include "core/server/handoff/departure.h"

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

constexpr uint64_t kLookWhilePreparingUs = 20'000;
constexpr uint64_t kLookWhileLeavingUs = 5'000;
// The time allowed for running statements and recent transactions.
constexpr uint64_t kLeaveWorkMs = 1'000;
constexpr uint64_t kLeaveMs = 3'000;  // The time allowed for the whole handoff.

}  // namespace

void Departure::Prepare(uint64_t patience_ms, Done done) {
  if (state_.leaving()) return done();
  StopPreparing();
  done_.push_back(std::move(done));
  prepared_us_ = clock_.WallMicros();
  began_ms_ = clock_.MonotonicMillis();
  patience_ms_ = patience_ms;
  if (!instance_.is_writer()) state_.SetDraining(true);
  watch_ = loop_.Every(kLookWhilePreparingUs, [this] { Look(); });
  Look();
}

void Departure::StopPreparing() {
  if (!state_.leaving()) Finish();
}

void Departure::Leave(Done done) {
  if (left_) return done();
  StopPreparing();
  done_.push_back(std::move(done));
  if (state_.leaving()) return;
  began_ms_ = clock_.MonotonicMillis();
  patience_ms_ = kLeaveMs;
  state_.BeginLeaving();
  if (connections_.connection_count() == 0) return Finish();
  // Check all connections again, because their blockers may be out of date.
  connections_.PostToEachConnection(pool_, &Connection::ConsiderLeaving);
  watch_ = loop_.Every(kLookWhileLeavingUs, [this] { Look(); });
}

void Departure::Look() {
  const uint64_t elapsed_ms = clock_.MonotonicMillis() - began_ms_;
  size_t waiting = 0;
  connections_.ForEachConnection(
      [&](Connection& connection) { waiting += NeedsTime(connection, elapsed_ms); });
  const bool pointless = state_.leaving() && !handoffs_.has_proxy();
  if (waiting == 0 || pointless || elapsed_ms >= patience_ms_) return Finish();
  connections_.PostToEachConnection(pool_, &Connection::ConsiderLeaving);
}

bool Departure::NeedsTime(Connection& connection, uint64_t elapsed_ms) const {
  const Hold hold = connection.hold();
  const int64_t since_us = connection.session().activity().transaction_since_us();
  // Connection draining does not wait for newer transactions, because a busy client starts one
  // after another.
  const bool old_transaction = since_us != 0 && since_us <= prepared_us_;
  if (!state_.leaving())
    return old_transaction ||
           (!instance_.is_writer() && (hold == Hold::kUnknown || hold == Hold::kBound));
  if (hold == Hold::kNothing) return true;
  return hold != Hold::kBound && !old_transaction && elapsed_ms < kLeaveWorkMs;
}

void Departure::Finish() {
  watch_.Cancel();
  if (state_.leaving()) {
    left_ = true;
    handoffs_.KeepTheRest();
  }
  for (const Done& done : std::exchange(done_, {})) done();
}

}  // namespace sixfold::server
