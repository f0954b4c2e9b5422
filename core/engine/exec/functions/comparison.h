// Provides the comparison of two SQL values under MySQL's type conversion rules.
#pragma once

#include <optional>
#include <vector>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/types/compare.h"

namespace sixfold::exec {

/// Returns true if `type` holds text that `collation` can compare without converting it.
bool IsTextIn(const types::DataType& type, const types::Collation& collation);

/// Compares the values of two arguments of a call. The comparison type and collation are chosen
/// once at bind time and then applied to each row.
class Comparison {
 public:
  Comparison() = default;
  /// Prepares to compare arguments `a` and `b` of `call`. Throws ER_CANT_AGGREGATE_2COLLATIONS
  /// (1267) or a related error if they compare as strings and the collations of the call's
  /// arguments conflict.
  ///
  /// If `all` is not null, `*all` caches the common collation of all arguments. It is set by the
  /// first comparison that needs it.
  Comparison(const FunctionCall& call, size_t a, size_t b, BindContext& context,
             const types::Collation** all = nullptr);

  /// Returns a negative number, zero or a positive number if `x` is less than, equal to or greater
  /// than `y`. Neither value may be NULL.
  int Compare(const types::Value& x, const types::Value& y, EvalContext& context) const {
    const bool integers = x.kind() == types::ValueKind::kInt && y.kind() == types::ValueKind::kInt;
    if (integers && !x_is_year_constant_ && !y_is_year_constant_) {
      return x.int_value() < y.int_value() ? -1 : x.int_value() > y.int_value();
    }
    if (same_charset_ && x.is_string() && y.is_string())
      return collation_->Compare(x.bytes(), y.bytes());
    return CompareMixed(x, y, context);
  }
  /// Returns true if `x` equals `y`. Neither value may be NULL.
  bool Equal(const types::Value& x, const types::Value& y, EvalContext& context) const {
    if (same_charset_ && x.is_string() && y.is_string())
      return collation_->Equal(x.bytes(), y.bytes());
    return Compare(x, y, context) == 0;
  }
  /// HashLeft() and HashRight() return the same number for an `x` and a `y` that are equal. They
  /// return nullopt for an invalid date, and for a comparison that a hash cannot reproduce. The
  /// value must not be NULL.
  std::optional<uint64_t> HashLeft(const types::Value& x,
                                   const types::ConversionContext& conversion) const {
    return Hash(x, *x_type_, conversion);
  }
  std::optional<uint64_t> HashRight(const types::Value& y,
                                    const types::ConversionContext& conversion) const {
    return Hash(y, *y_type_, conversion);
  }
  /// Returns true if `other`, which has the same left operand, hashes that operand in the same way.
  bool HashesLike(const Comparison& other) const {
    return kind_ == other.kind_ && collation_ == other.collation_ &&
           same_charset_ == other.same_charset_ && strict_dates_ == other.strict_dates_;
  }
  /// Converts a constant operand, which is the left one if `is_left` is true, for comparisons with
  /// a column. Depending on the column's type, the result is an integer, a double, a decimal, a
  /// string in the character set of collation(), a time, or a local datetime. Returns nullopt if
  /// the operands do not compare in that way, or if the conversion raises a warning, which is then
  /// not reported. `constant` must not be NULL.
  std::optional<types::Value> ConvertConstant(const types::Value& constant, bool is_left,
                                              EvalContext& context) const;
  /// Returns true if the values of two columns compare as their Value::int_value() do.
  bool ComparesPackedValues() const;
  /// Forces the values to be compared as datetimes, regardless of their types.
  void ForceDatetimeComparison() {
    kind_ = types::CompareKind::kDatetime;
    tolerance_ = 0;
    same_charset_ = false;
  }
  /// Makes a constant string that is not a valid date cause a warning instead of an error. Such a
  /// string sorts before all dates.
  void AllowInvalidDates() { strict_dates_ = false; }
  /// Forces the values to be compared as doubles, regardless of their types.
  void ForceDoubleComparison() {
    kind_ = types::CompareKind::kDouble;
    tolerance_ = 0;
    same_charset_ = false;
  }
  /// Returns true if a string that is not a valid date causes an error.
  bool requires_valid_date() const {
    return strict_dates_ && kind_ == types::CompareKind::kDatetime;
  }
  types::CompareKind kind() const { return kind_; }
  const types::Collation* collation() const { return collation_; }

 private:
  static const types::Collation* SharedCollation(const FunctionCall& call, BindContext& context,
                                                 const types::Collation** all);
  int CompareMixed(const types::Value& x, const types::Value& y, EvalContext& context) const;
  /// Returns the packed datetime as which `value` is compared, or nullopt if it is not a valid
  /// date.
  std::optional<uint64_t> ComparedDatetime(const types::Value& value, const types::DataType& type,
                                           const types::ConversionContext& conversion) const;
  /// ConvertNumber() and ConvertTemporal() implement ConvertConstant() for those kinds of columns.
  std::optional<types::Value> ConvertNumber(const types::Value& constant,
                                            const types::DataType& type,
                                            const types::DataType& column,
                                            const types::ConversionContext& conversion) const;
  std::optional<types::Value> ConvertTemporal(const types::Value& constant,
                                              const types::DataType& type,
                                              const types::DataType& column,
                                              const types::ConversionContext& conversion) const;
  std::optional<uint64_t> Hash(const types::Value& value, const types::DataType& type,
                               const types::ConversionContext& conversion) const;

  types::CompareKind kind_ = types::CompareKind::kString;
  const types::Collation* collation_ = nullptr;
  const types::DataType* x_type_ = nullptr;
  const types::DataType* y_type_ = nullptr;
  /// True if both sides compare as strings and are already in the collation's character set.
  bool same_charset_ = false;
  /// True if a literal that is not a valid date under sql_mode is an error.
  bool strict_dates_ = false;
  /// True if a string is compared with an integer. A string that holds an integer is then compared
  /// exactly rather than as a double.
  bool text_with_integer_ = false;
  /// True if conversion warnings are suppressed, as they are when a TEXT or BLOB column is compared
  /// as a number.
  bool quiet_ = false;
  /// Doubles that differ by less than this are equal. Zero means an exact comparison.
  double tolerance_ = 0;
  // True if the operand is a constant that is compared with a YEAR value. It is then interpreted as
  // a year: 99 means 1999, and '0' means 2000.
  bool x_is_year_constant_ = false;
  bool y_is_year_constant_ = false;
};

/// The comparisons that a call performs. By default, element i compares the first argument with
/// argument i + 1.
struct ComparisonState : CallState {
  std::vector<Comparison> comparisons;
};

}  // namespace sixfold::exec
