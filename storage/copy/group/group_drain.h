// One drain of one protection group: an LMDB write transaction that takes a stretch key by key.
// Destroyed unfinished it leaves no trace.
//
// A row that fails its checksum and is to be replaced is no reason to stop: its new version does
// away with the damage. Snapshots that needed the old one, or what is behind it, are refused.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/format/row_value.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/graves.h"

namespace sixfold::storage {

class GroupDrain {
 public:
  /// How much one drain removes at most; the rest waits for the next.
  static constexpr size_t kTrimEntries = 50'000;
  static constexpr size_t kDeadRows = 50'000;

  ~GroupDrain();
  GroupDrain(const GroupDrain&) = delete;
  GroupDrain& operator=(const GroupDrain&) = delete;

  /// `versions` ascend by LSN. Keys ascend from call to call.
  Status Take(std::string_view user_key, std::vector<StretchVersion>& versions);
  Status AddDead(const DroppedPrefix& dropped);
  /// Trims, stores the state and commits: durable when it returns.
  StatusOr<DrainResult> Finish();

 private:
  friend class BaseGroup;
  enum class Purpose { kDrain, kMend };
  GroupDrain(BaseGroup& group, LmdbWriteTxn txn, Purpose purpose, Lsn to,
             const DrainFloors& floors);
  Status OpenCursors();

  // A bucket of rows being rewritten: suffix -> row value. Written when the drain leaves it.
  struct RowBucket {
    std::string prefix;  // empty: none
    std::map<std::string, std::string, std::less<>> rows;
    std::map<std::string, std::vector<std::string>, std::less<>> history;  // newest first
    std::vector<std::string> tombstones;
    bool changed = false;
  };

  /// What is to be replaced. Its damage, where it fails its checksum.
  StatusOr<bool> ReadOld(std::string_view user_key, StoredVersion* old, Status* damage);
  Status GiveUpHistory(std::string_view user_key, const Status& damage);
  Status WriteRow(std::string_view user_key, const StoredVersion& version);
  Status RemoveRow(std::string_view user_key);
  Status WriteHistory(std::string_view user_key, const std::vector<StoredVersion>& newest_first);
  Status NoteTombstone(std::string_view user_key);
  Status EnterBucket(std::string_view user_key);
  Status FlushBucket();
  bool Seen(Lsn from, Lsn until) const;

  Status TrimHistory();
  Status TrimTombstones();
  Status TrimDead();
  Status RemoveTombstone(std::string_view stored, std::string_view payload);
  Status TendGraves(std::string_view stored, const Grave* fresh);
  Lsn history_floor() const { return std::min(floor_, window_floor_); }

  BaseGroup& group_;
  LmdbWriteTxn txn_;
  Purpose purpose_;
  Lsn to_;
  Lsn floor_;
  Lsn window_floor_;
  DrainFloors floors_;
  MDB_cursor* rows_ = nullptr;
  bool row_found_ = false;    // rows_ stands on the key being taken
  std::string last_row_key_;  // the greatest key in rows: beyond it LMDB appends
  bool rows_empty_ = false;
  RowBucket bucket_;
  DrainResult result_;
  Lsn untrimmed_ = kMaxLsn;  // kTrimEntries were not all
};

}  // namespace sixfold::storage
