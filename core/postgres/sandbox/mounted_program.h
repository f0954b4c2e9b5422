// MountedProgram runs a program in a sandbox, and serves its data directory from the volume.
#pragma once

#include <memory>

#include "core/postgres/mount/fuse_server.h"
#include "core/postgres/sandbox/sandbox.h"

namespace sixfold::postgres {

class MountedProgram {
 public:
  /// `files` must outlive the result, and must have no other mount meanwhile.
  static StatusOr<std::unique_ptr<MountedProgram>> Start(SandboxSpec spec,
                                                         storage::files::FileSystem& files,
                                                         const MountOptions& options);
  /// Unless the program has succeeded, kills it and closes the files for good.
  ~MountedProgram();

  Sandbox& sandbox() const { return *sandbox_; }

 private:
  MountedProgram(storage::files::FileSystem& files, std::unique_ptr<Sandbox> sandbox,
                 std::unique_ptr<FuseServer> server)
      : files_(files), sandbox_(std::move(sandbox)), server_(std::move(server)) {}

  storage::files::FileSystem& files_;
  std::unique_ptr<Sandbox> sandbox_;
  std::unique_ptr<FuseServer> server_;
};

}  // namespace sixfold::postgres
