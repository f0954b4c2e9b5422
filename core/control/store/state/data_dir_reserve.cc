#include "core/control/store/state/data_dir_reserve.h"

#include <algorithm>
#include <filesystem>

#include "core/base/disk/file_system.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kDataDirReserveBytes = 8 << 20;
constexpr uint64_t kDataDirReleaseBytes = 2 << 20;
constexpr uint64_t kDataDirFullBelowBytes = 256 << 10;
constexpr uint64_t kDataDirAmpleBytes = 4 * kDataDirReserveBytes;
constexpr uint64_t kDataDirPollMs = 1'000;

}  // namespace

void DataDirReserve::Poll(uint64_t now_ms) {
  if (now_ms < next_ms_) return;
  next_ms_ = now_ms + kDataDirPollMs;
  const auto available = AvailableBytesAt(data_dir_);
  if (!available.ok()) return;
  const std::string path = data_dir_ + "/reserve";
  std::error_code missing;
  const uint64_t size = std::filesystem::file_size(path, missing);
  const uint64_t held = missing ? 0 : size;
  if (*available < kDataDirFullBelowBytes && held > 0) {
    ResizeReserveFile(path, held - std::min(held, kDataDirReleaseBytes)).IgnoreError();
  } else if (*available >= kDataDirAmpleBytes && held < kDataDirReserveBytes) {
    ResizeReserveFile(path, kDataDirReserveBytes).IgnoreError();
  }
}

}  // namespace sixfold::control
