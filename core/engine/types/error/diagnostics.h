// Defines Diagnostics, the conditions (notes, warnings and errors) of the most recent statement as
// SHOW WARNINGS lists them.
//
// Every warning raised during execution is added here. The conditions are cleared at the start of
// each statement, except for diagnostic statements that read them. Conditions beyond
// max_error_count are counted but not stored. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/engine/types/error/sql_error.h"

namespace sixfold::types {

enum class Severity : uint8_t { kNote, kWarning, kError };

/// A note, a warning or an error.
struct Condition {
  Severity severity;
  ErrorCode code;
  std::string sqlstate;
  std::string message;
  std::shared_ptr<const ConditionItems> items = nullptr;

  SqlError AsError() const { return {code, sqlstate, message, items}; }
};

/// The diagnostics area of a session.
class Diagnostics {
 public:
  void Clear() {
    conditions_.clear();
    total_ = 0;
    errors_ = 0;
    row_ = 1;
    strict_ = false;
  }

  /// Adds a condition. In strict mode, throws SqlError instead if it is a warning for which
  /// IsStrictError() is true. Notes are dropped if sql_notes is off.
  void Add(Severity severity, ErrorCode code, std::string message) {
    if (severity == Severity::kNote && !notes_) return;
    if (strict_ && severity == Severity::kWarning && IsStrictError(code)) {
      throw SqlError(code, LookUpError(code).sqlstate, std::move(message));
    }
    ++total_;
    if (severity == Severity::kError) ++errors_;
    if (conditions_.size() >= limit_) return;
    conditions_.push_back({severity, code, LookUpError(code).sqlstate, std::move(message)});
  }
  /// Adds a condition that was thrown or signaled, preserving its SQLSTATE and condition items.
  void Add(Severity severity, const SqlError& error) {
    const size_t before = conditions_.size();
    Add(severity, error.code(), error.message());
    if (conditions_.size() == before) return;
    conditions_.back().sqlstate = error.sqlstate();
    conditions_.back().items = error.items();
  }
  /// Adds a warning whose message is the text of `code` formatted with `args`.
  template <typename... Args>
  void Warn(ErrorCode code, const Args&... args) {
    Add(Severity::kWarning, code, FormatError(code, args...));
  }
  /// Adds a note whose message is the text of `code` formatted with `args`.
  template <typename... Args>
  void Note(ErrorCode code, const Args&... args) {
    Add(Severity::kNote, code, FormatError(code, args...));
  }

  /// Appends the conditions of `other`, starting at index `first`. Strict mode does not turn them
  /// into errors.
  void Append(const Diagnostics& other, size_t first) {
    const bool strict = std::exchange(strict_, false);
    for (size_t i = first; i < other.conditions_.size(); ++i) {
      const Condition& condition = other.conditions_[i];
      Add(condition.severity, condition.AsError());
    }
    strict_ = strict;
  }

  const std::vector<Condition>& conditions() const { return conditions_; }
  /// Returns the number of conditions of all severities, as @@warning_count and OK packets report
  /// it.
  uint32_t total() const { return total_; }
  uint32_t errors() const { return errors_; }
  /// Returns true if a stored condition has at least the given severity, ignoring warnings about
  /// deprecated delimiters in dates. After a conversion, true means that the value was not accepted
  /// unchanged.
  bool HasValueCondition(Severity min_severity) const;

  /// Returns the 1-based number of the row being changed, for messages such as "... for column 'a'
  /// at row 3".
  uint64_t row() const { return row_; }
  void set_row(uint64_t row) { row_ = row; }

  /// Enables strict mode, which is on while a statement without IGNORE changes data under a strict
  /// sql_mode. As in MySQL, certain warnings raised while computing a stored value then fail the
  /// statement.
  void set_strict(bool strict) { strict_ = strict; }
  bool strict() const { return strict_; }
  /// Returns true if strict mode turns a warning with this code into an error.
  static bool IsStrictError(ErrorCode code);

  void set_limit(uint32_t max_error_count) { limit_ = max_error_count; }
  void set_notes(bool sql_notes) { notes_ = sql_notes; }

 private:
  std::vector<Condition> conditions_;
  uint32_t total_ = 0;
  uint32_t errors_ = 0;
  uint32_t limit_ = 1024;
  uint64_t row_ = 1;
  bool notes_ = true;
  bool strict_ = false;
};

/// Enables strict mode for the lifetime of the object if `strict` is true. It never disables strict
/// mode, and it restores the previous setting on destruction.
class StrictScope {
 public:
  StrictScope(Diagnostics* diagnostics, bool strict)
      : diagnostics_(diagnostics), before_(diagnostics->strict()) {
    diagnostics_->set_strict(before_ || strict);
  }
  ~StrictScope() { diagnostics_->set_strict(before_); }
  StrictScope(const StrictScope&) = delete;
  StrictScope& operator=(const StrictScope&) = delete;

 private:
  Diagnostics* diagnostics_;
  bool before_;
};

}  // namespace sixfold::types
