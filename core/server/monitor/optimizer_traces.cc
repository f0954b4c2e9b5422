#include "core/server/monitor/optimizer_traces.h"

#include <algorithm>
#include <utility>

#include "core/base/text.h"

namespace sixfold::server {
namespace {

// These limits override the session's settings, because traces are not charged to any statement's
// memory limit.
constexpr uint64_t kMaxTraces = 1'000;
constexpr uint64_t kMaxTraceBytes = 16 << 20;

}  // namespace

void OptimizerTraces::SetWindow(int64_t offset, uint64_t limit) {
  offset_ = std::max(offset, -static_cast<int64_t>(kMaxTraces));
  limit_ = std::min(limit, kMaxTraces);
  seen_ = 0;
  traces_.clear();
}

void OptimizerTraces::Add(Trace trace, uint64_t max_bytes) {
  if (read_) return;
  if (offset_ >= 0) {
    if (seen_++ < static_cast<uint64_t>(offset_) || traces_.size() >= limit_) return;
  } else if (traces_.size() >= static_cast<uint64_t>(-offset_)) {
    traces_.erase(traces_.begin());
  }
  uint64_t remaining = std::min(max_bytes, kMaxTraceBytes);
  for (const Trace& stored : traces_)
    remaining -= std::min(remaining, stored.query.size() + stored.json.size());
  for (std::string* text : {&trace.query, &trace.json}) {
    std::string beginning(TruncateUtf8(*text, remaining));
    trace.missing_bytes += text->size() - beginning.size();
    remaining -= beginning.size();
    text->swap(beginning);
  }
  traces_.push_back(std::move(trace));
}

std::span<const OptimizerTraces::Trace> OptimizerTraces::Read() {
  read_ = true;
  return std::span<const Trace>(traces_).first(std::min(traces_.size(), limit_));
}

}  // namespace sixfold::server
