#include "core/engine/binlog/decode/transaction_decoder.h"

#include <algorithm>
#include <utility>

#include "core/engine/binlog/decode/compressed_events.h"
#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/binlog/decode/gtid_event.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::binlog {
namespace {

using SourceKind = SourceTransaction::Kind;

EventHeader RequireEventHeader(std::string_view event) {
  const auto header = EventHeader::Parse(event);
  if (!header || header->event_bytes < kEventHeaderBytes || header->event_bytes > event.size())
    ThrowCorruptEvent("the size of an event is wrong");
  return *header;
}

/// Appends an event without a checksum.
void AppendEmbeddedEvent(EventHeader header, std::string_view body, std::string* out) {
  header.event_bytes = static_cast<uint32_t>(kEventHeaderBytes + body.size());
  out->resize(out->size() + kEventHeaderBytes);
  header.Store(out->data() + out->size() - kEventHeaderBytes);
  out->append(body);
}

/// Returns true for the events that carry nothing that a replica needs.
bool IsInformationalEvent(EventType type) {
  constexpr EventType kTypes[] = {EventType::kStop,
                                  EventType::kIgnorable,
                                  EventType::kRowsQuery,
                                  EventType::kPreviousGtids,
                                  EventType::kTransactionContext,
                                  EventType::kViewChange,
                                  EventType::kMariaGtidList,
                                  EventType::kMariaBinlogCheckpoint,
                                  EventType::kMariaAnnotateRows,
                                  EventType::kMariaStartEncryption,
                                  EventType::kFormatDescription};
  return std::ranges::contains(kTypes, type);
}

[[noreturn]] void ThrowUnknownEventType(EventType type) {
  if (type == EventType::kBeginLoadQuery || type == EventType::kExecuteLoadQuery) {
    ThrowUnsupportedEvent(
        "LOAD DATA in statement format is not supported; set binlog_format to ROW on the source");
  }
  ThrowUnsupportedEvent(fmt::format("events of type {} are not supported", static_cast<int>(type)));
}

}  // namespace

TransactionDecoder::TransactionDecoder(Options options)
    : max_transaction_bytes_(options.max_transaction_bytes),
      checksums_(options.checksums),
      position_(std::move(options.start)) {}

std::unique_ptr<SourceTransaction> TransactionDecoder::Add(std::string_view event) {
  const EventHeader header = RequireEventHeader(event);
  if (header.event_bytes != event.size()) ThrowCorruptEvent("the size of an event is wrong");
  if (header.type == EventType::kFormatDescription) ReadFormatDescription(event);
  const std::string_view body = CheckedBody(header, event);
  event_end_ = EndOffset(header);
  const SourcePosition before = open_ == nullptr ? position_ : SourcePosition();
  if (AddControlEvent(header, body)) {
    if (open_ != nullptr || position_ == before) return nullptr;
    open_ = std::make_unique<SourceTransaction>();
    open_->kind = SourceKind::kPosition;
    return TakeTransaction();
  }
  if (open_ == nullptr) open_ = std::make_unique<SourceTransaction>();
  const bool is_payload = header.type == EventType::kTransactionPayload;
  const bool complete =
      is_payload ? AddEmbeddedEvents(UncompressPayload(body, RemainingBytes(), &open_->arena))
                 : AddTransactionEvent(header, open_->arena.Copy(body));
  position_.offset = event_end_;
  return complete ? TakeTransaction() : nullptr;
}

std::unique_ptr<SourceTransaction> TransactionDecoder::DecodePrepared(
    std::string_view events, size_t max_transaction_bytes) {
  TransactionDecoder decoder({.max_transaction_bytes = max_transaction_bytes});
  EventReader in(events);
  decoder.from_mariadb_ = in.Byte() != 0;
  decoder.open_ = std::make_unique<SourceTransaction>();
  decoder.began_ = true;
  if (!decoder.AddEmbeddedEvents(decoder.open_->arena.Copy(in.rest())))
    ThrowCorruptEvent("a prepared XA transaction is incomplete");
  return decoder.TakeTransaction();
}

// ---- framing and positions ----

void TransactionDecoder::ReadFormatDescription(std::string_view event) {
  constexpr size_t kServerVersionBytes = 50;
  EventReader in(event.substr(kEventHeaderBytes));
  const uint16_t format_version = in.Fixed<uint16_t>();
  from_mariadb_ = in.Bytes(kServerVersionBytes).contains("MariaDB");
  in.Bytes(4);  // The time at which the file was created.
  if (format_version != 4 || in.Byte() != kEventHeaderBytes)
    ThrowUnsupportedEvent("the binary log is not in format version 4");
  in.Bytes(1 + kChecksumBytes);  // The event ends with the checksum algorithm and a checksum.
  const char algorithm = event[event.size() - kChecksumBytes - 1];
  if (algorithm != 0 && algorithm != 1) ThrowUnsupportedEvent("the checksum algorithm is unknown");
  checksums_ = algorithm == 1;
}

std::string_view TransactionDecoder::CheckedBody(const EventHeader& header,
                                                 std::string_view event) {
  if (!checksums_) return event.substr(kEventHeaderBytes);
  if (event.size() < kEventHeaderBytes + kChecksumBytes || !HasValidChecksum(event))
    throw MakeError(ErrorCode::kNetworkReadEventChecksumFailure);
  return event.substr(kEventHeaderBytes, event.size() - kEventHeaderBytes - kChecksumBytes);
}

uint64_t TransactionDecoder::EndOffset(const EventHeader& header) const {
  if (header.end_position == 0) return position_.offset;  // The event is not from this place.
  // A file can exceed 4 GiB only through one large transaction.
  if (open_ == nullptr && position_.offset <= UINT32_MAX)
    return std::max<uint64_t>(position_.offset, header.end_position);
  return position_.offset + (header.end_position - static_cast<uint32_t>(position_.offset));
}

bool TransactionDecoder::AddControlEvent(const EventHeader& header, std::string_view body) {
  if (header.type == EventType::kRotate) {
    if (open_ != nullptr) ThrowCorruptEvent("a file of the binary log ends inside a transaction");
    EventReader in(body);
    position_.offset = in.Fixed<uint64_t>();
    position_.file = in.rest();
    return true;
  }
  // A heartbeat reports the position after transactions that the source did not need to send.
  const bool is_heartbeat =
      header.type == EventType::kHeartbeat || header.type == EventType::kHeartbeatV2;
  if (is_heartbeat && (open_ != nullptr || body != position_.file)) return true;
  if (!is_heartbeat && !IsInformationalEvent(header.type)) {
    const bool is_known = !EventTypeName(header.type).starts_with("Unknown");
    if (is_known || (header.flags & kEventIgnorable) == 0) return false;
  }
  position_.offset = event_end_;
  return true;
}

// ---- the events of a transaction ----

bool TransactionDecoder::AddTransactionEvent(const EventHeader& header, std::string_view body) {
  if (open_->events++ == 0) open_->origin.server_id = header.server_id;
  open_->timestamp = header.timestamp;
  if (RemainingBytes() == 0)
    ThrowUnsupportedEvent("a transaction is too large for the memory of this instance");
  if (is_xa_) AppendEmbeddedEvent(header, body, &open_->prepared_events);
  if (IsRowsEvent(header.type)) return AddRows(header, body);
  switch (header.type) {
    case EventType::kGtid:
    case EventType::kTaggedGtid:
    case EventType::kAnonymousGtid:
    case EventType::kMariaGtid:
      return AddGtid(header, body);
    case EventType::kQuery:
    case EventType::kMariaQueryCompressed:
      return AddQuery(header, body);
    case EventType::kIntvar:
    case EventType::kRand:
    case EventType::kUserVar:
      DecodeStatementInput(header.type, body, &open_->arena, &inputs_);
      return false;
    case EventType::kTableMap:
      tables_.push_back(open_->arena.New<SourceTable>(DecodeTableMap(body)));
      open_->image_bytes += tables_.back()->columns.size() * sizeof(SourceColumn);
      return false;
    case EventType::kXid:
      return true;
    case EventType::kXaPrepare:
      return AddXaPrepare(body);
    case EventType::kIncident:
      open_->kind = SourceKind::kIncident;
      open_->incident_message = body.substr(std::min<size_t>(body.size(), 3));
      return true;
    default:
      ThrowUnknownEventType(header.type);
  }
}

bool TransactionDecoder::AddGtid(const EventHeader& header, std::string_view body) {
  constexpr uint8_t kMariaStandalone = 1, kMariaPreparedXa = 64;
  if (open_->events != 1) ThrowCorruptEvent("a transaction begins before the previous one ends");
  if (header.type != EventType::kMariaGtid) {
    open_->origin = DecodeGtidEvent(header, body);
    return false;
  }
  EventReader in(body);
  in.Bytes(12);  // The sequence number and the domain.
  const uint8_t flags = in.Byte();
  began_ = (flags & kMariaStandalone) == 0;
  is_xa_ = (flags & kMariaPreparedXa) != 0;
  return false;
}

bool TransactionDecoder::AddQuery(const EventHeader& header, std::string_view body) {
  QueryEvent query = DecodeQueryEvent(header, body, from_mariadb_, RemainingBytes(), &open_->arena);
  const std::string_view text = query.text;
  sql_mode_ = query.sql_mode;
  if (!query.time_zone.empty()) time_zone_ = query.time_zone;
  if (text == "BEGIN" || text.starts_with("XA START ")) {
    began_ = true;
    is_xa_ = text != "BEGIN";
    return false;
  }
  if (text.starts_with("XA END ")) return false;
  if (text == "COMMIT") return true;
  if (text.starts_with("XA COMMIT ")) open_->kind = SourceKind::kXaCommit;
  if (text.starts_with("XA ROLLBACK ")) open_->kind = SourceKind::kXaRollback;
  if (text == "ROLLBACK" && open_->changes.empty()) return true;
  const bool ends = !began_ || text == "ROLLBACK" || open_->kind != SourceKind::kCommit;
  query.inputs = std::exchange(inputs_, {});
  open_->has_statements = true;
  open_->thread_id = query.thread_id;
  open_->changes.push_back({open_->arena.New<QueryEvent>(std::move(query))});
  return ends;
}

bool TransactionDecoder::AddRows(const EventHeader& header, std::string_view body) {
  auto rows = DecodeRowsEvent(header.type, body, tables_, RemainingBytes(), &open_->arena);
  if (!rows) return false;
  rows->sql_mode = sql_mode_;
  rows->time_zone = time_zone_;
  open_->image_bytes += (rows->before.capacity() + rows->after.capacity()) * sizeof(types::Value);
  open_->changes.push_back({std::move(*rows)});
  return false;
}

bool TransactionDecoder::AddXaPrepare(std::string_view body) {
  constexpr size_t kMaxXidPartBytes = 64;
  EventReader in(body);
  if (const bool one_phase = in.Byte() != 0; one_phase) return true;
  in.Bytes(4);  // The format ID.
  const uint32_t gtrid_bytes = in.Fixed<uint32_t>(), bqual_bytes = in.Fixed<uint32_t>();
  if (std::max(gtrid_bytes, bqual_bytes) > kMaxXidPartBytes)
    ThrowCorruptEvent("an XID is too long");
  open_->kind = SourceKind::kXaPrepare;
  open_->gtrid = in.Bytes(gtrid_bytes);
  open_->bqual = in.Bytes(bqual_bytes);
  open_->prepared_events.insert(0, 1, from_mariadb_ ? '\1' : '\0');
  return true;
}

bool TransactionDecoder::AddEmbeddedEvents(std::string_view events) {
  bool complete = false;
  while (!events.empty()) {
    if (complete) ThrowCorruptEvent("events follow the end of a compressed transaction");
    const EventHeader header = RequireEventHeader(events);
    const std::string_view body =
        events.substr(kEventHeaderBytes, header.event_bytes - kEventHeaderBytes);
    if (!IsInformationalEvent(header.type)) complete = AddTransactionEvent(header, body);
    events.remove_prefix(header.event_bytes);
  }
  return complete;
}

std::unique_ptr<SourceTransaction> TransactionDecoder::TakeTransaction() {
  open_->end = position_;
  began_ = is_xa_ = false;
  tables_.clear();
  inputs_ = {};
  sql_mode_ = 0;
  time_zone_ = {};
  return std::move(open_);
}

size_t TransactionDecoder::RemainingBytes() const {
  return max_transaction_bytes_ - std::min(open_->bytes(), max_transaction_bytes_);
}

}  // namespace sixfold::binlog
