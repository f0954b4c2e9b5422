// OptimizerTraces: the plans of a session's statements while optimizer_trace is enabled, for
// information_schema.OPTIMIZER_TRACE. One thread at a time.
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
    uint64_t missing_bytes = 0;  // of `json`, beyond optimizer_trace_max_mem_size
    bool hidden = false;         // of a view whose definition the account may not see
  };

  bool on() const { return on_; }
  void set_on(bool on) { on_ = on; }
  /// Which are shown: `limit` of them from the one at `offset`, which counts from 0, or back from
  /// the end where it is negative. Forgets all.
  void SetWindow(int64_t offset, uint64_t limit);

  void BeginStatement() { read_ = false; }
  /// Nothing for a statement that has called Read(). All that are kept have at most `most_bytes`.
  void Add(Trace trace, uint64_t most_bytes);
  std::span<const Trace> Read();

 private:
  bool on_ = false, read_ = false;
  int64_t offset_ = -1;
  uint64_t limit_ = 1;
  uint64_t seen_ = 0;  // since the window was set
  std::vector<Trace> traces_;
};

}  // namespace sixfold::server
