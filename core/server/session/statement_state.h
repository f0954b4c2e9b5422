// StatementState holds the state of the statement that a session is running: its start time,
// deadline, diagnostics area and work counters. It also holds the results that the next statement
// can read: LAST_INSERT_ID(), ROW_COUNT(), FOUND_ROWS(), @@warning_count and @@error_count.
//
// Times are in microseconds since the Unix epoch unless a name says otherwise. The class is not
// thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/clock.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"

namespace sixfold::server {

/// Holds the results of the calling statement while a stored function or trigger runs.
struct LastStatementInfo {
  std::unique_ptr<types::Diagnostics> diagnostics;
  uint64_t last_insert_id = 0;
  uint64_t insert_id = 0;
  int64_t row_count = -1;
  uint64_t found_rows = 0;
};

class StatementState {
 public:
  explicit StatementState(Clock& clock);
  ~StatementState();

  /// Starts a statement: reads the clock and resets the work counters. Clears the diagnostics area
  /// unless `keep_diagnostics` is true, as it is for SHOW WARNINGS.
  void Begin(bool keep_diagnostics);
  /// Starts the next statement of a stored procedure, which has its own value of NOW().
  void BeginInProgram();
  /// Ends the statement and sets the value of ROW_COUNT().
  void End(int64_t row_count) { row_count_ = row_count; }
  /// Gives a stored function its own diagnostics area. Returns the state to pass to EndFunction().
  LastStatementInfo BeginFunction();
  /// Restores the caller's state, and appends the function's conditions from index `first` onward
  /// to the caller's diagnostics area.
  void EndFunction(LastStatementInfo caller, size_t first);
  /// Discards the results of earlier statements and SET timestamp, for COM_RESET_CONNECTION.
  void Reset();

  // Time.

  /// Returns the value of NOW(): the start of the statement, or the time given by SET timestamp.
  int64_t time_us() const { return time_us_; }
  /// Returns the time at which the statement really started, regardless of SET timestamp.
  int64_t start_us() const { return start_us_; }
  /// Returns the time given by SET timestamp, or 0 if statements use the clock.
  int64_t fixed_time_us() const { return fixed_time_us_; }
  /// Fixes NOW() for this and later statements. Passing 0 makes later statements use the clock.
  void SetFixedTime(int64_t time_us);
  /// Makes TimedOut() return true once `timeout_ms` milliseconds have passed.
  void SetTimeout(uint64_t timeout_ms) { deadline_ms_ = clock_.MonotonicMillis() + timeout_ms; }
  void ClearTimeout() { deadline_ms_ = 0; }
  bool TimedOut() const { return deadline_ms_ != 0 && clock_.MonotonicMillis() > deadline_ms_; }

  // RAND().

  /// Sets rand_seed1 (`which` is 0) or rand_seed2 (1), with which a binary log reproduces RAND().
  void SetRandSeed(size_t which, uint64_t seed);
  /// Returns the next value of MySQL's generator, or nullopt while both seeds are 0.
  std::optional<double> NextSeededRand();

  // Diagnostics.

  /// Returns the current diagnostics area. BeginFunction() and EndFunction() replace it.
  types::Diagnostics& diagnostics() { return *diagnostics_; }
  /// Empties the diagnostics area, and keeps its counts for @@warning_count and @@error_count.
  void ClearDiagnostics();
  /// Returns the number of conditions of any severity that the previous statement raised.
  uint32_t previous_warning_count() const { return previous_warning_count_; }
  /// Returns the number of errors that the previous statement raised.
  uint32_t previous_error_count() const { return previous_error_count_; }
  /// Applies max_error_count to the current diagnostics area and to those of later functions.
  void SetMaxErrorCount(uint32_t count);
  /// Applies sql_notes to the current diagnostics area and to those of later functions.
  void SetRecordsNotes(bool records_notes);

  // State that is shared with the transaction, which keeps pointers to it.

  /// Returns the counters of the work that the statement has done so far.
  txn::StatementWork& work() { return work_; }
  /// Returns the tables that the statement has used so far.
  std::vector<txn::TableUse>& table_uses() { return table_uses_; }
  /// Returns true if Server::refuses_changes() forbids the statement to change shared data.
  const bool& changes_refused() const { return changes_refused_; }
  void set_changes_refused(bool refused) { changes_refused_ = refused; }
  /// Returns true if the statement changes the schema of a blue/green deployment's standby.
  bool alters_standby() const { return alters_standby_; }
  void set_alters_standby() { alters_standby_ = true; }

  // Effects outside the database.

  /// Records that the statement has done something that no rollback undoes, such as a Lambda call.
  /// The server must then not execute it again by itself.
  void RecordExternalEffect() { has_external_effects_ = true; }
  bool has_external_effects() const { return has_external_effects_; }

  // Results.

  /// Returns the value of LAST_INSERT_ID().
  uint64_t last_insert_id() const { return last_insert_id_; }
  void set_last_insert_id(uint64_t id) { last_insert_id_ = id; }
  /// Returns true if, under sql_auto_is_null, `column IS NULL` finds the row that was last
  /// inserted.
  bool null_is_last_id() const { return null_is_last_id_; }
  void set_null_is_last_id(bool value) { null_is_last_id_ = value; }
  /// Returns the insert ID that the reply to this statement reports, or 0.
  uint64_t insert_id() const { return insert_id_; }
  void set_insert_id(uint64_t id) { insert_id_ = id; }
  /// Returns the value of ROW_COUNT().
  int64_t row_count() const { return row_count_; }
  /// Returns the value of FOUND_ROWS().
  uint64_t found_rows() const { return found_rows_; }
  void set_found_rows(uint64_t rows) { found_rows_ = rows; }

 private:
  Clock& clock_;
  int64_t time_us_ = 0;
  int64_t start_us_ = 0;
  int64_t fixed_time_us_ = 0;
  uint64_t deadline_ms_ = 0;  // On the monotonic clock. 0 means no deadline.
  std::array<uint64_t, 2> rand_seeds_{};

  std::unique_ptr<types::Diagnostics> diagnostics_;
  uint32_t previous_warning_count_ = 0;
  uint32_t previous_error_count_ = 0;
  uint32_t max_error_count_ = 0;
  bool records_notes_ = true;

  txn::StatementWork work_;
  std::vector<txn::TableUse> table_uses_;
  bool changes_refused_ = false;
  bool alters_standby_ = false;
  bool has_external_effects_ = false;

  uint64_t last_insert_id_ = 0;
  bool null_is_last_id_ = false;
  uint64_t insert_id_ = 0;
  int64_t row_count_ = -1;
  uint64_t found_rows_ = 0;
};

}  // namespace sixfold::server
