#include "core/control/monitoring/load/load_collector.h"

#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kCollectLoadMs = 5'000;

}  // namespace

StatusOr<std::unique_ptr<LoadCollector>> LoadCollector::Open(const std::string& directory,
                                                             const InstanceList& instances) {
  ASSIGN_OR_RETURN(auto history, LoadHistory::Open(directory));
  return std::unique_ptr<LoadCollector>(new LoadCollector(std::move(history), instances));
}

void LoadCollector::Poll(uint64_t now_ms) {
  if (now_ms - last_request_ms_ < kCollectLoadMs) return;
  last_request_ms_ = now_ms;
  for (const auto& instance : instances_) {
    if (!instance->ready()) continue;
    const std::string& id = instance->id();
    const std::string request = fmt::format(R"({{"cmd":"load","after":{}}})", after_s_[id]);
    instances_.SendRequest(id, request, [this, id](const StatusOr<std::string>& answer) {
      if (!answer.ok()) return;
      const auto next = history_->Add(id, *answer);
      if (next.ok())
        after_s_[id] = *next;
      else
        log::Debug("{}", MessageOf(next.status()));
    });
  }
}

}  // namespace sixfold::control
