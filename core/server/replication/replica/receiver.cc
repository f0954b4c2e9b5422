#include "core/server/replication/replica/receiver.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/engine/binlog/decode/transaction_decoder.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/gtid_state.h"
#include "core/server/server.h"

namespace sixfold::server {
namespace {

constexpr uint16_t kSourceFatalReadError = 1236;  // ER_SOURCE_FATAL_ERROR_READING_BINLOG

/// Returns true for the errors of a connection that was lost or that the source closed.
bool IsLostSourceConnection(uint16_t number) {
  // Shutdown, aborted connection, four network errors, and three kinds of KILL.
  constexpr uint16_t kServerErrors[] = {1053, 1152, 1158, 1159, 1160, 1161, 1317, 1927, 3169};
  const bool from_client_library = number >= 2000 && number < 3000;
  return from_client_library || std::ranges::contains(kServerErrors, number);
}

/// Returns the identity under which the source knows this replica. A source allows one connection
/// for each, so it is the same after a failover and differs in a clone.
txn::BinlogIdentity IdentityOfReplica(Instance& instance) {
  if (const auto own = instance.transactions()->binlog().identity()) return *own;
  txn::BinlogIdentity identity;
  identity.server_uuid = instance.WriterVolume();
  identity.server_id = LoadFixed<uint32_t>(identity.server_uuid.bytes.data()) | 1u << 31;
  return identity;
}

}  // namespace

Receiver::Receiver(const ReplicaContext& context, replication::SourceSettings settings)
    : context_(context), settings_(std::move(settings)) {
  context_.status.Update([](ReplicaStatus& status) {
    status.receiver = {.running = true, .state = "Connecting to source"};
  });
  thread_ = BackgroundThread([this] { Run(); });
}

Receiver::~Receiver() {
  stop_.Raise();
  connection_.Interrupt();
  context_.queue.Wake();
  thread_.Join();
}

void Receiver::Run() {
  while (RunConnection()) {
    connection_.Close();
    context_.status.Update([](ReplicaStatus& status) {
      if (status.connected) status.receiver.state = "Reconnecting after a failed source event read";
      status.connected = false;
    });
    if (++failed_attempts_ > settings_.retry_count && settings_.retry_count != 0) break;
    // The pause starts short and doubles until it reaches SOURCE_CONNECT_RETRY.
    const uint64_t pause_ms = uint64_t{125} << std::min<uint64_t>(failed_attempts_, 30);
    if (!stop_.Sleep(std::min(pause_ms, std::max<uint64_t>(settings_.connect_retry_s, 1) * 1000)))
      break;
  }
  connection_.Close();
  context_.status.Update([](ReplicaStatus& status) {
    status.receiver.running = status.connected = false;
    status.receiver.state.clear();
  });
}

bool Receiver::RunConnection() {
  std::optional<replication::SourceDescription> source;
  try {
    source = Connect();
    Receive(*source);
  } catch (const SqlError& error) {
    // Any error is shown in the status.
    if (stop_.raised()) return false;
    ReportConnectionError(source ? "reading from" : "connecting to", error);
    return !source || IsLostSourceConnection(error.number());
  } catch (const std::bad_alloc&) {
    ReportConnectionError("reading from",
                          MakeError(ErrorCode::kReplicaFatalError, "out of memory"));
  }
  return false;
}

replication::SourceDescription Receiver::Connect() {
  const uint64_t timeout_s =
      std::max(context_.Variable("replica_net_timeout"), 2 * settings_.heartbeat_period_ms / 1000);
  const txn::BinlogIdentity identity = IdentityOfReplica(context_.server.instance());
  replication::SourceDescription source =
      connection_.Open(settings_, identity.server_id, identity.server_uuid.ToString(),
                       static_cast<unsigned>(std::min<uint64_t>(timeout_s, INT32_MAX / 1000)));
  const int64_t now_s = context_.server.clock().WallMicros() / 1'000'000;
  context_.status.Update([&](ReplicaStatus& status) {
    status.source_server_id = source.server_id;
    status.source_uuid = source.uuid;
    status.clock_difference_s = now_s - source.time_s;
  });
  return source;
}

void Receiver::RequestEvents(const replication::SourceDescription& source) {
  const GtidState gtids = GtidState::Read(*context_.server.instance().transactions());
  if (gtids.binlog_enabled && source.server_id == context_.Variable("server_id")) {
    throw MakeError(ErrorCode::kReplicaFatalError,
                    "the source and the replica have equal server IDs; change that of the source");
  }
  TransactionQueue::Summary queued = context_.queue.Summarize();
  if (settings_.auto_position == 0) return connection_.RequestEvents(queued.received);
  if (source.dialect.is_mariadb) {
    throw MakeError(ErrorCode::kReplicaFatalError,
                    "SOURCE_AUTO_POSITION needs MySQL's GTIDs; for MariaDB, set it to 0 and give "
                    "SOURCE_LOG_FILE and SOURCE_LOG_POS");
  }
  queued.received_gtids.Add(gtids.executed);
  connection_.RequestEvents(queued.received_gtids);
}

void Receiver::Receive(const replication::SourceDescription& source) {
  RequestEvents(source);
  binlog::TransactionDecoder decoder({.start = context_.queue.Summarize().received,
                                      .checksums = source.checksums,
                                      .max_transaction_bytes = context_.MaxTransactionBytes()});
  std::string_view event = connection_.ReadEvent();
  log::Info("replication receiver: connected to {}:{}", settings_.host, settings_.port);
  context_.status.Update([](ReplicaStatus& status) {
    status.connected = true;
    status.receiver = {.running = true, .state = "Waiting for source to send event"};
  });
  for (uint64_t bytes = 0; !stop_.raised(); event = connection_.ReadEvent()) {
    failed_attempts_ = 0;
    bytes += event.size();
    std::unique_ptr<binlog::SourceTransaction> transaction = Decode(decoder, event);
    if (transaction == nullptr) continue;
    transaction->dialect = source.dialect;
    context_.status.Update(
        [&](ReplicaStatus& status) { status.received_bytes += std::exchange(bytes, 0); });
    context_.queue.Push(std::move(transaction), stop_);
  }
}

std::unique_ptr<binlog::SourceTransaction> Receiver::Decode(binlog::TransactionDecoder& decoder,
                                                            std::string_view event) {
  try {
    return decoder.Add(event);
  } catch (const SqlError& error) {
    // Any error is thrown again with the position of the event.
    throw SqlError(error.code(), error.sqlstate(),
                   fmt::format("{}; the event is in source log {} at position {}", error.message(),
                               decoder.position().file, decoder.position().offset));
  }
}

void Receiver::ReportConnectionError(std::string_view activity, const SqlError& error) {
  const binlog::SourcePosition received = context_.queue.Summarize().received;
  const SqlError shown = error.number() == kSourceFatalReadError
                             ? MakeError(ErrorCode::kServerSourceFatalErrorReadingBinlog,
                                         error.number(), error.message())
                             : error;
  const std::string position = received.file.empty() ? ""
                                                     : fmt::format(" after log '{}', position {}",
                                                                   received.file, received.offset);
  context_.ReportError(&ReplicaStatus::receiver, shown.number(),
                       fmt::format("{} (while {} source '{}@{}:{}'{})", shown.message(), activity,
                                   settings_.user, settings_.host, settings_.port, position));
}

}  // namespace sixfold::server
