// A DiskGuard keeps the thread that has created it from hanging on the disk of one directory. While
// it exists, the functions below move that thread's work on the directory to a WriteQueue. On any
// other thread, and for any other path, they simply call their function.
//
// ReplaceFile(), SyncDirectory() and CreatePrivateDirectories() use them, so most code needs to
// know only that these can return Unavailable. A function must own everything that it uses.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/runtime/write_queue.h"
#include "core/base/status.h"

namespace sixfold {

class DiskGuard {
 public:
  static constexpr uint64_t kTimeoutMs = 5'000;

  /// Guards the paths that start with `directory`, except for those that an older guard covers.
  explicit DiskGuard(std::string directory, uint64_t timeout_ms = kTimeoutMs);
  ~DiskGuard();

  /// Syncs an existing file in the background, so that a hang is known before a caller needs the
  /// disk. Call it periodically.
  void Probe(const std::string& file);

  /// Returns the calling thread's guard of `path`, or null.
  static DiskGuard* Of(const std::string& path);

  WriteQueue& queue() { return queue_; }
  Status TimeoutError() const;

 private:
  const std::string directory_;
  WriteQueue queue_;
};

/// Returns the Status or StatusOr of `function`, which accesses `path`. Returns Unavailable if the
/// disk hangs. The function may then still take effect, but only before any later one.
template <typename Function, typename Result = std::invoke_result_t<Function&>>
Result AccessDisk(const std::string& path, Function function) {
  DiskGuard* const guard = DiskGuard::Of(path);
  if (guard == nullptr) return function();
  const auto result = std::make_shared<Result>();
  if (!guard->queue().Run([result, function = std::move(function)] { *result = function(); }))
    return guard->TimeoutError();
  return std::move(*result);
}

/// Works like AccessDisk(), but never waits on a guarded thread. It then returns OK if `function`
/// has been queued, and logs its error.
Status AccessDiskLater(const std::string& path, std::function<Status()> function);

/// Waits for the earlier calls of AccessDiskLater(). Returns Unavailable if the disk hangs.
Status AwaitDisk(const std::string& path);

/// Returns Unavailable if the disk is known to hang. Never waits.
Status CheckDiskResponds(const std::string& path);

/// Removes a file, or a directory with its contents. Returns false if it does not exist.
StatusOr<bool> RemovePath(const std::string& path);

}  // namespace sixfold
