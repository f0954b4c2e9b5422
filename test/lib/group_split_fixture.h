// A test fixture with a base store whose rows change at random while its groups are split and
// merged.
#pragma once

#include <unistd.h>

#include <map>
#include <optional>

#include "core/base/random.h"
#include "test/lib/base_fixture.h"

namespace sixfold::storage {

using Rows = std::map<std::string, std::string>;

/// Changes rows at random, checkpoints them, and tracks the rows that each snapshot must see.
class GroupSplitTest : public BaseStoreTest {
 protected:
  static std::string AnyKey(Random& random) {
    return std::string(random.Uniform(3) * 245, 'k') + fmt::format("{:03}", random.Uniform(200));
  }
  /// Logs `changes` random puts and deletes, and sometimes registers a snapshot afterwards.
  void ChangeSome(int changes) {
    for (int i = 0; i < changes; ++i) {
      lsn_ += 1 + random_.Uniform(3);
      const std::string key = AnyKey(random_);
      const std::string value = fmt::format("{} of {}", key.substr(0, 5), lsn_);
      const bool remove = random_.Uniform(4) == 0;
      Log(Lsn(lsn_), {{remove ? MutationKind::kDelete : MutationKind::kPut, key, value}});
      if (remove) {
        rows_.erase(key);
      } else {
        rows_[key] = value;
      }
    }
    if (random_.Uniform(3) == 0) HoldSnapshot();
  }
  /// Registers a snapshot at the current LSN and records its expected rows.
  void HoldSnapshot() {
    registry_.held.insert(Lsn(lsn_));
    seen_[Lsn(lsn_)] = rows_;
  }
  void LogSplit(GroupId group, const std::string& key) {
    ++lsn_;
    pending_.push_back({Lsn(lsn_), group, key});
  }
  void LogMerge(GroupId group) { LogSplit(group, ""); }
  bool HasDirectory(GroupId group) const {
    return ::access(GroupDirectory(store_->directory(), group).c_str(), F_OK) == 0;
  }
  /// Checkpoints all logged records, splits and merges, and clears the log.
  void CheckpointAll(CheckpointFloors floors = {}) {
    LogCheckpointBatch batch;
    for (const auto& [lsn, bytes] : log_) {
      std::string_view input = *bytes;
      auto record = RecordView::Parse(&input, Lsn(0));
      ASSERT_TRUE(record.ok());
      ASSERT_TRUE(batch.Add(lsn, *record).ok());
    }
    for (const GroupChange& change : std::exchange(pending_, {})) batch.AddGroupChange(change);
    floors.snapshots.assign(registry_.held.begin(), registry_.held.end());
    const auto checkpointed = store_->Checkpoint(batch, Lsn(lsn_), floors);
    ASSERT_TRUE(checkpointed.ok()) << checkpointed.status();
    log_.clear();
  }
  /// Reopens the base store with thresholds at which its few rows get sorted runs.
  void UseTinyRuns() {
    run_options_ = {.allowed = [] { return true; },
                    .group_bytes_min = 0,
                    .block_bytes = 300,
                    .filter_keys = 7,
                    .fan_in = 3,
                    .slice_bytes_max = 3'000};
    Restart();
  }
  void Restart() {
    store_.reset();
    store_ = Open("a");
  }
  /// Merges up to `slices` slices of the sorted runs, even beside a long reader.
  void MergeRuns(int slices) {
    for (; slices > 0; --slices) {
      std::optional<PlannedMerge> merge = store_->NextMerge(0);
      if (!merge.has_value()) return;
      merge->urgency = PlannedMerge::Urgency::kOverdue;
      const CheckpointFloors floors{{registry_.held.begin(), registry_.held.end()}};
      ASSERT_EQ(store_->MergeRuns(*merge, floors).status(), OkStatus());
    }
  }
  /// Runs one step of the pending split or merge. Returns true if the group map has changed.
  bool Step(size_t bytes) {
    const auto step = store_->SplitStep(bytes);
    EXPECT_TRUE(step.ok()) << step.status();
    if (!step.ok() || !store_->has_new_map()) return false;
    EXPECT_TRUE(store_->InstallMap().ok());
    return true;
  }
  void FinishSplit() {
    for (int i = 0; i < 10'000 && store_->has_pending_splits(); ++i) Step(300);
    ASSERT_FALSE(store_->has_pending_splits());
  }

  void ReclaimSpace() {
    for (int i = 0; i < 100 && store_->has_reclaimable_space(); ++i) Step(1000);
    EXPECT_FALSE(store_->has_reclaimable_space());
  }

  static Rows Scan(BaseView& view, bool forward) {
    Rows rows;
    BaseCursor cursor(view);
    Status status = forward ? cursor.SeekForward("") : cursor.SeekBackward("");
    std::optional<std::string> last;
    for (; status.ok() && cursor.valid(); status = forward ? cursor.Next() : cursor.Prev()) {
      const std::string key(cursor.key());
      if (last.has_value()) {
        EXPECT_TRUE(forward ? *last < key : key < *last) << key;
      }
      last = key;
      EXPECT_TRUE(rows.emplace(key, cursor.version().value).second) << key << " twice";
    }
    EXPECT_TRUE(status.ok()) << status;
    return rows;
  }
  /// Expects `view` to return the recorded rows at every snapshot, in scans and in point reads.
  void ExpectAll(BaseView& view) {
    for (const auto& [lsn, rows] : seen_) {
      SCOPED_TRACE(lsn.value());
      view.Renew(lsn, store_->applied_lsn());  // There is no recent layer.
      EXPECT_EQ(Scan(view, true), rows);
      EXPECT_EQ(Scan(view, false), rows);
      for (int i = 0; i < 20; ++i) {
        const std::string key = AnyKey(random_);
        StoredVersion version;
        const auto found = view.Get(key, &version);
        ASSERT_TRUE(found.ok()) << found.status();
        EXPECT_EQ(*found, rows.contains(key)) << key;
        if (*found && rows.contains(key)) {
          EXPECT_EQ(version.value, rows.at(key));
        }
      }
    }
  }
  std::unique_ptr<BaseView> NewView() {
    auto reader = BaseReader::Open(store_->directory());
    EXPECT_TRUE(reader.ok()) << reader.status();
    return std::make_unique<BaseView>(*reader, registry_);
  }

  SeededRandom random_{7};
  uint64_t lsn_ = 0;
  Rows rows_;
  std::map<Lsn, Rows> seen_;
  std::vector<GroupChange> pending_;
};

}  // namespace sixfold::storage
