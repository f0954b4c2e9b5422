#include "core/control/cluster/encryption/default_key.h"

#include <filesystem>

#include "core/aws/encryption/cluster_layout.h"
#include "core/aws/encryption/key_file.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

Status GenerateDefaultKey(const std::filesystem::path& file) {
  RETURN_IF_ERROR(CreatePrivateDirectories(file.parent_path()));
  RETURN_IF_ERROR(SyncDirectory(file.parent_path().parent_path()));
  const Status generated = encryption::GenerateKey(file, /*add=*/false).status();
  if (generated.ok())
    log::Warning(
        "generated the default key {}. Keep a copy of it, because the clusters and backups that "
        "it encrypts cannot be read without it",
        file.string());
  return absl::IsAlreadyExists(generated) ? OkStatus() : generated;
}

Status DefaultKeyIsMissing(const std::string& file) {
  return InvalidArgument(
      "the default key {0} is missing, and existing clusters or backups may need it. Restore the "
      "file from your copy. If nothing needs it any longer, create a new key with `sixfoldctl "
      "encryption generate-key {0}`",
      file);
}

}  // namespace

std::string DefaultKeyFile(const std::string& config_file, const ClusterConfig& first) {
  if (first.is_multi_host()) return "";
  return std::filesystem::path(config_file).parent_path() / "keys/default.key";
}

Status PrepareDefaultKey(const ClusterConfig& first, const ClusterConfig& cluster) {
  for (const std::string& directory : encryption::ConfiguredDirectories(cluster))
    if (const Status supported = fscrypt::CheckSupported(encryption::NearestExisting(directory));
        !supported.ok())
      return InvalidArgument("the cluster cannot be encrypted: {}", MessageOf(supported));
  const std::string& file = cluster.encryption.key_file;
  const std::string record = first.ControlDir() + "/default-key-used";
  ASSIGN_OR_RETURN(const bool was_used, PathExists(record));
  ASSIGN_OR_RETURN(const bool exists, PathExists(file));
  if (!exists && was_used) return DefaultKeyIsMissing(file);
  if (const Status generated = exists ? OkStatus() : GenerateDefaultKey(file); !generated.ok())
    return InvalidArgument(
        "cannot generate the default key: {0}. Create it with `sixfoldctl encryption generate-key "
        "{1}`, and give it to the user that runs sixfoldd",
        MessageOf(generated), file);
  return UpdateTextFile(record, file + "\n");
}

}  // namespace sixfold::control
