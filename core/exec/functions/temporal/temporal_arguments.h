// How date and time functions read temporal arguments, whatever their type, and give temporal
// results. Text that is none warns with 1292 and reads as NULL.
#pragma once

#include <cstdint>

#include "core/exec/functions/arguments.h"
#include "core/exec/plan_names.h"
#include "core/types/temporal/interval.h"
#include "core/types/temporal/locale.h"
#include "core/types/temporal/temporal.h"
#include "core/types/temporal/time_zone.h"

namespace sixfold::exec {

/// False: NULL or no date. A TIME counts from today. TIMESTAMPs arrive in the session's zone.
/// Zero dates and zero parts pass.
bool DatetimeArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out);
/// The same of an argument's value, which is not NULL.
bool ReadDatetime(const types::Value& value, const types::DataType& type, EvalContext& context,
                  types::DateTime* out);
/// For functions that give the date back: a number is no zero date under NO_ZERO_DATE.
bool WholeDateArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out);
/// A number of more than 838:59:59 is no TIME, where a text is the last one; from ten digits on it
/// is a datetime.
bool IsNumberBeyondTime(const types::Value& value, const types::DataType& type,
                        const types::ConversionContext& conversion);
/// For functions that need a real date: false where month or day is zero, of which a text warns.
bool RealDateArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out);
/// As a TIME: the time of day of a datetime. False: NULL or no time.
bool TimeArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* micros);

/// The datetime so much later, or earlier; false where that is not between the years 1 and 9999.
inline bool AddMicros(int64_t micros, types::DateTime* t) {
  return types::DatetimeFromMicros(types::DatetimeMicros(*t) + micros, t) && !t->IsZeroDate();
}

/// The same for ADDTIME and its like, which tell where a date gets there.
bool AddTimeOf(int64_t micros, EvalContext& context, types::DateTime* t);

inline bool HasRealDate(const types::DateTime& t) { return t.month != 0 && t.day != 0; }

/// NOW() in the session's zone, cut to fsp digits.
types::DateTime LocalNow(EvalContext& context, int fsp);

void BindDate(FunctionCall& call);
void BindDatetime(FunctionCall& call, int fsp);
void BindTime(FunctionCall& call, int fsp);
/// A TIME that has no sign and no more than two digits of hours.
void BindTimeOfDay(FunctionCall& call, int fsp);
/// The text of a date, where the argument's type does not say whether it is one.
void BindTemporalText(FunctionCall& call, BindContext& context);
/// Fractional digits a temporal made of the argument has.
int FspOf(const FunctionCall& call, size_t i);

types::Value DateResult(const types::DateTime& t);
types::Value DatetimeResult(const types::DateTime& t);
/// Months and days as lc_time_names calls them, in the character set of a call's result.
class DateNames {
 public:
  DateNames(const FunctionCall& call, EvalContext& context);
  void Append(std::string_view types::LocaleWords::*list, int position, std::string* out) const;

 private:
  const types::LocaleWords& words_;
  const types::Charset& charset_;
};

/// The result type of what writes argument 0 by the format that is argument 1.
void BindFormatted(FunctionCall& call, BindContext& context);
/// DATE_FORMAT; false: the date lacks what a conversion needs.
bool FormatDateTime(const types::DateTime& t, std::string_view format, const DateNames& names,
                    std::string* out);

}  // namespace sixfold::exec
