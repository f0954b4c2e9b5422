#include "storage/node/placement/node_reporter.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "storage/node/placement/range_sizes.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kEstimateIntervalMs = 500;

}  // namespace

void NodeReporter::TickSizes() {
  const CopySlot* const served = serving_.served();
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (served == nullptr || !served->serves() || serving_.checkpoint_thread().busy()) return;
  const BaseStore* const base = served->base.get();
  const std::pair state(base, base->totals().version);
  if (state == estimated_ || now_ms < next_estimate_ms_) return;
  estimated_ = state;
  next_estimate_ms_ = now_ms + kEstimateIntervalMs;
  auto sizes = std::make_shared<std::vector<SizedSpan>>();
  serving_.checkpoint_thread().RunExclusive([base, sizes] { *sizes = EstimateRangeSizes(*base); },
                                            [this, sizes, alive = alive_] {
                                              if (*alive) sizes_ = std::move(*sizes);
                                            });
}

NodeReport NodeReporter::Build() const {
  const SpreadOptions& spread = options_.spread;
  NodeReport report;
  report.id = {options_.az, options_.az_index, !spread.additional,
               spread.host, options_.address,  spread.remote_address};
  report.placement_version = watch_.placement().version;
  report.has_writer = serving_.HasWriter();
  report.releasing = releaser_.has_work();
  DescribeCopies(&report);
  const CopySlot* const served = serving_.served();
  report.serving = served != nullptr && served->serves() && watch_.known();
  if (!report.serving) return report;
  report.held = served->base->map().held().keys().Without(releaser_.leaving());
  report.bytes = served->base->totals().bytes;
  report.sizes = sizes_;
  // A range that has just arrived must not pass for empty, or more would be sent after it.
  KeySet estimated;
  for (const SizedSpan& span : sizes_) estimated.Add(span.keys);
  report.complete = report.complete.Intersect(estimated).Without(releaser_.leaving());
  return report;
}

/// A copy catches up from the log of its sibling, so the first nodes need not retain log for it.
void NodeReporter::DescribeCopies(NodeReport* report) const {
  report->healthy = true;
  report->complete = KeySet::All();
  report->available_bytes = UINT64_MAX;
  for (const auto& slot : copies_.slots()) {
    if (slot->log_only() ||
        (slot->host == nullptr && options_.RoleOfNewCopy(slot->number) == CopyRole::kLogOnly))
      continue;
    report->healthy &= slot->serves();
    if (!slot->serves()) continue;
    report->log_position = std::max(report->log_position, slot->host->state().applicable());
    report->complete = report->complete.Intersect(slot->base->map().held().keys());
    DescribeDisks(*slot, report);
  }
  if (!report->healthy) report->complete = {};
  if (report->available_bytes == UINT64_MAX) report->available_bytes = 0;
}

void NodeReporter::DescribeDisks(const CopySlot& slot, NodeReport* report) const {
  std::map<std::string, uint64_t> available_by_device;
  for (const DataMount& mount : copies_.data_mounts().MountsOfCopy(slot.number, slot.directory)) {
    const std::string parent = std::filesystem::path(mount.directory).parent_path();
    struct stat info;
    if (::stat(parent.c_str(), &info) != 0) continue;
    const uint64_t bytes = seams_.disk.Space(parent).value_or(DiskSpace()).available_bytes;
    available_by_device[fmt::format("{}:{}", options_.spread.host, info.st_dev)] =
        mount.label == kHomeMount ? bytes / options_.copies_on_file_system[slot.number] : bytes;
  }
  uint64_t available = 0;
  for (const auto& [device, bytes] : available_by_device) {
    available += bytes;
    if (!std::ranges::contains(report->devices, device)) report->devices.push_back(device);
  }
  report->available_bytes = std::min(report->available_bytes, available);
}

}  // namespace sixfold::storage
