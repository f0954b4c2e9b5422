#include "core/control/fleet/credentials/secrets.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/signature/credential_text.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {
namespace {

constexpr char kSecretKind[] = "secret";
constexpr size_t kSecretIdCharacters = 6;
constexpr int64_t kMinRecoveryDays = 7;
constexpr int64_t kRecoveryDayUs = 86'400'000'000;
/// The rest of their entry in the store is for the names, and for recording deletions.
constexpr size_t kMaxSecretsBytes = StoreEntry::kMaxBytes / 2;

bool IsPurged(const Secret& secret, int64_t now_us) {
  return secret.purge_us != 0 && secret.purge_us <= now_us;
}

StatusOr<std::vector<Secret>> LiveSecrets(const Resources& records, int64_t now_us) {
  std::vector<Secret> secrets;
  for (const auto& [name, text] : records) {
    ASSIGN_OR_RETURN(Secret secret, ParseStruct<Secret>(text, "the record of a secret"));
    if (!IsPurged(secret, now_us)) secrets.push_back(std::move(secret));
  }
  return secrets;
}

StatusOr<Secret> SecretWithId(const std::vector<Secret>& secrets, const std::string& id) {
  const auto found = std::ranges::find(secrets, id, &Secret::id);
  if (found == secrets.end()) return NotFound("there is no secret with the ID {}", id);
  return *found;
}

Status CheckNotDeleted(const Secret& secret) {
  if (secret.deleted_us == 0) return OkStatus();
  return FailedPrecondition("secret {} is scheduled for deletion; restore it, or delete it at once",
                            secret.name);
}

/// An SDK repeats a request with the same version ID if the response was lost.
StatusOr<Secret> RepeatedCreation(const Secret& existing, const SecretChange& contents) {
  RETURN_IF_ERROR(CheckNotDeleted(existing));
  for (const SecretVersion& version : existing.versions)
    if (contents.version && contents.version->id == version.id &&
        contents.version->value == version.value)
      return existing;
  return AlreadyExists("secret {} already exists", existing.name);
}

size_t RecordBytes(const Resources& records) {
  size_t bytes = 0;
  for (const auto& [name, text] : records) bytes += name.size() + text.size();
  return bytes;
}

}  // namespace

StatusOr<std::vector<Secret>> Secrets::List(const std::string& name) const {
  if (!store_.known()) return Unavailable("the secrets have not been read yet");
  if (name.empty()) return LiveSecrets(store_.List(kSecretKind), clock_.WallMicros());
  const std::string* const text = store_.Find(kSecretKind, name);
  return LiveSecrets(text ? Resources{{name, *text}} : Resources(), clock_.WallMicros());
}

StatusOr<Secret> Secrets::Find(const std::string& id) const {
  ASSIGN_OR_RETURN(const std::vector<Secret> secrets, List(""));
  return SecretWithId(secrets, id);
}

void Secrets::Create(const std::string& name, const std::string& managed_by,
                     const SecretChange& contents, const ResultCallback<Secret>& done) {
  const auto create = [=](const std::vector<Secret>& secrets, int64_t now_us) -> StatusOr<Secret> {
    RETURN_IF_ERROR(CheckSecretName(name, managed_by));
    if (const auto existing = std::ranges::find(secrets, name, &Secret::name);
        existing != secrets.end())
      return RepeatedCreation(*existing, contents);
    Secret secret{.id = signature::RandomAlphanumeric(kSecretIdCharacters),
                  .name = name,
                  .managed_by = managed_by,
                  .created_us = now_us};
    if (SecretWithId(secrets, secret.id).ok()) return Unavailable("the ID is in use; try again");
    RETURN_IF_ERROR(ChangeSecret(contents, now_us, &secret));
    return secret;
  };
  Store(create, done);
}

void Secrets::Change(const std::string& id, const SecretChange& change,
                     const ResultCallback<Secret>& done) {
  const auto edit = [=](const std::vector<Secret>& secrets, int64_t now_us) -> StatusOr<Secret> {
    ASSIGN_OR_RETURN(Secret secret, SecretWithId(secrets, id));
    RETURN_IF_ERROR(CheckNotDeleted(secret));
    RETURN_IF_ERROR(ChangeSecret(change, now_us, &secret));
    return secret;
  };
  Store(edit, done);
}

void Secrets::Delete(const std::string& id, int64_t recovery_days,
                     const ResultCallback<Secret>& done) {
  if (recovery_days != 0 &&
      (recovery_days < kMinRecoveryDays || recovery_days > kDefaultRecoveryDays))
    return done(InvalidArgument("the recovery period must be {} to {} days", kMinRecoveryDays,
                                kDefaultRecoveryDays));
  const auto edit = [=](const std::vector<Secret>& secrets, int64_t now_us) -> StatusOr<Secret> {
    ASSIGN_OR_RETURN(Secret secret, SecretWithId(secrets, id));
    if (recovery_days != 0 && secret.deleted_us != 0) return secret;
    secret.deleted_us = now_us;
    secret.purge_us = now_us + recovery_days * kRecoveryDayUs;
    return secret;
  };
  Store(edit, done);
}

void Secrets::Restore(const std::string& id, const ResultCallback<Secret>& done) {
  const auto edit = [id](const std::vector<Secret>& secrets, int64_t) -> StatusOr<Secret> {
    ASSIGN_OR_RETURN(Secret secret, SecretWithId(secrets, id));
    secret.deleted_us = secret.purge_us = 0;
    return secret;
  };
  Store(edit, done);
}

void Secrets::Store(Edit edit, const ResultCallback<Secret>& done) {
  const auto result = std::make_shared<Secret>();
  const auto change = [edit = std::move(edit), result,
                       now_us = clock_.WallMicros()](Resources& records) -> Status {
    ASSIGN_OR_RETURN(std::vector<Secret> secrets, LiveSecrets(records, now_us));
    ASSIGN_OR_RETURN(*result, edit(secrets, now_us));
    std::erase_if(records, [&secrets](const auto& record) {
      return !std::ranges::binary_search(secrets, record.first, {}, &Secret::name);
    });
    records[result->name] = EncodeStruct(*result);
    if (IsPurged(*result, now_us)) records.erase(result->name);
    if (result->deleted_us != 0 || RecordBytes(records) <= kMaxSecretsBytes) return OkStatus();
    return FailedPrecondition("all secrets together may take at most {} bytes; delete some",
                              kMaxSecretsBytes);
  };
  store_.Update(kSecretKind, change, [result, done](const Status& status) {
    done(status.ok() ? StatusOr<Secret>(*result) : status);
  });
}

}  // namespace sixfold::control
