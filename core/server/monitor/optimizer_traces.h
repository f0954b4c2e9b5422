// OptimizerTraces stores the plans of a session's statements while optimizer_trace is enabled, for
// information_schema.OPTIMIZER_TRACE. It is not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace sixfold::server {

class OptimizerTraces {
 public:
  struct Trace {
    std::string query, json;
    uint64_t missing_bytes = 0;  // The bytes of `query` and `json` cut off by the memory limit.
    /// True if the statement uses a view whose definition the account may not see.
    bool hidden = false;
  };

  bool on() const { return on_; }
  void set_on(bool on) { on_ = on; }
  /// Discards all traces and selects which future traces are shown: `limit` traces, starting at
  /// `offset`. The offset counts from 0, or backward from the newest trace if it is negative.
  void SetWindow(int64_t offset, uint64_t limit);

  void BeginStatement() { read_ = false; }
  /// Stores `trace` if it falls into the window, truncated so that all stored traces total at most
  /// `max_bytes`. Does nothing if the current statement has called Read().
  void Add(Trace trace, uint64_t max_bytes);
  /// Returns the traces in the window, and excludes the current statement from tracing. The span is
  /// valid until the next call to Add() or SetWindow().
  std::span<const Trace> Read();

 private:
  bool on_ = false, read_ = false;
  int64_t offset_ = -1;
  uint64_t limit_ = 1;
  uint64_t seen_ = 0;  // The number of traces offered since SetWindow().
  std::vector<Trace> traces_;
};

}  // namespace sixfold::server
