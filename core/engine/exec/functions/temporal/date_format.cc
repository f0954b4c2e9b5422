// Implements DATE_FORMAT, TIME_FORMAT, STR_TO_DATE and GET_FORMAT.
#include <algorithm>

#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/temporal/temporal_arguments.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::DateTime;
using types::Value;

// STR_TO_DATE accepts only English names, regardless of lc_time_names.
constexpr string_view kFormatDays[] = {"Monday", "Tuesday",  "Wednesday", "Thursday",
                                       "Friday", "Saturday", "Sunday"};
constexpr string_view kFormatMonths[] = {"January",   "February", "March",    "April",
                                         "May",       "June",     "July",     "August",
                                         "September", "October",  "November", "December"};

string_view OrdinalSuffix(int day) {
  if (day >= 10 && day <= 19) return "th";
  switch (day % 10) {
    case 1:
      return "st";
    case 2:
      return "nd";
    case 3:
      return "rd";
    default:
      return "th";
  }
}

int Week(const DateTime& t, int mode, int* year) { return types::WeekOfYear(t, mode, year); }

/// Appends the output of one format specifier. Returns false if the date lacks a part that the
/// specifier needs, in which case the result is NULL.
bool FormatSpecifier(const DateTime& t, char specifier, const DateNames& names, std::string* out) {
  using types::LocaleWords;
  const auto put = [&](int value, int width) { out->append(fmt::format("{:0{}}", value, width)); };
  const int hour12 = t.hour % 24 % 12 == 0 ? 12 : t.hour % 24 % 12;
  const auto weekday = [&] { return types::Weekday(types::DayNumber(t.year, t.month, t.day)); };
  const bool real = t.month != 0 && t.day != 0;
  int year = 0;
  switch (specifier) {
    case 'a':
      if (!real) return false;
      names.Append(&LocaleWords::short_days, weekday(), out);
      return true;
    case 'b':
      if (t.month == 0) return false;
      names.Append(&LocaleWords::short_months, t.month - 1, out);
      return true;
    case 'c':
      put(t.month, 1);
      return true;
    case 'D':
      put(t.day, 1);
      out->append(OrdinalSuffix(t.day));
      return true;
    case 'd':
      put(t.day, 2);
      return true;
    case 'e':
      put(t.day, 1);
      return true;
    case 'f':
      put(t.microsecond, 6);
      return true;
    case 'H':
      put(t.hour, 2);
      return true;
    case 'h':
    case 'I':
      put(hour12, 2);
      return true;
    case 'i':
      put(t.minute, 2);
      return true;
    case 'j':
      if (!real) return false;
      put(static_cast<int>(types::DayNumber(t.year, t.month, t.day) -
                           types::DayNumber(t.year, 1, 1) + 1),
          3);
      return true;
    case 'k':
      put(t.hour, 1);
      return true;
    case 'l':
      put(hour12, 1);
      return true;
    case 'M':
      if (t.month == 0) return false;
      names.Append(&LocaleWords::months, t.month - 1, out);
      return true;
    case 'm':
      put(t.month, 2);
      return true;
    case 'p':
      out->append(t.hour % 24 >= 12 ? "PM" : "AM");
      return true;
    case 'r':
      out->append(fmt::format("{:02}:{:02}:{:02} {}", hour12, t.minute, t.second,
                              t.hour % 24 >= 12 ? "PM" : "AM"));
      return true;
    case 'S':
    case 's':
      put(t.second, 2);
      return true;
    case 'T':
      out->append(fmt::format("{:02}:{:02}:{:02}", t.hour, t.minute, t.second));
      return true;
    case 'U':
      put(Week(t, 0, &year), 2);
      return true;
    case 'u':
      put(Week(t, 1, &year), 2);
      return true;
    case 'V':
      put(Week(t, 2, &year), 2);
      return true;
    case 'v':
      put(Week(t, 3, &year), 2);
      return true;
    case 'W':
      if (!real) return false;
      names.Append(&LocaleWords::days, weekday(), out);
      return true;
    case 'w':
      if (!real) return false;
      put((weekday() + 1) % 7, 1);
      return true;
    case 'X':
      Week(t, 2, &year);
      put(year, 4);
      return true;
    case 'x':
      Week(t, 3, &year);
      put(year, 4);
      return true;
    case 'Y':
      put(t.year, 4);
      return true;
    case 'y':
      put(t.year % 100, 2);
      return true;
    default:
      out->push_back(specifier);
      return true;
  }
}

// Returns the maximum number of characters that `specifier` produces, allowing for names in any
// locale and for the large hour values of TIME.
uint64_t MaxSpecifierLength(char specifier) {
  switch (specifier) {
    case 'M':
    case 'W':
      return 64;
    case 'a':
    case 'b':
      return 32;
    case 'r':
      return 11;
    case 'T':
      return 8;
    case 'H':
    case 'k':
      return 7;
    case 'f':
      return 6;
    case 'D':
    case 'X':
    case 'Y':
    case 'x':
      return 4;
    case 'j':
      return 3;
    default:
      return string_view("ISUVcdehilmpsuvy").find(specifier) != string_view::npos ? 2 : 1;
  }
}

void BindDateFormat(FunctionCall& call, BindContext& context) { BindFormatted(call, context); }

Value EvalDateFormat(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  string_view format;
  std::string text;
  if (!DatetimeArg(call, 0, context, &t) || !TextArg(call, 1, context, &format) || format.empty())
    return Value::Null();
  return FormatDateTime(t, format, DateNames(call, context), &text) ? TextResult(context, text)
                                                                    : Value::Null();
}

Value EvalTimeFormat(const FunctionCall& call, EvalContext& context) {
  int64_t micros;
  string_view format;
  std::string text;
  if (!TimeArg(call, 0, context, &micros) || !TextArg(call, 1, context, &format))
    return Value::Null();
  if (micros < 0) text = "-";
  const bool done =
      FormatDateTime(types::UnpackTime(micros), format, DateNames(call, context), &text);
  return done ? TextResult(context, text) : Value::Null();
}

/// Parses a string according to a STR_TO_DATE format. A space in the format matches any amount of
/// whitespace, and month and day names may be abbreviated.
class FormatReader {
 public:
  FormatReader(string_view text, string_view format) : text_(text), format_(format) {}

  bool Read(DateTime* out);
  bool leftover() const { return !SkipWhitespace(text_).empty(); }
  /// Returns the input from the start of a %T or %r field that could not be parsed, or an empty
  /// string if there was none.
  string_view time() const { return time_; }

 private:
  static string_view SkipWhitespace(string_view s) {
    while (!s.empty() && (s.front() == ' ' || s.front() == '\t')) s.remove_prefix(1);
    return s;
  }
  bool ConsumeNumber(size_t digits_max, int* out);
  bool ConsumeName(const string_view* names, int count, size_t length, int* out);
  bool ReadSpecifier(char specifier, DateTime* t);

  string_view text_, format_, time_;
  int year_day_ = 0, hour12_ = -1, week_ = -1, week_year_ = -1, weekday_ = -1;
  bool pm_ = false, twelve_hour_clock_ = false, monday_first_ = false, iso_ = false;
  bool week_year_monday_first_ = false;
};

bool FormatReader::ConsumeNumber(size_t digits_max, int* out) {
  size_t digits = 0;
  int value = 0;
  while (digits < digits_max && digits < text_.size() && text_[digits] >= '0' &&
         text_[digits] <= '9') {
    value = value * 10 + (text_[digits++] - '0');
  }
  if (digits == 0) return false;
  text_.remove_prefix(digits);
  *out = value;
  return true;
}

// Consumes a word that equals one of `names`, truncated to `length`, or is an unambiguous prefix of
// one. Stores the index of the name in `*out`. Returns false if there is no such word.
bool FormatReader::ConsumeName(const string_view* names, int count, size_t length, int* out) {
  size_t word = 0;
  while (word < text_.size() && ((text_[word] | 0x20) >= 'a' && (text_[word] | 0x20) <= 'z'))
    ++word;
  int matches = 0;
  for (int i = 0; i < count && word > 0; ++i) {
    const string_view name = names[i].substr(0, length);
    if (word > name.size() || !EqualNames(text_.substr(0, word), name.substr(0, word))) continue;
    *out = i;
    if (word == name.size()) {
      matches = 1;
      break;
    }
    ++matches;
  }
  if (matches != 1) return false;
  text_.remove_prefix(word);
  return true;
}

bool FormatReader::ReadSpecifier(char specifier, DateTime* t) {
  int index = 0;
  switch (specifier) {
    case 'Y': {
      const size_t before = text_.size();
      if (!ConsumeNumber(4, &t->year)) return false;
      if (before - text_.size() <= 2) t->year += t->year < 70 ? 2000 : 1900;
      return true;
    }
    case 'y':
      if (!ConsumeNumber(2, &t->year)) return false;
      t->year += t->year < 70 ? 2000 : 1900;
      return true;
    case 'm':
    case 'c':
      return ConsumeNumber(2, &t->month);
    case 'M':
      if (!ConsumeName(kFormatMonths, 12, string_view::npos, &index)) return false;
      t->month = index + 1;
      return true;
    case 'b':
      if (!ConsumeName(kFormatMonths, 12, 3, &index)) return false;
      t->month = index + 1;
      return true;
    case 'd':
    case 'e':
      return ConsumeNumber(2, &t->day);
    case 'D':
      if (!ConsumeNumber(2, &t->day)) return false;
      text_.remove_prefix(std::min<size_t>(2, text_.size()));
      return true;
    case 'H':
    case 'k':
      return ConsumeNumber(2, &t->hour);
    case 'h':
    case 'I':
    case 'l':
      twelve_hour_clock_ = true;
      if (!ConsumeNumber(2, &hour12_) || hour12_ < 1 || hour12_ > 12) return false;
      t->hour = hour12_ % 12;
      return true;
    case 'i':
      return ConsumeNumber(2, &t->minute);
    case 's':
    case 'S':
      return ConsumeNumber(2, &t->second);
    case 'f': {
      const size_t before = text_.size();
      if (!ConsumeNumber(6, &t->microsecond)) return false;
      for (size_t digits = before - text_.size(); digits < 6; ++digits) t->microsecond *= 10;
      return true;
    }
    case 'p':  // Valid only after an hour on the 12-hour clock.
      if (!twelve_hour_clock_ || text_.size() < 2 || (text_[1] | 0x20) != 'm') return false;
      pm_ = (text_[0] | 0x20) == 'p';
      if (!pm_ && (text_[0] | 0x20) != 'a') return false;
      text_.remove_prefix(2);
      return true;
    case 'j':
      return ConsumeNumber(3, &year_day_);
    case 'W':
      if (!ConsumeName(kFormatDays, 7, string_view::npos, &index)) return false;
      weekday_ = index;
      return true;
    case 'a':
      if (!ConsumeName(kFormatDays, 7, 3, &index)) return false;
      weekday_ = index;
      return true;
    case 'w':
      if (!ConsumeNumber(1, &index) || index > 6) return false;
      weekday_ = (index + 6) % 7;
      return true;
    case 'T':
    case 'r': {
      const string_view rest = format_;
      time_ = text_;
      format_ = specifier == 'T' ? "%H:%i:%S" : "%h:%i:%S %p";
      while (!format_.empty()) {
        const char c = format_.front();
        format_.remove_prefix(1);
        if (c == '%') {
          const char inner = format_.front();
          format_.remove_prefix(1);
          if (!ReadSpecifier(inner, t)) return false;
        } else if (c == ' ') {
          text_ = SkipWhitespace(text_);
        } else if (text_.empty() || text_.front() != c) {
          return false;
        } else {
          text_.remove_prefix(1);
        }
      }
      format_ = rest;
      time_ = {};
      return true;
    }
    case 'U':
    case 'u':
    case 'V':
    case 'v':
      monday_first_ = specifier == 'u' || specifier == 'v';
      iso_ = specifier == 'V' || specifier == 'v';
      return ConsumeNumber(2, &week_);
    case 'X':
    case 'x':
      week_year_monday_first_ = specifier == 'x';
      return ConsumeNumber(4, &week_year_);
    case '%':
      if (text_.empty() || text_.front() != '%') return false;
      text_.remove_prefix(1);
      return true;
    case '.':
      while (!text_.empty() && ispunct(static_cast<unsigned char>(text_.front())))
        text_.remove_prefix(1);
      return true;
    case '@':
      while (!text_.empty() && isalpha(static_cast<unsigned char>(text_.front())))
        text_.remove_prefix(1);
      return true;
    case '#':
      while (!text_.empty() && isdigit(static_cast<unsigned char>(text_.front())))
        text_.remove_prefix(1);
      return true;
    default:
      return false;
  }
}

bool FormatReader::Read(DateTime* t) {
  while (!format_.empty()) {
    const char c = format_.front();
    format_.remove_prefix(1);
    text_ = SkipWhitespace(text_);
    if (c == ' ') continue;
    if (text_.empty()) break;
    if (c == '%' && !format_.empty()) {
      const char specifier = format_.front();
      format_.remove_prefix(1);
      if (!ReadSpecifier(specifier, t)) return false;
    } else {
      if (text_.front() != c) return false;
      text_.remove_prefix(1);
    }
  }
  if (twelve_hour_clock_ && pm_) t->hour += 12;
  if (year_day_ > 0) types::DateFromDayNumber(types::DayNumber(t->year, 1, 1) + year_day_ - 1, t);
  if (week_ >= 0 && weekday_ >= 0) {
    // %V requires %X, %v requires %x, and %U and %u use %Y.
    if (iso_ ? week_year_monday_first_ != monday_first_ : week_year_ >= 0) return false;
    const int year = iso_ ? week_year_ : t->year;
    if (year < 0 || week_ > 53) return false;
    const int64_t first = types::DayNumber(year, 1, 1);
    const int first_weekday =
        monday_first_ ? types::Weekday(first) : (types::Weekday(first) + 1) % 7;
    int64_t day;
    if (monday_first_) {
      day = first + (first_weekday <= 3 ? 0 : 7) - first_weekday + (week_ - 1) * 7 + weekday_;
    } else {
      day = first + (first_weekday == 0 ? 0 : 7) - first_weekday + (week_ - 1) * 7 +
            (weekday_ + 1) % 7;
    }
    const int hour = t->hour;
    types::DateFromDayNumber(day, t);
    t->hour = hour;
  }
  if (t->month > 12 || t->day > 31 || t->hour > 23 || t->minute > 59 || t->second > 59)
    return false;
  return true;
}

/// The parts that a format contains: a date, a time and microseconds.
struct FormatKind {
  bool date = false, time = false, microseconds = false;
};

FormatKind KindOfFormat(string_view format) {
  FormatKind kind;
  for (size_t i = 0; i + 1 < format.size(); ++i) {
    if (format[i] != '%') continue;
    const char c = format[++i];
    // A day alone does not make a date. Combined with a time, each day counts as 24 hours.
    if (string_view("abcMmUuVvWwXxYyj").find(c) != string_view::npos) kind.date = true;
    if (string_view("fHhIiklprSsT").find(c) != string_view::npos) kind.time = true;
    if (c == 'f') kind.microseconds = true;
  }
  return kind;
}

void BindStrToDate(FunctionCall& call, BindContext& context) {
  // A constant format determines the result type. Otherwise the type is DATETIME(6).
  Arena arena;
  const Value format = BindTimeValue(call.arg(1), &arena);
  if (!format.is_string()) return BindDatetime(call, 6);
  const FormatKind kind = KindOfFormat(
      types::ToTextIn(format, call.arg(1).type(), types::kUtf8mb4Charset, {.arena = &arena}));
  if (!kind.time) return BindDate(call);
  if (!kind.date) return BindTime(call, kind.microseconds ? 6 : 0);
  BindDatetime(call, kind.microseconds ? 6 : 0);
}

Value EvalStrToDate(const FunctionCall& call, EvalContext& context) {
  string_view text, format;
  if (!Utf8Arg(call, 0, context, &text) || !Utf8Arg(call, 1, context, &format))
    return Value::Null();
  DateTime t;
  FormatReader reader(text, format);
  types::TemporalWarnings warnings;
  const types::TypeId type = call.type().id;
  // Here NO_ZERO_DATE rejects a zero year, month or day, and NO_ZERO_IN_DATE has no effect.
  types::DateRules rules = types::DateRulesOf(context.environment->sql_mode());
  rules.allow_zero_in_date = rules.allow_zero_date;
  const bool ok =
      reader.Read(&t) && (type == types::TypeId::kTime || (types::CheckDate(t, rules, &warnings) &&
                                                           (t.year != 0 || rules.allow_zero_date)));
  if (!ok) {
    const string_view time = reader.time();  // A failed %T or %r field is reported separately.
    context.diagnostics->Warn(ErrorCode::kWrongValueForType, time.empty() ? "datetime" : "time",
                              time.empty() ? text : time, "str_to_date");
    return Value::Null();
  }
  if (reader.leftover())
    context.diagnostics->Warn(ErrorCode::kTruncatedWrongValue,
                              type == types::TypeId::kTime   ? "time"
                              : type == types::TypeId::kDate ? "date"
                                                             : "datetime",
                              text);
  switch (type) {
    case types::TypeId::kDate:
      return DateResult(t);
    case types::TypeId::kTime:
      t.hour += 24 * t.day;
      t.day = 0;
      return Value::Time(types::TimeMicros(t));
    default:
      return DatetimeResult(t);
  }
}

Value EvalGetFormat(const FunctionCall& call, EvalContext& context) {
  string_view kind, region;
  if (!Utf8Arg(call, 0, context, &kind) || !Utf8Arg(call, 1, context, &region))
    return Value::Null();
  struct Row {
    string_view region, date, time, datetime;
  };
  static constexpr Row kRows[] = {
      {"USA", "%m.%d.%Y", "%h:%i:%s %p", "%Y-%m-%d %H.%i.%s"},
      {"JIS", "%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s"},
      {"ISO", "%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s"},
      {"EUR", "%d.%m.%Y", "%H.%i.%s", "%Y-%m-%d %H.%i.%s"},
      {"INTERNAL", "%Y%m%d", "%H%i%s", "%Y%m%d%H%i%s"},
  };
  for (const Row& row : kRows) {
    if (!EqualNames(row.region, region)) continue;
    if (EqualNames(kind, "date")) return TextResult(context, row.date);
    if (EqualNames(kind, "time")) return TextResult(context, row.time);
    return TextResult(context, row.datetime);
  }
  return Value::Null();
}

void BindGetFormat(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 17); }

constexpr FunctionDef kDateFormatTable[] = {
    {"date_format", 2, 2, BindDateFormat, EvalDateFormat},
    {"get_format", 2, 2, BindGetFormat, EvalGetFormat},
    {"str_to_date", 2, 2, BindStrToDate, EvalStrToDate},
    {"time_format", 2, 2, BindDateFormat, EvalTimeFormat},
};

}  // namespace

void BindFormatted(FunctionCall& call, BindContext& context) {
  constexpr uint64_t kMaxExpansionFactor = 10;
  Arena arena;
  const Value format = BindTimeValue(call.arg(1), &arena);
  if (!format.is_string())
    return BindPlainText(call, context, ArgLength(call, 1) * kMaxExpansionFactor);
  const string_view text = format.bytes();
  uint64_t length = 0;
  for (size_t i = 0; i < text.size(); ++i)
    length += text[i] == '%' && i + 1 < text.size() ? MaxSpecifierLength(text[++i]) : 1;
  BindPlainText(call, context, length);
}

DateNames::DateNames(const FunctionCall& call, EvalContext& context)
    : words_(context.execution->date_words()), charset_(CharsetOf(call)) {}

void DateNames::Append(string_view types::LocaleWords::*list, int position,
                       std::string* out) const {
  const string_view word = types::LocaleWord(words_.*list, static_cast<size_t>(position));
  std::string converted;
  types::ConvertCharset(word, types::kUtf8mb4Charset, charset_, &converted);
  out->append(converted);
}

bool FormatDateTime(const DateTime& t, string_view format, const DateNames& names,
                    std::string* out) {
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%' || i + 1 == format.size()) {
      out->push_back(format[i]);
    } else if (!FormatSpecifier(t, format[++i], names, out)) {
      return false;
    }
  }
  return true;
}

FunctionTable DateFormatFunctions() { return kDateFormatTable; }

}  // namespace sixfold::exec
