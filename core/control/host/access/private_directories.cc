#include "core/control/host/access/private_directories.h"

#include <filesystem>
#include <functional>

#include "core/base/disk/private_files.h"
#include "core/base/runtime/blocking_call.h"
#include "core/control/store/state/log_files.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

Status IgnoreNotFound(const Status& status) {
  return status.code() == StatusCode::kNotFound ? OkStatus() : status;
}

Status CreateAndSecure(const std::string& directory, std::string_view key) {
  if (const Status created = CreatePrivateDirectories(directory); !created.ok())
    return FailedPrecondition(
        "{} {}: cannot be created: {}. Create it, or configure another directory", key, directory,
        MessageOf(created));
  return WithContext(SecureDirectory(directory), key);
}

/// Disk errors are left to the storage daemon, which reports the copy as failed.
Status SecureCopyDirectories(const ClusterConfig& config) {
  for (const AzConfig& az : config.azs) {
    for (uint32_t n = 0; n < 2 && config.IsLocal(az); ++n) {
      const std::filesystem::path copy = config.CopyDir(az, n);
      for (const auto& directory : {copy.parent_path(), copy}) {
        const Status secured = SecureDirectoryTree(directory.string());
        if (secured.code() == StatusCode::kFailedPrecondition)
          return WithContext(secured, "AZ " + az.name);
      }
    }
  }
  return OkStatus();
}

}  // namespace

Status SecureDataDirectory(const ClusterConfig& config) {
  // The operator may keep other files in these two, so they are not changed recursively.
  RETURN_IF_ERROR(CreateAndSecure(config.data_dir, "data_dir"));
  RETURN_IF_ERROR(CreateAndSecure(config.LogDir(), "log_dir"));
  for (const char* name : {"format", "feature_level", "reserve"})
    SecureFile(config.data_dir + "/" + name);
  for (const LogFileInfo& file : ListLogFiles(config.LogDir()))
    if (file.name.contains(".log")) SecureFile(config.LogDir() + "/" + file.name);
  for (const char* name :
       {"run", "control", "control-tls", "tmp", "load", "events", "history", "files", "backup"}) {
    const Status secured = SecureDirectoryTree(config.data_dir + "/" + name);
    RETURN_IF_ERROR(WithContext(IgnoreNotFound(secured), "data_dir"));
  }
  return OkStatus();
}

StatusOr<bool> PrepareMounts(const ClusterConfig& config) {
  if (HasListeningProcess(config)) {
    BlockingCall().Start(std::bind_front(SecureCopyDirectories, config));
    return true;
  }
  RETURN_IF_ERROR(SecureCopyDirectories(config));
  RETURN_IF_ERROR(CheckMounts(config));
  RETURN_IF_ERROR(CheckCopiesAreFree(config));
  return AnyCopyExists(config).value_or(true);
}

}  // namespace sixfold::control
