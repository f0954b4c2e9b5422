// Provides a base class for decorators of a Disk.
#pragma once

#include <utility>

#include "core/base/disk/disk.h"

namespace sixfold {

/// Forwards every call to an underlying Disk. Subclasses override the calls that they change.
class ForwardingDisk : public Disk {
 public:
  /// Wraps `below`, which must outlive this object.
  explicit ForwardingDisk(Disk& below) : below_(below) {}

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override {
    return below_.Open(path);
  }
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override {
    return below_.CreateZeroed(path, bytes);
  }
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override {
    below_.CreateZeroedInBackground(path, bytes, std::move(done));
  }
  void AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) override {
    below_.AllocateInBackground(path, bytes, std::move(done));
  }
  void Expedite() override { below_.Expedite(); }
  void Flush() override { below_.Flush(); }
  void SetAfterCompletions(std::function<void()> after) override {
    below_.SetAfterCompletions(std::move(after));
  }
  StatusOr<std::vector<std::string>> List(const std::string& directory) override {
    return below_.List(directory);
  }
  StatusOr<bool> Exists(const std::string& path) override { return below_.Exists(path); }
  StatusOr<DiskSpace> Space(const std::string& path) override { return below_.Space(path); }
  Status MakeDirectories(const std::string& path) override { return below_.MakeDirectories(path); }
  Status Rename(const std::string& from, const std::string& to) override {
    return below_.Rename(from, to);
  }
  Status Remove(const std::string& path) override { return below_.Remove(path); }
  void RemoveInBackground(const std::string& path) override { below_.RemoveInBackground(path); }
  bool IsBeingRemoved(const std::string& path) override { return below_.IsBeingRemoved(path); }
  StatusOr<std::unique_ptr<DirectoryLock>> Lock(const std::string& directory,
                                                const std::string& data_dir) override {
    return below_.Lock(directory, data_dir);
  }
  StatusOr<uint64_t> ResizeReserve(const std::string& path, uint64_t bytes) override {
    return below_.ResizeReserve(path, bytes);
  }

 protected:
  Disk& below() { return below_; }

 private:
  Disk& below_;
};

}  // namespace sixfold
