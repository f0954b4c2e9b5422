#include "storage/backup/jobs/backup_location.h"

#include <sys/stat.h>

#include <filesystem>

#include "core/aws/cloud/open_object_store.h"
#include "storage/backup/jobs/backup_disk.h"

namespace sixfold::storage::backup {

namespace {

constexpr std::string_view kKmsKeyIdPrefix = "kms:";

MasterKeyOpener OpenerOf(const EncryptionConfig& config, const AwsConfig& aws) {
  return [config, aws] { return encryption::OpenMasterKey(config, aws); };
}

/// Returns true if the location is below `data_dir`, and no link or mount leads elsewhere.
bool IsPartOfDirectory(const std::string& url, const std::string& data_dir) {
  std::error_code error;
  const std::string path = std::filesystem::canonical(DirectoryOfLocation(url).value_or(""), error);
  struct stat inner, outer;
  return path.starts_with(data_dir + "/") && ::stat(path.c_str(), &inner) == 0 &&
         ::stat(data_dir.c_str(), &outer) == 0 && inner.st_dev == outer.st_dev;
}

}  // namespace

StatusOr<BackupLocation> BackupLocation::Open(const std::string& url, const ClusterConfig& cluster,
                                              MasterKeys master_keys, StoreUse use) {
  BackupLocation location;
  ASSIGN_OR_RETURN(location.stored_objects_, cloud::OpenObjectStore(url, cluster.aws));
  ASSIGN_OR_RETURN(const auto identity, topology::LoadDataDirIdentity(cluster));
  LocationRole role = url == cluster.backup.url ? LocationRole::kConfigured : LocationRole::kOther;
  if (identity && IsPartOfDirectory(url, identity->current.path))
    role = LocationRole::kInsideDataDir;
  location.owned_ =
      std::make_unique<OwnedStore>(*location.stored_objects_, cluster.storage_id(), identity, role);
  location.store_ = std::make_unique<EncryptedStore>(*location.owned_, std::move(master_keys), use);
  return location;
}

StoreUse UseOfOwnVolume(const ClusterConfig& cluster) {
  return cluster.encryption.enabled() ? StoreUse::kEncryptedVolume : StoreUse::kUnencryptedVolume;
}

MasterKeys MasterKeysOf(const ClusterConfig& cluster) {
  if (!cluster.encryption.enabled()) return {};
  return {.own = OpenerOf(cluster.encryption, cluster.aws)};
}

MasterKeys MasterKeysOfJob(const ClusterConfig& cluster, const BackupJobRequest& request) {
  std::vector<MasterKeyOpener> named;
  const auto add = [&](const EncryptionConfig& config) {
    if (config.enabled() && config != cluster.encryption)
      named.push_back(OpenerOf(config, cluster.aws));
  };
  add(request.encryption);
  std::ranges::for_each(request.master_keys, add);
  MasterKeys keys = MasterKeysOf(cluster);
  keys.others = [named, aws = cluster.aws](const std::string& master_key_id) {
    std::vector<MasterKeyOpener> all = named;
    if (master_key_id.starts_with(kKmsKeyIdPrefix))
      all.push_back(OpenerOf({.kms_key = master_key_id.substr(kKmsKeyIdPrefix.size())}, aws));
    return all;
  };
  return keys;
}

StatusOr<messages::BackupEncryption> DescribeEncryption(EncryptedStore& store,
                                                        const TimelineId& timeline) {
  const auto record = store.keys().LoadRecord(VolumePath(timeline.cluster, timeline.volume));
  // A damaged key record must not hide the other backups in the location.
  if (absl::IsFailedPrecondition(record.status()))
    return messages::BackupEncryption{.encrypted = true, .master_key_id = ""};
  RETURN_IF_ERROR(record.status());
  return messages::BackupEncryption{
      .encrypted = record->has_value(),
      .master_key_id = *record ? (*record)->wrapped.back().master_key_id : ""};
}

Status CheckStaysEncrypted(EncryptedStore& store, const TimelineId& timeline,
                           const ClusterConfig& cluster) {
  if (cluster.encryption.enabled()) return OkStatus();
  ASSIGN_OR_RETURN(const auto backup, DescribeEncryption(store, timeline));
  if (!backup.encrypted) return OkStatus();
  return FailedPrecondition(
      "the backup of cluster {} is encrypted, so its rows cannot be written to the unencrypted "
      "directories of cluster {}; use a cluster with an `encryption` section",
      timeline.cluster, cluster.id);
}

}  // namespace sixfold::storage::backup
