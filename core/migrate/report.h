// Collects and prints what a migration finds and does. Findings and results go to standard output,
// as they arise or as one JSON object at the end. Progress goes to standard error.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace sixfold::migrate {

/// The number of rows of a table and the sum of their hashes, which does not depend on their order.
struct TableChecksum {
  uint64_t rows = 0;
  uint64_t sum = 0;

  void Add(const TableChecksum& other) { rows += other.rows, sum += other.sum; }
  bool operator==(const TableChecksum&) const = default;
};

/// Consecutive rows that differ. The keys are SQL literals.
struct KeyRange {
  std::string first, last;
  uint64_t rows = 0;
  std::string problem;  // "different", "missing" from the cluster, or "extra" in the cluster.
};

struct TableComparison {
  std::string table;
  TableChecksum source;
  TableChecksum target;
  std::string key;  // The columns that `ranges` refer to.
  std::vector<KeyRange> ranges;
  bool has_more_ranges = false;
};

/// Only the main thread may use a Report.
class Report {
 public:
  explicit Report(bool as_json) : as_json_(as_json) {}

  /// Adds a finding that prevents the migration. Like a warning, it is reported only once.
  void Error(const std::string& text) { AddFinding("error", text, errors_); }
  /// Adds a finding about something that does not carry over or that behaves differently.
  void Warning(const std::string& text) { AddFinding("warning", text, warnings_); }
  /// Describes a step or its result.
  void Step(const std::string& text) const;
  void AddComparison(const TableComparison& comparison);
  /// Adds to a counter of the JSON result.
  void Count(const std::string& name, uint64_t amount) { counters_[name] += amount; }
  void set_phase(std::string phase) { phase_ = std::move(phase); }

  size_t error_count() const { return errors_.size(); }
  /// Prints the JSON result if one was requested. `failure` is empty if the command succeeded.
  void Finish(const std::string& failure) const;
  /// Prints the result or the error as the last line of a job of sixfoldd.
  void FinishJob(const std::string& failure) const;

 private:
  void AddFinding(const char* level, const std::string& text, std::vector<std::string>& findings);

  const bool as_json_;
  std::string phase_ = "none";
  std::vector<std::string> errors_;
  std::vector<std::string> warnings_;
  std::vector<TableComparison> comparisons_;
  std::map<std::string, uint64_t> counters_;
};

/// Shows the progress of a pass over the rows, with an estimate of the remaining time. Work is
/// measured in the bytes that the source's statistics give for the rows.
class ProgressMeter {
 public:
  ProgressMeter(std::string activity, uint64_t estimated_bytes);
  ~ProgressMeter();

  /// Records finished work. Any thread may call it.
  void Advance(uint64_t rows, uint64_t bytes) { rows_ += rows, bytes_ += bytes; }
  /// Prints the progress, if enough time has passed. Only one thread may call it.
  void Show();
  /// Prints the progress as a line of a job of sixfoldd.
  void ShowAsJob() const;

 private:
  const std::string activity_;
  const uint64_t estimated_bytes_;
  const bool on_terminal_;
  const double started_s_;
  double shown_s_;
  std::atomic<uint64_t> rows_ = 0;
  std::atomic<uint64_t> bytes_ = 0;
};

/// Returns the seconds since an arbitrary time, from a clock that never goes back.
double MonotonicSeconds();
/// Formats a duration, such as "2 min 5 s".
std::string DurationText(double seconds);

/// Returns text such as "1 row" or "20 rows".
std::string RowCountText(uint64_t rows);

}  // namespace sixfold::migrate
