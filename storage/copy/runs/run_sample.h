// Samples the keys of sorted runs (README.md), for the estimates of the optimizer.
#pragma once

#include "storage/copy/runs/run_list.h"
#include "storage/log/key_sample.h"

namespace sixfold::storage {

/// Appends a sample of the keys in [begin, end) to `*sample`. A key that several runs have counts
/// once. `table` must be the table `meta` in a read transaction.
Status SampleRuns(RunTable table, std::span<const SortedRun> runs, std::string_view begin,
                  std::string_view end, SampleShare share, KeySample* sample);

}  // namespace sixfold::storage
