#include "core/control/fleet/credentials/secret.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>

#include <algorithm>

namespace sixfold::control {

namespace {

constexpr char kPreviousSecretStage[] = "AWSPREVIOUS";
constexpr size_t kMaxSecretNameBytes = 512;
constexpr size_t kMaxSecretValueBytes = 65'536;
constexpr size_t kMaxSecretDescriptionBytes = 2'048;
constexpr size_t kMaxSecretStages = 20;
constexpr size_t kMaxSecretTags = 50;
constexpr size_t kMaxSecretTagKeyBytes = 128;
constexpr size_t kMaxSecretLabelBytes = 256;  // For the names of stages and the values of tags.
constexpr size_t kMaxSecretVersionIdBytes = 64;

SecretVersion* VersionWithId(Secret* secret, const std::string& id) {
  const auto found = std::ranges::find(secret->versions, id, &SecretVersion::id);
  return found == secret->versions.end() ? nullptr : &*found;
}

SecretVersion* VersionWithStage(Secret* secret, const std::string& stage) {
  for (SecretVersion& version : secret->versions)
    if (version.stages.contains(stage)) return &version;
  return nullptr;
}

/// The version that loses AWSCURRENT becomes AWSPREVIOUS.
void AttachStage(Secret* secret, const std::string& stage, SecretVersion* target) {
  SecretVersion* const holder = VersionWithStage(secret, stage);
  if (holder == target) return;
  target->stages.insert(stage);
  if (holder == nullptr) return;
  holder->stages.erase(stage);
  if (stage == kCurrentSecretStage) AttachStage(secret, kPreviousSecretStage, holder);
}

Status CheckSecretValue(const SecretVersion& version) {
  std::string bytes = version.value;
  if (version.binary && !absl::Base64Unescape(version.value, &bytes))
    return InvalidArgument("the binary value of the secret is not valid base64");
  if (bytes.empty() || bytes.size() > kMaxSecretValueBytes)
    return InvalidArgument("the value of a secret must have 1 to {} bytes", kMaxSecretValueBytes);
  if (version.id.empty() || version.id.size() > kMaxSecretVersionIdBytes)
    return InvalidArgument("a version ID must have 1 to {} characters", kMaxSecretVersionIdBytes);
  return OkStatus();
}

Status AddSecretVersion(SecretVersion version, int64_t now_us, Secret* secret) {
  RETURN_IF_ERROR(CheckSecretValue(version));
  if (const SecretVersion* const existing = VersionWithId(secret, version.id)) {
    if (existing->value == version.value && existing->binary == version.binary) return OkStatus();
    return AlreadyExists("version {} exists with another value; use a new version ID", version.id);
  }
  std::set<std::string> stages = std::exchange(version.stages, {});
  if (stages.empty() || secret->versions.empty()) stages.insert(kCurrentSecretStage);
  version.created_us = now_us;
  secret->versions.push_back(std::move(version));
  for (const std::string& stage : stages) AttachStage(secret, stage, &secret->versions.back());
  return OkStatus();
}

Status MoveSecretStage(const StageMove& move, Secret* secret) {
  SecretVersion* const holder = VersionWithStage(secret, move.stage);
  SecretVersion* const target = VersionWithId(secret, move.to);
  if (!move.to.empty() && target == nullptr) return NotFound("there is no version {}", move.to);
  if (holder != nullptr && holder == target && move.from.empty()) return OkStatus();
  if (move.from != (holder == nullptr ? "" : holder->id))
    return InvalidArgument("the stage {} labels {}; name that as the version to remove it from",
                           move.stage, holder == nullptr ? "no version" : "version " + holder->id);
  if (target != nullptr) {
    AttachStage(secret, move.stage, target);
    return OkStatus();
  }
  if (holder == nullptr || move.stage == kCurrentSecretStage)
    return InvalidArgument("name the version to which the stage {} moves", move.stage);
  holder->stages.erase(move.stage);
  return OkStatus();
}

Status CheckSecretLimits(const Secret& secret) {
  if (secret.description.size() > kMaxSecretDescriptionBytes)
    return InvalidArgument("a description may have at most {} bytes", kMaxSecretDescriptionBytes);
  if (secret.tags.size() > kMaxSecretTags)
    return InvalidArgument("a secret may have at most {} tags", kMaxSecretTags);
  for (const auto& [key, value] : secret.tags)
    if (key.empty() || key.size() > kMaxSecretTagKeyBytes || value.size() > kMaxSecretLabelBytes)
      return InvalidArgument("the key of a tag must have 1 to {} bytes, and its value at most {}",
                             kMaxSecretTagKeyBytes, kMaxSecretLabelBytes);
  size_t stages = 0;
  for (const SecretVersion& version : secret.versions)
    for (const std::string& stage : version.stages)
      if (++stages > kMaxSecretStages || stage.empty() || stage.size() > kMaxSecretLabelBytes)
        return InvalidArgument("a secret may have at most {} stages, with names of 1 to {} bytes",
                               kMaxSecretStages, kMaxSecretLabelBytes);
  return OkStatus();
}

}  // namespace

Status CheckSecretName(const std::string& name, const std::string& managed_by) {
  if (!managed_by.empty() && managed_by != "rds")
    return InvalidArgument("managed_by must be \"rds\" or empty");
  // As in AWS, the names of managed secrets have a character that no other name may have.
  const std::string_view punctuation = managed_by.empty() ? "/_+=.@-" : "/_+=.@-!";
  const auto allowed = [punctuation](char c) {
    return absl::ascii_isalnum(c) || punctuation.contains(c);
  };
  if (name.empty() || name.size() > kMaxSecretNameBytes || !std::ranges::all_of(name, allowed))
    return InvalidArgument("the name of a secret must have 1 to {} letters, digits or any of {}",
                           kMaxSecretNameBytes, punctuation);
  return OkStatus();
}

Status ChangeSecret(const SecretChange& change, int64_t now_us, Secret* secret) {
  if (change.description) secret->description = *change.description;
  for (const auto& [key, value] : change.tags) {
    secret->tags.erase(key);
    if (value) secret->tags[key] = *value;
  }
  if (change.version) RETURN_IF_ERROR(AddSecretVersion(*change.version, now_us, secret));
  if (change.move) RETURN_IF_ERROR(MoveSecretStage(*change.move, secret));
  std::erase_if(secret->versions, [](const SecretVersion& old) { return old.stages.empty(); });
  secret->changed_us = now_us;
  return CheckSecretLimits(*secret);
}

nlohmann::ordered_json SecretJson(const Secret& secret, bool with_values) {
  nlohmann::json json = secret;
  if (with_values) return json;
  for (nlohmann::json& version : json["versions"]) {
    version.erase("secret_binary");
    version.erase("secret_string");
  }
  return json;
}

}  // namespace sixfold::control
