#include "core/engine/exec/operators/filter/typed_filters.h"

#include <algorithm>

#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/ascii_order.h"

namespace sixfold::exec {
namespace {

using txn::ChunkColumns;
using txn::RowMask;
using types::Value;

/// Implements a filter with the function `select(columns, rows)`.
template <typename Function>
class FunctionFilter final : public txn::ChunkFilter {
 public:
  explicit FunctionFilter(Function select) : select_(std::move(select)) {}
  RowMask Select(ChunkColumns& columns, RowMask rows) const override {
    return select_(columns, rows);
  }

 private:
  Function select_;
};

template <typename Function>
FilterPtr NewFunctionFilter(Function select) {
  return std::make_unique<FunctionFilter<Function>>(std::move(select));
}

/// Returns those of `rows` for which `test(row)` is true, without a branch on the result.
template <typename Test>
RowMask RowsWhere(RowMask rows, Test test) {
  RowMask selected = 0;
  txn::ForEachRow(rows, [&](uint32_t row) { selected |= RowMask{test(row)} << row; });
  return selected;
}

/// Selects the rows whose value is not NULL and satisfies `test`.
template <typename Test>
FilterPtr NewValueFilter(FilterColumn column, Test test) {
  return NewFunctionFilter([column, test = std::move(test)](ChunkColumns& columns, RowMask rows) {
    const Value* const values = columns.Column(column.position, rows);
    return RowsWhere(rows,
                     [&](uint32_t row) { return !values[row].is_null() && test(values[row]); });
  });
}

/// Compares `key_of(value)` with `constant`.
template <typename Key, typename KeyOf>
FilterPtr NewKeyFilter(FilterColumn column, OrderSet orders, Key constant, KeyOf key_of) {
  return NewValueFilter(
      column, [=](const Value& value) { return orders.Holds<Key>(key_of(value), constant); });
}

/// Returns a signed or an unsigned integer in a type that can hold both.
__int128 WideIntegerOf(const Value& value) {
  return value.kind() == types::ValueKind::kUint ? __int128{value.uint_value()}
                                                 : __int128{value.int_value()};
}

FilterPtr NewStringFilter(FilterColumn column, OrderSet orders, std::string_view constant,
                          const types::Collation& collation) {
  const auto compared_by = [&](const auto* order) {
    return NewValueFilter(column, [=, text = std::string(constant)](const Value& value) {
      return orders.Holds(order->Compare(value.bytes(), text), 0);
    });
  };
  const types::AsciiOrder* const ascii = types::AsciiOrder::Of(collation);
  return ascii != nullptr ? compared_by(ascii) : compared_by(&collation);
}

FilterPtr NewTemporalFilter(FilterColumn column, OrderSet orders, int64_t constant,
                            const types::TimeZone& zone) {
  if (column.type->id == types::TypeId::kDate) {
    return NewKeyFilter(column, orders, constant, [](const Value& date) {
      return types::DatetimeFromDate(date.int_value());
    });
  }
  if (column.type->id == types::TypeId::kTimestamp) {
    return NewKeyFilter(column, orders, constant, [&zone](const Value& utc) {
      return zone.TimestampToLocal(utc.int_value());
    });
  }
  return NewKeyFilter(column, orders, constant, [](const Value& time) { return time.int_value(); });
}

}  // namespace

FilterPtr NewConstantFilter(FilterColumn column, OrderSet orders, const Value& constant,
                            const types::Collation* collation, const types::TimeZone& zone) {
  switch (constant.kind()) {
    case types::ValueKind::kInt:
    case types::ValueKind::kUint:
      return NewKeyFilter(column, orders, WideIntegerOf(constant),
                          [](const Value& value) { return WideIntegerOf(value); });
    case types::ValueKind::kDouble:
      return NewKeyFilter(column, orders, constant.double_value(),
                          [](const Value& value) { return value.double_value(); });
    case types::ValueKind::kDecimal:
      return NewValueFilter(column, [orders, number = constant.decimal()](const Value& value) {
        const std::strong_ordering order = value.decimal() <=> number;
        return orders.Holds((order > 0) - (order < 0), 0);
      });
    case types::ValueKind::kString:
      return NewStringFilter(column, orders, constant.bytes(), *collation);
    default:
      return NewTemporalFilter(column, orders, constant.int_value(), zone);
  }
}

FilterPtr NewColumnPairFilter(FilterColumn left, OrderSet orders, FilterColumn right) {
  return NewFunctionFilter([=](ChunkColumns& columns, RowMask rows) {
    const Value* const a = columns.Column(left.position, rows);
    const Value* const b = columns.Column(right.position, rows);
    return RowsWhere(rows, [&](uint32_t row) {
      return !a[row].is_null() && !b[row].is_null() &&
             orders.Holds(a[row].int_value(), b[row].int_value());
    });
  });
}

FilterPtr NewIntegerListFilter(FilterColumn column, std::span<const Value> items, bool negated) {
  std::vector<__int128> sorted;
  for (const Value& item : items) sorted.push_back(WideIntegerOf(item));
  std::sort(sorted.begin(), sorted.end());
  return NewValueFilter(column, [negated, sorted = std::move(sorted)](const Value& value) {
    return std::binary_search(sorted.begin(), sorted.end(), WideIntegerOf(value)) != negated;
  });
}

FilterPtr NewLikeFilter(FilterColumn column, types::LikePattern pattern, bool negated) {
  return NewValueFilter(column, [negated, pattern = std::move(pattern)](const Value& value) {
    return pattern.Matches(value.bytes()) != negated;
  });
}

FilterPtr NewNullFilter(FilterColumn column, bool negated) {
  return NewFunctionFilter([=](ChunkColumns& columns, RowMask rows) {
    const Value* const values = columns.Column(column.position, rows);
    return RowsWhere(rows, [&](uint32_t row) { return values[row].is_null() != negated; });
  });
}

RowMask SelectByAll(std::span<const FilterPtr> filters, ChunkColumns& columns, RowMask rows) {
  for (size_t i = 0; i < filters.size() && rows != 0; ++i) rows = filters[i]->Select(columns, rows);
  return rows;
}

FilterPtr NewAndFilter(std::vector<FilterPtr> filters) {
  return NewFunctionFilter([filters = std::move(filters)](ChunkColumns& columns, RowMask rows) {
    return SelectByAll(filters, columns, rows);
  });
}

FilterPtr NewOrFilter(std::vector<FilterPtr> filters) {
  return NewFunctionFilter([filters = std::move(filters)](ChunkColumns& columns, RowMask rows) {
    RowMask rejected = rows;
    for (size_t i = 0; i < filters.size() && rejected != 0; ++i)
      rejected &= ~filters[i]->Select(columns, rejected);
    return rows & ~rejected;
  });
}

}  // namespace sixfold::exec
