// Declares a cursor factory for each kind of plan node. NewCursor() dispatches to them. Each is
// defined in the source file of its operator.
#pragma once

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/plan/physical/json_table_rows.h"
#include "core/engine/plan/physical/predict.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/physical/union_nodes.h"

namespace sixfold::exec {

/// Creates the cursor for `node` without wrapping it in a ProfiledCursor.
std::unique_ptr<Cursor> NewPlainCursor(const PlanNode& node, Execution& execution);

std::unique_ptr<Cursor> MakeCursor(const plan::SingleRow& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::LeftRow& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::ValuesRows& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::TableScan& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::VirtualScan& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::DerivedScan& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::WorkingScan& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::JsonTableRows& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::IndexJoin& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::LateralJoin& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::HashJoin& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Filter& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Aggregation& node, Execution& execution);
/// Creates a streaming aggregation cursor, for input that is already ordered by group.
std::unique_ptr<Cursor> MakeOrderedAggregate(const plan::Aggregation& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Window& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Predict& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Project& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Distinct& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Sort& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::Limit& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::SetOperation& node, Execution& execution);
std::unique_ptr<Cursor> MakeCursor(const plan::RecursiveUnion& node, Execution& execution);

}  // namespace sixfold::exec
