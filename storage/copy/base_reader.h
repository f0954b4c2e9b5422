// Reading the base at one LSN S, from any process of the host: rows where they are old enough, else
// history (base_group.h says how the chain goes).
//
// BaseReader  one per process, copy and group map: the environments, opened on demand. Thread-safe.
// BaseView    the read transactions of one view, one per group touched, renewed when first touched
//             after Renew(). Where a group says that the map has changed, or is not kept up any
//             more because it was merged, the view goes on with the new map; transactions it has,
//             and views into them, stay. One thread.
// BaseCursor  ordered iteration over a view's live rows. Dies before its view.
//
// A view refuses an S that the copy cannot serve rightly: below its floor, or below what it has
// applied without being registered (OutOfRange "snapshot too old"); and a copy that is being
// rebuilt or does not reach the recent layer (Unavailable).
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/status.h"
#include "storage/copy/format/row_value.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/group_map.h"
#include "storage/lmdb/scan_ahead.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

/// Who knows which snapshots this process has registered.
class SnapshotRegistry {
 public:
  virtual ~SnapshotRegistry() = default;
  virtual bool Holds(Lsn lsn) const = 0;
};

class BaseReader {
 public:
  /// A page of a group could not be read and shows zeros.
  bool faulted() const;
  static StatusOr<std::shared_ptr<BaseReader>> Open(const std::string& directory);

  struct Group {
    std::shared_ptr<LmdbEnv> env;
    GroupTables tables;
  };
  const GroupMap& map() const { return map_; }
  StatusOr<Group> OpenGroup(size_t index);
  /// With the newest map, changed at least so often. Unavailable while there is none on disk.
  StatusOr<std::shared_ptr<BaseReader>> Newer(uint64_t changes);

 private:
  std::string directory_;
  GroupMap map_;
  mutable Mutex mutex_;
  std::vector<Group> groups_ ABSL_GUARDED_BY(mutex_);  // env null: not open yet
  std::shared_ptr<BaseReader> newer_ ABSL_GUARDED_BY(mutex_);
};

class BaseCursor;

class BaseView {
 public:
  BaseView(std::shared_ptr<BaseReader> reader, const SnapshotRegistry& snapshots)
      : BaseView(std::move(reader), &snapshots) {}
  ~BaseView();

  /// Moves on to S; read transactions are renewed when they are first touched. The base must have
  /// applied `covered_from` at least, where the recent layer before it begins (else Unavailable).
  void Renew(Lsn snapshot, Lsn covered_from);
  void Release();

  /// The live version of a key at S. False: there is none.
  StatusOr<bool> Get(std::string_view key, StoredVersion* version);

 private:
  friend class BaseCursor;
  friend class PastView;

  /// For PastView, which sees to its own floor.
  BaseView(std::shared_ptr<BaseReader> reader, const SnapshotRegistry* snapshots);

  struct GroupView {
    GroupId id;
    BaseReader::Group group;
    std::unique_ptr<LmdbReadTxn> txn;
    MDB_cursor* history = nullptr;
    uint64_t renewal = 0;
    uint64_t history_renewal = 0;
    size_t state_of_txn = 0;  // the transaction id that `state` was read in
    GroupState state;

    ~GroupView() { Close(); }
    void Close();
  };

  /// Where a key is looked for.
  struct Place {
    GroupView* group;
    size_t index;  // in the map of now
  };
  /// The group that holds `key`, renewed …
  StatusOr<Place> Enter(std::string_view key);
  /// … or the one with the keys right before it ("": the last group). Null: there is none.
  StatusOr<Place> EnterBefore(std::string_view key);
  /// Null: the map is older than the group's.
  StatusOr<GroupView*> Touch(size_t index);
  /// Touch() gave this, and no group to read: goes on with a newer map, or fails as it did.
  Status FollowMap(size_t index, const Status& touched);
  const GroupMap& map() const { return reader_->map(); }
  Status Check(const GroupState& state) const;
  /// The version of a stored row that S sees; false: none.
  StatusOr<bool> Resolve(GroupView& group, std::string_view user_key, std::string_view bytes,
                         StoredVersion* version);
  StatusOr<bool> FromHistory(GroupView& group, std::string_view user_key, Lsn drain,
                             StoredVersion* version);
  /// One step of the chain: true with a version <= S, or false and *older names the next group.
  StatusOr<bool> HistoryStep(GroupView& group, std::string_view user_key, Lsn drain, Lsn* older,
                             StoredVersion* version);
  StatusOr<bool> HistoryBucketStep(GroupView& group, std::string_view user_key, Lsn drain,
                                   Lsn* older, StoredVersion* version);

  std::shared_ptr<BaseReader> reader_;
  const SnapshotRegistry* snapshots_;               // null: of a PastView
  std::vector<std::unique_ptr<GroupView>> groups_;  // as in the map
  // Merged into others: to be read until the next renewal, and known to cursors for ever.
  std::vector<std::unique_ptr<GroupView>> left_;
  std::vector<BucketEntry> bucket_;
  Lsn snapshot_;
  Lsn covered_from_;
  uint64_t renewals_ = 0;
};

class BaseCursor {
 public:
  explicit BaseCursor(BaseView& view) : view_(view) {}
  ~BaseCursor();
  BaseCursor(const BaseCursor&) = delete;
  BaseCursor& operator=(const BaseCursor&) = delete;

  /// To the first live row with key >= target …
  Status SeekForward(std::string_view target);
  /// … or the last one with key < target ("": the last one).
  Status SeekBackward(std::string_view target);
  Status Next();
  Status Prev();
  bool valid() const { return valid_; }
  std::string_view key() const { return key_; }
  const StoredVersion& version() const { return version_; }

 private:
  struct VisibleEntry {
    std::string_view suffix;
    StoredVersion version;
  };

  Status OpenIn(const BaseView::Place& place);
  StatusOr<bool> Step(int operation, std::string_view key);
  StatusOr<bool> StepAhead();
  StatusOr<bool> StepBefore(std::string_view stored);
  /// From the entry under the LMDB cursor on to a live row, through the groups to come.
  Status SettleForward(bool found);
  Status SettleBackward(bool found);
  /// True when the entry under the cursor gives a row; a bucket its first or last.
  StatusOr<bool> Emit(bool forward);
  Status LoadBucket();
  void EmitBucket(size_t index);

  BaseView& view_;
  BaseView::GroupView* group_ = nullptr;
  std::string begin_, end_;  // of its range when the cursor entered it
  MDB_cursor* cursor_ = nullptr;
  BaseView::GroupView* cursor_group_ = nullptr;
  uint64_t renewal_ = 0;
  ScanAhead ahead_;

  std::string_view stored_;
  std::string_view payload_;
  bool valid_ = false;
  std::string_view key_;
  StoredVersion version_;
  std::vector<BucketEntry> parsed_;
  std::vector<VisibleEntry> bucket_;  // empty on a plain key
  size_t bucket_index_ = 0;
  std::string long_key_;
};

}  // namespace sixfold::storage
