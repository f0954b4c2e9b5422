// Compares SortRows() and SortBuffer with a stable comparison sort.
#include <gtest/gtest.h>

#include <cmath>
#include <functional>

#include "core/base/random.h"
#include "core/engine/exec/operators/rows/compare_rows.h"
#include "core/engine/exec/operators/rows/sort_buffer.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using types::TypeId;
using types::Value;

/// Draws rows of three sort columns and a serial number.
class RowSorterTest : public testing::Test {
 protected:
  static constexpr uint32_t kSerial = 3, kWidth = 4;
  struct Domain {
    types::DataType type;
    std::function<Value()> draw;
  };

  RowSorterTest() {
    AddNumberDomains();
    for (const char* name :
         {"utf8mb4_0900_ai_ci", "utf8mb4_0900_as_cs", "utf8mb4_0900_bin", "utf8mb4_general_ci",
          "utf8mb4_unicode_ci", "utf8mb4_bin", "utf8mb4_cs_0900_ai_ci", "utf8mb4_spanish2_ci",
          "latin1_german2_ci", "utf16_bin", "gbk_chinese_ci", "binary"}) {
      AddTextDomain(*types::FindCollation(name), U"aAbch  !");
      AddTextDomain(*types::FindCollation(name), {U"\0aAbchs   \tßä中", 14});
    }
  }

  /// Returns numbers of all magnitudes, and many equal ones.
  int64_t DrawInteger() {
    return static_cast<int64_t>(random_.Uniform(UINT64_MAX)) >> (63 - random_.Uniform(8) * 9);
  }

  Value DrawDecimal() {
    const __int128 units = __int128{DrawInteger()} * 1000 + random_.Uniform(3);
    return Value::DecimalRef(arena_.New<types::Decimal>(types::Decimal::FromScaled(units, 8)));
  }

  void AddNumberDomains() {
    const auto index = [this] { return static_cast<uint16_t>(random_.Uniform(3) * 200); };
    domains_ = {
        {{.id = TypeId::kBigInt}, [this] { return Value::Int(DrawInteger()); }},
        {{.id = TypeId::kBigInt}, [this] { return Value::Uint(DrawInteger()); }},
        {{.id = TypeId::kBigInt},
         [this] {
           return random_.Uniform(2) == 0 ? Value::Int(DrawInteger()) : Value::Uint(~0ul);
         }},
        {{.id = TypeId::kTime}, [this] { return Value::Time(DrawInteger()); }},
        {{.id = TypeId::kDecimal}, [this] { return DrawDecimal(); }},
        {{.id = TypeId::kDouble},
         [this] { return Value::Double(std::copysign(DrawInteger() / 3.0, DrawInteger())); }},
        {{.id = TypeId::kEnum}, [index] { return Value::String("member", index()); }},
        {{.id = TypeId::kNull}, [] { return Value::Null(); }}};
  }

  /// The strings share prefixes of various lengths, which end inside and between the keys.
  void AddTextDomain(const types::Collation& collation, std::u32string_view alphabet) {
    types::DataType type{.id = TypeId::kVarchar};
    type.collation = &collation;
    domains_.push_back({type, [this, &collation, alphabet] {
                          constexpr size_t kPrefixes[] = {0, 0, 6, 8, 15};
                          const bool is_long = random_.Uniform(400) == 0;
                          std::u32string text(is_long ? 1100 : kPrefixes[random_.Uniform(5)], 'b');
                          for (size_t n = random_.Uniform(5); n > 0; --n)
                            text += alphabet[random_.Uniform(alphabet.size())];
                          std::string bytes;
                          for (const char32_t c : text) EncodeChar(*collation.charset, c, &bytes);
                          return Value::String(arena_.Copy(bytes));
                        }});
  }

  /// Replaces the rows and the sort columns. The first column is from the domain `first`.
  void DrawRows(size_t first, size_t count) {
    rows_.Clear();
    columns_.clear();
    const Value empty[kWidth];
    for (size_t i = 0; i < count; ++i) rows_.Append(empty)[kSerial] = Value::Uint(i);
    for (uint32_t c = 0, width = 1 + random_.Uniform(kSerial); c < width; ++c) {
      const Domain& domain = domains_[c == 0 ? first : random_.Uniform(domains_.size())];
      columns_.push_back({c, random_.Uniform(2) == 0, domain.type});
      const bool has_nulls = random_.Uniform(2) == 0;
      for (Value* row : rows_.rows())
        row[c] = has_nulls && random_.Uniform(8) == 0 ? Value::Null() : domain.draw();
    }
  }

  /// Expects the right rows before, in and after [begin, end), and the right order within it.
  void ExpectSorted(const std::vector<Value*>& actual, size_t begin, size_t end) {
    std::vector<Value*> expected = rows_.rows();
    std::ranges::stable_sort(expected,
                             [&](auto a, auto b) { return CompareRows(a, b, columns_) < 0; });
    expected.resize(actual.size());
    const auto serials = [&](const std::vector<Value*>& rows) {
      std::vector<uint64_t> numbers;
      for (const Value* row : rows) numbers.push_back(row[kSerial].uint_value());
      std::sort(numbers.begin(), numbers.begin() + std::min(begin, numbers.size()));
      std::sort(numbers.begin() + std::min(end, numbers.size()), numbers.end());
      return numbers;
    };
    EXPECT_EQ(serials(actual), serials(expected));
  }

  void AddRowsTo(SortBuffer* buffer) {
    types::RowBatch batch(kWidth, 50);
    for (size_t i = 0; i < rows_.size(); ++i) {
      rows_.CopyTo(i, &batch, batch.AddRow());
      if (!batch.full() && i + 1 < rows_.size()) continue;
      buffer->Add(batch);
      if (random_.Uniform(10) == 0) buffer->Shrink();
      batch.Reset();
    }
  }

  SeededRandom random_{1};
  Arena arena_;
  std::vector<Domain> domains_;
  std::vector<plan::SortColumn> columns_;
  RowStore rows_{kWidth};
};

TEST_F(RowSorterTest, SortsLikeAStableComparisonSort) {
  for (size_t round = 0; round < 12 * domains_.size() && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    DrawRows(round % domains_.size(), random_.Uniform(round % 3 == 0 ? 40 : 1200));
    std::vector<Value*> sorted = rows_.rows();
    SortRows(&sorted, columns_);
    ExpectSorted(sorted, 0, SIZE_MAX);
  }
}

TEST_F(RowSorterTest, SortsTheWantedPositions) {
  for (size_t round = 0; round < 6 * domains_.size() && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    DrawRows(round % domains_.size(), 800);
    const size_t begin = random_.Uniform(800), end = begin + 1 + random_.Uniform(60);
    std::vector<Value*> sorted = rows_.rows();
    SortRows(&sorted, columns_, begin, end);
    ExpectSorted(sorted, begin, end);
  }
}

TEST_F(RowSorterTest, ABufferKeepsTheRowsThatALimitNeeds) {
  for (size_t round = 0; round < 6 * domains_.size() && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    DrawRows(round % domains_.size(), 1500);
    const size_t skipped = random_.Uniform(round % 3 == 0 ? 1600 : 30);
    const size_t needed = skipped + 1 + random_.Uniform(40);
    SortBuffer buffer(kWidth, columns_);
    buffer.Reset(needed);
    AddRowsTo(&buffer);
    buffer.Sort(skipped);
    ASSERT_EQ(buffer.rows().size(), std::min(needed, rows_.size()));
    ExpectSorted(buffer.rows().rows(), skipped, needed);
  }
}

}  // namespace
}  // namespace sixfold::exec
