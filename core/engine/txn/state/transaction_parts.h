// TransactionParts refers to the parts of one transaction that reading and writing rows involves.
// Code that needs most of them takes this struct; code that needs a few takes those directly.
//
// The references are valid as long as the transaction exists.
#pragma once

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/state/metadata_locks.h"
#include "core/engine/txn/state/pending_changes.h"
#include "core/engine/txn/state/read_views.h"
#include "core/engine/txn/state/row_locks.h"
#include "core/engine/txn/state/sequences.h"
#include "core/engine/txn/state/statement_stack.h"
#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/stats/statement_counters.h"

namespace sixfold::txn {

struct TransactionParts {
  const TransactionContext& context;
  StatementStack& statements;
  const StatementCounters& counters;
  PendingChanges& changes;
  ReadViews& views;
  RowLocks& row_locks;
  MetadataLocks& metadata_locks;
  Sequences& sequences;
  CatalogView& catalog;
};

}  // namespace sixfold::txn
