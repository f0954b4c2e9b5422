#include "core/control/cluster/pause/client_activity.h"

#include <utility>

#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kRecentWorkMs = 1'000;

}  // namespace

bool ClientActivity::Observe(uint64_t now_ms) {
  uint64_t work = 0, busy = 0;
  sessions_ = 0;
  for (const auto& instance : instances_) {
    const auto& page = instance->page();
    if (!page) continue;
    work += page->worker_progress + page->confirmed_handoffs;
    busy += page->busy;
    sessions_ += page->sessions;
  }
  const bool worked = std::exchange(work_, work) != work || busy > 0;
  if (worked) worked_ms_ = now_ms;
  working_ = now_ms < worked_ms_ + kRecentWorkMs;
  if (!worked && sessions_ == 0) return false;
  used_ms_ = now_ms;
  return true;
}

}  // namespace sixfold::control
