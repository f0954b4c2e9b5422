// Compares the rows of both sides by checksums. If those of a chunk differ, the chunk is read again
// to find the keys of the rows that differ.
#pragma once

#include <map>

#include "core/base/mutex.h"
#include "core/migrate/report.h"
#include "core/migrate/workers.h"

namespace sixfold::migrate {

class RowComparison {
 public:
  /// Compares one chunk, and adds the result to that of its table. Any thread may call it.
  void Compare(Worker& worker, const Chunk& chunk, ProgressMeter& progress);

  std::map<const Table*, TableComparison> TakeResults();

 private:
  Mutex mutex_;
  std::map<const Table*, TableComparison> results_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::migrate
