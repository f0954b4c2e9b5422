// Wraps an object store and refuses writes that would exceed the backup's space limit or fill its
// disk. Heads are exempt, because retention must be able to shorten them. Thread-safe.
#pragma once

#include <atomic>

#include "storage/backup/format/object_codec.h"
#include "storage/backup/upload/backup_options.h"

namespace sixfold::storage::backup {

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
  Status Delete(const std::string& name) override { return store_.Delete(name); }

  /// Returns the bytes of all objects, other than heads, that were written through this store.
  uint64_t written_bytes() const { return written_bytes_; }
  /// Returns the size of the location: the last measurement plus the bytes written since.
  uint64_t used_bytes() const { return offset_bytes_ + written_bytes_; }
  /// Records that the location had `bytes` when written_bytes() was `written`.
  void SetMeasured(uint64_t bytes, uint64_t written) { offset_bytes_ = bytes - written; }

  /// Returns the size that the location may reach, or UINT64_MAX.
  uint64_t limit_bytes() const;
  /// Returns true if the last log object was refused for lack of space.
  bool refuses_log() const { return refuses_log_; }
  /// Returns true if it was refused even without the reserve, although the disk has space.
  bool exhausted() const { return exhausted_; }
  /// Sets whether the last quarter of the space is closed to log objects. The reserve keeps a fast
  /// writer from filling the location before the export that makes its log obsolete is stored.
  void set_reserves_for_export(bool reserves) { reserves_ = reserves; }

 private:
  ObjectStore& store_;
  const BackupOptions& options_;
  std::atomic<uint64_t> written_bytes_ = 0;
  std::atomic<uint64_t> offset_bytes_ = 0;  // Modulo 2^64.
  std::atomic<bool> reserves_ = true;
  std::atomic<bool> exhausted_ = false;
  std::atomic<bool> refuses_log_ = false;
};

}  // namespace sixfold::storage::backup
