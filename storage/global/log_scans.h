// Provides two searches in the log of the replicator's own volume, which are needed after a change
// of the primary. Neither blocks: the caller polls them on the thread of the event loop.
#pragma once

#include <memory>
#include <optional>

#include "core/cluster/topology/replicator.h"
#include "storage/global/local_log.h"
#include "storage/global/logged_commit.h"

namespace sixfold::storage::global {

/// Visits the batches between two points of the log.
class LogScan {
 public:
  /// Starts at `from`, or at the oldest batch if its LSN is 0. `log` must outlive the scan.
  LogScan(LocalLog& log, LogPoint from, Lsn until) : log_(log), decoder_(from), until_(until) {}

  /// Visits the batches that have arrived, and returns true once they have reached `until`. Fails
  /// like CommitDecoder::Add(), and with OutOfRange if the log is no longer retained.
  StatusOr<bool> Poll(CommitDecoder::Visitor visit);

 private:
  LocalLog& log_;
  CommitDecoder decoder_;
  const Lsn until_;
  Lsn requested_;
  Lsn recycled_;  // The oldest batch is known to be above this LSN.
  std::shared_ptr<const LocalLog::Piece> piece_;
};

/// Finds the LSN at which this volume, while it was a secondary, had the rows of another position.
/// A secondary that is behind the fork continues in this volume's log from there.
class PositionSearch {
 public:
  /// Searches the retained log up to `until`.
  PositionSearch(LocalLog& log, const Position& wanted, Lsn until)
      : scan_(log, {}, until), wanted_(wanted) {}

  /// Returns true once the search has ended.
  bool Poll();
  /// Returns the position in this volume's log, without its generation, if one was found.
  const std::optional<Position>& found() const { return found_; }

 private:
  LogScan scan_;
  const Position wanted_;
  std::optional<Position> found_;
};

/// Counts the commits of an old primary that lie beyond the fork.
class LostCommitCount {
 public:
  /// `fork` and `own` are positions in this volume's log.
  LostCommitCount(LocalLog& log, const Position& fork, const Position& own)
      : scan_(log, fork.resume, own.applied), after_(fork.applied) {}

  /// Returns true once the count has ended.
  bool Poll();
  /// Returns true if the log beyond the fork was read completely and changes no rows.
  bool nothing_lost() const { return readable_ && !changes_rows_; }
  /// Returns false if the log beyond the fork was read completely and drops no prefix.
  bool may_include_drops() const { return !readable_ || drops_; }
  /// Sets the number of commits and their times, unless the log could not be read.
  void Describe(topology::LostCommits& loss) const;

 private:
  void Count(const LoggedBatch& batch);

  LogScan scan_;
  const Lsn after_;
  bool readable_ = true;
  bool changes_rows_ = false;
  bool drops_ = false;
  topology::LostCommits loss_{.commits = 0};
};

}  // namespace sixfold::storage::global
