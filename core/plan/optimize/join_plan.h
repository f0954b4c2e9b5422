// JoinPlanner: the order and method of a block's joins. From each table on, greedily, comes next
// what adds the least cost; the cheapest of these orders is taken. Slots are assigned in that
// order, then plan nodes are made.
//
// Conditions go as far down as they may: to the scan of their only table, to the join that makes
// their last table known; conditions of WHERE on null-complemented tables above their outer join.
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

/// The sides of an equality that can be a hash key between `left` tables and `right` tables.
bool HashSides(Expression* conjunct, const QueryBlock* block, TableMask left, TableMask right,
               HashJoin::Key* key);

class JoinPlanner {
 public:
  JoinPlanner(OptimizerContext& context, QueryBlock* block);

  /// Null where the block has no tables. Conditions that no join took are left in `rest`.
  const PlanNode* Plan(std::vector<Expression*>* rest);
  /// Rows come in the order of these output columns already.
  bool ordered() const { return ordered_; }
  /// The rows of each group come one after the other.
  bool groups_in_order() const { return groups_in_order_; }
  double rows() const { return rows_; }
  /// The first row decides MIN or MAX, the block's only aggregate.
  bool first_row_decides() const { return first_row_decides_; }

 private:
  struct Nest;
  struct Step {
    TableRef* table = nullptr;
    AccessChoice access;
    Nest* nest = nullptr;  // an outer join's inner side
    bool outer = false;
    bool hash = false;
    double joined_rows = 1;  // after this step
    TableMask mask = 0;
  };
  /// A nest's order for one row of the tables in front of it.
  struct Lookup {
    std::vector<Step> steps;
    std::vector<size_t> outer_of_step;
    double rows = 1, cost = 0;
  };
  struct Nest {
    std::vector<TableRef*> tables;
    struct OuterJoin {
      std::unique_ptr<Nest> inner;
      std::vector<Conjunct> on;
      std::vector<Sarg> sargs;
      JoinKind kind = JoinKind::kLeft;
      std::optional<Lookup> lookup;  // of a side with several tables, where ON leads to an index
      bool done = false;
    };
    std::vector<OuterJoin> outer_joins;
    bool straight = false;
    TableMask mask = 0;  // all tables below
    std::vector<Conjunct> conjuncts;
    std::vector<Sarg> sargs;
    std::vector<Step> steps;
    std::vector<size_t> outer_of_step;
    uint32_t slot_begin = 0, slot_end = 0;
    double rows = 1, cost = 0;
  };
  struct WantedOrder;
  struct TableFacts {
    std::vector<uint32_t> used_columns;
    std::vector<std::optional<double>> counted_rows;
  };

  std::unique_ptr<Nest> Simplify(JoinNest& nest, std::vector<Conjunct>* conjuncts);
  void AddConstantsThroughEquality(Nest* nest);
  void Order(Nest* nest, TableMask outside);
  double OrderFrom(Nest* nest, TableMask outside, const TableRef* start);
  /// Behind the steps that there are, which give `rows` at `cost`.
  double OrderRest(Nest* nest, TableMask available, const TableRef* start, double rows,
                   double cost);
  static bool PairsAllRows(const Nest& nest, TableMask available, const TableRef& table);
  bool HintedLater(const Nest& nest, TableMask available, const TableRef& table) const;
  /// What it adds to the cost.
  double ChooseNext(Nest* nest, TableMask available, const TableRef* only, double* rows);
  Step Consider(Nest* nest, TableRef* table, std::span<const Sarg> sargs,
                const std::vector<Conjunct>& conjuncts, TableMask available, double rows,
                bool outer, double* cost, double* fanout);

  // nest_lookup.cc
  /// Orders a side of several tables, as a whole and for one row in front of it.
  void OrderInnerSide(Nest::OuterJoin* join);
  /// As Consider(), for such a side.
  static Step ConsiderInnerSide(const Nest::OuterJoin& join, double rows, double* cost,
                                double* fanout);
  /// Once the order is final: the sides that are looked up get the steps for that.
  static void AdoptLookups(Nest* nest);
  const PlanNode* BuildLookup(Nest* nest, const LeftRow* start, TableMask before);

  // subquery_sargs.cc
  /// Adds the sargs of what the block's subqueries imply, and drops those for which a subquery
  /// would be run that costs more than it saves.
  void WeighSubquerySargs(Nest* nest);

  // count_ranges.cc
  /// `sargs`: the same whenever a table is asked about.
  AccessQuestion QuestionOf(const TableRef& table, std::span<const Sarg> sargs,
                            TableMask available);
  std::vector<std::optional<double>> CountRanges(const AccessQuestion& question);

  // index_order.cc
  void UseIndexOrder(Nest* nest);
  std::optional<WantedOrder> OrderOfRows() const;
  std::optional<WantedOrder> OrderOfGroups() const;
  /// Of the joined rows, if they come in that order.
  double PartUntilLimit(const WantedOrder& wanted, const Nest& nest) const;
  /// Plans the nest anew from an index that has the order. False: sorting is cheaper.
  bool ReadInOrder(Nest* nest, const WantedOrder& wanted, double part);
  bool MayComeFirst(const Nest& nest, const TableRef& table) const;
  /// As OrderFrom, behind a first table of which only `part` is read.
  double OrderBehind(Nest* nest, TableRef* table, AccessChoice access, double part);

  // index_ends.cc
  void UseIndexEnds(Nest* nest);
  bool UseExtreme(Nest* nest);
  void UseGroupEnds(Nest* nest);

  void CollectDead(Nest* nest);
  void AssignSlots(Nest* nest, uint32_t* next);
  const PlanNode* Build(Nest* nest);
  void Explain(const Nest* nest, const Step& step, bool filtered);
  void ExplainAccess(const catalog::TableDef& table, const AccessChoice& access, const Nest* nest,
                     ExplainStep* note) const;
  TableAccess AccessOf(const Step& step) const;
  const PlanNode* MergedScan(const Step& step, std::vector<Expression*> filters);
  const PlanNode* LateralScan(const TableRef& table);
  DerivedScan* ScanOfDerived(const TableRef& table, std::vector<Expression*> filters,
                             uint32_t state_id);
  ScanOutput OutputOf(const TableRef& table, std::vector<Expression*> filters) const;
  const PlanNode* BuildLeaf(const Step& step, std::vector<Expression*> filters);
  const PlanNode* BuildStep(Nest* nest, size_t ordinal, const PlanNode* left, TableMask before);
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
  std::set<const Expression*> dead_;
  std::map<const TableRef*, TableFacts> facts_;
  bool ordered_ = false;
  bool groups_in_order_ = false;
  bool first_row_decides_ = false;
  double rows_ = 1;
};

}  // namespace sixfold::plan
