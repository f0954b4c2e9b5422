#include "core/engine/exec/parallel/fragment.h"

#include <algorithm>
#include <optional>
#include <unordered_set>
#include <vector>

#include "core/base/work_monitor.h"
#include "core/engine/exec/parallel/parallel_safety.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/query/plan_memory.h"

namespace sixfold::exec {
namespace {

/// A source with fewer rows cannot be divided evenly.
constexpr double kMinSourceRows = 64;

/// Describes the code that reads the rows of a node.
enum class RowConsumer : uint8_t {
  kStopsEarly,  // It may need only the first rows, so reading ahead would be wasted.
  kClient,      // It sends all rows to the client.
  kOperator,    // It reads and processes all rows.
};

/// The longest chain of safe filters and index joins from some node downward.
struct OperatorChain {
  std::vector<const plan::IndexJoin*> joins;  // From the top down.
  bool has_filter = false;
  const PlanNode* source = nullptr;
};

bool IsSafeRowFilter(const plan::Filter& filter) {
  // A constant condition decides whether the source is read at all.
  return !filter.row_by_row && AreParallelSafe(filter.conditions) &&
         std::ranges::none_of(filter.conditions, &Expression::IsConstant);
}

OperatorChain ChainFrom(const PlanNode& root) {
  OperatorChain chain;
  for (chain.source = &root;;) {
    const auto* filter = dynamic_cast<const plan::Filter*>(chain.source);
    const auto* join = dynamic_cast<const plan::IndexJoin*>(chain.source);
    if (filter != nullptr && IsSafeRowFilter(*filter)) {
      chain.has_filter = true;
      chain.source = filter->child;
    } else if (join != nullptr && IsParallelSafe(join->access) &&
               AreParallelSafe(join->conditions)) {
      chain.joins.push_back(join);
      chain.source = join->left;
    } else {
      return chain;
    }
  }
}

/// Adds the work and the slots of `joins`, which are listed from the top down, to `fragment`.
void AddJoinsToFragment(const std::vector<const plan::IndexJoin*>& joins, Fragment* fragment) {
  if (joins.empty()) return;
  const JoinLayout& top = joins.front()->layout;
  fragment->slots = {top.left_begin, top.right_end, top.width};
  for (const plan::IndexJoin* join : joins)
    fragment->work += kIndexLookupWork * join->left->estimated_rows + join->estimated_rows;
}

class FragmentFinder {
 public:
  FragmentFinder(const PlanMemory& memory, FragmentSelection selection)
      : any_size_(selection.any_size), plain_scans_(selection.plain_scans) {
    for (const QueryBlock* block : memory.blocks) blocks_[block->root] = block;
  }

  /// Finds the fragments at and below `node`, which belongs to `block` unless it begins another.
  void Visit(const PlanNode& node, RowConsumer consumer, const QueryBlock* block) {
    if (!visited_.insert(&node).second) return;
    CountWork();
    if (const auto own = blocks_.find(&node); own != blocks_.end()) block = own->second;
    if (std::optional<Fragment> fragment = FragmentAt(node, consumer)) {
      fragment->block = block;
      fragments_[&node] = *fragment;
      if (fragment->input != nullptr) Visit(*fragment->input, RowConsumer::kOperator, block);
      return;
    }
    for (const PlanNode* child : node.children())
      Visit(*child, ConsumerOf(*child, node, consumer), block);
    AddTwoPhaseNode(node);
  }

  FragmentsByNode TakeFragments() { return std::move(fragments_); }

 private:
  /// Describes how `parent`, whose own rows go to `above`, reads the rows of `child`.
  static RowConsumer ConsumerOf(const PlanNode& child, const PlanNode& parent, RowConsumer above) {
    using enum RowConsumer;
    const RowConsumer streaming = above == kStopsEarly ? kStopsEarly : kOperator;
    switch (parent.kind) {
      case plan::NodeKind::kAggregate:
        return static_cast<const plan::Aggregation&>(parent).in_order ? streaming : kOperator;
      case plan::NodeKind::kSort:
        return kOperator;
      case plan::NodeKind::kLimit:
        return static_cast<const plan::Limit&>(parent).calc_found_rows ? above : kStopsEarly;
      case plan::NodeKind::kLateralJoin:
        return &child == static_cast<const plan::LateralJoin&>(parent).left ? streaming
                                                                            : kStopsEarly;
      case plan::NodeKind::kRecursiveUnion:
        return kStopsEarly;
      case plan::NodeKind::kProject:
        return above;
      default:
        return streaming;
    }
  }

  std::optional<Fragment> FragmentAt(const PlanNode& root, RowConsumer consumer) const {
    if (consumer == RowConsumer::kStopsEarly) return std::nullopt;
    OperatorChain chain = ChainFrom(root);
    const auto* scan = dynamic_cast<const plan::TableScan*>(chain.source);
    if (scan == nullptr || !HasEnoughRows(*scan) || !IsDivisible(*scan))
      return FragmentOverRows(root, std::move(chain.joins));
    const bool only_copies = chain.joins.empty() && !chain.has_filter && scan->filters.empty();
    if (only_copies && consumer == RowConsumer::kClient && !plain_scans_) return std::nullopt;
    const TableAccess& access = scan->access;
    const auto slot_end = access.slot_begin + static_cast<uint32_t>(access.columns.size());
    Fragment fragment{.root = &root,
                      .scan = scan,
                      .slots = {access.slot_begin, slot_end, access.width},
                      .work = scan->estimated_rows};
    AddJoinsToFragment(chain.joins, &fragment);
    if (fragment.work < kMinParallelWork && !any_size_) return std::nullopt;
    return fragment;
  }

  std::optional<Fragment> FragmentOverRows(const PlanNode& root,
                                           std::vector<const plan::IndexJoin*> joins) const {
    while (!joins.empty() && !HasEnoughRows(*joins.back()->left)) joins.pop_back();
    if (joins.empty()) return std::nullopt;
    const JoinLayout& lowest = joins.back()->layout;
    Fragment fragment{.root = &root,
                      .input = joins.back()->left,
                      .input_slots = {lowest.left_begin, lowest.left_end, lowest.width}};
    AddJoinsToFragment(joins, &fragment);
    // The estimate may be too low. The final decision is based on the actual rows.
    if (fragment.work < kMinParallelWork / 4 && !any_size_) return std::nullopt;
    return fragment;
  }

  bool HasEnoughRows(const PlanNode& source) const {
    return any_size_ || source.estimated_rows >= kMinSourceRows;
  }

  /// Records `node` if it is an aggregation or a top-N sort directly above a fragment with a scan.
  void AddTwoPhaseNode(const PlanNode& node) {
    const PlanNode* below = nullptr;
    if (const auto* aggregation = dynamic_cast<const plan::Aggregation*>(&node)) {
      if (AggregatesInTwoPhases(*aggregation)) below = aggregation->child;
    } else if (const auto* sort = dynamic_cast<const plan::Sort*>(&node)) {
      const auto* project = dynamic_cast<const plan::Project*>(sort->child);
      if (sort->limit != nullptr && project != nullptr && AreParallelSafe(project->output))
        below = project->child;
    }
    const auto found = fragments_.find(below);
    if (found == fragments_.end() || found->second.root != below) return;
    if (found->second.scan != nullptr) fragments_.emplace(&node, Fragment(found->second));
  }

  const bool any_size_, plain_scans_;
  std::unordered_map<const PlanNode*, const QueryBlock*> blocks_;  // By their root nodes.
  std::unordered_set<const PlanNode*> visited_;
  FragmentsByNode fragments_;
};

}  // namespace

FragmentsByNode FindFragments(const PlanNode& root, const PlanMemory& memory,
                              FragmentSelection selection) {
  FragmentFinder finder(memory, selection);
  finder.Visit(root, RowConsumer::kClient, nullptr);
  // The blocks that remain belong to subqueries. These often need only one row.
  for (const QueryBlock* block : memory.blocks) {
    const RowConsumer consumer = block->grouped ? RowConsumer::kOperator : RowConsumer::kStopsEarly;
    if (block->root != nullptr) finder.Visit(*block->root, consumer, block);
  }
  return finder.TakeFragments();
}

}  // namespace sixfold::exec
