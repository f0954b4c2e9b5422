#include "core/server/replication/source/binlog_dump.h"

#include <algorithm>

#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/protocol/output_buffer.h"
#include "core/protocol/reply.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/gtid_state.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using binlog::EventType;
using protocol::OutputBuffer;
using Step = txn::EventCursor::Step;

constexpr size_t kDumpPortionBytes = 128 * 1024;
constexpr size_t kDumpPortionSteps = 4096;
/// While the log stands still, the interval between two checks doubles within these limits.
constexpr uint64_t kShortestDumpPollUs = 2'000, kLongestDumpPollUs = 16'000;
/// A client that comes from the writer can be ahead of a reader, which gets this time to catch up.
constexpr uint64_t kReaderCatchUpMs = 3'000;

constexpr std::string_view kUnknownBinlogFile =
    "Could not find first log file name in binary log index file";

[[noreturn]] void FailDump(std::string_view message) {
  throw SqlError(ErrorCode::kSourceFatalErrorReadingBinlog, "HY000", std::string(message));
}

/// Returns the text of a user variable that clients set under its current or its former name.
std::optional<std::string> DumpVariable(const Session& session, std::string_view name,
                                        std::string_view former_name) {
  const UserVariables::Slot* slot = session.user_variables().Find(name);
  if (slot == nullptr) slot = session.user_variables().Find(former_name);
  if (slot == nullptr || slot->value.is_null()) return std::nullopt;
  Arena arena;
  return std::string(types::ToText(slot->value, slot->type, {.arena = &arena}));
}

uint64_t RequestedHeartbeatMs(const Session& session) {
  const auto text = DumpVariable(session, "source_heartbeat_period", "master_heartbeat_period");
  const double period_ns = text ? std::strtod(text->c_str(), nullptr) : 0;
  return period_ns > 0 ? static_cast<uint64_t>(std::clamp(period_ns / 1e6, 1.0, 1e12)) : 0;
}

/// Returns the last file that a client which has `executed` can start with. `purged` are the
/// transactions of the cluster that are in no file.
txn::BinlogFile FirstFileNeededBy(txn::BinlogStore& store, const binlog::GtidSet& executed,
                                  binlog::GtidSet purged) {
  purged.Subtract(executed);
  for (auto file = store.LastFile(); file && purged.empty();
       file = store.FileBefore(file->number)) {
    if (executed.Contains(file->previous_gtids)) return *file;
  }
  FailDump(fmt::format(
      "Cannot replicate because the source purged required binary logs. Replicate the missing "
      "transactions from elsewhere, or provision a new replica from backup. Consider increasing "
      "the source's binary log expiration period. The missing transactions are '{}'",
      purged.ToString()));
}

/// Returns the file called `name`, or the first file if `name` is empty.
txn::BinlogFile RequestedFile(txn::BinlogStore& store, std::string_view name) {
  const uint64_t number = txn::ParseBinlogFileName(name).value_or(0);
  const std::optional<txn::BinlogFile> file = store.FileFrom(number);
  if (!file || (!name.empty() && file->number != number)) FailDump(kUnknownBinlogFile);
  return *file;
}

/// Returns true if the client has transactions that the cluster logged under an earlier identity
/// and no longer has, as after a restore. Identities whose files were purged are not known.
bool HasUndoneTransactions(txn::BinlogStore& store, const binlog::GtidSet& executed,
                           const txn::BinlogHead& head) {
  for (auto file = store.LastFile(); file; file = store.FileBefore(file->number)) {
    const Uuid& uuid = file->identity.server_uuid;
    if (executed.LastNumber(uuid) > head.gtids.LastNumber(uuid)) return true;
  }
  return false;
}

/// Returns the error message for a request that starts after the end of the log, or else nothing.
std::string_view WhyClientIsAhead(txn::BinlogStore& store, const DumpRequest& request,
                                  const txn::BinlogHead& head) {
  const Uuid& own = head.file.identity.server_uuid;
  if (request.executed && request.executed->LastNumber(own) > head.gtids.LastNumber(own))
    return "Replica has more GTIDs than the source has, using the source's SERVER_UUID.";
  if (request.executed && HasUndoneTransactions(store, *request.executed, head))
    return "Replica has transactions that the source has lost in a restore, a clone or a failover. "
           "Copy the data again.";
  const uint64_t file = txn::ParseBinlogFileName(request.file).value_or(0);
  if (file > head.file.number) return kUnknownBinlogFile;
  if (file == head.file.number && request.position > head.end.end_position)
    return "Client requested source to start replication from position > file size";
  return "";
}

txn::BinlogFile RequireBinlogFile(txn::BinlogStore& store, uint64_t number) {
  if (const auto file = store.FileFrom(number); file && file->number == number) return *file;
  FailDump(fmt::format("The binary log file '{}' was purged while it was being sent",
                       txn::BinlogFileName(number)));
}

}  // namespace

BinlogDump::BinlogDump(Session& session, DumpRequest request,
                       const ReplicaRegistration& registration)
    : session_(session),
      source_(session.server().binlog()),
      request_(std::move(request)),
      heartbeat_ms_(RequestedHeartbeatMs(session)),
      started_ms_(session.clock().MonotonicMillis()) {
  source_.AddClient(
      session.connection_id(),
      {registration, DumpVariable(session, "replica_uuid", "slave_uuid").value_or("")});
  session.activity().SetCommand(request_.executed ? "Binlog Dump GTID" : "Binlog Dump", "", false);
}

BinlogDump::~BinlogDump() { source_.RemoveClient(session_.connection_id()); }

std::optional<uint64_t> BinlogDump::Continue(OutputBuffer* out) {
  const size_t start = out->position();
  const uint8_t sequence = out->sequence();
  const auto fail = [&](const SqlError& error) {
    out->Truncate(start, sequence);  // The events may come from a page that could not be read.
    protocol::WriteError(out, error.number(), error.sqlstate(), error.message());
    return std::nullopt;
  };
  Progress progress;
  try {
    progress = ReadPortion(out);
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    return fail(error);
  } catch (const std::bad_alloc&) {
    return fail(session_.limits().OutOfMemoryError());
  }
  source_.CountSentBytes(out->position() - start);
  if (progress == Progress::kMore) return 0;
  if (progress == Progress::kAtEnd && !request_.follows) {
    protocol::WriteResultEnd(out, session_.settings().capabilities(), {});
    return std::nullopt;
  }
  poll_us_ = out->position() > start ? 0 : 2 * poll_us_;
  return poll_us_ = std::clamp(poll_us_, kShortestDumpPollUs, kLongestDumpPollUs);
}

BinlogDump::Progress BinlogDump::ReadPortion(OutputBuffer* out) {
  if (session_.activity().killed() != KillKind::kNone)
    throw MakeError(ErrorCode::kQueryInterrupted);
  const size_t start = out->position();
  Progress progress = Progress::kAtEnd;
  if (!cursor_ || session_.server().instance().Progress().applied != read_to_) {
    txn::BinaryLog& log = source_.log();
    const auto view =
        cursor_ ? log.OpenApplied() : log.OpenLatest(session_.activity().killed_flag());
    if (!cursor_ && !Start(*view, out)) return Progress::kNotStarted;
    progress = SendEvents(*view, out);
    if (const Status status = view->Verify(); !status.ok()) txn::ThrowStorageError(status);
    read_to_ = progress == Progress::kAtEnd ? view->lsn() : Lsn();
    session_.activity().ExchangeState(
        progress == Progress::kAtEnd
            ? "Source has sent all binlog to replica; waiting for more updates"
            : "Sending binlog event to replica");
  }
  const uint64_t now_ms = session_.clock().MonotonicMillis();
  const bool is_due = heartbeat_ms_ != 0 && now_ms >= last_sent_ms_ + heartbeat_ms_;
  if ((is_due && out->position() == start) || (skipped_ && progress == Progress::kAtEnd))
    SendHeartbeat(cursor_->position(), out);
  if (out->position() > start) last_sent_ms_ = now_ms;
  return progress;
}

bool BinlogDump::Start(storage::ReadView& view, OutputBuffer* out) {
  txn::BinlogStore store(view);
  const std::optional<txn::BinlogHead> head = store.Head();
  if (!head) FailDump("Binary log is not open");
  const auto checksum = DumpVariable(session_, "source_binlog_checksum", "master_binlog_checksum");
  if (!checksum) {
    FailDump(
        "Replica can not handle replication events with the checksum that source is "
        "configured to log; set @source_binlog_checksum = @@global.binlog_checksum first");
  }
  if (const std::string_view reason = WhyClientIsAhead(store, request_, *head); !reason.empty()) {
    if (session_.server().instance().is_writer() ||
        session_.clock().MonotonicMillis() >= started_ms_ + kReaderCatchUpMs)
      FailDump(reason);
    return false;
  }
  if (request_.executed && request_.file.empty()) {
    const GtidState state = GtidState::Read(*session_.server().instance().transactions());
    cursor_.emplace(FirstFileNeededBy(store, *request_.executed, state.purged));
  } else if (!cursor_.emplace(RequestedFile(store, request_.file))
                  .Seek(view, std::max(request_.position, binlog::kFirstEventPosition))) {
    FailDump(
        fmt::format("No event starts at position {} of '{}'", request_.position, request_.file));
  }
  AnnounceFile(!EqualNames(*checksum, "NONE"), out);
  return true;
}

/// The client cannot know of checksums before the first Format_description event, so the first
/// Rotate event has one only if the client has asked for it.
void BinlogDump::AnnounceFile(bool with_checksum, OutputBuffer* out) {
  const txn::BinlogFile& file = cursor_->file();
  binlog::EventHeader header{.type = EventType::kRotate,
                             .server_id = file.identity.server_id,
                             .flags = binlog::kEventArtificial};
  std::string event;
  binlog::AppendEvent(
      header, binlog::RotateBody(txn::BinlogFileName(file.number), cursor_->position()), &event);
  if (!with_checksum) {
    event.resize(event.size() - binlog::kChecksumBytes);
    header.event_bytes = static_cast<uint32_t>(event.size());
    header.Store(event.data());
  }
  Send(event, out);
  if (cursor_->position() == binlog::kFirstEventPosition) return;
  event.clear();
  binlog::AppendEvent({static_cast<uint32_t>(file.created_us / 1'000'000),
                       EventType::kFormatDescription, file.identity.server_id},
                      binlog::FormatDescriptionBody(file.allows_tags), &event);
  Send(event, out);
}

BinlogDump::Progress BinlogDump::SendEvents(storage::ReadView& view, OutputBuffer* out) {
  txn::BinlogStore store(view);
  RequireBinlogFile(store, cursor_->file().number);
  const binlog::GtidSet nothing;
  std::string event;
  for (size_t i = 0; i < kDumpPortionSteps && out->size() < kDumpPortionBytes; ++i) {
    const uint64_t position = cursor_->position();
    switch (cursor_->Next(view, request_.executed ? *request_.executed : nothing, &event)) {
      case Step::kEvent:
        if (skipped_) SendHeartbeat(position, out);
        Send(event, out);
        break;
      case Step::kSkipped:
        skipped_ = true;
        break;
      case Step::kEndOfFile:
        cursor_.emplace(RequireBinlogFile(store, cursor_->file().number + 1));
        AnnounceFile(/*with_checksum=*/true, out);
        break;
      case Step::kEndOfLog:
        return Progress::kAtEnd;
    }
  }
  return Progress::kMore;
}

void BinlogDump::SendHeartbeat(uint64_t position, OutputBuffer* out) {
  std::string event;
  binlog::AppendEvent({.type = EventType::kHeartbeat,
                       .server_id = cursor_->file().identity.server_id,
                       .end_position = static_cast<uint32_t>(position)},
                      txn::BinlogFileName(cursor_->file().number), &event);
  Send(event, out);
  skipped_ = false;
}

void BinlogDump::Send(std::string_view event, OutputBuffer* out) {
  out->BeginPacket();
  out->PutU8(0);
  out->PutBytes(event);
  out->EndPacket();
}

}  // namespace sixfold::server
