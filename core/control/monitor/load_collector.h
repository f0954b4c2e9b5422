// Asks each instance every few seconds who was at work there, for its history (load_history.h).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/control/monitor/load_history.h"
#include "core/control/supervisor/instance_list.h"

namespace sixfold::control {

class LoadCollector {
 public:
  /// All live longer; the history is in `directory`.
  static StatusOr<std::unique_ptr<LoadCollector>> Open(const std::string& directory,
                                                       const InstanceList& instances);

  void Poll(uint64_t now_ms);
  const LoadHistory& history() const { return *history_; }

 private:
  LoadCollector(std::unique_ptr<LoadHistory> history, const InstanceList& instances)
      : history_(std::move(history)), instances_(instances) {}

  std::unique_ptr<LoadHistory> history_;
  const InstanceList& instances_;
  std::map<std::string, int64_t> after_s_;  // by instance: known up to there
  uint64_t asked_ms_ = 0;
};

}  // namespace sixfold::control
