// OsMetrics: Aurora's Enhanced Monitoring. A sample of the host's figures is taken each so many
// seconds, by a thread of its own, for a dead disk may hold it up; two samples make a document
// (os_document.h). Those of the last hour are kept, in memory and up to a limit.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/control/monitor/os_document.h"
#include "core/control/monitor/os_sample.h"

namespace sixfold {
class TaskLoop;
class WorkerThread;
}  // namespace sixfold

namespace sixfold::control {

class OsMetrics {
 public:
  /// `targets` is asked for each sample, on the loop's thread.
  OsMetrics(TaskLoop& loop, const Clock& clock, OsDocumentOwner owner,
            std::function<OsTargets()> targets);
  /// Waits for the sample under way.
  ~OsMetrics();

  /// Has a sample taken where it is time. With an interval of 0 nothing is taken or kept.
  void Poll(uint64_t now_ms, uint64_t interval_s);
  void Add(OsSample sample);

  /// A JSON list, the oldest first, of the documents from `from_s` to `to_s`, both since 1970 and
  /// included.
  std::string Documents(int64_t from_s, int64_t to_s) const;
  /// The same of the last one alone.
  std::string Newest() const;

  /// Null: none yet.
  const OsSample* sample() const { return sample_ ? &*sample_ : nullptr; }
  /// Before that sample.
  std::optional<double> used_cpu_percent() const { return used_cpu_percent_; }

 private:
  struct Document {
    int64_t at_s;
    uint64_t monotonic_ms;
    std::string json;
  };
  void Forget();

  TaskLoop& loop_;
  const Clock& clock_;
  const OsDocumentOwner owner_;
  const std::function<OsTargets()> targets_;
  std::unique_ptr<WorkerThread> reader_;  // from the first sample on
  bool reading_ = false;
  std::optional<uint64_t> read_ms_;  // when the last reading began
  std::optional<OsSample> sample_;
  std::optional<double> used_cpu_percent_;
  std::deque<Document> documents_;
  size_t document_bytes_ = 0;
};

}  // namespace sixfold::control
