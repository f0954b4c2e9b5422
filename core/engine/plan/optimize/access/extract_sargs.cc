// Implements ExtractSargs(), which derives the restrictions on single columns that hold for every
// row that satisfies a condition.
#include <algorithm>
#include <map>

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {
namespace {

using types::DataType;
using types::TypeId;

bool IsText(const DataType& type) { return type.IsString() && type.collation != nullptr; }

/// Returns true if comparing the column with `other` follows the order of an index on the column.
bool ComparesInOrder(const DataType& column, const Expression& other) {
  const DataType& type = other.type();
  if (type.id == TypeId::kNull) return true;
  if (column.IsNumeric() || column.id == TypeId::kBit) {
    if (type.id == TypeId::kFloat) return types::HashComparable(column, type);
    if (type.IsNumeric() || type.id == TypeId::kBit) return true;
    return type.IsString();
  }
  if (column.IsTemporal()) {
    return (type.IsTemporal() &&
            (type.id == column.id || other.IsConstant() || type.id != TypeId::kTime)) ||
           (type.IsString() && (column.id != TypeId::kTime || other.IsConstant())) ||
           (type.IsNumeric() && other.IsConstant());
  }
  return column.IsString() && UsesColumnCollation(column, other);
}

/// Returns true if an index lookup finds exactly the values that are equal to `other`.
bool EqualsAsIndexed(const DataType& column, const Expression& other) {
  return column.id == TypeId::kEnum ? other.type().IsInteger() || UsesColumnCollation(column, other)
                                    : ComparesInOrder(column, other);
}

/// Returns true if an index lookup finds at least all values that are equal to `other`. This
/// includes binary comparisons, because identical bytes are equal in every collation.
bool IndexFindsEqual(const DataType& column, const Expression& other) {
  if (EqualsAsIndexed(column, other)) return true;
  if (!IsText(column) || !IsText(other.type())) return false;
  const types::Collation& collation = *other.type().collation;
  const bool compares_bytes =
      collation.ComparesBytes() && collation.charset == column.collation->charset;
  if (!collation.IsBinary() && !compares_bytes) return false;
  return column.collation->charset->IsUtf8() || column.collation->charset->mbmaxlen == 1;
}

/// Returns the interval for `column` = `value`. Requires IndexFindsEqual().
IntervalSpec EqualTo(const DataType& column, Expression* value) {
  return {.lower = value,
          .upper = value,
          .ignores_trailing_spaces = !EqualsAsIndexed(column, *value) &&
                                     value->type().collation->pad_space &&
                                     !column.collation->pad_space};
}

using CompatibilityTest = bool (*)(const DataType& column, const Expression& other);

/// Returns the negation of a comparison operator, or an empty string if it is not one.
std::string_view Opposite(std::string_view comparison) {
  static constexpr std::string_view kPairs[][2] = {{"=", "<>"}, {"<", ">="}, {">", "<="}};
  for (const auto& [one, other] : kPairs) {
    if (comparison == one) return other;
    if (comparison == other) return one;
  }
  return {};
}

Expression* Zero() {
  static LiteralExpr zero(types::Value::Int(0), {.id = TypeId::kBigInt});
  return &zero;
}

/// Combines a lower and an upper bound, as in a >= 1 AND a < 5, into one interval. Otherwise one of
/// the bounds would be lost when it is merged with the other branches of an OR.
void JoinBounds(std::vector<Sarg>* sargs) {
  const auto is_open = [](const Sarg& sarg, Expression* IntervalSpec::*has,
                          Expression* IntervalSpec::*lacks) {
    return sarg.intervals.size() == 1 && sarg.intervals[0].*has != nullptr &&
           sarg.intervals[0].*lacks == nullptr;
  };
  // The upper bounds of each column, in reverse order.
  std::map<std::pair<const TableRef*, uint32_t>, std::vector<Sarg*>> upper_bounds;
  for (auto high = sargs->rbegin(); high != sargs->rend(); ++high) {
    if (is_open(*high, &IntervalSpec::upper, &IntervalSpec::lower))
      upper_bounds[{high->table, high->column}].push_back(&*high);
  }
  for (Sarg& low : *sargs) {
    if (!is_open(low, &IntervalSpec::lower, &IntervalSpec::upper)) continue;
    std::vector<Sarg*>& unpaired = upper_bounds[{low.table, low.column}];
    if (unpaired.empty()) continue;
    Sarg& high = *unpaired.back();
    unpaired.pop_back();
    low.intervals[0].upper = high.intervals[0].upper;
    low.intervals[0].upper_inclusive = high.intervals[0].upper_inclusive;
    low.depends |= high.depends;
    high.intervals.clear();
  }
  std::erase_if(*sargs, [](const Sarg& sarg) { return sarg.intervals.empty(); });
}

/// Adds the intervals of the next OR branch to the sargs on the same column. Drops the sargs on
/// columns that the branch does not restrict.
void MergeOrBranch(std::vector<Sarg>* merged_sargs, const std::vector<Sarg>& branch) {
  const auto widen = [&](Sarg& sarg) {
    CountWork(branch.size());
    const auto next = std::ranges::find_if(branch, [&](const Sarg& other) {
      return other.table == sarg.table && other.column == sarg.column &&
             (other.intervals[0].all_if != nullptr ||
              (other.intervals[0].intersects == nullptr) ==
                  (sarg.intervals[0].intersects == nullptr));
    });
    if (next == branch.end()) return sarg.intervals.clear();
    sarg.intervals.insert(sarg.intervals.end(), next->intervals.begin(), next->intervals.end());
    sarg.depends |= next->depends;
    sarg.unpredictable |= next->unpredictable;
  };
  std::ranges::for_each(*merged_sargs, widen);
  std::erase_if(*merged_sargs, [](const Sarg& sarg) { return sarg.intervals.empty(); });
}

/// Returns a constant that must be true for `branch` to be true, such as `? IS NULL`, or null if
/// there is none.
Expression* ConstantGuardOf(Expression* branch) {
  std::vector<Expression*> operands;
  Flatten(branch, "and", &operands);
  const auto guard = std::ranges::find_if(
      operands, [](Expression* e) { return e->IsConstant() && !HasNode<SubqueryExpr>(e); });
  return guard == operands.end() ? nullptr : *guard;
}

bool HasSargOnColumnOf(std::span<const Sarg> sargs, const Sarg& other) {
  CountWork(sargs.size());
  return std::ranges::any_of(sargs, [&](const Sarg& sarg) {
    return sarg.table == other.table && sarg.column == other.column;
  });
}

bool RangesAreExact(const DataType& column, const DataType& other) {
  if (column.IsInteger()) return other.IsInteger();
  if (column.id == TypeId::kDecimal) return other.IsInteger() || other.id == TypeId::kDecimal;
  if (column.IsTemporal()) return other.id == column.id && other.scale <= column.scale;
  if (IsText(column) && IsText(other)) return column.collation->charset == other.collation->charset;
  return false;
}

/// Returns true for the functions that are false unless the minimum bounding rectangles of their
/// two geometries intersect.
bool RequiresMbrIntersection(std::string_view name) {
  static constexpr std::string_view kNames[] = {
      "mbrcontains", "mbrcoveredby",  "mbrcovers",   "mbrequals",   "mbrintersects",
      "mbroverlaps", "mbrtouches",    "mbrwithin",   "st_contains", "st_crosses",
      "st_equals",   "st_intersects", "st_overlaps", "st_touches",  "st_within"};
  return std::ranges::contains(kNames, name);
}

class SargExtractor {
 public:
  SargExtractor(const Conjunct& conjunct, size_t ordinal, const QueryBlock* block,
                std::vector<Sarg>* out)
      : conjunct_(conjunct), ordinal_(ordinal), block_(block), out_(out) {}

  void Extract() {
    if (conjunct_.is_volatile) return;
    if (auto* subquery = dynamic_cast<SubqueryExpr*>(conjunct_.expression))
      return FromSubquery(*subquery);
    From(conjunct_.expression, false, out_);
  }

 private:
  /// Appends the sargs for rows where `condition` is true, or false (not NULL) if `negated` is set.
  void From(Expression* condition, bool negated, std::vector<Sarg>* found) {
    if (ColumnExpr* column = BaseColumn(condition)) return FromTruth(column, negated, found);
    auto* call = dynamic_cast<FunctionCall*>(Unwrap(condition));
    if (call == nullptr || call->args().empty()) return;
    const std::string_view name = call->def().name;
    if (name == "not") return From(call->args()[0], !negated, found);
    if (name == (negated ? "is not true" : "is true")) return From(call->args()[0], false, found);
    if (name == (negated ? "is not false" : "is false")) return From(call->args()[0], true, found);
    if (name == (negated ? "or" : "and")) return FromAll(*call, negated, found);
    if (name == (negated ? "and" : "or")) return FromAny(*call, negated, found);
    if (name == "between") return FromBetween(*call, negated, found);
    if (name == "in") return FromIn(*call, negated, found);
    if (name == "is null" || name == "is not null")
      return FromNullTest(*call, (name == "is null") != negated, found);
    if (!Opposite(name).empty() || (name == "<=>" && !negated)) {
      FromComparison(*call, negated ? Opposite(name) : name, false, found);
      FromComparison(*call, negated ? Opposite(name) : name, true, found);
    }
    if (negated) return;
    if (name == "like") return FromLike(*call, found);
    if (name.starts_with("array has")) return FromArray(*call, found);
    if (RequiresMbrIntersection(name)) {
      FromSpatial(*call, 0, found);
      FromSpatial(*call, 1, found);
    }
  }

  ColumnExpr* BaseColumn(Expression* expression) const {
    ColumnExpr* column = ColumnOf(expression, block_);
    return column != nullptr && column->table()->kind == TableKind::kBase ? column : nullptr;
  }

  /// Handles an integer column that is used as a condition, which is true if it is not 0.
  void FromTruth(ColumnExpr* column, bool negated, std::vector<Sarg>* found) {
    if (!column->type().IsInteger()) return;
    Expression* const zero = Zero();
    if (!negated) return FromExcluded(column, {&zero, 1}, found);
    Sarg sarg = Begin(column);
    sarg.intervals.push_back({.lower = zero, .upper = zero});
    sarg.single_equality = true;
    found->push_back(std::move(sarg));
  }

  void FromNullTest(FunctionCall& call, bool is_null, std::vector<Sarg>* found) {
    ColumnExpr* column = BaseColumn(call.args()[0]);
    if (column == nullptr) return;
    Sarg sarg = Begin(column);
    sarg.intervals.push_back({.is_null = is_null, .not_null = !is_null});
    sarg.single_equality = is_null;
    found->push_back(std::move(sarg));
  }

  void FromExcluded(ColumnExpr* column, std::span<Expression* const> values,
                    std::vector<Sarg>* found) {
    Sarg sarg = Begin(column);
    for (Expression* value : values) {
      if (!Use(&sarg, *column, value, EqualsAsIndexed)) return;
    }
    if (sarg.depends != 0) return;  // It would read nearly all rows for each outer row.
    sarg.intervals.push_back({.excluded = {values.begin(), values.end()}});
    sarg.unpredictable = true;
    found->push_back(std::move(sarg));
  }

  void FromLike(FunctionCall& call, std::vector<Sarg>* found) {
    ColumnExpr* column = BaseColumn(call.args()[0]);
    if (column == nullptr || !IsText(column->type())) return;
    Sarg sarg = Begin(column);
    if (!Use(&sarg, *column, call.args()[1], IndexFindsEqual)) return;
    sarg.intervals.push_back({.like = &call});
    sarg.unpredictable = call.args()[1]->IsConstant();
    found->push_back(std::move(sarg));
  }

  /// Handles a condition on a multi-valued index (see array_conditions.h).
  void FromArray(FunctionCall& call, std::vector<Sarg>* found) {
    ColumnExpr* column = ColumnOf(call.args()[0], block_);
    if (column == nullptr) return;
    Sarg sarg = Begin(column);
    IntervalSpec spec;
    spec.elements = call.args()[1];
    spec.all_elements = call.def().name == "array has all";
    sarg.intervals.push_back(spec);
    sarg.single_equality = call.def().name == "array has";
    sarg.exact = !spec.all_elements;
    found->push_back(std::move(sarg));
  }

  /// Handles a spatial relation. The column must have an SRID, because its geometries could
  /// otherwise be in different spatial reference systems.
  void FromSpatial(FunctionCall& call, size_t side, std::vector<Sarg>* found) {
    ColumnExpr* column = ColumnOf(call.args()[side], block_);
    Expression* value = call.args()[1 - side];
    if (column == nullptr || column->table()->kind != TableKind::kBase) return;
    if (column->type().id != TypeId::kGeometry || !geometry::SridOf(column->type())) return;
    Sarg sarg = Begin(column);
    const TableMask tables = TablesOf(value, block_);
    if ((tables & sarg.table->mask()) != 0) return;
    sarg.depends = tables;
    IntervalSpec spec;
    spec.intersects = value;
    sarg.intervals.push_back(spec);
    found->push_back(std::move(sarg));
  }

  /// Handles `column IN (subquery)` for an uncorrelated subquery.
  void FromSubquery(SubqueryExpr& subquery) {
    if (subquery.kind() != SubqueryKind::kIn || subquery.left().size() != 1) return;
    ColumnExpr* column = ColumnOf(subquery.left()[0], block_);
    if (column == nullptr || column->table()->kind != TableKind::kBase) return;
    const BoundQuery& query = subquery.query();
    if (subquery.RunsForEachRow() || !query.outer_references.empty()) return;
    const bool converts_text = column->type().IsInteger() && query.columns[0].type.IsString();
    if (!converts_text && !HashComparable(column->type(), query.columns[0].type)) return;
    if (column->type().IsString() && column->type().collation != query.columns[0].type.collation)
      return;
    Sarg sarg = Begin(column);
    IntervalSpec spec;
    spec.in_subquery = &subquery;
    sarg.intervals.push_back(spec);
    sarg.points = std::max(1.0, query.root->estimated_rows);
    out_->push_back(std::move(sarg));
  }

  Sarg Begin(ColumnExpr* column) const {
    Sarg sarg;
    sarg.table = column->table();
    sarg.column = column->ordinal();
    sarg.conjunct = ordinal_;
    return sarg;
  }

  /// Records that `sarg` uses `value` as a bound. Returns false if the value depends on the
  /// column's own table, or cannot be looked up in an index on the column.
  bool Use(Sarg* sarg, const ColumnExpr& column, Expression* value,
           CompatibilityTest is_compatible = ComparesInOrder) const {
    const TableMask tables = TablesOf(value, block_);
    if ((tables & sarg->table->mask()) != 0) return false;
    if (!is_compatible(column.type(), *value)) return false;
    sarg->depends |= tables;
    sarg->exact = sarg->exact && RangesAreExact(column.type(), value->type()) &&
                  EqualsAsIndexed(column.type(), *value);
    return true;
  }

  void FromComparison(FunctionCall& call, std::string_view name, bool swapped,
                      std::vector<Sarg>* found) {
    ColumnExpr* column = BaseColumn(call.args()[swapped ? 1 : 0]);
    Expression* value = call.args()[swapped ? 0 : 1];
    if (column == nullptr) return;
    if (name == "<>") return FromExcluded(column, {&value, 1}, found);
    const bool is_equality = name == "=" || name == "<=>";
    Sarg sarg = Begin(column);
    sarg.exact = true;
    if (!Use(&sarg, *column, value, is_equality ? IndexFindsEqual : ComparesInOrder)) return;
    IntervalSpec spec;
    if (is_equality) {
      spec = EqualTo(column->type(), value);
      spec.null_safe = name == "<=>";
      sarg.single_equality = !spec.ignores_trailing_spaces;
    } else {
      const bool less = (name[0] == '<') != swapped;
      const bool inclusive = name.size() == 2;
      (less ? spec.upper : spec.lower) = value;
      (less ? spec.upper_inclusive : spec.lower_inclusive) = inclusive;
    }
    sarg.intervals.push_back(spec);
    found->push_back(std::move(sarg));
  }

  void FromBetween(FunctionCall& call, bool negated, std::vector<Sarg>* found) {
    ColumnExpr* column = BaseColumn(call.args()[0]);
    if (column == nullptr) return;
    Expression *low = call.args()[1], *high = call.args()[2];
    Sarg sarg = Begin(column);
    sarg.exact = !negated;
    if (!Use(&sarg, *column, low) || !Use(&sarg, *column, high)) return;
    if (negated) {
      sarg.intervals = {{.upper = low, .upper_inclusive = false},
                        {.lower = high, .lower_inclusive = false}};
    } else {
      sarg.intervals = {{.lower = low, .upper = high}};
    }
    found->push_back(std::move(sarg));
  }

  void FromIn(FunctionCall& call, bool negated, std::vector<Sarg>* found) {
    ColumnExpr* column = BaseColumn(call.args()[0]);
    if (column == nullptr) return;
    const auto values = std::span(call.args()).subspan(1);
    if (negated) return FromExcluded(column, values, found);
    Sarg sarg = Begin(column);
    sarg.exact = true;
    for (Expression* value : values) {
      if (!Use(&sarg, *column, value, IndexFindsEqual)) return;
      sarg.intervals.push_back(EqualTo(column->type(), value));
    }
    found->push_back(std::move(sarg));
  }

  void FromAll(FunctionCall& call, bool negated, std::vector<Sarg>* found) {
    std::vector<Sarg> all;
    for (Expression* part : call.args()) From(part, negated, &all);
    JoinBounds(&all);
    for (Sarg& sarg : all) {
      sarg.exact = false;
      found->push_back(std::move(sarg));
    }
  }

  /// Handles a disjunction. It yields a sarg for each column that all branches restrict, apart from
  /// those with a constant guard. Such a branch widens the sarg to all rows only if its guard is
  /// true.
  void FromAny(FunctionCall& call, bool negated, std::vector<Sarg>* found) {
    std::optional<std::vector<Sarg>> united;
    std::vector<std::pair<Expression*, std::vector<Sarg>>> guarded;
    std::vector<Sarg> of_guarded;  // One sarg for each column, with one of its intervals.
    for (Expression* branch : call.args()) {
      std::vector<Sarg> own;
      From(branch, negated, &own);
      if (Expression* guard = negated ? nullptr : ConstantGuardOf(branch)) {
        for (const Sarg& sarg : own) {
          if (!HasSargOnColumnOf(of_guarded, sarg))
            of_guarded.emplace_back(sarg).intervals.resize(1);
        }
        guarded.emplace_back(guard, std::move(own));
      } else if (united) {
        MergeOrBranch(&*united, own);
      } else {
        united = std::move(own);
      }
      if (united && united->empty()) return;
    }
    if (!united) united = std::move(of_guarded);
    for (auto& [guard, own] : guarded) {
      for (const Sarg& sarg : *united) {
        if (HasSargOnColumnOf(own, sarg)) continue;
        own.push_back(
            {.table = sarg.table, .column = sarg.column, .intervals = {{.all_if = guard}}});
        own.back().unpredictable = true;
      }
      MergeOrBranch(&*united, own);
    }
    for (Sarg& sarg : *united) {
      sarg.single_equality = sarg.exact = false;
      found->push_back(std::move(sarg));
    }
  }

  const Conjunct& conjunct_;
  size_t ordinal_;
  const QueryBlock* block_;
  std::vector<Sarg>* out_;
};

}  // namespace

void ExtractSargs(const Conjunct& conjunct, size_t ordinal, const QueryBlock* block,
                  std::vector<Sarg>* out) {
  SargExtractor(conjunct, ordinal, block, out).Extract();
}

}  // namespace sixfold::plan
