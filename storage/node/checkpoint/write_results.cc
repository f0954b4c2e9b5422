#include "storage/node/checkpoint/write_results.h"

#include "core/base/log.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kFullDiskRetryMs = 500;

void RecordLostRows(CopySlot& slot, size_t rows) {
  if (rows == 0) return;
  slot.corruptions_found += rows;
  slot.corruptions_repaired += rows;
  log::Warning("copy {}: a checkpoint found {} corrupt rows and replaced them with newer versions",
               slot.id(), rows);
}

}  // namespace

void WriteResults::Record(CopySlot& slot, const Status& status, size_t rows_lost) {
  RecordLostRows(slot, rows_lost);
  if (status.ok() || absl::IsResourceExhausted(status)) return Report(slot, status);
  slot.base_suspect = true;
  slot.host->Fail(WithContext(status, "checkpoint failed"));
}

void WriteResults::Report(CopySlot& slot, const Status& status) {
  if (absl::IsResourceExhausted(status)) {
    slot.space.write_failed = true;
    slot.space.retry_at_ms = clock_.MonotonicMillis() + kFullDiskRetryMs;
  }
  slot.blocked_reason = status.ok() ? "" : fmt::format("checkpoint failed: {}", MessageOf(status));
  const std::string message = errors_.Update(slot.id(), slot.directory, status);
  if (message.empty()) return;
  log::Write(status.ok() ? log::Level::kInfo : log::Level::kError, message);
}

}  // namespace sixfold::storage
