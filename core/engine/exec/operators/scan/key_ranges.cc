#include "core/engine/exec/operators/scan/key_ranges.h"

#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/string/like_prefix.h"
#include "core/engine/exec/operators/scan/intervals.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/txn/table/index_range.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/geometry/cells.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/geometry/wkb.h"
#include "core/engine/types/key_array.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

using types::Value;

/// Adds the point interval for the column value that equals `value`, if there is one. Returns false
/// if the index cannot be used for this comparison.
bool AddEqual(const Value& value, const types::DataType& from, const types::DataType& type,
              EvalContext& context, Arena* arena, Intervals* out) {
  Value converted;
  const IndexFit fit =
      ConvertForIndex(value, from, type, context.execution->Conversion(arena), &converted);
  if (fit == IndexFit::kExact) out->push_back(Interval::Point(converted));
  return fit != IndexFit::kUnusable;
}

/// Returns an interval that includes all strings that differ from `text` only in trailing spaces.
Interval WithAnyTrailingSpaces(std::string_view text, Arena* arena) {
  text = text.substr(0, text.find_last_not_of(' ') + 1);
  return {{.present = true, .value = Value::String(text)},
          {.present = true,
           .is_string_prefix = true,
           .value = Value::String(arena->Copy(std::string(text) + ' '))}};
}

void AddPoint(const IntervalSpec& spec, const types::DataType& type, EvalContext& context,
              Arena* arena, Intervals* out) {
  const Value value = spec.lower->Eval(context);
  if (value.is_null() && spec.null_safe) out->push_back(Interval::Point(value));
  if (spec.ignores_trailing_spaces && value.is_string())
    return out->push_back(WithAnyTrailingSpaces(value.bytes(), arena));
  if (!AddEqual(value, spec.lower->type(), type, context, arena, out))
    out->push_back(Interval::NotNull());
}

void AddSubqueryPoints(const SubqueryExpr& subquery, const types::DataType& type,
                       EvalContext& context, Arena* arena, Intervals* out) {
  const types::DataType& from = subquery.query().columns[0].type;
  types::DataType stored;
  for (const Value& value : InValues(subquery, context, &stored)) {
    if (!AddEqual(value, subquery.hashable() ? stored : from, type, context, arena, out))
      out->push_back(Interval::NotNull());
  }
}

void AddComplement(const IntervalSpec& spec, const types::DataType& type, EvalContext& context,
                   Arena* arena, Intervals* out) {
  Intervals points;
  for (const Expression* excluded : spec.excluded) {
    const Value value = excluded->Eval(context);
    if (value.is_null()) return;
    AddEqual(value, excluded->type(), type, context, arena, &points);
  }
  Normalize(&points, type);
  const Intervals others = ComplementOfPoints(points);
  out->insert(out->end(), others.begin(), others.end());
}

void AddLikePrefix(const IntervalSpec& spec, EvalContext& context, Arena* arena, Intervals* out) {
  const std::optional<std::string> beginning = EvalLikePrefix(*spec.like, context);
  if (!beginning) return;
  const Interval::Bound bound{
      .present = true, .is_string_prefix = true, .value = Value::String(arena->Copy(*beginning))};
  out->push_back({bound, bound});
}

void AddAllIf(const IntervalSpec& spec, EvalContext& context, Arena* arena, Intervals* out) {
  const Value value = spec.all_if->Eval(context);
  types::ConversionContext quiet = context.execution->Conversion(arena);
  // The filter evaluates the condition again and reports any warnings.
  quiet.diagnostics = nullptr;
  if (!value.is_null() && types::ToDouble(value, spec.all_if->type(), quiet) != 0)
    out->push_back({});
}

/// Adds a point for each array element, for a multi-valued index. If rows must contain all the
/// elements, searching for the first is enough, and an empty array matches every row.
void AddElements(const IntervalSpec& spec, const types::DataType& type, EvalContext& context,
                 Arena* arena, Intervals* out) {
  const Value array = spec.elements->Eval(context);
  if (array.is_null()) return;
  const std::vector<std::string_view> elements = types::UnpackKeyArray(array.bytes());
  if (spec.all_elements && elements.empty()) return out->push_back({});
  for (const std::string_view element : elements) {
    if (!element.empty())
      out->push_back(Interval::Point(types::ElementValue(element, type, arena)));
    if (spec.all_elements) return;
  }
}

/// Sets `*bound` from `expression`. `inward` is the fit for which the converted value lies inside
/// the interval. Returns false if the interval is empty.
bool SetBound(const Expression* expression, bool inclusive, IndexFit inward,
              const types::DataType& type, EvalContext& context, Arena* arena,
              Interval::Bound* bound) {
  if (expression == nullptr) return true;
  Value converted;
  const IndexFit fit = ConvertForIndex(expression->Eval(context), expression->type(), type,
                                       context.execution->Conversion(arena), &converted);
  if (fit == IndexFit::kNone) return false;
  if (fit == IndexFit::kUnusable) return true;
  *bound = {.present = true,
            .inclusive = fit == inward || (fit == IndexFit::kExact && inclusive),
            .value = RetainValue(converted, arena)};
  return true;
}

void AddRange(const IntervalSpec& spec, const types::DataType& type, EvalContext& context,
              Arena* arena, Intervals* out) {
  Interval range = Interval::NotNull();
  if (SetBound(spec.lower, spec.lower_inclusive, IndexFit::kAbove, type, context, arena,
               &range.lower) &&
      SetBound(spec.upper, spec.upper_inclusive, IndexFit::kBelow, type, context, arena,
               &range.upper))
    out->push_back(range);
}

/// Adds the cell ranges of all geometries whose bounding boxes intersect that of the value. If the
/// value is invalid or has the wrong SRID, all rows are scanned so that the function reports the
/// error.
void AddCells(const IntervalSpec& spec, const types::DataType& type, EvalContext& context,
              Arena* arena, Intervals* out) {
  const Value value = spec.intersects->Eval(context);
  if (value.is_null()) return;
  uint32_t srid = 0;
  geometry::Geometry geometry;
  if (!value.is_string() || !geometry::ParseValue(value.bytes(), &srid, &geometry) ||
      srid != geometry::SridOf(type)) {
    out->push_back({});
    return;
  }
  const auto bound = [arena](const geometry::Cell& cell) {
    std::string bytes;
    geometry::AppendCell(cell, &bytes);
    return Value::String(arena->Copy(bytes));
  };
  for (const geometry::CellRange& range :
       geometry::CellsIntersecting(geometry::IndexBoxOf(geometry, srid))) {
    out->push_back({{.present = true, .value = bound(range.first)},
                    {.present = true, .value = bound(range.last)}});
  }
}

/// Widens the interval for a prefix index, whose keys contain only the first characters of each
/// value.
void CutToPrefix(const KeyPartAccess& part, Interval* i) {
  const auto cut = [&](Value* bound) {
    if (!bound->is_string()) return;
    const std::string_view bytes = bound->bytes();
    const types::Charset& charset =
        part.type.collation != nullptr ? *part.type.collation->charset : types::kBinaryCharset;
    *bound = Value::String(bytes.substr(0, types::PrefixBytes(charset, bytes, part.prefix_length)));
  };
  for (Interval::Bound* bound : {&i->lower, &i->upper}) cut(&bound->value);
  i->lower.inclusive = i->lower.inclusive || !i->lower.value.is_null();
  i->upper.inclusive = true;
}

void AddIntervals(const IntervalSpec& spec, const types::DataType& type, EvalContext& context,
                  Arena* arena, Intervals* out) {
  if (spec.intersects != nullptr) return AddCells(spec, type, context, arena, out);
  if (spec.elements != nullptr) return AddElements(spec, type, context, arena, out);
  if (spec.in_subquery != nullptr)
    return AddSubqueryPoints(*spec.in_subquery, type, context, arena, out);
  if (spec.is_null) return out->push_back(Interval::Point(Value::Null()));
  if (spec.not_null) return out->push_back(Interval::NotNull());
  if (spec.like != nullptr) return AddLikePrefix(spec, context, arena, out);
  if (spec.all_if != nullptr) return AddAllIf(spec, context, arena, out);
  if (!spec.excluded.empty()) return AddComplement(spec, type, context, arena, out);
  if (spec.equality()) return AddPoint(spec, type, context, arena, out);
  AddRange(spec, type, context, arena, out);
}

/// Intersects the predicates by halves, so that thousands of `a <> n` do not take quadratic time.
Intervals IntersectPredicates(std::span<const std::vector<IntervalSpec>> predicates,
                              const types::DataType& type, EvalContext& context, Arena* arena) {
  if (predicates.size() > 1) {
    const size_t half = predicates.size() / 2;
    const Intervals first = IntersectPredicates(predicates.first(half), type, context, arena);
    const Intervals second = IntersectPredicates(predicates.subspan(half), type, context, arena);
    return Intersect(first, second, type);
  }
  Intervals list;
  if (predicates.empty()) return list;
  for (const IntervalSpec& spec : predicates[0]) {
    CountWork();
    AddIntervals(spec, type, context, arena, &list);
  }
  Normalize(&list, type);
  return list;
}

/// Returns the intervals of one key part, in index order.
Intervals EvaluatePart(const KeyPartAccess& part, EvalContext& context, Arena* arena) {
  Intervals result = IntersectPredicates(part.predicates, part.type, context, arena);
  if (part.prefix_length != 0) {
    for (Interval& i : result) CutToPrefix(part, &i);
    Normalize(&result, part.type);  // Truncation may have made intervals overlap.
  }
  if (part.descending) std::ranges::reverse(result);
  return result;
}

KeyRange Extended(KeyRange range, const Interval& i, Arena* arena) {
  if (i.lower.present) {
    range.lower.push_back(RetainValue(i.lower.value, arena));
    range.lower_inclusive = i.lower.inclusive;
    range.lower_is_prefix = i.lower.is_string_prefix;
  }
  if (i.upper.present) {
    range.upper.push_back(RetainValue(i.upper.value, arena));
    range.upper_inclusive = i.upper.inclusive;
    range.upper_is_prefix = i.upper.is_string_prefix;
  }
  return range;
}

/// Returns the union of the ranges of all alternatives. Returns nullopt if two of them overlap
/// partly in an index with descending parts, because no KeyRange may describe their union.
std::optional<std::vector<KeyRange>> UniteAlternatives(const AccessPath& path, EvalContext& context,
                                                       Arena* arena) {
  struct EncodedRange {
    KeyRange range;
    std::string begin, end;
  };
  std::vector<EncodedRange> all;
  bool has_descending = false;
  for (const std::vector<KeyPartAccess>& parts : path.alternatives) {
    has_descending |= std::ranges::any_of(parts, &KeyPartAccess::descending);
    for (KeyRange& range : RangesOfParts(parts, context, arena)) {
      EncodedRange one{std::move(range)};
      if (txn::EncodeRange(*path.table, path.table->indexes[path.index], one.range.Lower(),
                           one.range.Upper(), &one.begin, &one.end) != txn::RangeShape::kEmpty)
        all.push_back(std::move(one));
    }
  }
  std::ranges::sort(all, [](const auto& a, const auto& b) {
    return std::tie(a.begin, b.end) < std::tie(b.begin, a.end);
  });
  std::vector<KeyRange> united;
  std::string_view end;
  for (EncodedRange& next : all) {
    if (next.end <= end) continue;
    if (next.begin >= std::exchange(end, next.end)) {
      united.push_back(std::move(next.range));
      continue;
    }
    if (has_descending) return std::nullopt;
    united.back().upper = std::move(next.range.upper);
    united.back().upper_inclusive = next.range.upper_inclusive;
    united.back().upper_is_prefix = next.range.upper_is_prefix;
  }
  return united;
}

}  // namespace

std::vector<KeyRange> RangesOfParts(std::span<const KeyPartAccess> parts, EvalContext& context,
                                    Arena* arena) {
  std::vector<KeyRange> ranges(1);
  for (const KeyPartAccess& part : parts) {
    const Intervals list = EvaluatePart(part, context, arena);
    std::vector<KeyRange> extended;
    for (const KeyRange& base : ranges) {
      for (const Interval& i : list) extended.push_back(Extended(base, i, arena));
    }
    ranges = std::move(extended);
    if (!std::ranges::all_of(list, [&](const Interval& i) { return i.IsPoint(part.type); })) break;
  }
  return ranges;
}

void EvaluateRanges(const AccessPath& path, EvalContext& context, Arena* arena,
                    std::vector<KeyRange>* ranges) {
  std::optional<std::vector<KeyRange>> united;
  if (!path.alternatives.empty()) united = UniteAlternatives(path, context, arena);
  *ranges = united ? *std::move(united) : RangesOfParts(path.parts, context, arena);
}

PointState EvaluatePoint(const AccessPath& path, EvalContext& context, Arena* arena, Value* key) {
  for (size_t p = 0; p < path.parts.size(); p++) {
    const KeyPartAccess& part = path.parts[p];
    if (part.predicates[0][0].elements != nullptr) {
      Intervals element;
      AddElements(part.predicates[0][0], part.type, context, arena, &element);
      if (element.empty()) return PointState::kNoRow;
      key[p] = element[0].lower.value;
      continue;
    }
    Expression* expression = part.predicates[0][0].lower;
    const Value value = expression->Eval(context);
    const IndexFit fit = ConvertForIndex(value, expression->type(), part.type,
                                         context.execution->Conversion(arena), &key[p]);
    if (fit == IndexFit::kUnusable) return PointState::kRanges;
    if (fit != IndexFit::kExact) return PointState::kNoRow;
  }
  return PointState::kKey;
}

}  // namespace sixfold::exec
