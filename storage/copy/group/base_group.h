// One protection group of one copy: an LMDB environment with ordinary full durability.
//
// Tables (docs/formats/base.md); keys are stored keys (storage/lmdb/version_key.h):
//   rows        key -> row value (row_value.h): the newest version; a tombstone where a live
//               snapshot still sees what was before
//   history     drain LSN, key, ~LSN -> row value: versions that this drain replaced and a
//               registered snapshot or a moment of the history window (moments.h) still sees
//   tombstones  drain LSN, key -> where to look when the floor passes that drain
//   meta        "state" -> GroupState; "dead" ~ LSN ~ prefix -> "": prefixes whose rows are to go;
//               "window" -> the window floor, where it is below applied; graves (graves.h)
// A long key's entry lies in the bucket of its first 490 bytes, in each of these tables.
//
// History is a chain: a row names the drain whose group of history entries holds its next older
// versions, and each of those names the next older group. A reader at S walks it until LSN <= S; an
// end means that the key was not there.
//
// Invariants:
//  1. A drain and everything it implies (rows, history, trimming, state) is one LMDB transaction.
//     After any crash the group is as its last drain left it: state.applied says which.
//  2. A version with LSN <= applied is never applied again.
//  3. What S sees is right for every S >= floor that is either >= applied or was registered before
//     the drains above it. Readers refuse any other S.
//  4. What a listed moment >= window floor sees is right, graves taken into account.
//  5. History groups with a drain LSN at or below both floors are needed by no one.
// The group map's owner (BaseStore) calls from one thread; readers use their own read transactions.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/copy/checkpoint/stretch.h"
#include "storage/copy/group/group_env.h"
#include "storage/copy/group/moments.h"

namespace sixfold::storage {

/// What must stay readable.
struct DrainFloors {
  std::vector<Lsn> snapshots;              // registered ones, ascending
  std::optional<int64_t> window_start_us;  // wall clock; nothing: there is no history window
  std::vector<Moment> moments;  // for a base those to be added to its window, for a group all

  // The lowest LSN that must stay readable after a drain to `to`:
  Lsn OfSnapshots(Lsn to) const { return snapshots.empty() ? to : std::min(snapshots.front(), to); }
  Lsn OfWindow(Lsn to) const { return moments.empty() ? to : std::min(moments.front().lsn, to); }
  Lsn Lowest(Lsn to) const { return std::min(OfSnapshots(to), OfWindow(to)); }
};

inline constexpr uint32_t kGroupIncomplete = 2;  // part of another group is being copied into it

struct GroupState {
  uint32_t version = 1;
  uint32_t flags = 0;
  uint8_t volume[16] = {};
  uint64_t group = 0;
  uint64_t applied = 0;
  uint64_t floor = 0;
  uint64_t map_changes = 0;  // of the group map that its last drain followed
  uint64_t checksum = 0;     // XXH3 of what is before it; 0: written by a program that had none
};
static_assert(sizeof(GroupState) == 64);

/// Reads "state"; NotFound in a fresh environment.
StatusOr<GroupState> ReadGroupState(MDB_txn* txn, const GroupTables& tables);
/// No moment below it can be read.
StatusOr<Lsn> ReadWindowFloor(MDB_txn* txn, const GroupTables& tables, const GroupState& state);

struct DrainResult {
  size_t rows_written = 0;
  size_t rows_lost = 0;  // damaged ones, which were to be replaced anyway
  size_t history_written = 0;
  size_t trimmed = 0;
};

class GroupDrain;

class BaseGroup {
 public:
  /// Opens the group, or creates it empty at LSN 0. Several syncs; with `sync_later` (of a new one
  /// that nobody would miss) none is before FinishAsPart().
  static StatusOr<std::unique_ptr<BaseGroup>> Open(const std::string& directory, GroupId id,
                                                   const Uuid& volume, size_t map_bytes,
                                                   bool sync_later = false);

  GroupId id() const { return GroupId(state_.group); }
  /// Its place in the group map; before the first drain, and whenever the map changes.
  void SetPlace(uint64_t map_changes, std::string_view end) {
    map_changes_ = map_changes;
    end_ = end;
  }
  /// Returns the number of map changes that the group's last checkpoint or cut had seen.
  uint64_t stored_map_changes() const { return state_.map_changes; }
  /// Makes the group return even small amounts of free pages to the file system. Any thread.
  void set_low_on_space(bool low) { low_on_space_.store(low, std::memory_order_relaxed); }
  /// What LMDB may keep of the memory that its transactions took (group_env.h).
  void set_memory_bytes_max(size_t bytes) { memory_bytes_max_ = bytes; }
  /// After a transaction that put or removed so many entries: sees to that limit.
  Status LimitMemory(size_t changed_entries);
  /// Keys end before it; "": no end.
  const std::string& end() const { return end_; }
  /// Serves no snapshot below `to`, which is applied, any more. In turn with drains.
  Status RaiseFloor(Lsn to);
  /// … and no moment.
  Status RaiseWindowFloor(Lsn to);
  // In turn with drains.
  Lsn window_floor() const { return window_floor_; }
  /// History at or below it may be gone.
  Lsn history_floor() const { return std::min(floor(), window_floor_); }
  /// It has rows beyond its end: they belong to another group since it was split, or were copied
  /// for a merge that was given up. Any thread.
  bool needs_cut() const { return needs_cut_.load(std::memory_order_relaxed); }
  /// Looks whether it has.
  Status LookBeyondEnd();
  void CutLater() { needs_cut_.store(true); }
  /// Its file takes much more than its tables need. Any thread.
  bool has_spare() const { return spare_since_.load(std::memory_order_relaxed) != 0; }
  /// Gives it back (free_pages.h), in turn with drains. Where readers are in the way it stays.
  Status GiveSpareBack();
  /// Removes about `bytes` of them, in turn with drains. How many it were. From here on the group's
  /// state tells readers that the map has changed.
  StatusOr<size_t> CutBeyondEnd(size_t bytes);

  /// Once the floor has come here there is more to trim than the last drain did: rows of dropped
  /// tables, or much history. kMaxLsn: nothing. Any thread.
  Lsn untrimmed() const { return Lsn(untrimmed_.load(std::memory_order_relaxed)); }

  // Any thread.
  Lsn applied() const { return Lsn(applied_.load(std::memory_order_acquire)); }
  Lsn floor() const { return Lsn(floor_.load(std::memory_order_acquire)); }
  /// A fresh group takes over how far `from` is; it is not to be opened until FinishAsPart.
  Status BeginAsPartOf(const BaseGroup& from);
  Status FinishAsPart();
  /// Asks the file system for room before a transaction, in proportion to what the group has.
  Status MakeRoom();
  /// Not to be kept longer than it is used. Errors, also of transactions: GroupEnv::Use's.
  StatusOr<std::shared_ptr<LmdbEnv>> Env() const { return env_.Use(); }
  StatusOr<std::unique_ptr<LmdbReadTxn>> BeginRead() const;
  StatusOr<LmdbWriteTxn> BeginWrite();
  const GroupTables& tables() const { return tables_; }

  /// Begins a drain to `to`; feed keys ascending, then Finish.
  StatusOr<std::unique_ptr<GroupDrain>> BeginDrain(Lsn to, const DrainFloors& floors);

  /// The newest version of a key; false: none or a tombstone. Any thread.
  StatusOr<bool> GetNewest(std::string_view user_key, std::string* value);
  /// XXH3 over the live rows (key, LSN, value) in order, going on from `before`; dead prefixes are
  /// left out.
  StatusOr<uint64_t> Hash(uint64_t before);
  /// Reads all of it: not OK where rows fail their checksums, tables cannot be walked to their
  /// ends, or hold another number of entries than they say.
  Status Verify();
  /// Bytes in use.
  StatusOr<size_t> Bytes();

  struct ImportedRow {
    std::string_view key;
    std::string_view value;
    Lsn lsn;
  };
  /// Not OK where changing rows of [begin, end) would go by damaged pages (lmdb_tree.h).
  Status CheckPages(std::string_view begin, std::string_view end) const;
  /// Makes these the rows of [begin, end), where others cannot be read or are wrong. What was
  /// before them is given up: the floor rises to applied(). DataLoss, and nothing changed, where it
  /// is not the rows alone that are damaged. In turn with drains.
  Status ReplaceRows(std::string_view begin, std::string_view end,
                     const std::vector<ImportedRow>& rows);

 private:
  friend class GroupDrain;
  BaseGroup(std::shared_ptr<LmdbEnv> env, const LmdbOptions& options)
      : env_(std::move(env), options) {}

  Status RemoveRows(MDB_txn* txn, std::string_view begin, std::string_view end) const;
  Status StoreState(MDB_txn* txn, const GroupState& state);
  StatusOr<size_t> SpareBytes();
  Status WeighFile();
  Status NoteUntrimmed(MDB_txn* txn, Lsn history);
  Status Commit(LmdbWriteTxn txn, const GroupState& state);
  Status Commit(LmdbWriteTxn txn, const GroupState& state, Lsn window_floor);

  mutable GroupEnv env_;
  size_t memory_bytes_ = 0;  // that LMDB keeps, at most
  size_t memory_bytes_max_ = SIZE_MAX;
  GroupTables tables_;
  GroupState state_;
  Lsn window_floor_;
  uint64_t map_changes_ = 0;
  std::string end_;
  std::atomic<bool> needs_cut_ = false;
  std::atomic<bool> low_on_space_ = false;
  std::atomic<size_t> spare_since_ = 0;  // the transaction that left spare pages; 0: none are
  size_t spare_kept_ = 0;                // bytes of those that were not worth it the last time
  std::atomic<uint64_t> untrimmed_ = kMaxLsn.value();
  std::atomic<uint64_t> applied_ = 0;
  std::atomic<uint64_t> floor_ = 0;
};

/// Walks the live rows of a group in one read transaction, ascending from `begin`, before `end`
/// ("": all). The views are good during the call; return false to stop. Dead prefixes are left out.
using RowVisitor =
    std::function<StatusOr<bool>(std::string_view key, std::string_view value, Lsn lsn)>;
/// Told of rows that fail their checksums; without one such a row ends the walk.
using DamageVisitor = std::function<void(const Status& damage)>;
Status VisitRows(MDB_txn* txn, const GroupTables& tables, std::string_view begin,
                 std::string_view end, const RowVisitor& visit,
                 const DamageVisitor& damaged = nullptr);
/// The same for what is stored at one key: a row, or several long ones that share it.
StatusOr<bool> VisitStored(std::string_view stored, std::string_view bytes,
                           const std::vector<DroppedPrefix>& dead, std::string_view begin,
                           const RowVisitor& visit, const DamageVisitor& damaged);
/// Bytes in use.
StatusOr<size_t> GroupBytes(MDB_txn* txn, const GroupTables& tables);
bool HasDeadPrefix(const std::vector<DroppedPrefix>& dead, std::string_view key);
StatusOr<std::vector<DroppedPrefix>> ReadDeadPrefixes(MDB_txn* txn, const GroupTables& tables);

}  // namespace sixfold::storage
