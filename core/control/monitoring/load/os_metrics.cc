#include "core/control/monitoring/load/os_metrics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "core/base/clock.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDocumentRetentionMs = 3'600'000;
constexpr size_t kMaxDocumentBytes = 16 << 20;  // Enough for an hour of one document a second.

}  // namespace

OsMetrics::OsMetrics(TaskLoop& loop, OsDocumentOwner owner, std::function<OsTargets()> targets)
    : owner_(std::move(owner)), targets_(std::move(targets)), reader_(loop) {}

void OsMetrics::Clear() {
  read_ms_.reset();
  sample_.reset();
  used_cpu_percent_.reset();
  documents_.clear();
  document_bytes_ = 0;
}

void OsMetrics::Poll(uint64_t now_ms, uint64_t interval_s) {
  if (!reader_.idle()) return;
  if (interval_s == 0) return Clear();
  if (read_ms_ && now_ms - *read_ms_ < interval_s * 1000) return;
  read_ms_ = now_ms;
  reader_.Run(
      "the sample of the OS metrics", BlockingCalls::kNoTimeout,
      [targets = targets_()] { return StatusOr<OsSample>(ReadOsSample(targets, SystemClock())); },
      [this](StatusOr<OsSample> sample) { Add(*std::move(sample)); });
}

void OsMetrics::Add(OsSample sample) {
  if (sample_) {
    used_cpu_percent_ = UsedCpuPercent(sample_->cpu, sample.cpu);
    documents_.push_back(
        {sample.at_us / 1'000'000, sample.monotonic_ms, OsDocument(owner_, *sample_, sample)});
    document_bytes_ += documents_.back().json.size();
  }
  while (!documents_.empty() &&
         (sample.monotonic_ms - documents_.front().monotonic_ms >= kDocumentRetentionMs ||
          document_bytes_ > kMaxDocumentBytes)) {
    document_bytes_ -= documents_.front().json.size();
    documents_.pop_front();
  }
  sample_ = std::move(sample);
}

std::string OsMetrics::Documents(int64_t from_s, int64_t to_s) const {
  std::vector<std::string_view> wanted;
  for (const Document& document : documents_)
    if (document.at_s >= from_s && document.at_s <= to_s) wanted.push_back(document.json);
  return fmt::format("[{}]", fmt::join(wanted, ","));
}

std::string OsMetrics::Newest() const {
  return fmt::format("[{}]", documents_.empty() ? "" : documents_.back().json);
}

}  // namespace sixfold::control
