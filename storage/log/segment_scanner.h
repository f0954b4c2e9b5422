// The part of SegmentLog that reads its files when it is opened.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "storage/log/segment_log.h"

namespace sixfold::storage {

/// Reconstructs the log from its files at startup.
///
/// Each file holds a run of batches that chain to each other. A run either continues from a batch
/// in another file or is the start of the log. Several runs may continue from the same batch, for
/// example after a truncation or after an epoch opening that did not reach its quorum. Among the
/// chains that are complete and consistent with the base store, the log is the one whose last batch
/// has the highest epoch, and then the highest LSN.
class SegmentLog::Scanner {
 public:
  Scanner(SegmentLog& log, std::vector<Segment> files, std::optional<Lsn> needed_from);
  /// Fills the index, the tail and the lists of files of `log`.
  Status Run();

 private:
  static constexpr size_t kNone = SIZE_MAX;
  using Location = std::pair<size_t, size_t>;  // The indexes of a run and of a batch in it.
  struct FileRun {
    Segment segment;
    std::vector<BatchHeader> batches;
    size_t parent = kNone;    // The run from which this one continues.
    size_t parent_batch = 0;  // The index of the batch in that run to which this one chains.
    bool whole = false;       // True if all of the preceding log that is needed exists.
  };

  Status ReadRun(size_t number);
  /// Links `run` to its parent. Runs are sorted by start LSN, so parents are processed first.
  void FindParent(FileRun& run);
  /// Returns the batch in a whole run to which `next` chains.
  std::optional<Location> FindNamedPredecessor(const BatchHeader& next) const;
  /// Returns the batch in a whole run that ends at `end`. If there are several, those of the older
  /// epochs are openings that failed.
  std::optional<Location> FindNewestEndingAt(Lsn end) const;
  const BatchHeader& HeaderAt(const Location& location) const;
  /// Returns the runs that make up the log, from the last to the first.
  std::vector<size_t> ChooseChain();
  static bool Better(const BatchHeader& a, const BatchHeader& b);
  /// Returns the number of batches of the run chain[at] that belong to the chain.
  size_t Used(const std::vector<size_t>& chain, size_t at) const;
  /// Returns true if the chain is consistent with the base store. The base store contains whole
  /// batches, so its LSN must be the end of a batch in the chain, or lie outside the chain.
  bool AgreesWithBase(const std::vector<size_t>& chain) const;
  void BuildIndex(const std::vector<size_t>& chain);
  /// Returns true if there are traces of a completed append at or after the tail.
  bool HasCorruptionAtTail(const std::vector<size_t>& chain);
  void AssignFiles(const std::vector<size_t>& chain);

  SegmentLog& log_;
  std::optional<Lsn> needed_from_;
  std::vector<FileRun> runs_;
  std::map<std::pair<Lsn, uint64_t>, Location> by_position_;  // Keyed by position and checksum.
};

}  // namespace sixfold::storage
