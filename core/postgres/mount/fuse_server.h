// FuseServer answers the kernel's requests for one mount of a FileSystem (fuse(4)).
//
// A few threads read and execute the requests. None of them waits for a commit: the reply to fsync,
// and to a change while too many are undecided, is sent later by the thread that ends the wait.
//
// All changes pass through this mount, so the kernel may cache names, attributes and pages for
// good. It passes each write on at once. Links and special files are not supported.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <memory>
#include <vector>

#include "core/base/runtime/background_thread.h"
#include "core/base/unique_fd.h"
#include "storage/files/file_system.h"

struct fuse_session;

namespace sixfold::postgres {

struct MountOptions {
  uid_t user = 0;  // The owner of all files.
  gid_t group = 0;
  /// The counters by which sixfoldd detects a hang: the requests that are being executed, and those
  /// that have been.
  std::atomic<uint32_t>* busy = nullptr;
  std::atomic<uint64_t>* progress = nullptr;
};

class FuseServer {
 public:
  /// Starts serving the descriptor of /dev/fuse with which the file system was mounted. `files` and
  /// the counters must outlive the result.
  static StatusOr<std::unique_ptr<FuseServer>> Start(UniqueFd device,
                                                     storage::files::FileSystem& files,
                                                     const MountOptions& options);
  /// Waits until the file system has been unmounted.
  ~FuseServer();

 private:
  class Requests;

  explicit FuseServer(std::unique_ptr<Requests> requests);
  void Serve();

  const std::unique_ptr<Requests> requests_;
  fuse_session* session_ = nullptr;
  std::vector<BackgroundThread> threads_;
};

}  // namespace sixfold::postgres
