// Adds the kinds of options that many commands share: sizes, durations and times.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "core/base/input/units.h"

namespace sixfold::control {

/// Lets `option` take a value with a unit, which is converted to `unit` before any other check. A
/// number without a unit is in `unit`. Returns `option`.
CLI::Option* AcceptUnits(CLI::Option* option, const QuantityUnit& unit);

/// Holds the options --since and --until, as Unix time in microseconds.
struct PeriodOptions {
  /// Adds the options, which take a timestamp, a date or a relative time. `default_start`
  /// describes the start of the period without --since.
  void AddTo(CLI::App& command, const std::string& default_start);

  std::optional<int64_t> since_us;
  std::optional<int64_t> until_us;
};

}  // namespace sixfold::control
