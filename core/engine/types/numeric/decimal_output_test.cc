// Checks the text and the sort prefix of decimals of every length.
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "core/base/random.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::types {
namespace {

/// Returns a number other than zero in the form in which it is printed. Many digits are zeros.
std::string DrawDecimalText(Random& random, int integer_digits, int scale) {
  const auto digits = [&random](int count) {
    std::string text;
    for (; count > 0; --count) text += "0000000123456789"[random.Uniform(16)];
    return text;
  };
  std::string text = random.Uniform(2) == 0 ? "-" : "";
  if (integer_digits == 0) return text + "0." + digits(scale - 1) + "7";
  text += "7" + digits(integer_digits - 1);
  return scale == 0 ? text : text + "." + digits(scale);
}

TEST(DecimalOutputTest, PrintsEveryLengthAsItWasRead) {
  SeededRandom random(1);
  for (int scale = 0; scale <= Decimal::kMaxScale; ++scale) {
    for (int digits = scale == 0 ? 1 : 0; digits + scale <= Decimal::kMaxPrecision; ++digits) {
      const std::string text = DrawDecimalText(random, digits, scale);
      ASSERT_EQ(Decimal::FromLiteral(text).ToString(), text);
    }
  }
}

TEST(DecimalOutputTest, RoundsTheDigitsBeyondTheScale) {
  const auto printed = [](const char* text, int scale) {
    Decimal number = Decimal::FromLiteral(text);
    number.set_scale(scale);
    return number.ToString();
  };
  EXPECT_EQ(printed("999999999.9995", 3), "1000000000.000");
  EXPECT_EQ(printed("-0.0000000005", 9), "-0.000000001");
  EXPECT_EQ(printed("-0.004", 2), "0.00");
  EXPECT_EQ(printed("1.5", 0), "2");
  EXPECT_EQ(printed("1.000000000000000000001", 4), "1.0000");
}

TEST(DecimalOutputTest, PrefixesFollowTheOrderOfTheNumbers) {
  SeededRandom random(2);
  std::vector<Decimal> numbers = {Decimal()};
  for (int i = 0; i < 5000; ++i)
    numbers.push_back(Decimal::FromLiteral(DrawDecimalText(random, i % 31, 1 + i % 11)));
  std::sort(numbers.begin(), numbers.end());
  EXPECT_TRUE(std::ranges::is_sorted(numbers, {}, &Decimal::OrderedPrefix));
  EXPECT_LT(Decimal::FromLiteral("999999999999.999998").OrderedPrefix(),
            Decimal::FromLiteral("999999999999.999999").OrderedPrefix());
}

}  // namespace
}  // namespace sixfold::types
