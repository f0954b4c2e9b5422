// LoadCollector fetches the active session samples of every ready instance every five seconds and
// adds them to the load history (load_history.h). It runs on the event loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/control/host/supervisor/instance_list.h"
#include "core/control/monitoring/load/load_history.h"

namespace sixfold::control {

class LoadCollector {
 public:
  /// Opens the history in `directory`. `instances` must outlive the result.
  static StatusOr<std::unique_ptr<LoadCollector>> Open(const std::string& directory,
                                                       const InstanceList& instances);

  /// Requests new samples if a collection is due.
  void Poll(uint64_t now_ms);
  const LoadHistory& history() const { return *history_; }

 private:
  LoadCollector(std::unique_ptr<LoadHistory> history, const InstanceList& instances)
      : history_(std::move(history)), instances_(instances) {}

  std::unique_ptr<LoadHistory> history_;
  const InstanceList& instances_;
  std::map<std::string, int64_t> after_s_;  // The last second collected, by instance.
  uint64_t last_request_ms_ = 0;
};

}  // namespace sixfold::control
