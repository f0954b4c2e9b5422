// SessionWorkers lends the instance's parallel query threads to the statements of one session,
// subjects them to the session's limits, and keeps the Aurora_pq_* status variables.
#pragma once

#include "core/engine/plan/parallel_workers.h"

namespace sixfold::server {

class Session;

class SessionWorkers final : public plan::ParallelWorkers {
 public:
  explicit SessionWorkers(Session& session) : session_(session) {}

  uint32_t CoreLimit() const override;
  int IdleCores() const override;
  bool TryStart(std::function<void()> work) override;
  MemoryAccount& memory_account() override;
  WorkMonitor& monitor() override;
  void Count(plan::ParallelEvent event) override;

 private:
  Session& session_;
};

}  // namespace sixfold::server
