// Stores objects as files below a directory. An object's name is its relative path.
//
// 1. An object is written to a temporary file, <root>/.partial-<random>, which is synchronized and
//    then renamed. A crash therefore leaves the old object or the new one.
// 2. No object name starts with ".", so temporary files are never listed. Those that a crashed
//    process left behind are removed by a later write.
// 3. Files have mode 0600 and directories have mode 0700.
// 4. The first write creates the root, but never its parent, whose absence usually means that a
//    file system is not mounted. Subdirectories are removed when they become empty.
//
// Any number of threads and processes may use one directory at the same time.
#pragma once

#include <atomic>
#include <string>

#include "core/aws/cloud/object_store.h"

namespace sixfold::cloud {

class DirectoryStore final : public ObjectStore {
 public:
  /// A temporary file that has not been modified for this long has been abandoned.
  static constexpr int64_t kAbandonedAfterSeconds = 600;

  /// `root` is an absolute path without a trailing "/".
  explicit DirectoryStore(std::string root) : root_(std::move(root)) {}

  std::string url() const override { return "file://" + root_; }
  Status Put(const std::string& name, std::string_view bytes) override;
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override;
  StatusOr<std::string> Get(const std::string& name) override;
  StatusOr<std::vector<ObjectInfo>> List(const std::string& prefix) override;
  Status Delete(const std::string& name) override;
  void Cancel() override { cancelled_ = true; }

 private:
  Status Write(const std::string& name, std::string_view bytes, bool replace);
  /// Gives the file `temporary` the name of an object.
  Status Publish(const std::string& temporary, const std::string& name, bool replace) const;
  /// Makes the directory entries that lead to an object durable.
  Status SyncParents(const std::string& name) const;
  Status ListRecursively(const std::string& prefix, std::vector<ObjectInfo>* objects) const;
  void RemoveAbandonedFiles();

  Status CheckNotCancelled() const;
  /// Returns FailedPrecondition if the parent of the root does not exist.
  Status CheckParentExists() const;
  /// Returns the status, with a code of the ObjectStore interface, for a failed system call.
  Status Failure(int error_number, std::string_view verb, std::string_view name) const;
  std::string PathOf(std::string_view name) const { return fmt::format("{}/{}", root_, name); }

  const std::string root_;
  std::atomic<bool> cancelled_ = false;
  std::atomic<int64_t> next_cleanup_s_ = 0;  // Unix time.
};

}  // namespace sixfold::cloud
