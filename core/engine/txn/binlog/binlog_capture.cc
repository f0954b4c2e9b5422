#include "core/engine/txn/binlog/binlog_capture.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/txn/binlog/binlog_rows.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

using binlog::EventType;

/// The size at which a rows event takes no more rows. It is MySQL's binlog_row_event_max_size.
constexpr size_t kRowsEventBytes = 8 * 1024;
/// The events of a larger commit are stored in chunks, so that the writer's thread need not copy
/// them.
constexpr size_t kMaxInlineEventsBytes = 32 * 1024;
/// Positions have 32 bits, and a commit may start near the end of a file of 1 GiB.
constexpr uint64_t kMaxCapturedBytes = uint64_t{2} << 30;
/// The events of most transactions fit into this size.
constexpr size_t kInitialCaptureBytes = 2 * 1024;

EventType RowsEventType(const LoggedRowChange& change) {
  if (change.old_row.empty()) return EventType::kWriteRows;
  return change.new_row.empty() ? EventType::kDeleteRows : EventType::kUpdateRows;
}

}  // namespace

BinlogCapture::BinlogCapture(ConnectionId connection, uint64_t limit_bytes)
    : connection_id_(static_cast<uint32_t>(connection.value())),
      limit_bytes_(std::min(limit_bytes, kMaxCapturedBytes)) {}

size_t BinlogCapture::BeginEvent(const binlog::EventHeader& header) {
  const size_t begin = events_.size();
  events_.resize(begin + binlog::kEventHeaderBytes);
  header.Store(events_.data() + begin);
  open_ = {};
  return begin;
}

void BinlogCapture::EndEvent(size_t begin) {
  events_.append(binlog::kChecksumBytes, '\0');
  if (events_.size() > limit_bytes_) throw MakeError(ErrorCode::kTransCacheFull);
  binlog::EventHeader header = *binlog::EventHeader::Parse(std::string_view(events_).substr(begin));
  header.event_bytes = static_cast<uint32_t>(events_.size() - begin);
  header.Store(events_.data() + begin);
}

void BinlogCapture::StartTransaction(const binlog::Origin& origin,
                                     const binlog::RowSettings& settings) {
  if (events_.empty()) events_.reserve(kInitialCaptureBytes);
  parts_.push_back({events_.size(), /*is_statement=*/false, origin});
  AddSettingsEvent("BEGIN", settings);
}

void BinlogCapture::UseSettings(const binlog::RowSettings& settings) {
  const bool in_effect =
      settings_ && (settings.time_zone.empty() ? settings_->sql_mode == settings.sql_mode
                                               : *settings_ == settings);
  if (!in_effect) AddSettingsEvent("SAVEPOINT `session_settings`", settings);
}

void BinlogCapture::AddSettingsEvent(std::string_view text, const binlog::RowSettings& settings) {
  const size_t begin = BeginEvent({.type = EventType::kQuery, .flags = binlog::kEventSuppressUse});
  binlog::AppendRowSettingsBody(connection_id_, text, settings, &events_);
  EndEvent(begin);
  settings_ = settings;
}

void BinlogCapture::BeginRowsEvent(const LoggedRowChange& change, EventType type) {
  const size_t map = BeginEvent({.type = EventType::kTableMap});
  binlog::AppendTableMapBody(change.table, change.metadata, &events_);
  EndEvent(map);
  const size_t begin = BeginEvent({.type = type});
  const uint16_t checks = change.foreign_key_checks ? 0 : binlog::kRowsNoForeignKeyChecks;
  binlog::AppendRowsPrefix(change.table, type, binlog::kRowsEndOfStatement | checks, &events_);
  open_ = {begin, change.table.version, type, change.foreign_key_checks};
}

void BinlogCapture::AddRowChange(const LoggedRowChange& change) {
  CHECK(in_transaction());
  const EventType type = RowsEventType(change);
  if (open_.type == type && open_.table_version == change.table.version &&
      open_.foreign_key_checks == change.foreign_key_checks &&
      events_.size() - open_.begin < kRowsEventBytes) {
    events_.resize(events_.size() - binlog::kChecksumBytes);
  } else {
    BeginRowsEvent(change, type);
  }
  if (!change.old_row.empty()) binlog::AppendRowImage(change.table, change.old_row, &events_);
  if (!change.new_row.empty()) binlog::AppendRowImage(change.table, change.new_row, &events_);
  EndEvent(open_.begin);
}

void BinlogCapture::AddStatement(const binlog::LoggedQuery& query, const binlog::Origin& origin) {
  const uint16_t flags = query.uses_schema ? 0 : binlog::kEventSuppressUse;
  const size_t begin = BeginEvent({.timestamp = static_cast<uint32_t>(query.time_us / 1'000'000),
                                   .type = EventType::kQuery,
                                   .flags = flags});
  binlog::AppendQueryBody(query, &events_);
  EndEvent(begin);
  const auto rows = std::ranges::find(parts_, false, &Part::is_statement);
  const size_t target = rows == parts_.end() ? begin : rows->begin;
  std::rotate(events_.begin() + target, events_.begin() + begin, events_.end());
  for (auto moved = rows; moved != parts_.end(); ++moved) moved->begin += events_.size() - begin;
  for (Part& other : parts_) {
    if (other.origin.gtid == origin.gtid) other.origin.gtid.reset();  // A GTID is logged once.
  }
  parts_.insert(rows, {target, /*is_statement=*/true, origin});
}

size_t BinlogCapture::Mark() {
  open_ = {};
  return events_.size();
}

void BinlogCapture::Undo(size_t mark) {
  open_ = {};
  if (mark < events_.size()) {
    events_.resize(mark);
    settings_.reset();
  }
  while (!parts_.empty() && parts_.back().begin >= mark) parts_.pop_back();
}

std::string BinlogCapture::EncodeParts(uint64_t body_id) const {
  std::string encoded;
  encoded.reserve(parts_.size() * StoredTransaction::kMaxOverheadBytes +
                  (body_id == 0 ? events_.size() : 0));
  for (size_t i = 0; i < parts_.size(); ++i) {
    const Part& part = parts_[i];
    const size_t end = i + 1 < parts_.size() ? parts_[i + 1].begin : events_.size();
    StoredTransaction stored{.header = {.gtid = part.origin.gtid.value_or(binlog::Gtid()),
                                        .is_statement = part.is_statement,
                                        .original_commit_time_us = part.origin.commit_time_us},
                             .server_id = part.origin.server_id,
                             .events_bytes = end - part.begin,
                             .body_id = body_id,
                             .body_offset = part.begin};
    if (body_id == 0)
      stored.events = std::string_view(events_).substr(part.begin, end - part.begin);
    stored.AppendTo(&encoded);
  }
  return encoded;
}

void BinlogCapture::Collect(uint64_t unique_id, storage::CommitRequest* request) {
  CHECK(!empty());
  const uint64_t body_id = events_.size() > kMaxInlineEventsBytes ? unique_id : 0;
  entry_ = EncodeParts(body_id);
  request->trailer_entry = entry_;
  if (body_id == 0) return;
  chunk_keys_.resize((events_.size() + kBinlogChunkBytes - 1) / kBinlogChunkBytes);
  for (size_t i = 0; i < chunk_keys_.size(); ++i) {
    chunk_keys_[i] = BinlogChunkKey(body_id, i);
    const auto chunk = std::string_view(events_).substr(i * kBinlogChunkBytes, kBinlogChunkBytes);
    request->mutations.push_back({storage::MutationKind::kPut, chunk_keys_[i], chunk});
  }
}

void BinlogCapture::Restore(std::string_view saved) {
  CHECK(empty());
  for (ByteReader in(saved); !in.empty();) {
    const StoredTransaction stored = StoredTransaction::Read(&in);
    binlog::Origin origin{{}, stored.server_id, stored.header.original_commit_time_us};
    if (stored.header.gtid.number != 0) origin.gtid = stored.header.gtid;
    parts_.push_back({events_.size(), stored.header.is_statement, origin});
    events_.append(stored.events);
  }
}

}  // namespace sixfold::txn
