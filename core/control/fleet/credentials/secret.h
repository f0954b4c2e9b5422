// Defines a secret, such as the credentials with which the Data API logs in, and the rules for
// changing it. They are those of AWS Secrets Manager.
//
// Invariants
// 1. A stage labels at most one version, and every version has a stage. A version that loses its
//    last stage is deleted.
// 2. A secret that has versions has the stage AWSCURRENT.
// 3. The value of a version never changes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

inline constexpr char kCurrentSecretStage[] = "AWSCURRENT";

struct SecretVersion {
  std::string id;
  std::set<std::string> stages;
  int64_t created_us = 0;
  bool binary = false;
  std::string value;  // In base64 if `binary` is true.
};
JSON_STRUCT(SecretVersion) {
  JSON_REQUIRED(id, stages, created_us);
  if constexpr (Mapper::kReads) value.binary = json.object.contains("secret_binary");
  json.Required(value.binary ? "secret_binary" : "secret_string", value.value);
}

struct Secret {
  std::string id;  // Six random characters, which end the secret's ARN.
  std::string name;
  std::string description;
  std::string managed_by;  // "rds" for the password of a master user, and otherwise empty.
  std::map<std::string, std::string> tags;
  int64_t created_us = 0;
  int64_t changed_us = 0;
  int64_t deleted_us = 0;  // The time at which its deletion was requested, or 0.
  int64_t purge_us = 0;    // The end of the period in which it can be restored, or 0.
  std::vector<SecretVersion> versions;
};
JSON_STRUCT(Secret) {
  JSON_REQUIRED(id, name, description, managed_by, tags, created_us, changed_us, deleted_us,
                purge_us, versions);
}

/// Moves a stage from one version to another. An empty `to` only removes it.
struct StageMove {
  std::string stage;
  std::string from;
  std::string to;
};

struct SecretChange {
  std::optional<std::string> description;
  std::map<std::string, std::optional<std::string>> tags;  // An empty value removes the tag.
  /// A new version. Without stages it becomes AWSCURRENT. Repeating it has no effect.
  std::optional<SecretVersion> version;
  std::optional<StageMove> move;
};

/// Returns InvalidArgument unless a new secret may have this name and manager.
Status CheckSecretName(const std::string& name, const std::string& managed_by);
/// Applies a change. After an error, `secret` may be partly changed and must be discarded. Returns
/// AlreadyExists if the new version's ID belongs to another value.
Status ChangeSecret(const SecretChange& change, int64_t now_us, Secret* secret);

/// Returns the object `Secret` of docs/openapi.yaml, which is also the stored record.
nlohmann::ordered_json SecretJson(const Secret& secret, bool with_values);

}  // namespace sixfold::control
