// Prints the result of a command. A result goes to standard output, as text or, with --json, as one
// JSON value. An error always goes to standard error as text.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <string_view>

#include "cmd/sixfoldctl/command/hints.h"
#include "core/base/json_text.h"
#include "core/base/status.h"

namespace sixfold::control {

/// Prints a message that may suggest commands, followed by a line break.
inline void PrintMessage(std::string_view text) { fmt::print("{}\n", CompleteHints(text)); }

/// Prints an error message and returns the exit status 1.
inline int ReportFailure(std::string_view text) {
  fmt::print(stderr, "sixfoldctl: {}\n", CompleteHints(text));
  return 1;
}

inline int ReportFailure(const Status& error) { return ReportFailure(MessageOf(error)); }

/// Returns the member "warnings" of an object as lines, each preceded by a line break.
template <typename Json>
std::string WarningLines(const Json& object) {
  std::string lines;
  for (const Json& warning : object.value("warnings", Json::array()))
    lines += "\nwarning: " + warning.template get<std::string>();
  return lines;
}

/// Prints `json` with indentation.
template <typename Json>
void PrintJson(const Json& json) {
  // Strings from the configuration file may be invalid UTF-8.
  fmt::print("{}\n", FormatJsonLossy(json, 2));
}

/// Prints `json` if `as_json` is set, and otherwise `text` unless it is empty. Returns the exit
/// status 0.
template <typename Json>
int ReportSuccess(bool as_json, const Json& json, std::string_view text) {
  if (as_json) {
    PrintJson(json);
  } else if (!text.empty()) {
    PrintMessage(text);
  }
  return 0;
}

}  // namespace sixfold::control
