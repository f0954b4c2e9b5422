// Plans the scans that seek from one value of the first columns of an index to the next (see "Skip
// Scan Range Access Method" and "Loose Index Scan" in the MySQL manual).
#pragma once

#include <set>

#include "core/engine/plan/optimize/access/access_choice.h"

namespace sixfold::plan {

/// Replaces `*choice` with a skip scan if that is cheaper. Such a scan uses conditions on the later
/// columns of an index although an earlier one has none.
void ConsiderSkipScan(const AccessRequest& request, AccessChoice* choice);

/// The columns that determine the result of a query that is not affected by duplicate rows. It
/// needs every distinct value of some columns, and only the minimum or maximum of others.
struct DecidingColumns {
  std::set<uint32_t> each_value, least, greatest;
};

/// Replaces `*choice` with a loose index scan if that is much cheaper. Each of the `conjuncts`
/// conditions of the query must restrict the index.
void ConsiderLooseScan(const AccessRequest& request, const DecidingColumns& deciding,
                       size_t conjuncts, AccessChoice* choice);

}  // namespace sixfold::plan
