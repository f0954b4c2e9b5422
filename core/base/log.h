// Provides process-wide logging to standard error, in the format "time level [program] text".
//
// Use the error level only when an operator has to act. Log an event once, where it is handled.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sixfold::log {

enum class Level { kDebug, kInfo, kWarning, kError };

/// Sets the minimum level to log and the program name that appears in every line, such as "compute
/// db-1". Call it once, before other threads start.
void Init(std::string_view program, Level min_level);
/// Returns the level called "debug", "info", "warning" or "error". Returns kInfo for any other
/// name.
Level LevelOf(std::string_view name);
/// Returns true if messages of this level are logged.
bool Enabled(Level level);
/// Starts retaining the last `lines` messages of level info or higher for Recent(). Call it after
/// Init().
void KeepRecent(size_t lines);
/// Holds one retained log message.
struct Line {
  int64_t at_ms;  // Milliseconds since 1970-01-01 UTC.
  Level level;
  std::string text;
};
/// Returns the messages retained since KeepRecent() was called, oldest first.
std::vector<Line> Recent();
/// Receives log messages in place of standard error.
using Sink = void (*)(Level level, std::string_view text);
/// Sends all later messages of level info or higher to `sink` instead of standard error. Use it
/// only in single-threaded programs.
void Redirect(Sink sink);
/// Logs a message that is already formatted.
void Write(Level level, std::string_view text);

template <typename... Args>
void Debug(fmt::format_string<Args...> text, Args&&... args) {
  if (Enabled(Level::kDebug)) Write(Level::kDebug, fmt::format(text, std::forward<Args>(args)...));
}
template <typename... Args>
void Info(fmt::format_string<Args...> text, Args&&... args) {
  Write(Level::kInfo, fmt::format(text, std::forward<Args>(args)...));
}
template <typename... Args>
void Warning(fmt::format_string<Args...> text, Args&&... args) {
  Write(Level::kWarning, fmt::format(text, std::forward<Args>(args)...));
}
template <typename... Args>
void Error(fmt::format_string<Args...> text, Args&&... args) {
  Write(Level::kError, fmt::format(text, std::forward<Args>(args)...));
}

}  // namespace sixfold::log
