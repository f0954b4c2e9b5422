#include "core/server/services/durable_call_sender.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/aws/cloud/lambda_client.h"
#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/services/durable_call.h"
#include "core/server/services/service_clients.h"

namespace sixfold::server {
namespace {

using Payloads = txn::Outbox::Payloads;

/// These limit the calls that are sent between two deletions, and that a failover thus repeats.
constexpr size_t kMaxBatchCalls = 100;
constexpr uint64_t kMaxBatchMs = 1'000;

constexpr uint64_t kCannotSendDelayMs = 100;
constexpr uint64_t kOutboxErrorDelayMs = 5'000;
constexpr size_t kMeasuredCallsPerRead = 1'000;
constexpr uint64_t kMinMeasurementIntervalMs = 1'000;
/// Counting a long backlog takes at most this share of the time, as a divisor.
constexpr uint64_t kMeasurementTimeShare = 20;

}  // namespace

DurableCallSender::DurableCallSender(Clock& clock, Instance& instance, ServiceClients& clients)
    : clock_(clock),
      instance_(instance),
      outbox_(instance.transactions()->outbox()),
      clients_(clients),
      thread_([this] { Loop(); }) {
  outbox_.SetListener(this);
}

DurableCallSender::~DurableCallSender() {
  outbox_.SetListener(nullptr);
  {
    MutexLock lock(mutex_);
    stopping_ = true;
    wake_.NotifyOne();
  }
  thread_.Join();
  batches_.clear();
}

DurableCallSender::Backlog DurableCallSender::backlog() {
  MutexLock lock(mutex_);
  if (schedule_.empty() || measurement_.calls == 0) return {};
  const int64_t age_us = std::max<int64_t>(0, clock_.WallMicros() - measurement_.oldest_us);
  return {measurement_.calls, static_cast<uint64_t>(age_us / 1'000'000)};
}

bool DurableCallSender::has_pending_calls() {
  MutexLock lock(mutex_);
  return pending_searches_ > 0 || !schedule_.empty();
}

std::optional<CallSchedule::Failure> DurableCallSender::FailureOf(const std::string& queue) {
  MutexLock lock(mutex_);
  return schedule_.FailureOf(queue);
}

void DurableCallSender::QueueChanged(std::string_view queue, uint64_t sequence) {
  if (CallQueueName::Parse(queue).cluster != instance_.cluster().storage_id()) return;
  MutexLock lock(mutex_);
  schedule_.RecordChange(queue, sequence);
  measurement_.outdated = woken_ = true;
  wake_.NotifyOne();
}

void DurableCallSender::AnyQueueChanged() {
  MutexLock lock(mutex_);
  ++pending_searches_;
  woken_ = true;
  wake_.NotifyOne();
}

// ---- the scheduling thread ----

void DurableCallSender::Loop() {
  MutexLock lock(mutex_);
  while (!stopping_) {
    woken_ = false;
    uint64_t next_ms = 0;
    try {
      next_ms = RunRound();
    } catch (const SqlError& error) {
      // Any error is logged, and a later round tries again.
      log::Warning("cannot read the pending Lambda calls: {}", error.message());
      next_ms = clock_.MonotonicMillis() + kOutboxErrorDelayMs;
    }
    if (woken_ || stopping_) continue;
    if (next_ms == CallSchedule::kNone) {
      wake_.Wait(mutex_);
    } else if (const uint64_t now_ms = clock_.MonotonicMillis(); now_ms < next_ms) {
      wake_.WaitFor(mutex_, static_cast<int64_t>(next_ms - now_ms) * 1000);
    }
  }
}

uint64_t DurableCallSender::RunRound() {
  std::erase_if(batches_, [](const Batch& batch) { return batch.ended; });
  if (pending_searches_ == 0 && schedule_.empty()) {
    measurement_ = {.next_ms = measurement_.next_ms};
    return CallSchedule::kNone;
  }
  {
    const MutexUnlock unlock(mutex_);
    if (!CanSend()) return clock_.MonotonicMillis() + kCannotSendDelayMs;
  }
  if (pending_searches_ > 0) FindQueues();
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const CallSchedule::Position& start : schedule_.BeginBatches(now_ms)) {
    Batch* const batch = &batches_.emplace_back();
    const MutexUnlock unlock(mutex_);  // Commits must not wait for the start of a thread.
    batch->thread = BackgroundThread([this, start, batch] { RunBatch(start, batch); });
  }
  if (measurement_.outdated && measurement_.next_ms <= now_ms) MeasureBacklog();
  return std::min(schedule_.NextRetryMs(now_ms),
                  measurement_.outdated ? measurement_.next_ms : CallSchedule::kNone);
}

bool DurableCallSender::CanSend() const {
  if (stopping_ || !instance_.is_writer() || instance_.fenced() || instance_.backtracking())
    return false;
  const storage::VolumeWriter* const writer = instance_.transactions()->writer();
  return writer != nullptr && writer->writable() && instance_.AllowsSideEffects();
}

void DurableCallSender::FindQueues() {
  const uint64_t searches = pending_searches_;
  {
    const MutexUnlock unlock(mutex_);
    for (const std::string& queue : outbox_.ListQueues()) QueueChanged(queue, 0);
  }
  pending_searches_ -= searches;
}

void DurableCallSender::MeasureBacklog() {
  const std::vector<CallSchedule::Position> positions = schedule_.positions();
  const uint64_t start_ms = clock_.MonotonicMillis();
  measurement_.outdated = false;
  Measurement measured;
  {
    const MutexUnlock unlock(mutex_);
    for (auto [queue, from] : positions) {
      while (!stopping_) {
        const auto calls = outbox_.Read(queue, from, kMeasuredCallsPerRead, Payloads::kOmit);
        measured.calls += calls.size();
        for (const txn::OutboxMessage& call : calls)
          measured.oldest_us = std::min(measured.oldest_us, call.created_us);
        if (calls.size() < kMeasuredCallsPerRead) break;
        from = calls.back().sequence + 1;
      }
    }
  }
  const uint64_t elapsed_ms = clock_.MonotonicMillis() - start_ms;
  measured.next_ms =
      start_ms + std::max(kMinMeasurementIntervalMs, elapsed_ms * kMeasurementTimeShare);
  measured.outdated = measurement_.outdated;
  measurement_ = measured;
}

// ---- the threads of batches ----

void DurableCallSender::RunBatch(const CallSchedule::Position& start, Batch* batch) {
  CallSchedule::BatchResult result;
  try {
    result = SendBatch(start);
  } catch (const std::exception& error) {
    // The outbox could not be read or changed, so the whole batch is repeated.
    result = {start.sequence, error.what()};
  }
  if (result.error && !stopping_ && !FailureOf(start.queue)) {
    log::Warning("a durable call of {} failed and will be retried: {}",
                 CallQueueName::Parse(start.queue).function, *result.error);
  }
  MutexLock lock(mutex_);
  schedule_.EndBatch(start.queue, result, clock_.MonotonicMillis());
  measurement_.outdated |= result.next != start.sequence;
  batch->ended = woken_ = true;
  wake_.NotifyOne();
}

CallSchedule::BatchResult DurableCallSender::SendBatch(const CallSchedule::Position& start) {
  std::vector<txn::OutboxMessage> calls =
      outbox_.Read(start.queue, start.sequence, kMaxBatchCalls, Payloads::kInclude);
  const uint64_t end_ms = clock_.MonotonicMillis() + kMaxBatchMs;
  CallSchedule::BatchResult result;
  size_t sent = 0;
  for (const txn::OutboxMessage& call : calls) {
    result.next = call.sequence;
    if (!CanSend() || IsOutdated(call)) break;
    if (const Status status = Send(call); !status.ok()) {
      result.error = MessageOf(status);
      break;
    }
    ++sent;
    ++result.next;
    if (clock_.MonotonicMillis() >= end_ms) break;
  }
  calls.resize(sent);
  if (!calls.empty()) outbox_.RemoveSent(calls);
  return result;
}

bool DurableCallSender::IsOutdated(const txn::OutboxMessage& call) {
  MutexLock lock(mutex_);
  return pending_searches_ > 0 || schedule_.IsOutdated(call.queue, call.sequence);
}

Status DurableCallSender::Send(const txn::OutboxMessage& call) {
  const std::shared_ptr<const ServiceClient> client = clients_.Current(cloud::AwsService::kLambda);
  ASSIGN_OR_RETURN(const cloud::LambdaFunction function,
                   cloud::LambdaFunction::Parse(CallQueueName::Parse(call.queue).function));
  // The configuration may have changed since the call was made.
  RETURN_IF_ERROR(cloud::CheckFunctionAllowed(client->aws->config(), function));
  const std::string payload = PayloadWithCallId(call.payload, call.id), id = call.id.ToString();
  cloud::LambdaInvocation invocation{cloud::InvocationType::kEvent, payload, id};
  invocation.limits.cancelled = [this] { return stopping_ || instance_.fenced(); };
  return cloud::InvokeFunction(*client->aws, function, invocation).status();
}

}  // namespace sixfold::server
