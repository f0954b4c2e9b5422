#include "core/rds/clusters/encryption_options.h"

namespace sixfold::rds {

void ParseEncryptionOptions(const Parameters& parameters, const DbCluster& source, Json* config) {
  const std::optional<bool> encrypted = parameters.Bool("StorageEncrypted");
  const std::string kms_key = parameters.Text("KmsKeyId").value_or("");
  if (encrypted == false && !kms_key.empty())
    throw AwsError(kInvalidParameterCombination,
                   "KmsKeyId cannot be specified if StorageEncrypted is false.");
  if (encrypted == false && source.is_encrypted())
    throw AwsError(kInvalidParameterCombination,
                   "StorageEncrypted cannot be false, because new clusters inherit the encryption "
                   "of cluster {}.",
                   source.identifier());
  if (!kms_key.empty()) {
    (*config)["encryption"] = {{"kms_key", kms_key}};
  } else if (encrypted == true && !source.is_encrypted()) {
    (*config)["encryption"] = DefaultEncryption(source);
  }
}

void EncryptGlobalMember(const Parameters& parameters, const DbCluster& source, Json* config) {
  if (parameters.Bool("StorageEncrypted") == false)
    throw AwsError(kInvalidParameterCombination,
                   "StorageEncrypted cannot be false, because the global cluster is encrypted.");
  if (!source.is_encrypted() && !config->contains("encryption"))
    (*config)["encryption"] = DefaultEncryption(source);
}

Json DefaultEncryption(const DbCluster& source) {
  const std::string file = source.json().at("default_key_file");
  if (file.empty())
    throw AwsError(kInvalidParameterCombination,
                   "Encryption needs KmsKeyId, because cluster {} is not encrypted and no default "
                   "key is generated on several hosts.",
                   source.identifier());
  return {{"key_file", file}};
}

void CheckInsightsKey(const Parameters& parameters, const DbCluster& cluster) {
  const std::string wanted = parameters.Text("PerformanceInsightsKMSKeyId").value_or("");
  const auto requested = parameters.Text("KmsKeyId");
  if (wanted.empty() || (requested ? Json(*requested) : cluster.KmsKeyId()) == wanted) return;
  throw AwsError(kInvalidParameterCombination,
                 "The load history has the encryption of its cluster, so "
                 "PerformanceInsightsKMSKeyId must be omitted or equal the cluster's KmsKeyId.");
}

void CheckInstanceEncryption(const Parameters& parameters, const DbCluster& cluster) {
  // Clients send the default value false whether or not the cluster is encrypted.
  if (parameters.Bool("StorageEncrypted").value_or(false) && !cluster.is_encrypted())
    throw AwsError(kInvalidParameterCombination,
                   "An instance has the encryption of its cluster, and cluster {} is not "
                   "encrypted. Restore a snapshot of it with KmsKeyId instead.",
                   cluster.identifier());
}

}  // namespace sixfold::rds
