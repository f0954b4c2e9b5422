#include "storage/copy/transfer/range_history.h"

#include <lmdb.h>

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/copy/group/history_lookup.h"
#include "storage/copy/group/logged_window_floor.h"
#include "storage/copy/group/stored_key_cursor.h"
#include "storage/lmdb/map_guard.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

/// Collects the row versions of one group that are visible in the window. It omits the live rows of
/// the table `rows`.
class HistoryCollector {
 public:
  HistoryCollector(const GroupSnapshot& group, Lsn logged_floor, const HistoryLimits& limits)
      : txn_(group.txn->get()),
        tables_(group.tables),
        limits_(limits),
        logged_floor_(logged_floor) {}
  HistoryCollector(const HistoryCollector&) = delete;
  ~HistoryCollector() {
    if (history_ != nullptr) mdb_cursor_close(history_);
  }

  StatusOr<ExportedHistory> Collect(const KeySpan& keys) {
    RETURN_IF_ERROR(Open());
    StoredKeyCursor cursor(txn_, tables_);
    RETURN_IF_ERROR(cursor.SeekForward(std::max<std::string_view>(keys.begin, kLocalKeysEnd)));
    while (cursor.valid() && keys.Contains(cursor.key())) {
      if (versions_.size() > limits_.bytes) return Finish(cursor.key());
      RETURN_IF_ERROR(AddStoredKey(cursor));
      RETURN_IF_ERROR(cursor.Advance());
    }
    return Finish(keys.end);
  }

 private:
  Status Open() {
    ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(txn_, tables_));
    ASSIGN_OR_RETURN(const Lsn own_floor, ReadWindowFloor(txn_, tables_, state));
    floor_ = std::max(logged_floor_, own_floor);
    ASSIGN_OR_RETURN(const auto dead, ReadDeadPrefixes(txn_, tables_));
    for (const DroppedPrefix& dropped : dead)
      (RemovableFrom(dropped) > floor_ ? dead_in_window_ : dead_before_).push_back(dropped);
    const int code = GuardedCursorOpen(txn_, tables_.history, &history_);
    return code == MDB_SUCCESS ? OkStatus() : LmdbStatus(code, "open history");
  }

  Status AddStoredKey(const StoredKeyCursor& cursor) {
    const bool replaced = cursor.runs() != nullptr;
    if (replaced) AddVersionsOfRuns(*cursor.runs());
    RETURN_IF_ERROR(
        cursor.VisitRowValues([&](std::string_view key, std::string_view bytes) -> Status {
          const std::string_view plain = key.substr(0, kMaxPlainKeyBytes);
          if (IsDeadRow(dead_before_, plain, bytes)) return OkStatus();
          ASSIGN_OR_RETURN(const StoredVersion newest, DecodeRowValue(key, bytes));
          if (replaced || newest.tombstone || IsDeadRow(dead_in_window_, plain, bytes))
            Add(key, newest);
          return AddOlderVersions(key, newest);
        }));
    if (!cursor.has_retained_tombstones()) return OkStatus();
    ASSIGN_OR_RETURN(const auto retained,
                     RetainedTombstones(txn_, tables_).At(cursor.key(), floor_));
    for (const auto& [key, tombstone] : retained) {
      Add(key, tombstone);
      RETURN_IF_ERROR(AddOlderVersions(key, tombstone));
    }
    return OkStatus();
  }

  void AddVersionsOfRuns(const RunCursor& runs) {
    std::vector<CheckpointVersion> versions;
    runs.GetVersions(&versions);
    for (const auto& [lsn, kind, value] : versions) {
      if (IsDeadVersion(dead_before_, runs.key(), lsn)) continue;
      Add(runs.key(), {.value = value, .lsn = lsn, .tombstone = kind == MutationKind::kDelete});
    }
  }

  /// Follows the chain of versions back to the one that is visible at the floor.
  Status AddOlderVersions(std::string_view key, StoredVersion version) {
    while (version.lsn > floor_ && version.previous != Lsn(0)) {
      const Lsn checkpoint = version.previous;
      ASSIGN_OR_RETURN(const auto retained, ReadRetainedVersions(history_, key, checkpoint));
      for (const StoredVersion& older : retained) {
        // Readers expect that a window which has lost history begins at a checkpoint.
        if (versions_.size() > limits_.bytes_max) floor_ = std::max(floor_, checkpoint);
        if (version.lsn <= floor_) break;
        version = older;
        Add(key, version);
      }
    }
    return OkStatus();
  }

  void Add(std::string_view key, const StoredVersion& version) {
    PutLengthPrefixed(&versions_, key);
    PutLengthPrefixed(&versions_, version.value);
    PutFixed(&versions_, version.lsn.value());
    PutFixed<uint8_t>(&versions_, version.tombstone);
  }

  ExportedHistory Finish(std::string_view end) const {
    ExportedHistory history{std::string(end), floor_, floor_ > logged_floor_};
    std::string& out = history.encoded;
    PutFixed(&out, floor_.value());
    PutFixed<uint8_t>(&out, history.shortened);
    PutVarint(&out, dead_in_window_.size());
    for (const DroppedPrefix& dropped : dead_in_window_) {
      PutLengthPrefixed(&out, dropped.prefix);
      PutFixed(&out, dropped.lsn.value());
    }
    out += versions_;
    PutFixed(&out, Checksum64(out));
    return history;
  }

  MDB_txn* const txn_;
  const GroupTables tables_;
  const HistoryLimits limits_;
  const Lsn logged_floor_;
  Lsn floor_;
  std::vector<DroppedPrefix> dead_before_;
  std::vector<DroppedPrefix> dead_in_window_;
  MDB_cursor* history_ = nullptr;
  std::string versions_;
};

}  // namespace

StatusOr<ExportedHistory> ExportHistory(const BaseExport& base, const KeySpan& keys,
                                        const HistoryLimits& limits) {
  const GroupMap& map = base.map();
  if (!map.held().keys().Covers(keys) || !map.held().keys().Contains(kWindowFloorKey))
    return NotHeld(keys, base.lsn());
  ASSIGN_OR_RETURN(const auto window_group, base.Group(map.IndexOf(kWindowFloorKey)));
  const Lsn logged_floor = ReadLoggedWindowFloor(window_group->txn->get(), window_group->tables);
  if (logged_floor == kMaxLsn) return ExportedHistory{keys.end, base.lsn()};
  const size_t index = map.IndexOf(keys.begin);
  ASSIGN_OR_RETURN(const auto group, base.Group(index));
  return HistoryCollector(*group, logged_floor, limits)
      .Collect(keys.Intersect({"", map.group(index).end}));
}

StatusOr<RangeHistory> DecodeRangeHistory(std::string_view encoded) {
  RangeHistory history;
  if (encoded.empty()) return history;
  const std::string_view body = encoded.substr(0, encoded.size() - sizeof(uint64_t));
  if (encoded.size() < sizeof(uint64_t) ||
      LoadFixed<uint64_t>(body.data() + body.size()) != Checksum64(body))
    return Corrupt("checksum mismatch in the history of a key range");
  ByteReader reader(body);
  history.window.floor = Lsn(reader.Fixed<uint64_t>());
  history.shortened = reader.Fixed<uint8_t>() != 0;
  for (uint64_t left = reader.Varint(); left > 0 && reader.ok(); --left)
    history.window.dead.push_back(
        {std::string(reader.LengthPrefixed()), Lsn(reader.Fixed<uint64_t>())});
  while (reader.ok() && !reader.empty()) {
    history.versions.push_back({reader.LengthPrefixed(), reader.LengthPrefixed(),
                                Lsn(reader.Fixed<uint64_t>()), reader.Fixed<uint8_t>() != 0});
    if (history.versions.back().key.size() > kMaxUserKeyBytes) RejectInput(reader);
  }
  if (!reader.ok()) return Corrupt("the history of a key range is malformed");
  return history;
}

}  // namespace sixfold::storage
