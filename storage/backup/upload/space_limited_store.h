// Wraps an object store, and refuses the log objects and chunks for which its disk has no room
// (BackupDisk).
//
// Invariants:
// 1. A log object or a chunk is written only if it fits together with all that are being written.
// 2. These objects leave a margin above the disk's reserve. The margin holds the unused ends of
//    blocks and the other objects, which are small and which retention must write to free space.
//
// Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>

#include "core/base/mutex.h"
#include "storage/backup/format/object_codec.h"
#include "storage/backup/upload/backup_options.h"

namespace sixfold::storage::backup {

/// The space of a location at one moment.
struct LocationSpace {
  static constexpr int64_t kUnlimitedRoom = INT64_MAX / 16;

  uint64_t used_bytes = 0;
  /// The bytes that may still be added. It is negative once the margin is in use.
  int64_t room_bytes = kUnlimitedRoom;
  bool exceeds_share = false;
  /// The disk lacks some of its reserve if the room is negative by more than this.
  int64_t margin_bytes = 0;

  /// Returns the size that the location may reach.
  uint64_t limit_bytes() const {
    return static_cast<uint64_t>(
        std::max<int64_t>(0, static_cast<int64_t>(used_bytes) + room_bytes));
  }
  /// Returns true if the location could soon be unable to hold a second export.
  bool watched() const { return used_bytes > limit_bytes() / 3; }
  bool low() const { return used_bytes > limit_bytes() / 4 * 3; }
};

/// Selects the space that log objects may use.
enum class LogLimit {
  /// They leave a quarter of the limit, not counting releasable history. That keeps a fast writer
  /// from filling the location before the export that makes its log obsolete is stored.
  kLeaveExportReserve,
  kAllRoom,
};

class SpaceLimitedStore final : public ObjectStore {
 public:
  /// The references must outlive this store.
  SpaceLimitedStore(ObjectStore& store, const BackupOptions& options)
      : store_(store), options_(options) {}

  std::string url() const override { return store_.url(); }
  Status Put(const std::string& name, std::string_view bytes) override;
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override {
    return store_.PutIfAbsent(name, bytes);
  }
  StatusOr<std::string> Get(const std::string& name) override { return store_.Get(name); }
  StatusOr<std::vector<cloud::ObjectInfo>> List(const std::string& prefix) override {
    return store_.List(prefix);
  }
  Status Delete(const std::string& name) override;

  /// Returns the bytes of the log objects and chunks that were written through this store.
  uint64_t written_bytes() const { return written_bytes_; }
  /// Returns the size of the location: the last measurement plus the bytes written since.
  uint64_t used_bytes() const { return offset_bytes_ + written_bytes_; }
  /// Records that the location had `bytes` when written_bytes() was `written`.
  void SetMeasured(uint64_t bytes, uint64_t written);
  /// Measures the disk, which may block.
  LocationSpace MeasureSpace();
  /// Returns the result of the last measurement, adjusted for the writes since.
  LocationSpace last_space() const;

  /// Returns true if the last log object was refused for lack of space.
  bool refuses_log() const { return refused_log_bytes_ != 0; }
  /// Returns the size of the last log object or the last chunk if it was refused, and otherwise 0.
  uint64_t refused_bytes() const {
    return std::max(refused_log_bytes_.load(), refused_chunk_bytes_.load());
  }
  void ForgetRefusedChunk() { refused_chunk_bytes_ = 0; }

  void set_log_limit(LogLimit limit) { log_limit_ = limit; }
  /// Records that `bytes` of the present size are history that is being released or could be.
  void SetReleasable(uint64_t bytes);

 private:
  LocationSpace MeasureLocked() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Adds an object to `writing_bytes_`, or fails with ResourceExhausted.
  Status Admit(uint64_t bytes, bool is_log);

  ObjectStore& store_;
  const BackupOptions& options_;

  /// The mutex is held during a measurement, so the event loop reads only the atomic members.
  Mutex mutex_;
  uint64_t writing_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  /// The size without the releasable history, minus `written_bytes_`, modulo 2^64.
  uint64_t kept_offset_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  bool counts_deleted_ ABSL_GUARDED_BY(mutex_) = false;  // True if used_bytes() is too high.

  std::atomic<uint64_t> written_bytes_ = 0;
  std::atomic<uint64_t> offset_bytes_ = 0;  // Modulo 2^64.
  /// The sum of the used bytes and the room at the last measurement.
  std::atomic<int64_t> limit_bytes_ = LocationSpace::kUnlimitedRoom;
  std::atomic<uint64_t> share_bytes_ = UINT64_MAX;
  std::atomic<int64_t> margin_bytes_ = 0;
  std::atomic<LogLimit> log_limit_ = LogLimit::kLeaveExportReserve;
  std::atomic<uint64_t> refused_log_bytes_ = 0;
  std::atomic<uint64_t> refused_chunk_bytes_ = 0;
};

}  // namespace sixfold::storage::backup
