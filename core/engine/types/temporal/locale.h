// Defines locales. A locale selects the language of DATE_FORMAT(), DAYNAME() and MONTHNAME()
// (lc_time_names), and the number format of FORMAT().
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

namespace sixfold::types {

/// The month and day names of a language. Each field is a list separated by '|'.
struct LocaleWords {
  std::string_view months, short_months, days, short_days;
};

struct Locale {
  std::string_view name;  // For example, "de_AT".
  const LocaleWords* words;
};

/// The decimal point and the digit grouping of a locale.
struct NumberStyle {
  std::string_view point, separator;
  /// True if the last group has three digits and the others two, as in 12,34,567.
  bool pairs = false;
};

/// Returns all locales, in the order of their MySQL locale numbers.
std::span<const Locale> Locales();
/// Returns the locale with the given name, ignoring case, or null if there is none.
const Locale* FindLocale(std::string_view name);
const NumberStyle& NumberStyleOf(const Locale& locale);
/// Returns the word at the 0-based `position` in a LocaleWords list. The position must exist.
std::string_view LocaleWord(std::string_view list, size_t position);

}  // namespace sixfold::types
