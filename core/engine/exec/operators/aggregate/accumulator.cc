#include "core/engine/exec/operators/aggregate/accumulator.h"

#include <cmath>

#include "core/engine/exec/operators/aggregate/collect_geometries.h"
#include "core/engine/exec/operators/aggregate/distinct_rows.h"
#include "core/engine/exec/operators/rows/compare_rows.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

using types::Decimal;
using types::Value;
using types::ValueKind;

class CountAccumulator final : public Accumulator {
 public:
  explicit CountAccumulator(size_t args) : args_(args) {}
  void Reset() override { count_ = 0; }
  void Add(const Value* args) override { count_ += Counts(args) ? 1 : 0; }
  void AddTotal(int64_t count, __int128, int) override { count_ += count; }
  bool Remove(const Value* args) override {
    count_ -= Counts(args) ? 1 : 0;
    return true;
  }
  Value Result(Arena*) override { return Value::Int(count_); }

 private:
  bool Counts(const Value* args) const {
    for (size_t i = 0; i < args_; i++) {
      if (args[i].is_null()) return false;
    }
    return true;
  }

  size_t args_;
  int64_t count_ = 0;
};

// Rounds to `scale` decimals. The values of a DOUBLE(m, d) column have d decimals, and so does
// their sum.
double RoundToScale(double value, int scale) {
  constexpr int kNotFixed = 31;
  if (scale >= kNotFixed) return value;
  const double step = std::pow(10.0, scale);
  const double rounded = std::rint(value * step) / step;
  return std::isfinite(rounded) ? rounded : value;
}

/// Computes SUM and AVG. Integers are summed exactly in 128 bits, decimals exactly, and other
/// values as doubles. A DECIMAL result can have more decimal places than its type; it is rounded
/// only when it is shown, stored or materialized.
class SumAccumulator final : public Accumulator {
 public:
  explicit SumAccumulator(const Aggregate& aggregate)
      : type_(aggregate.type),
        average_(aggregate.kind == plan::AggregateKind::kAvg),
        increment_(std::max(0, type_.scale - aggregate.args[0]->type().scale)) {}

  void Reset() override {
    count_ = 0;
    integers_ = units_ = 0;
    units_scale_ = 0;
    has_decimal_ = false;
    decimal_ = Decimal();
    double_ = 0;
  }

  void Add(const Value* args) override {
    const Value& v = args[0];
    switch (v.kind()) {
      case ValueKind::kNull:
        return;
      case ValueKind::kInt:
        integers_ += v.int_value();
        break;
      case ValueKind::kUint:
        integers_ += v.uint_value();
        break;
      case ValueKind::kDecimal:
        Decimal::Add(decimal_, v.decimal(), &decimal_);
        has_decimal_ = true;
        break;
      case ValueKind::kDouble:
        double_ += v.double_value();
        break;
      default:
        return;
    }
    count_++;
  }

  void AddTotal(int64_t count, __int128 units, int scale) override {
    count_ += count;
    units_ += units;
    units_scale_ = static_cast<uint8_t>(scale);
  }

  bool Remove(const Value* args) override {
    const Value& v = args[0];
    switch (v.kind()) {
      case ValueKind::kNull:
        return true;
      case ValueKind::kInt:
        integers_ -= v.int_value();
        break;
      case ValueKind::kUint:
        integers_ -= v.uint_value();
        break;
      case ValueKind::kDecimal:
        Decimal::Subtract(decimal_, v.decimal(), &decimal_);
        break;
      default:
        return false;  // Floating-point rounding cannot be undone.
    }
    count_--;
    return true;
  }

  Value Result(Arena* arena) override {
    if (count_ == 0) return Value::Null();
    if (type_.id != types::TypeId::kDecimal) {
      double sum = double_ + static_cast<double>(integers_);
      if (has_decimal_) sum += decimal_.ToDouble();
      return Value::Double(average_ ? sum / static_cast<double>(count_)
                                    : RoundToScale(sum, type_.scale));
    }
    Decimal sum = Decimal::FromScaled(units_, units_scale_);
    if (integers_ != 0) Decimal::Add(sum, Decimal::FromScaled(integers_, 0), &sum);
    if (has_decimal_) Decimal::Add(sum, decimal_, &sum);
    if (average_) Decimal::Divide(sum, Decimal::FromInt(count_), increment_, &sum);
    return Value::DecimalRef(arena->New<Decimal>(sum));
  }

 private:
  const types::DataType& type_;
  bool average_;
  uint8_t units_scale_ = 0;
  int increment_;  // The number of decimal places that AVG adds to those of its argument.
  int64_t count_ = 0;
  __int128 units_ = 0;  // The sum of the totals from AddTotal(), in units of 10^-units_scale_.
  __int128 integers_ = 0;
  bool has_decimal_ = false;
  Decimal decimal_;
  double double_ = 0;
};

class MinMaxAccumulator final : public Accumulator {
 public:
  MinMaxAccumulator(const types::DataType& type, bool maximum) : type_(type), maximum_(maximum) {
    // MIN and MAX compare ENUM and SET values as strings, not by their index.
    if (type_.id == types::TypeId::kEnum || type_.id == types::TypeId::kSet)
      type_.id = types::TypeId::kVarchar;
  }
  void Reset() override {
    best_ = Value::Null();
    arena_.Reset();
  }
  void Add(const Value* args) override {
    const Value& v = args[0];
    if (v.is_null()) return;
    if (!best_.is_null()) {
      const int c = CompareValues(v, best_, type_);
      if (maximum_ ? c <= 0 : c >= 0) return;
    }
    if (!HasBytes(v)) {
      best_ = v;
      return;
    }
    if (v.kind() == ValueKind::kDecimal) {
      decimal_ = v.decimal();
      best_ = Value::DecimalRef(&decimal_);
      return;
    }
    text_.assign(v.bytes());
    best_ =
        v.kind() == ValueKind::kJson ? Value::Json(text_) : Value::String(text_, v.enum_index());
  }
  Value Result(Arena* arena) override { return RetainValue(best_, arena); }

 private:
  types::DataType type_;
  bool maximum_;
  Value best_;
  Decimal decimal_;
  std::string text_;
  Arena arena_;
};

class FirstAccumulator final : public Accumulator {
 public:
  void Reset() override { known_ = false; }
  void Add(const Value* args) override {
    if (known_) return;
    known_ = true;
    arena_.Reset();
    value_ = RetainValue(args[0], &arena_);
  }
  Value Result(Arena* arena) override {
    return known_ ? RetainValue(value_, arena) : Value::Null();
  }

 private:
  bool known_ = false;
  Value value_;
  Arena arena_;
};

class BitAccumulator final : public Accumulator {
 public:
  explicit BitAccumulator(plan::AggregateKind kind) : kind_(kind) { Reset(); }
  void Reset() override { bits_ = kind_ == plan::AggregateKind::kBitAnd ? UINT64_MAX : 0; }
  void Add(const Value* args) override {
    if (args[0].is_null()) return;
    const uint64_t v = args[0].kind() == ValueKind::kDouble
                           ? static_cast<uint64_t>(std::llround(args[0].double_value()))
                           : args[0].uint_value();
    if (kind_ == plan::AggregateKind::kBitAnd) bits_ &= v;
    if (kind_ == plan::AggregateKind::kBitOr) bits_ |= v;
    if (kind_ == plan::AggregateKind::kBitXor) bits_ ^= v;
  }
  Value Result(Arena*) override { return Value::Uint(bits_); }

 private:
  plan::AggregateKind kind_;
  uint64_t bits_ = 0;
};

/// Computes BIT_AND, BIT_OR and BIT_XOR over binary strings, byte by byte. All values must have the
/// same length. With no values, the result is the neutral value at the column's length.
class BytesBitAccumulator final : public Accumulator {
 public:
  BytesBitAccumulator(plan::AggregateKind kind, uint32_t length) : kind_(kind), length_(length) {
    Reset();
  }
  void Reset() override {
    any_ = false;
    bytes_.assign(length_, kind_ == plan::AggregateKind::kBitAnd ? '\xFF' : '\0');
  }
  void Add(const Value* args) override {
    if (args[0].is_null()) return;
    const std::string_view v = args[0].bytes();
    if (!any_) {
      any_ = true;
      bytes_.assign(v);
      return;
    }
    if (v.size() != bytes_.size()) throw MakeError(ErrorCode::kInvalidBitwiseOperandsSize);
    for (size_t i = 0; i < v.size(); i++) {
      if (kind_ == plan::AggregateKind::kBitAnd) bytes_[i] &= v[i];
      if (kind_ == plan::AggregateKind::kBitOr) bytes_[i] |= v[i];
      if (kind_ == plan::AggregateKind::kBitXor) bytes_[i] ^= v[i];
    }
  }
  Value Result(Arena* arena) override { return Value::String(arena->Copy(bytes_)); }

 private:
  plan::AggregateKind kind_;
  uint32_t length_;
  bool any_ = false;
  std::string bytes_;
};

/// Computes variance and standard deviation with Welford's algorithm, as MySQL does.
class VarianceAccumulator final : public Accumulator {
 public:
  explicit VarianceAccumulator(plan::AggregateKind kind) : kind_(kind) {}
  void Reset() override {
    count_ = 0;
    mean_ = sum_ = 0;
  }
  void Add(const Value* args) override {
    if (args[0].is_null()) return;
    double v = 0;
    switch (args[0].kind()) {
      case ValueKind::kInt:
        v = static_cast<double>(args[0].int_value());
        break;
      case ValueKind::kUint:
        v = static_cast<double>(args[0].uint_value());
        break;
      case ValueKind::kDecimal:
        v = args[0].decimal().ToDouble();
        break;
      case ValueKind::kDouble:
        v = args[0].double_value();
        break;
      default:
        return;
    }
    count_++;
    const double delta = v - mean_;
    mean_ += delta / static_cast<double>(count_);
    sum_ += delta * (v - mean_);
  }
  Value Result(Arena*) override {
    const bool sample =
        kind_ == plan::AggregateKind::kStdSamp || kind_ == plan::AggregateKind::kVarSamp;
    if (count_ <= (sample ? 1 : 0)) return Value::Null();
    const double variance = sum_ / static_cast<double>(sample ? count_ - 1 : count_);
    const bool deviation =
        kind_ == plan::AggregateKind::kStdPop || kind_ == plan::AggregateKind::kStdSamp;
    return Value::Double(deviation ? std::sqrt(variance) : variance);
  }

 private:
  plan::AggregateKind kind_;
  int64_t count_ = 0;
  double mean_ = 0, sum_ = 0;
};

/// Computes GROUP_CONCAT. args[0] is the row's string. With ORDER BY, all rows are stored and then
/// sorted in Result().
class GroupConcatAccumulator final : public Accumulator {
 public:
  GroupConcatAccumulator(const Aggregate& aggregate, Execution& execution)
      : aggregate_(aggregate),
        execution_(execution),
        environment_(execution.environment()),
        separator_(SeparatorOf(aggregate)),
        limit_(environment_.UnsignedVariable("group_concat_max_len")),
        rows_(static_cast<uint32_t>(1 + aggregate.order_by.size())) {
    for (size_t i = 0; i < aggregate.order_by.size(); i++) {
      order_.push_back({static_cast<uint32_t>(i + 1), aggregate.order_by[i].descending,
                        aggregate.order_by[i].expression->type()});
    }
  }
  void Reset() override {
    rows_.Clear();
    text_.clear();
    any_ = false;
    truncated_ = false;
    appended_ = 0;
  }
  void Add(const Value* args) override {
    if (args[0].is_null()) return;
    if (order_.empty()) {
      Append(args[0].bytes());
    } else {
      rows_.Append(args);
    }
  }
  Value Result(Arena* arena) override {
    if (!order_.empty()) {
      // MySQL places a row before earlier rows that have the same sort key.
      std::reverse(rows_.rows().begin(), rows_.rows().end());
      SortRows(&rows_.rows(), order_);
      text_.clear();
      any_ = false;
      for (size_t i = 0; i < rows_.size(); i++) Append(rows_.row(i)[0].bytes());
    }
    if (!any_) return Value::Null();
    uint64_t& row = execution_.concatenated[&aggregate_];
    row += appended_;
    if (truncated_)
      environment_.diagnostics().Warn(ErrorCode::kCutValueGroupConcat, row, "GROUP_CONCAT()");
    return Value::String(arena->Copy(text_));
  }

 private:
  /// Returns the separator in the character set of the result.
  static std::string SeparatorOf(const Aggregate& aggregate) {
    const types::Collation* collation = aggregate.type.collation;
    if (collation == nullptr || collation->charset->IsAsciiBased()) return aggregate.separator;
    std::string converted;
    types::ConvertCharset(aggregate.separator, types::kUtf8mb4Charset, *collation->charset,
                          &converted);
    return converted;
  }

  void Append(std::string_view bytes) {
    if (truncated_) return;
    if (any_) text_.append(separator_);
    any_ = true;
    ++appended_;
    text_.append(bytes);
    if (text_.size() <= limit_) return;
    truncated_ = true;
    text_.resize(limit_);
    if (aggregate_.type.collation != nullptr) {
      text_.resize(types::WellFormedBytes(*aggregate_.type.collation->charset, text_));
    }
  }

  const Aggregate& aggregate_;
  Execution& execution_;
  ExecutionEnvironment& environment_;
  std::string separator_;
  uint64_t limit_;
  RowStore rows_;
  std::vector<SortColumn> order_;
  std::string text_;
  bool any_ = false, truncated_ = false;
  uint64_t appended_ = 0;
};

/// A placeholder for GROUPING(), whose value the aggregation operator computes itself.
class NullAccumulator final : public Accumulator {
 public:
  void Reset() override {}
  void Add(const Value*) override {}
  Value Result(Arena*) override { return Value::Int(0); }
};

class JsonArrayAccumulator final : public Accumulator {
 public:
  JsonArrayAccumulator(const Aggregate& aggregate, Execution& execution)
      : aggregate_(aggregate), execution_(execution) {}
  void Reset() override {
    array_ = types::Json::Array();
    any_ = false;
  }
  void Add(const Value* args) override {
    any_ = true;
    Arena scratch;
    array_.items.push_back(args[0].is_null() ? types::Json()
                                             : types::ToJson(args[0], aggregate_.args[0]->type(),
                                                             execution_.Conversion(&scratch)));
  }
  Value Result(Arena* arena) override {
    return any_ ? types::JsonValue(array_, arena) : Value::Null();
  }

 private:
  const Aggregate& aggregate_;
  Execution& execution_;
  types::Json array_ = types::Json::Array();
  bool any_ = false;
};

class JsonObjectAccumulator final : public Accumulator {
 public:
  JsonObjectAccumulator(const Aggregate& aggregate, Execution& execution)
      : aggregate_(aggregate), execution_(execution) {}
  void Reset() override {
    object_ = types::Json::Object();
    any_ = false;
  }
  void Add(const Value* args) override {
    if (args[0].is_null()) throw MakeError(ErrorCode::kJsonDocumentNullKey);
    any_ = true;
    Arena scratch;
    const types::ConversionContext conversion = execution_.Conversion(&scratch);
    const std::string key(
        types::ToTextIn(args[0], aggregate_.args[0]->type(), types::kUtf8mb4Charset, conversion));
    object_.SetMember(key, args[1].is_null()
                               ? types::Json()
                               : types::ToJson(args[1], aggregate_.args[1]->type(), conversion));
  }
  Value Result(Arena* arena) override {
    return any_ ? types::JsonValue(object_, arena) : Value::Null();
  }

 private:
  const Aggregate& aggregate_;
  Execution& execution_;
  types::Json object_ = types::Json::Object();
  bool any_ = false;
};

class DistinctAccumulator final : public Accumulator {
 public:
  DistinctAccumulator(Accumulator* inner, const Aggregate& aggregate)
      : inner_(inner),
        type_(aggregate.args[0]->type()),
        width_(aggregate.args.size()),
        seen_(aggregate.args) {}
  void Reset() override {
    inner_->Reset();
    seen_.Clear();
  }
  void Add(const Value* args) override {
    for (size_t i = 0; i < width_; i++) {
      if (args[i].is_null()) return;
    }
    if (width_ > 1 || args[0].kind() != ValueKind::kDecimal) return AddIfNew(args);
    // Quotients are distinct only if they differ within the scale of their type.
    const Decimal rounded = args[0].decimal().Rounded(type_.scale);
    const Value value = Value::DecimalRef(&rounded);
    AddIfNew(&value);
  }
  Value Result(Arena* arena) override { return inner_->Result(arena); }

 private:
  void AddIfNew(const Value* args) {
    if (seen_.Insert(args)) inner_->Add(args);
  }

  Accumulator* inner_;
  const types::DataType& type_;  // The type of the first argument.
  size_t width_;
  DistinctRows seen_;
};

Accumulator* NewPlain(const Aggregate& aggregate, Execution& execution, Arena* arena) {
  switch (aggregate.kind) {
    case plan::AggregateKind::kCountStar:
      return arena->New<CountAccumulator>(0);
    case plan::AggregateKind::kCount:
      return arena->New<CountAccumulator>(aggregate.args.size());
    case plan::AggregateKind::kSum:
    case plan::AggregateKind::kAvg:
      return arena->New<SumAccumulator>(aggregate);
    case plan::AggregateKind::kMin:
      return arena->New<MinMaxAccumulator>(aggregate.args[0]->type(), false);
    case plan::AggregateKind::kMax:
      return arena->New<MinMaxAccumulator>(aggregate.args[0]->type(), true);
    case plan::AggregateKind::kBitAnd:
    case plan::AggregateKind::kBitOr:
    case plan::AggregateKind::kBitXor:
      if (aggregate.type.IsString())
        return arena->New<BytesBitAccumulator>(aggregate.kind, aggregate.type.length);
      return arena->New<BitAccumulator>(aggregate.kind);
    case plan::AggregateKind::kStdPop:
    case plan::AggregateKind::kStdSamp:
    case plan::AggregateKind::kVarPop:
    case plan::AggregateKind::kVarSamp:
      return arena->New<VarianceAccumulator>(aggregate.kind);
    case plan::AggregateKind::kGroupConcat:
      return arena->New<GroupConcatAccumulator>(aggregate, execution);
    case plan::AggregateKind::kFirst:
      return arena->New<FirstAccumulator>();
    case plan::AggregateKind::kGrouping:
      return arena->New<NullAccumulator>();
    case plan::AggregateKind::kJsonArrayAgg:
      return arena->New<JsonArrayAccumulator>(aggregate, execution);
    case plan::AggregateKind::kJsonObjectAgg:
      return arena->New<JsonObjectAccumulator>(aggregate, execution);
    case plan::AggregateKind::kCollect:
      return arena->New<CollectAccumulator>();
  }
  return arena->New<NullAccumulator>();
}

}  // namespace

Accumulator* NewAccumulator(const Aggregate& aggregate, Execution& execution, Arena* arena) {
  Accumulator* plain = NewPlain(aggregate, execution, arena);
  if (!aggregate.distinct || aggregate.kind == plan::AggregateKind::kMin ||
      aggregate.kind == plan::AggregateKind::kMax)
    return plain;
  return arena->New<DistinctAccumulator>(plain, aggregate);
}

}  // namespace sixfold::exec
