#include "cmd/sixfoldctl/command/options.h"

#include "core/base/clock.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

void AddTimeOption(CLI::App& command, const char* name, int64_t now_us,
                   std::optional<int64_t>& time_us, const std::string& help) {
  const auto set = [name, now_us, &time_us](const std::string& text) {
    auto parsed = ParseUtcTime(text + " 00:00:00");  // A date stands for its midnight.
    if (!parsed.ok()) parsed = ParseAbsoluteOrRelativeTime(text, now_us);
    if (!parsed.ok()) throw CLI::ValidationError(name, std::string(MessageOf(parsed.status())));
    time_us = *parsed;
  };
  command.add_option_function<std::string>(name, set, help)->type_name("TIME");
}

}  // namespace

CLI::Option* AcceptUnits(CLI::Option* option, const QuantityUnit& unit) {
  const auto convert = [unit](std::string& text) -> std::string {
    if (text.find_first_not_of("0123456789.") == text.npos) return "";
    const auto value = ParseQuantity(text, unit);
    if (!value)
      return fmt::format("expected a whole number of {}, or a value such as {}; found \"{}\"",
                         unit.name, unit.example, text);
    text = std::to_string(*value);
    return "";
  };
  return option->transform(CLI::Validator(convert, ""))
      ->type_name(unit.kind == QuantityUnit::Kind::kSize ? "SIZE" : "DURATION");
}

void PeriodOptions::AddTo(CLI::App& command, const std::string& default_start) {
  const int64_t now_us = SystemClock().WallMicros();
  AddTimeOption(command, "--since", now_us, since_us,
                "Start at this time, such as \"2 hours ago\" (default: " + default_start + ")");
  AddTimeOption(command, "--until", now_us, until_us, "End before this time (default: now)");
}

}  // namespace sixfold::control
