// Defines JoinPlanner, which chooses the join order, join methods and access paths of one query
// block, that is, of one SELECT (core/engine/plan/query/block.h). This file uses the following
// terms:
//
// - A nest is a set of inner-joined tables, together with the outer joins that are attached to
//   them. Semijoins and antijoins are treated as outer joins.
// - The inner side of an outer join is its right operand, such as (b JOIN c) in a LEFT JOIN (b JOIN
//   c). It is itself a nest.
// - A conjunct is one of the conditions that AND combines in WHERE or ON. A sarg (search argument)
//   is a restriction of one column that an index can evaluate (sargs.h).
// - An access path is the index and the key ranges through which a table is read.
// - A slot is a position in a joined row. Each column that the query uses has one slot.
// - A parameter named `available` holds the tables that are already joined at a given step, so that
//   conditions and index lookups may use their columns.
//
// The search is greedy: each step adds the table that increases the cost least. For small joins,
// every table is tried as the first one, and the cheapest order is chosen. The planner then assigns
// slots in that order and builds the plan nodes. Costs are in the units of cost.h. An expensive
// join is ordered a second time, with estimates from sampled rows (large_joins.cc).
//
// Each condition is evaluated as early as possible: in the scan if it uses one table, and otherwise
// in the join that adds its last table. A WHERE condition on the inner side of an outer join is
// evaluated after that join, because it must also see the rows that the join fills with NULL.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "core/engine/plan/optimize/access/access_choice.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/plan/optimize/access/table_paths.h"
#include "core/engine/plan/optimize/selectivity.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

class OptimizerContext;
struct DerivedScan;
struct ScanOutput;

/// Returns true if `conjunct` can be the key of a hash join, and then stores the key in `*key`. The
/// conjunct must be an equality in which one operand reads only tables in `left` and the other
/// reads only tables in `right`. The types of the operands must be comparable by hashing.
bool MatchHashKey(Expression* conjunct, const QueryBlock* block, TableMask left, TableMask right,
                  HashJoin::Key* key);

/// Plans the joins of one query block. An instance is used for a single call of Plan().
class JoinPlanner {
 public:
  JoinPlanner(OptimizerContext& context, QueryBlock* block);

  /// Returns the plan for the joins, or null if the block has no tables. Appends the conditions
  /// that the plan does not evaluate to `rest`.
  const PlanNode* Plan(std::vector<Expression*>* rest);
  /// Returns true if the plan already produces the order that ORDER BY requires, so that no sort is
  /// needed. This and the following accessors are valid after Plan().
  bool ordered() const { return ordered_; }
  /// Returns true if the plan returns the rows of each GROUP BY group consecutively.
  bool groups_in_order() const { return groups_in_order_; }
  /// Returns true if the block's only aggregate is a MIN or MAX that the first row determines.
  bool first_row_suffices() const { return first_row_suffices_; }
  /// Returns true if LIMIT or an enclosing query may need only the first joined rows.
  bool MayStopEarly() const;

 private:
  struct Nest;
  /// One step of a join order, which adds either a table or a nest of several tables.
  struct Step {
    /// The table that is added, or null if the step adds several.
    TableRef* table = nullptr;
    /// The access path to `table`.
    AccessChoice access;
    Nest* nest = nullptr;  // The inner side, if the step is an outer join.
    /// True if the step is an outer join.
    bool outer = false;
    /// True for a hash join, and false for a lookup from each preceding row.
    bool hash = false;
    double joined_rows = 1;  // The estimated rows after this step.
    /// The tables that the step adds.
    TableMask mask = 0;
    /// True if the rows of `table` are read in the order of its index. Set only in large joins.
    bool in_key_order = false;
    bool has_lookup = false;  // True if an index lookup was possible, whether or not it was chosen.
    /// True if the estimates assume that LIMIT ends the scan of this first table.
    bool ends_at_limit = false;
    bool is_sorted = false;  // True if this first table is sorted before the others are joined.
    double selectivity = 1;  // The fraction of its rows that pass the conditions. Set for EXPLAIN.
  };
  /// Describes a table that could be joined next, and the rows to which it would be joined.
  struct StepInput {
    TableRef* table;
    std::span<const Sarg> sargs;
    const std::vector<Conjunct>& conjuncts;
    TableMask available;
    double rows;  // The estimated rows of the available tables.
    JoinKind kind;
  };
  /// The ways to join a table after certain others. The fanouts are output rows for each input row.
  struct JoinOptions {
    const TablePaths* paths = nullptr;
    double scan_rows = 0;  // The rows of the scan that pass the table's own conditions.
    bool has_hash_key = false;
    double hash_fanout = 0;
    std::optional<AccessChoice> lookup;
    double lookup_fanout = 0;
  };
  /// A step that could come next. It is cheap to copy, and becomes a Step if it is chosen.
  struct Candidate {
    const AccessChoice* access = nullptr;  // Null if the step adds several tables.
    bool hash = false, has_lookup = false, in_key_order = false;
    double cost = 0, fanout = 1;
  };
  /// An alternative join order for the inner side of an outer join. It starts with an index lookup
  /// and runs once for each row of the preceding tables. The members have the same meaning as those
  /// of Nest, but the estimates are for one such run.
  struct LookupOrder {
    std::vector<Step> steps;
    std::vector<size_t> outer_join_of_step;
    double rows = 1, cost = 0;
  };
  /// A set of inner-joined tables with their outer joins, conditions and chosen order.
  struct Nest {
    std::vector<TableRef*> tables;
    struct OuterJoin {
      std::unique_ptr<Nest> inner;
      std::vector<Conjunct> on;
      /// The sargs from `on`, if the inner side is a single table.
      std::vector<Sarg> sargs;
      JoinKind kind = JoinKind::kLeft;
      // Set if the inner side has several tables and ON allows an index lookup into it.
      std::optional<LookupOrder> lookup;
      /// True once the order that is being built includes this join.
      bool is_placed = false;
    };
    std::vector<OuterJoin> outer_joins;
    /// True if `tables` must be joined in the given order (STRAIGHT_JOIN).
    bool straight = false;
    TableMask mask = 0;  // All tables, including those of nested outer joins.
    std::vector<Conjunct> conjuncts;
    std::vector<Sarg> sargs;
    /// The join order.
    std::vector<Step> steps;
    /// For each step, the position of its join in `outer_joins`, or SIZE_MAX for an inner join.
    std::vector<size_t> outer_join_of_step;
    /// The slots that the columns of the nest occupy.
    uint32_t slot_begin = 0, slot_end = 0;
    /// The estimated result size and cost of `steps`.
    double rows = 1, cost = 0;

    /// Returns the conjuncts of the join that step `ordinal` performs.
    std::vector<Conjunct>& ConjunctsOf(size_t ordinal) {
      return steps[ordinal].outer ? outer_joins[outer_join_of_step[ordinal]].on : conjuncts;
    }
  };
  /// A row order that would make a sort or a hash table for grouping unnecessary.
  struct WantedOrder;

  /// Converts the binder's `nest` to a Nest. A LEFT JOIN becomes an inner join if one of
  /// `conjuncts` rejects the rows that it fills with NULL. Its ON conditions are then appended to
  /// `conjuncts`.
  std::unique_ptr<Nest> Simplify(JoinNest& nest, std::vector<Conjunct>* conjuncts);
  /// Adds the conjuncts that follow from equalities. For example, a = 5 AND a = b implies b = 5.
  void PropagateConstants(Nest* nest);
  /// Extracts the sargs of `nest` and chooses its join order. `outside` holds the tables that are
  /// joined before the nest and do not belong to it. They are available from its first step on.
  void Order(Nest* nest, TableMask outside);
  /// Chooses the order of a nest whose sargs are known, by trying each table as the first.
  void ChooseOrder(Nest* nest, TableMask outside);
  /// Joins the tables of `nest` and of its inner sides in their written order, without indexes.
  void OrderAsWritten(Nest* nest);
  /// Replaces the order of `nest` with a greedy order that begins with the table `start`, or with
  /// the cheapest table if `start` is null. `outside` is as for Order(). Returns the cost.
  double OrderFrom(Nest* nest, TableMask outside, const TableRef* start);
  /// Completes the order after the existing steps, which produce `rows` rows at `cost`. `start` is
  /// as for OrderFrom(), and applies only if there are no steps yet. Returns the total cost.
  double OrderRest(Nest* nest, TableMask available, const TableRef* start, double rows,
                   double cost);
  /// Returns true if no condition connects `table` with the available tables. Returns false if
  /// there are none, or if each step so far reads at most one row.
  static bool IsCrossProduct(const Nest& nest, TableMask available, const TableRef& table);
  /// Returns true if a join order hint requires another table of the nest to be joined first.
  bool IsDeferredByHint(const Nest& nest, TableMask available, const TableRef& table) const;
  /// Appends the cheapest next step, updates `*rows` and returns the added cost. If `only` is not
  /// null, no other inner-joined table is considered.
  double ChooseNext(Nest* nest, TableMask available, const TableRef* only, double* rows);
  /// Returns the best way to join a table.
  Candidate EstimateStep(const Nest& nest, const StepInput& input);
  const JoinOptions& OptionsOf(const StepInput& input);
  /// Lowers a high estimate if more values are looked up than the index has, so that most find
  /// nothing.
  void AllowForMissingKeys(double table_rows, AccessChoice* lookup) const;
  /// Returns the paths of `table`. The other arguments must be the same in every call for it.
  const TablePaths& PathsOf(const TableRef& table, std::span<const Sarg> sargs,
                            const std::vector<Conjunct>& conjuncts);
  /// Returns the paths of a table that is part of the current order.
  const TablePaths& PathsOf(const TableRef& table) const { return paths_.at(&table); }
  /// Completes the steps of the final order, and records the counts on which it depends.
  void Finish(Nest* nest, TableMask available, bool weighs_all);

  // The second planning of expensive joins (large_joins.cc).

  /// Chooses the order of `nest` again if its cost justifies the sampling of its tables.
  void ReplanIfLarge(Nest* nest);
  /// Works like EstimateStep(), with the costs of large joins.
  Candidate EstimateLargeStep(const Nest& nest, const StepInput& input,
                              const JoinOptions& options) const;
  /// Returns the cost of a hash join without the cost of reading the table.
  double LargeHashJoinCost(const StepInput& input, const JoinOptions& options) const;
  /// Returns true if the preceding steps of `nest` supply the keys of `access` in index order.
  bool LooksUpInKeyOrder(const Nest& nest, const AccessChoice& access) const;

  // Outer joins whose inner side has several tables (nest_lookup.cc).

  /// Chooses a join order for computing the inner side of `join` once, as the input of a hash join.
  /// If ON allows an index lookup, also stores a second order in `join->lookup`.
  void OrderInnerSide(Nest::OuterJoin* join);
  /// Returns the cheaper way to join the inner side of `join` to `rows` rows: a hash join or
  /// lookups.
  static Candidate EstimateInnerSide(const Nest::OuterJoin& join, double rows);
  /// Replaces the order of each inner side with its LookupOrder if lookups were chosen for it. Must
  /// be called once the order of `nest` is final.
  static void AdoptLookups(Nest* nest);
  /// Builds the plan of an inner side that runs once for each row of the tables in `before`.
  /// `start` is the plan node that supplies that row.
  const PlanNode* BuildLookup(Nest* nest, const LeftRow* start, TableMask before);

  // Sargs with subqueries (subquery_sargs.cc).

  /// Adds the sargs that the block's subqueries imply, and drops each sarg whose subquery would
  /// cost more than it saves.
  void WeighSubquerySargs(Nest* nest);

  // Use of the index order (index_order.cc).

  /// Reads the first table in the order of an index if that avoids a sort or a hash table for
  /// grouping. May change the join order. Sets `ordered_` and `groups_in_order_`.
  void UseIndexOrder(Nest* nest);
  /// Returns the order that ORDER BY requires, or nullopt if no index could provide it.
  std::optional<WantedOrder> OrderOfRows() const;
  /// Returns the order of the GROUP BY keys, or nullopt if no index could provide it.
  std::optional<WantedOrder> OrderOfGroups() const;
  /// Returns the fraction of the joined rows that must be read to reach LIMIT in the wanted order.
  double FractionUntilLimit(const WantedOrder& wanted, const Nest& nest) const;
  /// Plans the nest again, starting from an index that has the wanted order. `part` is the result
  /// of FractionUntilLimit(). Returns false if no such plan is possible or a sort is cheaper.
  bool ReadInOrder(Nest* nest, const WantedOrder& wanted, double part);
  /// Looks up the wanted table in order if all tables before it have one row. Returns true if it
  /// did.
  bool LookUpInOrder(Nest* nest, const WantedOrder& wanted, double part);
  /// Moves a table with one row to the front if LookUpInOrder() then succeeds. Returns true if it
  /// did.
  bool LookUpFromSingleRow(Nest* nest);
  /// Sorts the wanted table before the others are joined if LIMIT makes that cheaper. Returns true
  /// if it did.
  bool SortBeforeJoin(Nest* nest, const WantedOrder& wanted, double part);
  /// Returns true if outer joins, STRAIGHT_JOIN and hints allow `table` to be read first.
  bool MayComeFirst(const Nest& nest, const TableRef& table) const;
  /// Replaces the order of `nest` with one that first reads `table` through `access`. `part` is the
  /// fraction of those rows that is read before LIMIT is reached. Returns the cost.
  double OrderAfterFirstTable(Nest* nest, TableRef* table, AccessChoice access, double part);

  // MIN, MAX and loose index scans (index_ends.cc).

  /// Tries UseIndexForMinMax() and a loose index scan if the query has grouping or DISTINCT and
  /// reads one table.
  void UseMinMaxOrLooseScan(Nest* nest);
  /// Reads only the first or last row of an index range if the only aggregate is a MIN or MAX that
  /// this row determines. Returns true if it changed the access path.
  bool UseIndexForMinMax(Nest* nest);

  /// Marks the conjuncts that index ranges fully enforce as applied, and collects their column
  /// references, which do not have to be read.
  void CollectUnneededReferences(Nest* nest);
  /// Gives each used column a slot, in join order. Starts at slot `*next` and advances it.
  void AssignSlots(Nest* nest, uint32_t* next);
  /// Builds the plan nodes for the chosen order of `nest`, and returns their root.
  const PlanNode* Build(Nest* nest);
  /// Adds the EXPLAIN row for `step` to the block. `filtered` adds "Using where" to it.
  void Explain(const Nest* nest, const Step& step, bool filtered);
  /// Fills in the columns of `*explain_row` that describe the access path.
  void ExplainAccess(const catalog::TableDef& table, const AccessChoice& access, const Nest* nest,
                     ExplainStep* explain_row) const;
  /// `previous` is the step before a lookup, and null for a scan.
  TableAccess AccessOf(const Step& step, const Step* previous) const;
  /// Builds the node that reads the first table of `nest`.
  const PlanNode* BuildFirst(Nest* nest);
  const PlanNode* BuildSortOfFirst(const Nest& nest, const PlanNode* scan);
  /// Builds the scan of a LATERAL derived table, whose rows are never cached.
  const PlanNode* BuildLateralScan(const TableRef& table);
  /// Builds the scan of a derived table. Its rows are cached in the execution state `state_id`,
  /// unless that is UINT32_MAX.
  DerivedScan* BuildDerivedScan(const TableRef& table, std::vector<Expression*> filters,
                                uint32_t state_id);
  ScanOutput OutputOf(const TableRef& table, std::vector<Expression*> filters) const;
  /// Builds the node that reads the table of `step` and applies `filters`.
  const PlanNode* BuildLeaf(const Step& step, std::vector<Expression*> filters);
  /// Builds the join for step `ordinal` of `nest`. `left` is the plan of the preceding steps, and
  /// `before` holds their tables.
  const PlanNode* BuildStep(Nest* nest, size_t ordinal, const PlanNode* left, TableMask before);
  /// Returns the unapplied, deterministic conjuncts that use only the tables in `mask`, and marks
  /// them as applied. If `only_safe` is true, it leaves those that can fail.
  static std::vector<Expression*> TakeLocalConditions(std::vector<Conjunct>* conjuncts,
                                                      TableMask mask, bool only_safe = false);
  /// Returns the estimated fraction of the rows from `access` that pass the remaining conjuncts on
  /// `table`. `used` lists the positions of conjuncts that the caller has already accounted for.
  double LocalSelectivity(const std::vector<Conjunct>& conjuncts, const TableRef& table,
                          const AccessChoice& access, TableMask available,
                          std::set<size_t> used) const;
  /// Returns the estimated number of distinct values of `side`, one operand of a hash key.
  double DistinctValues(Expression* side) const;

  OptimizerContext& context_;
  QueryBlock* block_;
  const bool optimized_;  // See PlanMemory::optimized.
  std::unique_ptr<Nest> root_;
  /// The column references that need no slot. See CollectUnneededReferences().
  std::set<const Expression*> unneeded_references_;
  std::map<const TableRef*, TablePaths> paths_;
  /// A cache, by the table and its neighbors among the available tables.
  std::map<std::pair<const TableRef*, TableMask>, JoinOptions> options_;
  /// Set while a large join is planned again. It is a cache, which estimates may fill.
  mutable std::optional<ConditionSamples> samples_;
  bool ordered_ = false;
  bool groups_in_order_ = false;
  bool first_row_suffices_ = false;
  bool has_later_conditions_ = false;  // True if conditions are evaluated above the joins.
};

}  // namespace sixfold::plan
