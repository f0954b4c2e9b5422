#include "core/postgres/sandbox/mounted_program.h"

namespace sixfold::postgres {

StatusOr<std::unique_ptr<MountedProgram>> MountedProgram::Start(SandboxSpec spec,
                                                                storage::files::FileSystem& files,
                                                                const MountOptions& options) {
  ASSIGN_OR_RETURN(auto sandbox, Sandbox::Start(std::move(spec)));
  ASSIGN_OR_RETURN(auto server, FuseServer::Start(sandbox->TakeFuseDevice(), files, options));
  return std::unique_ptr<MountedProgram>(
      new MountedProgram(files, std::move(sandbox), std::move(server)));
}

MountedProgram::~MountedProgram() {
  if (sandbox_->outcome() != OkStatus()) {
    // A killed process cannot end before its request is answered, and must not act on the answer.
    sandbox_->Kill();
    files_.Close();
  }
  server_.reset();
  files_.ReleaseAll();
}

}  // namespace sixfold::postgres
