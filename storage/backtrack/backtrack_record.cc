#include "storage/backtrack/backtrack_record.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

constexpr uint8_t kBacktrackRowVersion = 1;

void PutBacktrackRecord(const BacktrackRecord& record, std::string* out) {
  PutLengthPrefixed(out, record.id);
  PutFixed(out, record.target_us);
  PutFixed(out, record.target.value());
  PutFixed(out, record.origin.value());
  PutFixed(out, record.started_us);
  PutFixed(out, record.finished_us);
  PutFixed(out, record.keys);
  PutFixed<uint8_t>(out, record.canceled);
  PutLengthPrefixed(out, record.next_key);
}

BacktrackRecord TakeBacktrackRecord(ByteReader& in) {
  BacktrackRecord record;
  record.id = in.LengthPrefixed();
  record.target_us = in.Fixed<int64_t>();
  record.target = Lsn(in.Fixed<uint64_t>());
  record.origin = Lsn(in.Fixed<uint64_t>());
  record.started_us = in.Fixed<int64_t>();
  record.finished_us = in.Fixed<int64_t>();
  record.keys = in.Fixed<uint64_t>();
  record.canceled = in.Fixed<uint8_t>() != 0;
  record.next_key = in.LengthPrefixed();
  return record;
}

Status UndecodableBacktrackRow(std::string_view name, const RowView& row) {
  return Corrupt("the backtrack {} of LSN {} is corrupt or was written by a newer version", name,
                 row.lsn);
}

}  // namespace

void BacktrackHistory::Add(BacktrackRecord record) {
  ++count;
  records.push_back(std::move(record));
  if (records.size() > kMaxRecords) records.erase(records.begin());
}

const BacktrackRecord* BacktrackHistory::Find(std::string_view id) const {
  const auto found = std::ranges::find(records, id, &BacktrackRecord::id);
  return found == records.end() ? nullptr : &*found;
}

std::string EncodeBacktrackMarker(const BacktrackRecord& record) {
  std::string out(1, kBacktrackRowVersion);
  PutBacktrackRecord(record, &out);
  return out;
}

std::string EncodeBacktrackHistory(const BacktrackHistory& history) {
  std::string out(1, kBacktrackRowVersion);
  PutFixed(&out, history.count);
  for (const BacktrackRecord& record : history.records) PutBacktrackRecord(record, &out);
  return out;
}

StatusOr<std::optional<BacktrackRecord>> ReadBacktrackMarker(ReadView& view) {
  RowView row;
  ASSIGN_OR_RETURN(const bool found, view.Get(kBacktrackMarkerKey, &row));
  std::optional<BacktrackRecord> marker;
  if (found) {
    ByteReader in(row.value);
    const uint8_t version = in.Fixed<uint8_t>();
    marker = TakeBacktrackRecord(in);
    if (version != kBacktrackRowVersion || !in.ok() || !in.empty())
      return UndecodableBacktrackRow("marker", row);
    // The first version of the marker cannot contain its own LSN.
    if (marker->origin == Lsn()) marker->origin = row.lsn;
  }
  RETURN_IF_ERROR(view.Verify());
  return marker;
}

StatusOr<BacktrackHistory> ReadBacktrackHistory(ReadView& view) {
  RowView row;
  ASSIGN_OR_RETURN(const bool found, view.Get(kBacktrackHistoryKey, &row));
  BacktrackHistory history;
  if (found) {
    ByteReader in(row.value);
    const uint8_t version = in.Fixed<uint8_t>();
    history.count = in.Fixed<uint64_t>();
    while (!in.empty()) history.records.push_back(TakeBacktrackRecord(in));
    if (version != kBacktrackRowVersion || !in.ok()) return UndecodableBacktrackRow("history", row);
  }
  RETURN_IF_ERROR(view.Verify());
  return history;
}

}  // namespace sixfold::storage
