// OsMetrics collects operating system metrics, like Aurora's Enhanced Monitoring. It samples the
// host periodically on a worker thread, because a failed disk can block a sample. Two consecutive
// samples make one document (os_document.h). The documents of the last hour are retained in memory,
// up to 16 MiB. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "core/base/runtime/blocking_calls.h"
#include "core/control/monitoring/load/os_document.h"
#include "core/control/monitoring/load/os_sample.h"

namespace sixfold::control {

class OsMetrics {
 public:
  /// `targets` is called before each sample, on the loop's thread.
  OsMetrics(TaskLoop& loop, OsDocumentOwner owner, std::function<OsTargets()> targets);

  /// Starts a sample if one is due. An interval of 0 disables sampling and discards the history.
  void Poll(uint64_t now_ms, uint64_t interval_s);
  /// Adds a sample, creates the document for the interval since the previous one, and discards
  /// expired documents.
  void Add(OsSample sample);

  /// Returns a JSON array of the documents between two Unix times, inclusive, oldest first.
  std::string Documents(int64_t from_s, int64_t to_s) const;
  /// Returns a JSON array that holds the newest document, or an empty array if there is none.
  std::string Newest() const;

  /// Returns the newest sample, or null if there is none.
  const OsSample* sample() const { return sample_ ? &*sample_ : nullptr; }
  /// Returns the CPU utilization between the last two samples, or nothing if there are fewer.
  std::optional<double> used_cpu_percent() const { return used_cpu_percent_; }

 private:
  struct Document {
    int64_t at_s;
    uint64_t monotonic_ms;
    std::string json;
  };
  void Clear();

  const OsDocumentOwner owner_;
  const std::function<OsTargets()> targets_;
  BlockingCalls reader_;
  std::optional<uint64_t> read_ms_;  // The time at which the last sample began.
  std::optional<OsSample> sample_;
  std::optional<double> used_cpu_percent_;
  std::deque<Document> documents_;
  size_t document_bytes_ = 0;
};

}  // namespace sixfold::control
