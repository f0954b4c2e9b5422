// Decides for each leaf of the table `rows` whether a checkpoint rewrites it or puts its changes
// into a new sorted run (storage/copy/runs/README.md). Finding the leaf of a key reads only branch
// pages.
//
// A leaf is rewritten if one of these applies:
// 1. Its changes are dense, as in a bulk load or for a table that is updated often.
// 2. Its changes are several deletions and nothing else. Scans would have to skip those rows.
// 3. Its changes are only deletions, they begin with its lowest key, and the previous leaf has
//    changed too. This finds a deleted range of rows that are too large for rule 2. Their
//    tombstones are so small that no merge would become due to free the space.
// 4. A change is of a kind that runs do not hold: a long key, a local key or MutationKind::kMax.
//
// The keys of such a leaf are taken out of the older runs at the same time.
#pragma once

#include <optional>

#include "storage/copy/group/group_checkpoint.h"
#include "storage/copy/runs/run_writer.h"
#include "storage/lmdb/lmdb_tree.h"

namespace sixfold::storage {

class ChangeRouter {
 public:
  /// Both arguments must outlive the router.
  ChangeRouter(const BaseGroup& group, GroupCheckpoint& checkpoint);

  /// Must be called before the first Add().
  Status Open();
  /// Writes the new versions of a key, which are ordered by ascending LSN and may be changed. Keys
  /// must ascend from call to call.
  Status Add(std::string_view key, std::vector<CheckpointVersion>& versions);
  /// Completes the sorted runs. Must be called before the checkpoint finishes.
  Status Finish();

 private:
  /// The changes of the leaf that Add() has reached.
  struct LeafChanges {
    /// A key and its encoded versions, which follow each other in `bytes`.
    struct Held {
      size_t offset;
      size_t key_bytes;
      size_t version_bytes;
      Lsn lsn;
    };

    std::optional<TreeLeaf> leaf;
    bool rewritten = false;  // If this is false, the changes are held back.
    std::string bytes;
    std::vector<Held> held;
    size_t deletions = 0;
    bool adjoins_previous = false;  // The first change is at the end of the previous changed leaf.

    void Hold(std::string_view key, std::span<const CheckpointVersion> versions);
    RunEntry EntryOf(const Held& change) const;
    void Clear();
  };

  Status EndLeaf();
  Status RewriteLeaf();
  Status WriteRow(std::string_view key, std::span<const CheckpointVersion> versions);
  /// Moves the key under `older_` to the table `rows`, together with `newer` versions.
  Status TakeFromRuns(std::span<const CheckpointVersion> newer);

  const BaseGroup& group_;
  GroupCheckpoint& checkpoint_;
  std::unique_ptr<LmdbReadTxn> before_;  // The group as it was before the checkpoint.
  LeafChanges changes_;
  SortedRun new_run_;
  std::optional<RunWriter> writer_;  // It is absent if all leaves are rewritten.
  RunCursor older_;
  /// The key ranges [first, second) that have been taken from the older runs.
  std::vector<std::pair<std::string, std::string>> taken_;
  bool has_skipped_ = true;  // `older_` has skipped a key since the last one was taken.
  std::vector<CheckpointVersion> combined_;
};

}  // namespace sixfold::storage
