// Defines JoinPlanner, which chooses the join order, join methods and access paths of a block.
//
// The search is greedy: each step adds the table that increases the cost least. For small joins,
// every table is tried as the first one, and the cheapest order is chosen. The planner then assigns
// slots in that order and builds the plan nodes.
//
// Each condition is evaluated as early as possible: in the scan if it uses one table, and otherwise
// in the join that adds its last table. A WHERE condition on a NULL-complemented table is evaluated
// above the outer join.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "core/plan/optimize/access_choice.h"
#include "core/plan/optimize/sargs.h"
#include "core/plan/physical/joins.h"
#include "core/plan/query/block.h"

namespace sixfold::plan {

class OptimizerContext;
struct DerivedScan;
struct ScanOutput;

/// Returns true if `conjunct` is an equality that can be a hash key between the `left` and `right`
/// tables, and stores that key in `*key`.
bool HashSides(Expression* conjunct, const QueryBlock* block, TableMask left, TableMask right,
               HashJoin::Key* key);

/// Plans the joins of one query block. An instance is used for a single call of Plan().
class JoinPlanner {
 public:
  JoinPlanner(OptimizerContext& context, QueryBlock* block);

  /// Returns the plan for the joins, or null if the block has no tables. Appends the conditions
  /// that the plan does not evaluate to `rest`.
  const PlanNode* Plan(std::vector<Expression*>* rest);
  /// Returns true if the rows already have the required order, so that no sort is needed.
  bool ordered() const { return ordered_; }
  /// Returns true if the rows of each group are adjacent.
  bool groups_in_order() const { return groups_in_order_; }
  /// Returns the estimated number of joined rows.
  double rows() const { return rows_; }
  /// Returns true if the block's only aggregate is a MIN or MAX that the first row determines.
  bool first_row_suffices() const { return first_row_suffices_; }

 private:
  struct Nest;
  /// One step of a join order, which adds either a table or a nest of several tables.
  struct Step {
    TableRef* table = nullptr;
    AccessChoice access;
    Nest* nest = nullptr;  // The inner side of an outer join.
    bool outer = false;
    bool hash = false;
    double joined_rows = 1;  // The estimated rows after this step.
    TableMask mask = 0;
  };
  /// The join order of a nest that is evaluated once for each row of the preceding tables.
  struct Lookup {
    std::vector<Step> steps;
    std::vector<size_t> outer_of_step;
    double rows = 1, cost = 0;
  };
  /// A set of inner-joined tables with their outer joins, conditions and chosen order.
  struct Nest {
    std::vector<TableRef*> tables;
    struct OuterJoin {
      std::unique_ptr<Nest> inner;
      std::vector<Conjunct> on;
      std::vector<Sarg> sargs;
      JoinKind kind = JoinKind::kLeft;
      // Set if the side has several tables and ON allows an index lookup.
      std::optional<Lookup> lookup;
      bool done = false;
    };
    std::vector<OuterJoin> outer_joins;
    bool straight = false;
    TableMask mask = 0;  // All tables, including those of nested outer joins.
    std::vector<Conjunct> conjuncts;
    std::vector<Sarg> sargs;
    std::vector<Step> steps;
    std::vector<size_t> outer_of_step;
    uint32_t slot_begin = 0, slot_end = 0;
    double rows = 1, cost = 0;
  };
  struct WantedOrder;
  /// Cached information about a table that does not depend on the join order.
  struct TableFacts {
    std::vector<uint32_t> used_columns;
    std::vector<std::optional<double>> counted_rows;
  };

  /// Converts `nest` to a Nest. An outer join becomes an inner join if a condition rejects its
  /// NULL-complemented rows.
  std::unique_ptr<Nest> Simplify(JoinNest& nest, std::vector<Conjunct>* conjuncts);
  void AddConstantsThroughEquality(Nest* nest);
  /// Extracts the sargs of `nest` and chooses its join order. `outside` holds the tables that are
  /// already joined.
  void Order(Nest* nest, TableMask outside);
  /// Orders the nest greedily from `start`, or from any table if that is null. Returns the cost.
  double OrderFrom(Nest* nest, TableMask outside, const TableRef* start);
  /// Completes the order after the existing steps, which produce `rows` rows at `cost`. Returns the
  /// total cost.
  double OrderRest(Nest* nest, TableMask available, const TableRef* start, double rows,
                   double cost);
  static bool IsCrossProduct(const Nest& nest, TableMask available, const TableRef& table);
  bool IsDeferredByHint(const Nest& nest, TableMask available, const TableRef& table) const;
  /// Appends the cheapest next step, updates `*rows` and returns the added cost. If `only` is not
  /// null, no other inner-joined table is considered.
  double ChooseNext(Nest* nest, TableMask available, const TableRef* only, double* rows);
  /// Returns the best step for joining `table` to `rows` rows. Sets `*cost`, and sets `*fanout` to
  /// the number of output rows for each input row.
  Step EstimateStep(Nest* nest, TableRef* table, std::span<const Sarg> sargs,
                    const std::vector<Conjunct>& conjuncts, TableMask available, double rows,
                    bool outer, double* cost, double* fanout);

  // Outer joins whose inner side has several tables (nest_lookup.cc).

  /// Orders the inner side twice: for one evaluation, and for a lookup from each outer row.
  void OrderInnerSide(Nest::OuterJoin* join);
  /// Returns the best step for joining such a side, with the same outputs as EstimateStep().
  static Step EstimateInnerSide(const Nest::OuterJoin& join, double rows, double* cost,
                                double* fanout);
  /// Installs the lookup order in each side that uses it. Must be called once the order is final.
  static void AdoptLookups(Nest* nest);
  const PlanNode* BuildLookup(Nest* nest, const LeftRow* start, TableMask before);

  // Sargs with subqueries (subquery_sargs.cc).

  /// Adds the sargs that the block's subqueries imply, and drops each sarg whose subquery would
  /// cost more than it saves.
  void WeighSubquerySargs(Nest* nest);

  // Index dives (count_ranges.cc).

  /// Returns the inputs for choosing an access path to `table`. `sargs` must be the same in every
  /// call for that table, because the row counts are cached.
  AccessRequest MakeAccessRequest(const TableRef& table, std::span<const Sarg> sargs,
                                  TableMask available);
  std::vector<std::optional<double>> CountRanges(const AccessRequest& request);

  // Use of the index order (index_order.cc).
  void UseIndexOrder(Nest* nest);
  std::optional<WantedOrder> OrderOfRows() const;
  std::optional<WantedOrder> OrderOfGroups() const;
  /// Returns the fraction of the joined rows that must be read to reach LIMIT in the wanted order.
  double FractionUntilLimit(const WantedOrder& wanted, const Nest& nest) const;
  /// Plans the nest again, starting from an index that has the wanted order. Returns false if that
  /// is not possible or a sort is cheaper.
  bool ReadInOrder(Nest* nest, const WantedOrder& wanted, double part);
  bool MayComeFirst(const Nest& nest, const TableRef& table) const;
  /// Orders the nest after `table`, of which only the fraction `part` is read. Returns the cost.
  double OrderAfterFirstTable(Nest* nest, TableRef* table, AccessChoice access, double part);

  // MIN, MAX and loose index scans (index_ends.cc).
  void UseIndexEnds(Nest* nest);
  bool UseIndexForMinMax(Nest* nest);
  void UseGroupEnds(Nest* nest);

  /// Marks the conjuncts that index ranges fully enforce as applied, and collects their column
  /// references, which do not have to be read.
  void CollectUnneededReferences(Nest* nest);
  void AssignSlots(Nest* nest, uint32_t* next);
  const PlanNode* Build(Nest* nest);
  void Explain(const Nest* nest, const Step& step, bool filtered);
  void ExplainAccess(const catalog::TableDef& table, const AccessChoice& access, const Nest* nest,
                     ExplainStep* explain_row) const;
  TableAccess AccessOf(const Step& step) const;
  const PlanNode* MergedScan(const Step& step, std::vector<Expression*> filters);
  const PlanNode* LateralScan(const TableRef& table);
  DerivedScan* ScanOfDerived(const TableRef& table, std::vector<Expression*> filters,
                             uint32_t state_id);
  ScanOutput OutputOf(const TableRef& table, std::vector<Expression*> filters) const;
  const PlanNode* BuildLeaf(const Step& step, std::vector<Expression*> filters);
  const PlanNode* BuildStep(Nest* nest, size_t ordinal, const PlanNode* left, TableMask before);
  /// Returns the unapplied conjuncts that use only the tables in `mask`, and marks them as applied.
  /// Omits those whose indexes are in `exact`.
  std::vector<Expression*> TakeLocal(std::vector<Conjunct>* conjuncts, TableMask mask,
                                     const std::set<size_t>& exact);
  double TableRows(const TableRef& table) const;
  txn::CatalogView* Statistics(const TableRef& table) const;
  double LocalSelectivity(std::span<const Sarg> sargs, const std::vector<Conjunct>& conjuncts,
                          const TableRef& table, const AccessChoice& access, TableMask available,
                          std::set<size_t> used) const;
  double DistinctValues(Expression* side) const;

  OptimizerContext& context_;
  QueryBlock* block_;
  std::unique_ptr<Nest> root_;
  std::set<const Expression*> unneeded_references_;
  std::map<const TableRef*, TableFacts> facts_;
  bool ordered_ = false;
  bool groups_in_order_ = false;
  bool first_row_suffices_ = false;
  double rows_ = 1;
};

}  // namespace sixfold::plan
