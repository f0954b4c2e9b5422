// Declares the entry point of the optimizer, which turns a bound query block into plan nodes.
#pragma once

namespace sixfold::plan {

class OptimizerContext;
struct PlanNode;
struct QueryBlock;

/// Plans `block`, stores the root of its plan in `block->root` and returns it. The nodes are owned
/// by `context.memory()`. If the block was planned before, its previous plan must not be run again.
const PlanNode* PlanBlock(OptimizerContext& context, QueryBlock* block);

}  // namespace sixfold::plan
