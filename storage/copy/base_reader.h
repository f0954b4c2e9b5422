// Reads a base store (base_store.h) at the LSN of an MVCC read snapshot, from any process on the
// host. A row that is newer than the snapshot is followed back through the history table (see
// base_group.h).
//
// - BaseReader holds the manifest and the open groups of one copy (group_cache.h).
// - BaseView holds the read transactions of one snapshot.
// - BaseCursor iterates over the live rows of a view in key order.
//
// A view fails with OutOfRange ("snapshot too old") if the snapshot is below the copy's floor,
// which is the oldest LSN that it can still read. It fails in the same way if the snapshot is older
// than the copy's last checkpoint and is not registered (snapshot_table.h). It fails with
// Unavailable if the copy is being rebuilt or has not been checkpointed up to the start of the
// recent layer (recent_layer.h), which holds the newer row versions.
//
// A view fails with NotHeld() for keys that another storage node holds (held_ranges.h).
//
// A group that checkpoints have not written lags behind the recent layer. It is read only if the
// manifest vouches for it (manifest.h). A view loads a newer manifest when its own does not, which
// is also how it learns of splits, merges and moves. The cost of a read depends only on the groups
// that it touches.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "storage/copy/format/row_value.h"
#include "storage/copy/manifest/group_cache.h"
#include "storage/lmdb/leaf_loader.h"
#include "storage/lmdb/scan_ahead.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/key_sample.h"
#include "storage/log/row_view.h"

namespace sixfold::storage {

/// Tracks the snapshots that this process has registered in the snapshot table.
class SnapshotRegistry {
 public:
  virtual ~SnapshotRegistry() = default;
  /// Returns true if a snapshot at `lsn` is registered.
  virtual bool Holds(Lsn lsn) const = 0;
};

/// Holds the manifest of a base store and opens its groups on demand. A process has one reader for
/// each copy. Thread-safe.
class BaseReader {
 public:
  static constexpr size_t kOpenGroupsMax = 512;
  /// Loads the manifest of the base store in `directory`. No group is opened yet, and at most
  /// `open_groups_max` stay open while no view uses them.
  static StatusOr<std::shared_ptr<BaseReader>> Open(const std::string& directory,
                                                    size_t open_groups_max = kOpenGroupsMax);

  /// Returns true if a page of any open group could not be read and was replaced by zeros.
  bool faulted() const { return cache_.faulted(); }
  using Group = ReadableGroup;
  /// Returns the group map as of Open().
  const GroupMap& map() const { return opened_->map; }
  /// Returns the group at `index` in map().
  StatusOr<Group> OpenGroup(size_t index) { return cache_.Open(*opened_, index); }
  /// Returns the bytes in use in all groups. For more groups than can be open, the figure is that
  /// of the last checkpoint.
  StatusOr<uint64_t> Bytes();
  /// Adds up a figure of the newest manifest. Returns nullopt if all groups can be open, in which
  /// case the caller should measure them.
  std::optional<uint64_t> SumIfLarge(uint64_t GroupEntry::*figure);

 private:
  friend class BaseView;
  BaseReader(std::string directory, size_t open_groups_max)
      : directory_(std::move(directory)), cache_(directory_, open_groups_max) {}

  std::shared_ptr<const Manifest> newest() const;
  /// Returns a manifest that is newer than `known`, or Unavailable if there is none.
  StatusOr<std::shared_ptr<const Manifest>> Newer(const Manifest& known);

  const std::string directory_;
  UniqueFd identity_;  // The open directory, which tells it from a base store that replaces it.
  std::shared_ptr<const Manifest> opened_;
  GroupCache cache_;
  mutable Mutex mutex_;
  std::shared_ptr<const Manifest> newest_ ABSL_GUARDED_BY(mutex_);
};

class BaseCursor;

/// Reads a base store at one snapshot, with one read transaction for each group that it touches.
///
/// If a group reports that the group map has changed, or is out of date, the view switches to a
/// newer manifest. Its open transactions, and the string views that point into them, remain valid.
/// Not thread-safe.
class BaseView {
 public:
  BaseView(std::shared_ptr<BaseReader> reader, const SnapshotRegistry& snapshots);
  ~BaseView();

  /// Moves the view to `snapshot`. Each read transaction is renewed when its group is next used.
  /// `covered_from` is the LSN at which the recent layer starts: reads return Unavailable if the
  /// base store has not applied it.
  void Renew(Lsn snapshot, Lsn covered_from);
  /// Sets whether the view is read through PastView, which checks the window floor. The snapshot
  /// then need not be registered. Must be called directly after Renew().
  void set_reads_window(bool reads_window) { reads_window_ = reads_window; }
  /// Ends all read transactions, which invalidates the keys and values returned so far.
  void Release();

  /// Stores the version of `key` that the snapshot sees in `*version`. Returns false if the row
  /// does not exist at the snapshot.
  StatusOr<bool> Get(std::string_view key, StoredVersion* version);

  /// Works like ReadView::Sample(), but includes the keys of rows that the snapshot does not see.
  Status Sample(std::string_view begin, std::string_view end, size_t keys, KeySample* sample);
  /// Returns true if the view's manifest holds all keys. A later read may load a newer manifest.
  bool whole() const { return map().whole(); }
  /// Returns the keys that the snapshot can read, according to the view's manifest.
  KeySet HeldKeys() const { return map().held().At(held_lsn()); }
  /// Returns NotHeld() unless the snapshot can read `key`, or all of `span`. Both look for a newer
  /// manifest before they refuse.
  Status RequireHeld(std::string_view key);
  Status RequireHeld(const KeySpan& span);

 private:
  friend class BaseCursor;
  friend class PastView;

  using GroupView = GroupRead;

  /// The group in which a key is looked up.
  struct Place {
    GroupView* group;
    size_t index;  // The index in the current group map.
  };
  /// Returns the group that holds `key`, with its transaction renewed.
  StatusOr<Place> Enter(std::string_view key);
  /// Returns the group that holds the keys immediately before `key`, or the last group if `key` is
  /// empty. The group is null if there is none.
  StatusOr<Place> EnterBefore(std::string_view key);
  /// Opens or renews the transaction of a group. Returns null if the view's map is older than the
  /// map that the group was last written under.
  StatusOr<GroupView*> Touch(size_t index);
  /// Switches to a newer manifest after Touch() has returned no group, with the status `touched`.
  /// Returns an error if there is no newer manifest or it would not help.
  Status FollowManifest(const Status& touched);
  const GroupMap& map() const { return manifest_->map; }
  /// Returns the LSN by which a key must have arrived on this node. The window arrives with a key.
  Lsn held_lsn() const { return reads_window_ ? kMaxLsn : snapshot_; }
  bool Holds(std::string_view key) const;
  bool Holds(const KeySpan& span) const;
  /// Returns an error unless the group at `index`, which has this state, has all changes up to the
  /// start of the recent layer.
  Status CheckIsCurrent(size_t index, const GroupState& state) const;
  /// Returns an error if a group with this state cannot be read at the view's snapshot.
  Status Check(const GroupState& state) const;
  /// Adds the keys that only the sorted runs of `group` have to a sample.
  static Status SampleInsertedKeys(const GroupView& group, std::string_view begin,
                                   std::string_view end, SampleShare share, KeySample* sample);
  /// Decodes a stored row and finds the version that the snapshot sees. Returns false if the row
  /// does not exist at the snapshot.
  StatusOr<bool> Resolve(GroupView& group, std::string_view user_key, std::string_view bytes,
                         StoredVersion* version);
  StatusOr<bool> FromHistory(GroupView& group, std::string_view user_key, Lsn checkpoint,
                             StoredVersion* version);

  std::shared_ptr<BaseReader> reader_;
  const SnapshotRegistry& snapshots_;
  std::shared_ptr<const Manifest> manifest_;
  /// Has a place for each group of the map. If all groups can stay open, the view keeps those that
  /// it has used. Otherwise it returns them to the reader at the next renewal.
  std::vector<std::unique_ptr<GroupView>> groups_;
  std::vector<size_t> active_;  // The indexes of the groups whose transactions have not ended.
  /// The groups of earlier layouts. They stay readable until the next renewal.
  std::vector<std::unique_ptr<GroupView>> retired_;
  Lsn snapshot_;
  Lsn covered_from_;
  bool reads_window_ = false;
  LeafLoader leaves_;
  uint64_t renewals_ = 1;  // It is never 0, which stands for a transaction that has ended.
};

/// Iterates over the live rows of a view in key order. Its direction changes only with a seek. It
/// must be destroyed before the view.
class BaseCursor {
 public:
  explicit BaseCursor(BaseView& view) : view_(view) {}
  ~BaseCursor();
  BaseCursor(const BaseCursor&) = delete;
  BaseCursor& operator=(const BaseCursor&) = delete;

  /// The number of invisible rows in a row after which set_stops_in_gaps() stops the cursor.
  static constexpr size_t kRowsPerStop = 32;
  /// Makes the cursor stop now and then in a long run of rows that do not exist at the snapshot, so
  /// that the caller can seek past the run. version() is then a tombstone.
  void set_stops_in_gaps() { stops_in_gaps_ = true; }
  /// Promises that the caller ignores the rows outside [begin, end), so that the base store need
  /// hold only those keys. The bounds must stay valid while the cursor is used.
  void set_used_keys(std::string_view begin, std::string_view end) {
    used_begin_ = begin;
    used_end_ = end;
  }

  /// Moves to the first live row whose key is at or after `target`.
  Status SeekForward(std::string_view target) { return Seek(true, target); }
  /// Moves to the last live row whose key is before `target`, or to the last row if `target` is
  /// empty.
  Status SeekBackward(std::string_view target) { return Seek(false, target); }
  Status Next();
  Status Prev();
  /// Stores the current row in `rows`, followed by some of the next rows whose keys are below
  /// `limit`, moves past them, and returns their number. An empty `limit` means no bound. The
  /// current key must not be long, and `rows` must not be empty.
  StatusOr<size_t> TakeRows(std::string_view limit, std::span<RowView> rows);
  bool valid() const { return valid_; }
  std::string_view key() const { return key_; }
  const StoredVersion& version() const { return version_; }

 private:
  struct VisibleEntry {
    std::string_view suffix;
    StoredVersion version;
  };

  KeySpan UsedKeys() const { return {std::string(used_begin_), std::string(used_end_)}; }
  Status Seek(bool forward, std::string_view target);
  bool IsOnBucketOf(std::string_view key) const;
  Status OpenIn(const BaseView::Place& place);
  /// Enters the group in which a scan from `target` starts, and positions the LMDB cursor and
  /// `runs_` in it.
  Status EnterForward(std::string_view target);
  Status EnterBackward(std::string_view target);
  /// Moves the LMDB cursor.
  Status Step(int operation, std::string_view key = {});
  /// Moves the LMDB cursor and `runs_` on, as far as they are on the current key.
  Status Advance(bool forward);
  /// Makes the nearer of their keys the current one. Returns false at the end of the group.
  bool ChooseNearest(bool forward);
  /// Advances from their positions to the next live row, across groups if necessary.
  Status Settle(bool forward);
  /// Makes the row of the current key the current row, and returns true if the snapshot sees
  /// it. For a bucket it takes the first or last visible row, depending on `forward`.
  StatusOr<bool> Emit(bool forward);
  /// Counts an invisible entry in *passed. Returns true if the cursor has stopped on it.
  bool StopInGap(size_t* passed);
  Status LoadBucket();
  void EmitBucket(size_t index);

  BaseView& view_;
  BaseView::GroupView* group_ = nullptr;
  std::string begin_, end_;  // The group's key range when the cursor entered it.
  MDB_cursor* cursor_ = nullptr;
  BaseView::GroupView* cursor_group_ = nullptr;
  uint64_t renewal_ = 0;
  ScanAhead ahead_;
  bool stops_in_gaps_ = false;
  std::string_view used_begin_, used_end_;

  RunCursor runs_;
  // These tell whether the LMDB cursor and `runs_` are on the current key.
  bool on_entry_ = false;
  bool on_run_ = false;

  bool has_entry_ = false;  // The LMDB cursor is on an entry.
                            /// The key of the entry under the LMDB cursor.
  std::string_view stored_;
  /// The value of that entry.
  std::string_view payload_;
  bool valid_ = false;
  std::string_view key_;
  StoredVersion version_;
  std::vector<BucketEntry> parsed_;
  std::vector<VisibleEntry> bucket_;  // Empty when the cursor is on a plain key.
  size_t bucket_index_ = 0;
  std::string long_key_;
};

}  // namespace sixfold::storage
