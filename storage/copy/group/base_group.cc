#include "storage/copy/group/base_group.h"

#include <lmdb.h>

#include <algorithm>
#include <cstddef>
#include <cstring>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/disk/file_system.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/format/row_value.h"
#include "storage/copy/group/change_index.h"
#include "storage/copy/group/free_pages.h"
#include "storage/copy/group/group_check.h"
#include "storage/copy/group/group_checkpoint.h"
#include "storage/copy/group/group_map.h"
#include "storage/copy/group/history_lookup.h"
#include "storage/copy/group/logged_window_floor.h"
#include "storage/copy/group/retained_tombstones.h"
#include "storage/copy/group/stored_key_cursor.h"
#include "storage/copy/runs/run_writer.h"
#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/scan_ahead.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

constexpr std::string_view kGroupStateKey = "state";
constexpr std::string_view kWindowKey = "window";
constexpr std::string_view kDeadKey = "dead";
constexpr size_t kReserveBytesMin = size_t{1} << 20;
constexpr size_t kReserveBytesMax = size_t{16} << 20;
constexpr size_t kLmdbPageBytes = 4096;
constexpr size_t kMinReclaimBytes = size_t{4} << 20;
constexpr size_t kMinReclaimBytesLowOnSpace = size_t{1} << 20;
constexpr uint64_t kPreallocatedShare = 16;  // At most 1/16 of the free space is preallocated.
// Each is created in a transaction of its own, and then the state.
constexpr unsigned kTablesPerGroup = 4;

uint64_t StateChecksum(const GroupState& state) {
  return Checksum64({reinterpret_cast<const char*>(&state), offsetof(GroupState, checksum)});
}

Status PutDeadPrefixes(MDB_txn* txn, const GroupTables& tables,
                       const std::vector<DroppedPrefix>& dead) {
  for (const DroppedPrefix& dropped : dead) {
    const std::string name = DeadPrefixKey(dropped);
    MDB_val key = ValOf(name), value{0, nullptr};
    if (int code = GuardedPut(txn, tables.meta, &key, &value, 0))
      return LmdbStatus(code, "put dead prefix");
  }
  return OkStatus();
}

Status PutWindowFloor(MDB_txn* txn, const GroupTables& tables, const GroupState& state, Lsn floor) {
  const std::string bytes =
      EncodeRowValue(kWindowKey, {.lsn = floor, .previous = Lsn(state.applied)});
  MDB_val key = ValOf(kWindowKey), value = ValOf(bytes);
  const int code = floor < Lsn(state.applied) ? GuardedPut(txn, tables.meta, &key, &value, 0)
                                              : GuardedDel(txn, tables.meta, &key, nullptr);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "put window floor");
  return OkStatus();
}

/// Returns the checkpoint LSN with which the first key under `prefix` continues, or kMaxLsn.
StatusOr<Lsn> OldestCheckpointIn(MDB_txn* txn, unsigned table, std::string_view prefix) {
  PrefixCursor cursor(txn, table, prefix);
  RETURN_IF_ERROR(cursor.SeekForward(""));
  if (!cursor.valid() || cursor.key().size() < sizeof(uint64_t)) return kMaxLsn;
  return Lsn(LoadBigEndian64(cursor.key().data()));
}

StatusOr<size_t> BytesOfTables(MDB_txn* txn, std::initializer_list<unsigned> tables) {
  size_t bytes = 0;
  for (const unsigned table : tables) {
    MDB_stat stat;
    if (int code = GuardedMapCall([&] { return mdb_stat(txn, table, &stat); }))
      return LmdbStatus(code, "stat table");
    bytes += (stat.ms_branch_pages + stat.ms_leaf_pages + stat.ms_overflow_pages) * stat.ms_psize;
  }
  return bytes;
}

}  // namespace

StatusOr<GroupState> ReadGroupState(MDB_txn* txn, const GroupTables& tables) {
  MDB_val key = ValOf(kGroupStateKey), value;
  int code = GuardedGet(txn, tables.meta, &key, &value);
  if (code == MDB_NOTFOUND) return NotFound("the group has no state");
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read group state");
  GroupState state;
  if (value.mv_size != sizeof(state))
    return Corrupt("group state has the wrong size ({} bytes)", value.mv_size);
  std::memcpy(&state, value.mv_data, sizeof(state));
  if (state.checksum != 0 && state.checksum != StateChecksum(state))
    return Corrupt("group state fails its checksum");
  if (state.version != GroupState::kWithoutRuns && state.version != GroupState::kWithRuns)
    return FailedPrecondition("group format version {} is not supported", state.version);
  return state;
}

StatusOr<RunList> ReadRuns(MDB_txn* txn, const GroupTables& tables, const GroupState& state) {
  if (state.version == GroupState::kWithoutRuns) return RunList();
  return RunList::Load({txn, tables.meta});
}

StatusOr<RunCursor> OpenRunCursor(MDB_txn* txn, const GroupTables& tables) {
  ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(txn, tables));
  ASSIGN_OR_RETURN(const RunList list, ReadRuns(txn, tables, state));
  return RunCursor({txn, tables.meta}, list.runs);
}

StatusOr<Lsn> ReadWindowFloor(MDB_txn* txn, const GroupTables& tables, const GroupState& state) {
  MDB_val key = ValOf(kWindowKey), value;
  const int code = GuardedGet(txn, tables.meta, &key, &value);
  if (code == MDB_NOTFOUND) return Lsn(state.applied);
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read window floor");
  ASSIGN_OR_RETURN(const StoredVersion floor, DecodeRowValue(kWindowKey, ViewOf(value)));
  // Earlier releases did not store the applied LSN here, and retained only some of the versions.
  return floor.previous == Lsn(state.applied) ? floor.lsn : Lsn(state.applied);
}

StatusOr<std::unique_ptr<BaseGroup>> BaseGroup::Open(const std::string& directory, GroupId id,
                                                     const Uuid& volume, size_t map_bytes,
                                                     bool sync_later) {
  LmdbOptions options;
  options.writable = true;
  options.map_bytes = map_bytes;
  options.max_tables = kTablesPerGroup;
  options.sync_later = sync_later;
  ASSIGN_OR_RETURN(const auto env, LmdbEnv::Open(directory, options));
  options.sync_later = false;
  std::unique_ptr<BaseGroup> group(new BaseGroup(env, options));
  // In an environment that was initialized before, a missing table or state is corruption and must
  // not be created again.
  const bool made_before = env->last_txn_id() > kTablesPerGroup;
  auto tables = GroupTables::Open(*env);
  if (absl::IsNotFound(tables.status())) return Corrupt("{}: a table is missing", directory);
  ASSIGN_OR_RETURN(group->tables_, std::move(tables));
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, group->BeginWrite());
  auto state = ReadGroupState(txn.get(), group->tables_);
  if (state.ok()) {
    group->state_ = *state;
    if (state->group != id.value())
      return FailedPrecondition("{} belongs to another group", directory);
  } else if (absl::IsNotFound(state.status()) && !made_before) {
    std::memcpy(group->state_.volume, volume.bytes.data(), 16);
    group->state_.group = id.value();
    RETURN_IF_ERROR(group->StoreState(txn.get(), group->state_));
    RETURN_IF_ERROR(txn.Commit());
  } else if (absl::IsNotFound(state.status())) {
    return Corrupt("{}: its state is missing", directory);
  } else {
    return state.status();
  }
  ASSIGN_OR_RETURN(const auto read, group->BeginRead());
  RETURN_IF_ERROR(group->RecordUntrimmed(read->get()));
  group->logged_window_floor_ = ReadLoggedWindowFloor(read->get(), group->tables_);
  ASSIGN_OR_RETURN(group->window_floor_,
                   ReadWindowFloor(read->get(), group->tables_, group->state_));
  ASSIGN_OR_RETURN(group->runs_, ReadRuns(read->get(), group->tables_, group->state_));
  group->applied_.store(group->state_.applied);
  group->floor_.store(group->state_.floor);
  return group;
}

StatusOr<std::unique_ptr<LmdbReadTxn>> BaseGroup::BeginRead() const {
  ASSIGN_OR_RETURN(auto env, Env());
  return LmdbReadTxn::Begin(std::move(env));
}

StatusOr<LmdbWriteTxn> BaseGroup::BeginWrite() {
  ASSIGN_OR_RETURN(auto env, Env());
  return LmdbWriteTxn::Begin(std::move(env));
}

/// LMDB writes to the file and not through the map, so a full disk only makes the commit fail.
Status BaseGroup::ReserveSpace() {
  ASSIGN_OR_RETURN(const auto env, Env());
  env->ClearDeadReaders();  // Readers of killed instances would prevent the reuse of freed pages.
  if (SIM_DISK_FULL(env->directory())) return ErrnoStatus(ENOSPC, "write " + env->directory());
  // The last free bytes are not preallocated: this transaction may need few of them, or none.
  const size_t bytes = std::clamp(env->top_bytes() / 32, kReserveBytesMin, kReserveBytesMax);
  const uint64_t available = AvailableBytesAt(env->directory()).value_or(UINT64_MAX);
  return available / kPreallocatedShare < bytes ? OkStatus() : env->Reserve(bytes);
}

/// LMDB does not report how many pages it copied. The estimate is one page for each changed entry,
/// up to the size of the file.
Status BaseGroup::LimitMemory(size_t changed_entries) {
  ASSIGN_OR_RETURN(auto env, Env());
  memory_bytes_ =
      std::max(memory_bytes_, std::min(changed_entries * kLmdbPageBytes, env->used_bytes()));
  if (memory_bytes_ <= memory_bytes_max_) return OkStatus();
  memory_bytes_ = 0;
  env.reset();
  env_.CloseWhenUnused();
  return Env().status();  // Reopen it here, so that the home thread does not have to.
}

Status BaseGroup::RecordUntrimmed(MDB_txn* txn) {
  ASSIGN_OR_RETURN(const Lsn history, OldestCheckpointIn(txn, tables_.history, ""));
  ASSIGN_OR_RETURN(const Lsn tombstones, OldestCheckpointIn(txn, tables_.tombstones, ""));
  ASSIGN_OR_RETURN(const Lsn changes, OldestCheckpointIn(txn, tables_.meta, kChangeIndexPrefix));
  ASSIGN_OR_RETURN(const auto dead, ReadDeadPrefixes(txn, tables_));
  Lsn lowest = std::min({history, tombstones, changes});
  for (const DroppedPrefix& dropped : dead) lowest = std::min(lowest, RemovableFrom(dropped));
  untrimmed_.store(lowest.value());
  return OkStatus();
}

Status BaseGroup::StoreState(MDB_txn* txn, const GroupState& state) {
  GroupState summed = state;
  summed.checksum = StateChecksum(state);
  MDB_val key = ValOf(kGroupStateKey);
  MDB_val value{sizeof(summed), &summed};
  if (int code = GuardedPut(txn, tables_.meta, &key, &value, 0)) {
    return LmdbStatus(code, "put group state");
  }
  return OkStatus();
}

StatusOr<std::unique_ptr<GroupCheckpoint>> BaseGroup::BeginCheckpoint(
    Lsn to, const CheckpointFloors& floors) {
  CHECK_GE(to, applied());
  RETURN_IF_ERROR(ReserveSpace());
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  std::unique_ptr<GroupCheckpoint> checkpoint(new GroupCheckpoint(
      *this, std::move(txn), GroupCheckpoint::Purpose::kCheckpoint, to, floors));
  RETURN_IF_ERROR(checkpoint->OpenCursors());
  return checkpoint;
}

StatusOr<bool> BaseGroup::GetInWindow(std::string_view user_key, Lsn lsn, std::string* value) {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(read->get(), tables_));
  ASSIGN_OR_RETURN(const Lsn window_floor, ReadWindowFloor(read->get(), tables_, state));
  ASSIGN_OR_RETURN(const RunList list, ReadRuns(read->get(), tables_, state));
  lsn = IsLocalKey(user_key) ? kMaxLsn : std::max(lsn, window_floor);
  StoredVersion version;
  ASSIGN_OR_RETURN(bool found,
                   FindInRuns({read->get(), tables_.meta}, list.runs, user_key, lsn, &version));
  if (!found) {
    ASSIGN_OR_RETURN(found, GetFromRows(read->get(), user_key, lsn, &version));
  }
  if (!found || version.tombstone) return false;
  value->assign(version.value);
  return true;
}

StatusOr<bool> BaseGroup::GetFromRows(MDB_txn* txn, std::string_view user_key, Lsn lsn,
                                      StoredVersion* version) const {
  KeyBuffer stored;
  stored.SetStored(user_key);
  MDB_val key = ValOf(stored.view()), found;
  int code = GuardedGet(txn, tables_.rows, &key, &found);
  if (code == MDB_NOTFOUND) return false;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read row");
  std::string_view bytes = ViewOf(found);
  if (IsLongKey(user_key)) {
    std::vector<BucketEntry> entries;
    if (!ParseBucket(bytes, &entries)) return Corrupt("row bucket is corrupt");
    auto at = std::find_if(entries.begin(), entries.end(), [&](const BucketEntry& entry) {
      return entry.suffix == SuffixOf(user_key);
    });
    if (at == entries.end()) return false;
    bytes = at->payload;
  }
  ASSIGN_OR_RETURN(*version, DecodeRowValue(user_key, bytes));
  return Rewind(txn, user_key, lsn, version);
}

StatusOr<bool> BaseGroup::Rewind(MDB_txn* txn, std::string_view user_key, Lsn lsn,
                                 StoredVersion* version) const {
  if (version->lsn <= lsn) return true;
  MDB_cursor* history = nullptr;
  if (const int code = GuardedCursorOpen(txn, tables_.history, &history))
    return LmdbStatus(code, "open history");
  auto existed = FindInHistory(history, user_key, version->previous, lsn, version);
  mdb_cursor_close(history);
  return existed;
}

std::string DeadPrefixKey(const DroppedPrefix& dropped) {
  std::string key(kDeadKey);
  PutBigEndian64(&key, dropped.lsn.value());
  return key.append(dropped.prefix);
}

Lsn RemovableFrom(const DroppedPrefix& dropped) {
  return dropped.prefix.starts_with(kCommitTimePrefix) ? Lsn(0) : dropped.lsn;
}

bool HasDeadPrefix(const std::vector<DroppedPrefix>& dead, std::string_view key) {
  for (const DroppedPrefix& dropped : dead) {
    if (key.starts_with(dropped.prefix)) return true;
  }
  return false;
}

bool IsDeadRow(std::span<const DroppedPrefix> dead, std::string_view stored,
               std::string_view bytes) {
  Lsn dropped_at;
  for (const DroppedPrefix& dropped : dead) {
    if (stored.starts_with(dropped.prefix)) dropped_at = std::max(dropped_at, dropped.lsn);
  }
  if (dropped_at == Lsn()) return false;
  if (!IsBucketKey(stored)) return PeekRowLsn(bytes) <= dropped_at;
  std::vector<BucketEntry> entries;
  return !ParseBucket(bytes, &entries) ||
         std::ranges::all_of(entries, [&](const BucketEntry& entry) {
           return PeekRowLsn(entry.payload) <= dropped_at;
         });
}

bool IsDeadVersion(std::span<const DroppedPrefix> dead, std::string_view key, Lsn lsn) {
  return std::ranges::any_of(dead, [&](const DroppedPrefix& dropped) {
    return lsn <= dropped.lsn && key.starts_with(dropped.prefix);
  });
}

StatusOr<std::vector<DroppedPrefix>> ReadDeadPrefixes(MDB_txn* txn, const GroupTables& tables) {
  std::vector<DroppedPrefix> dead;
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn, tables.meta, &cursor)) return LmdbStatus(code, "open meta");
  MDB_val key = ValOf(kDeadKey), value;
  int code = GuardedCursorGet(cursor, &key, &value, MDB_SET_RANGE);
  while (code == MDB_SUCCESS && ViewOf(key).starts_with(kDeadKey)) {
    std::string_view rest = ViewOf(key).substr(kDeadKey.size());
    if (rest.size() > 8) {
      dead.push_back({std::string(rest.substr(8)), Lsn(LoadBigEndian64(rest.data()))});
    }
    code = GuardedCursorGet(cursor, &key, &value, MDB_NEXT);
  }
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "read dead prefixes");
  return dead;
}

StatusOr<bool> VisitStored(std::string_view stored, std::string_view bytes,
                           const std::vector<DroppedPrefix>& dead, std::string_view begin,
                           const RowVisitor& visit, const CorruptionVisitor& on_corruption) {
  // A scrub verifies the rows of dropped tables too. Snapshots and the backtrack window may still
  // read them, and a split must copy them.
  const bool is_dead = IsDeadRow(dead, stored, bytes);
  if (is_dead && on_corruption == nullptr) return true;
  auto corruption = [&](const Status& status) -> StatusOr<bool> {
    if (on_corruption == nullptr) return status;
    on_corruption(status);
    return true;
  };
  auto one = [&](std::string_view user_key, std::string_view payload) -> StatusOr<bool> {
    if (user_key < begin) return true;
    const auto version = DecodeRowValue(user_key, payload);
    if (!version.ok()) return corruption(version.status());
    if (version->tombstone || is_dead) return true;
    return visit(user_key, version->value, version->lsn);
  };
  if (!IsBucketKey(stored)) return one(stored, bytes);
  std::vector<BucketEntry> entries;
  if (!ParseBucket(bytes, &entries)) return corruption(Corrupt("row bucket is corrupt"));
  std::string user_key;
  for (const BucketEntry& entry : entries) {
    user_key.assign(stored.substr(0, kMaxPlainKeyBytes)).append(entry.suffix);
    ASSIGN_OR_RETURN(bool more, one(user_key, entry.payload));
    if (!more) return false;
  }
  return true;
}

/// Visits the key under `keys`, of which a sorted run has the newest version.
static StatusOr<bool> VisitKeyOfRun(const StoredKeyCursor& keys,
                                    const std::vector<DroppedPrefix>& dead, const RowVisitor& visit,
                                    const CorruptionVisitor& on_corruption) {
  // A scrub verifies the replaced row too, because snapshots, splits and images still read it.
  if (on_corruption != nullptr && keys.has_row()) {
    const Status intact = DecodeRowValue(keys.key(), keys.row()).status();
    if (!intact.ok()) on_corruption(intact);
  }
  const StoredVersion newest = keys.runs()->Newest();
  if (newest.tombstone || IsDeadVersion(dead, keys.key(), newest.lsn)) return true;
  return visit(keys.key(), newest.value, newest.lsn);
}

Status VisitRows(MDB_txn* txn, const GroupTables& tables, std::string_view begin,
                 std::string_view end, const RowVisitor& visit,
                 const CorruptionVisitor& on_corruption, const EntryVisitor& on_entry) {
  ASSIGN_OR_RETURN(auto dead, ReadDeadPrefixes(txn, tables));
  const std::string from = StoredKeyOf(begin);
  StoredKeyCursor keys(txn, tables, StoredKeyCursor::Scope::kCurrent);
  RETURN_IF_ERROR(keys.SeekForward(from));
  for (std::string_view before = from; keys.valid() && (end.empty() || keys.key() < end);) {
    // LMDB does not check the order of keys as it moves from page to page.
    if (keys.key() < before) return Corrupt("rows are out of order");
    before = keys.key();
    if (on_entry != nullptr && !on_entry(keys.key(), keys.bytes())) break;
    ASSIGN_OR_RETURN(const bool more,
                     keys.runs() != nullptr
                         ? VisitKeyOfRun(keys, dead, visit, on_corruption)
                         : VisitStored(keys.key(), keys.row(), dead, begin, visit, on_corruption));
    if (!more) break;
    RETURN_IF_ERROR(keys.Advance());
  }
  return OkStatus();
}

StatusOr<uint64_t> BaseGroup::Hash(const KeySpan& keys, uint64_t before) {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  uint64_t hash = before;
  RETURN_IF_ERROR(
      VisitRows(read->get(), tables_, keys.begin, LowerEnd(keys.end, end_),
                [&](std::string_view key, std::string_view value, Lsn lsn) -> StatusOr<bool> {
                  uint64_t number = lsn.value();
                  hash = Checksum64(key, hash);
                  hash = Checksum64({reinterpret_cast<const char*>(&number), 8}, hash);
                  hash = Checksum64(value, hash);
                  return true;
                }));
  return hash;
}

Status BaseGroup::Verify() {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  return GroupCheck(read->get(), tables_, end_).Step(SIZE_MAX).status();
}

StatusOr<size_t> BaseGroup::Bytes() {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  return GroupBytes(read->get(), tables_);
}

StatusOr<uint64_t> BaseGroup::EstimateWastedBytes() {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  ASSIGN_OR_RETURN(const size_t used, GroupBytes(read->get(), tables_));
  ASSIGN_OR_RETURN(const size_t allocated, AllocatedBytes(read->env()));
  ASSIGN_OR_RETURN(const uint64_t slack, EstimateLeafSlackBytes(read->env(), read->get(), "rows"));
  // A new file would have preallocated space too.
  const size_t occupied = std::min(allocated, read->env().used_bytes());
  return occupied - std::min(occupied, used) + slack;
}

StatusOr<size_t> GroupBytes(MDB_txn* txn, const GroupTables& tables) {
  return BytesOfTables(txn, {tables.rows, tables.history, tables.tombstones, tables.meta});
}

StatusOr<size_t> GroupHistoryBytes(MDB_txn* txn, const GroupTables& tables) {
  ASSIGN_OR_RETURN(const size_t bytes,
                   BytesOfTables(txn, {tables.history, tables.tombstones, tables.meta}));
  ASSIGN_OR_RETURN(const GroupState state, ReadGroupState(txn, tables));
  ASSIGN_OR_RETURN(const RunList list, ReadRuns(txn, tables, state));
  size_t other_bytes = kLmdbPageBytes;  // One page of `meta` holds the state.
  // Filters, index pages and the unused ends of pages add about an eighth to a run's blocks.
  for (const SortedRun& run : list.runs) other_bytes += run.bytes + run.bytes / 8;
  return bytes - std::min(bytes, other_bytes);
}

Status BaseGroup::BeginAsSplitTarget(const BaseGroup& from) {
  CHECK(applied() == Lsn() && runs_.empty(), "the target of a split must be a new group");
  ASSIGN_OR_RETURN(const auto read, from.BeginRead());
  ASSIGN_OR_RETURN(const auto dead, ReadDeadPrefixes(read->get(), from.tables()));
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  RETURN_IF_ERROR(PutDeadPrefixes(txn.get(), tables_, dead));
  GroupState state = state_;
  state.flags |= kGroupIncomplete;
  state.applied = from.state_.applied;
  state.floor = from.state_.floor;
  return Commit(std::move(txn), state, from.window_floor_, runs_);
}

Status BaseGroup::AdvanceTo(Lsn to) {
  if (to <= applied()) return OkStatus();
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  GroupState state = state_;
  state.applied = to.value();
  state.map_changes = map_changes_;
  return Commit(std::move(txn), state);
}

Status BaseGroup::AddDeadPrefixesOf(const BaseGroup& from) {
  ASSIGN_OR_RETURN(const auto read, from.BeginRead());
  ASSIGN_OR_RETURN(const auto dead, ReadDeadPrefixes(read->get(), from.tables()));
  if (dead.empty()) return OkStatus();
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  RETURN_IF_ERROR(PutDeadPrefixes(txn.get(), tables_, dead));
  return Commit(std::move(txn), state_);
}

Status BaseGroup::RaiseFloor(Lsn to) {
  CHECK_LE(to, applied());
  if (state_.floor >= to.value()) return OkStatus();
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  GroupState state = state_;
  state.floor = to.value();
  return Commit(std::move(txn), state);
}

Status BaseGroup::RaiseWindowFloor(Lsn to) {
  if (window_floor_ >= to) return OkStatus();
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  return Commit(std::move(txn), state_, to, runs_);
}

StatusOr<bool> BaseGroup::HasRows(std::string_view begin, std::string_view end) const {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  StoredKeyCursor keys(read->get(), tables_, StoredKeyCursor::Scope::kCurrent);
  RETURN_IF_ERROR(keys.SeekForward(begin));
  return keys.valid() && (end.empty() || keys.key() < end);
}

Status BaseGroup::CheckForRowsBeyondEnd() {
  if (end_.empty()) return OkStatus();
  ASSIGN_OR_RETURN(const bool found, HasRows(end_, ""));
  has_rows_beyond_end_.store(found);
  return OkStatus();
}

StatusOr<size_t> BaseGroup::DeleteRowsBeyondEnd(size_t bytes) {
  ASSIGN_OR_RETURN(const size_t cut,
                   end_.empty() ? StatusOr<size_t>(0) : DeleteRows(end_, "", bytes));
  has_rows_beyond_end_.store(cut >= bytes);
  return cut;
}

StatusOr<size_t> BaseGroup::DeleteRows(std::string_view begin, std::string_view end, size_t bytes) {
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  // The runs go first, or they would outweigh the remaining rows and be merged.
  RunList list = runs_;
  ASSIGN_OR_RETURN(size_t cut, RemoveFromRuns({txn.get(), tables_.meta}, list.runs,
                                              {.begin = begin, .end = end, .bytes_max = bytes}));
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn.get(), tables_.rows, &cursor))
    return LmdbStatus(code, "open rows");
  int code = MDB_SUCCESS;
  size_t entries = 0;
  for (; code == MDB_SUCCESS && cut < bytes; ++entries) {
    MDB_val key = ValOf(begin), value;
    code = GuardedCursorGet(cursor, &key, &value, begin.empty() ? MDB_FIRST : MDB_SET_RANGE);
    if (code != MDB_SUCCESS || (!end.empty() && ViewOf(key) >= end)) break;
    cut += key.mv_size + value.mv_size;
    code = GuardedCursorDel(cursor, 0);
  }
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "delete rows");

  GroupState state = state_;
  state.map_changes = map_changes_;
  RETURN_IF_ERROR(Commit(std::move(txn), state, window_floor_, std::move(list)));
  RETURN_IF_ERROR(LimitMemory(entries));
  return cut;
}

Status BaseGroup::FinishAsSplitTarget() {
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  GroupState state = state_;
  state.flags &= ~kGroupIncomplete;
  RETURN_IF_ERROR(Commit(std::move(txn), state));
  ASSIGN_OR_RETURN(const auto env, Env());
  return env->EnableSync();
}

Status BaseGroup::Commit(LmdbWriteTxn txn, const GroupState& state) {
  return Commit(std::move(txn), state, window_floor_, runs_);
}

Status BaseGroup::CommitEmpty() {
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  return Commit(std::move(txn), state_);
}

/// Stores its arguments as the last changes of the transaction, and commits it.
Status BaseGroup::Commit(LmdbWriteTxn txn, GroupState state, Lsn window_floor, RunList runs) {
  CHECK_EQ(state.group, state_.group);
  CHECK_GE(state.applied, state_.applied);  // Invariant 2.
  RETURN_IF_ERROR(runs.Store({txn.get(), tables_.meta}));
  state.version = runs.empty() ? GroupState::kWithoutRuns : GroupState::kWithRuns;
  RETURN_IF_ERROR(PutWindowFloor(txn.get(), tables_, state, window_floor));
  RETURN_IF_ERROR(StoreState(txn.get(), state));
  RETURN_IF_ERROR(RecordUntrimmed(txn.get()));
  const Lsn logged_window_floor = ReadLoggedWindowFloor(txn.get(), tables_);
  RETURN_IF_ERROR(txn.Commit());
  state_ = state;
  runs_ = std::move(runs);
  logged_window_floor_ = logged_window_floor;
  window_floor_ = window_floor;
  applied_.store(state.applied, std::memory_order_release);
  floor_.store(state.floor, std::memory_order_release);
  return CheckReclaimableSpace();
}

/// With frozen layers the result is a lower bound, because the tables are only partly in the file.
StatusOr<size_t> BaseGroup::UnusedBytes() {
  ASSIGN_OR_RETURN(const auto env, Env());
  ASSIGN_OR_RETURN(const size_t used, Bytes());
  ASSIGN_OR_RETURN(const size_t allocated, AllocatedBytes(*env));
  return allocated > used ? allocated - used : 0;
}

Status BaseGroup::CheckReclaimableSpace() {
  ASSIGN_OR_RETURN(const auto env, Env());
  ASSIGN_OR_RETURN(const size_t spare, UnusedBytes());
  ASSIGN_OR_RETURN(const size_t used, Bytes());
  unreclaimed_bytes_ = std::min(unreclaimed_bytes_, spare);
  const size_t worthwhile = space_level() != SpaceLevel::kAmple
                                ? kMinReclaimBytesLowOnSpace
                                : std::max(kMinReclaimBytes, used / 2);
  if (!has_reclaimable_space() && spare > unreclaimed_bytes_ + worthwhile)
    reclaimable_since_txn_.store(env->last_txn_id());
  return OkStatus();
}

Status BaseGroup::ReleaseFreeSpace() {
  ASSIGN_OR_RETURN(const auto env, Env());
  const size_t last = reclaimable_since_txn_.load();
  while (env->last_txn_id() < last + 2) RETURN_IF_ERROR(CommitEmpty());
  ASSIGN_OR_RETURN(const auto freed_later, PunchFreePages(env, last));
  if (!freed_later.has_value()) return OkStatus();
  reclaimable_since_txn_.store(0);
  ASSIGN_OR_RETURN(const size_t spare, UnusedBytes());
  unreclaimed_bytes_ = spare - std::min(spare, *freed_later);
  return CheckReclaimableSpace();
}

Status BaseGroup::CheckPages(std::string_view begin, std::string_view end) const {
  ASSIGN_OR_RETURN(const auto read, BeginRead());
  return CheckLmdbTree(read->env(), read->get(), "rows", begin, end);
}

Status BaseGroup::RemoveRows(MDB_txn* txn, std::string_view begin, std::string_view end) const {
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn, tables_.rows, &cursor))
    return LmdbStatus(code, "open rows");
  int code = MDB_SUCCESS;
  while (code == MDB_SUCCESS) {
    MDB_val key = ValOf(begin), value;
    code = GuardedCursorGet(cursor, &key, &value, begin.empty() ? MDB_FIRST : MDB_SET_RANGE);
    if (code == MDB_SUCCESS && !end.empty() && ViewOf(key) >= end) break;
    if (code == MDB_SUCCESS) code = GuardedCursorDel(cursor, 0);
  }
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "remove rows");
  return OkStatus();
}

/// Trimming removes a corrupt entry of the table `history`. It might never reach one in `meta`.
Status BaseGroup::DiscardHistory(const HistoryPosition& corrupt) {
  const std::string_view prefix = PrefixOfHistoryPart(corrupt.part);
  {
    ASSIGN_OR_RETURN(const auto read, BeginRead());
    RETURN_IF_ERROR(CheckLmdbTree(read->env(), read->get(), "meta", "", ""));
  }
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  if (!prefix.empty()) {
    const std::string name = std::string(prefix) + corrupt.key;
    MDB_val key = ValOf(name);
    if (int code = GuardedDel(txn.get(), tables_.meta, &key, nullptr))
      return Corrupt("cannot remove a corrupt entry of the history: {}", mdb_strerror(code));
  }
  GroupState state = state_;
  state.floor = state.applied;
  return Commit(std::move(txn), state, Lsn(state.applied), runs_);
}

Status BaseGroup::ReplaceRows(std::string_view begin, std::string_view end,
                              const std::vector<ImportedRow>& rows, const ImportedWindow* window) {
  RETURN_IF_ERROR(CheckPages(begin, end));
  RETURN_IF_ERROR(ReserveSpace());
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, BeginWrite());
  RETURN_IF_ERROR(RemoveRows(txn.get(), begin, end));
  using Purpose = GroupCheckpoint::Purpose;
  std::unique_ptr<GroupCheckpoint> checkpoint;
  if (window == nullptr) {
    checkpoint.reset(new GroupCheckpoint(*this, std::move(txn), Purpose::kRepair, kMaxLsn, {}));
  } else {
    RETURN_IF_ERROR(RetainedTombstones(txn.get(), tables_).RemoveIn(begin, end));
    RETURN_IF_ERROR(PutDeadPrefixes(txn.get(), tables_, window->dead));
    checkpoint.reset(new GroupCheckpoint(*this, std::move(txn), Purpose::kImport, applied(),
                                         {.window = window->floor}));
  }
  RETURN_IF_ERROR(checkpoint->OpenCursors());
  RETURN_IF_ERROR(
      RemoveFromRuns(checkpoint->run_table(), checkpoint->runs().runs, {begin, end}).status());
  std::vector<CheckpointVersion> versions;
  for (auto row = rows.begin(); row != rows.end();) {
    const std::string_view key = row->key;
    for (versions.clear(); row != rows.end() && row->key == key; ++row)
      versions.push_back(
          {row->lsn, row->tombstone ? MutationKind::kDelete : MutationKind::kPut, row->value});
    RETURN_IF_ERROR(checkpoint->Apply(key, versions));
  }
  return checkpoint->Finish().status();
}

}  // namespace sixfold::storage
