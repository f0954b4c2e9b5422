#include "core/engine/types/json/json_numbers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace sixfold::types {
namespace {

constexpr int64_t kMaxDoubleExponent = 308;

double ScaleByPowerOfTen(double value, int64_t exponent) {
  const double power = std::strtod(fmt::format("1e{}", std::abs(exponent)).c_str(), nullptr);
  return exponent < 0 ? value / power : value * power;
}

/// Collects digits exactly while they fit, and then in a double.
struct JsonSignificand {
  void Add(char digit, uint64_t exact_limit) {
    is_exact = is_exact && exact <= exact_limit;
    if (is_exact) exact = exact * 10 + (digit - '0');
    value = is_exact ? static_cast<double>(exact) : value * 10 + (digit - '0');
  }

  bool is_exact = true;
  uint64_t exact = 0;
  double value = 0;
};

}  // namespace

std::string RewriteJsonNumbers(std::string_view text,
                               const std::function<std::string(std::string_view)>& rewrite) {
  std::string result;
  for (size_t i = 0, end = 0; i < text.size(); i = end) {
    end = i + 1;
    const bool is_number = text[i] == '-' || (text[i] >= '0' && text[i] <= '9');
    if (is_number) end = std::min(text.find_first_not_of("0123456789.eE+-", i), text.size());
    if (text[i] == '"') {
      while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2 : 1;
      ++end;
    }
    is_number ? result.append(rewrite(text.substr(i, end - i)))
              : result.append(text.substr(i, end - i));
  }
  return result;
}

std::string JsonNumberAsMySqlReadsIt(std::string_view number) {
  constexpr uint64_t kMaxExactDouble = (uint64_t{1} << 53) - 1;
  const bool negative = number.starts_with('-');
  const uint64_t max_integer = negative ? uint64_t{1} << 63 : UINT64_MAX;
  const size_t end = std::min(number.find_first_of("eE"), number.size()),
               point = std::min(number.find('.'), end);
  JsonSignificand significand;
  for (size_t i = negative; i < point; ++i)
    significand.Add(number[i], (max_integer - (number[i] - '0')) / 10);
  if (point == number.size() && significand.is_exact) return std::string(number);
  int64_t exponent =
      end == number.size()
          ? 0
          : std::clamp<int64_t>(
                std::strtoll(std::string(number.substr(end + 1)).c_str(), nullptr, 10), INT32_MIN,
                INT32_MAX);
  size_t digits = point - negative - 1;  // The first digit does not count.
  for (size_t i = point + 1; i < end && digits < 17; ++i, --exponent) {
    significand.Add(number[i], kMaxExactDouble);
    digits += significand.value > 0 ? 1 : 0;
  }
  double value = ScaleByPowerOfTen(significand.value,
                                   std::clamp(exponent, -kMaxDoubleExponent, kMaxDoubleExponent));
  if (exponent < -kMaxDoubleExponent)
    value = ScaleByPowerOfTen(value, exponent + kMaxDoubleExponent);
  return fmt::format("{:.17e}", negative ? -value : value);
}

}  // namespace sixfold::types
