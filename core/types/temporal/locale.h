// Locales: in which language DATE_FORMAT, DAYNAME and MONTHNAME speak (lc_time_names), and how
// FORMAT writes numbers.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

namespace sixfold::types {

/// Lists with '|' between the words.
struct LocaleWords {
  std::string_view months, short_months, days, short_days;
};

struct Locale {
  std::string_view name;  // "de_AT"
  const LocaleWords* words;
};

struct NumberStyle {
  std::string_view point, separator;
  bool pairs = false;  // 12,34,567: only the last group has three digits
};

std::span<const Locale> Locales();
/// Null: none.
const Locale* FindLocale(std::string_view name);
const NumberStyle& NumberStyleOf(const Locale& locale);
/// The word at a position, from 0, that the list has.
std::string_view LocaleWord(std::string_view list, size_t position);

}  // namespace sixfold::types
