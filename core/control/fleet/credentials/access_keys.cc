#include "core/control/fleet/credentials/access_keys.h"

#include <unistd.h>

#include <algorithm>

#include "core/aws/signature/credential_text.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {

JSON_STRUCT(AccessKeyEntry) {
  JSON_REQUIRED(created_us);
  json.Required("secret_key", value.key.secret_key);
  json.Required("role", value.key.role);
  json.Optional("db_users", value.key.db_users);
}

namespace {

constexpr char kCreatedKeyKind[] = "access-key";
constexpr char kRevokedKeyKind[] = "revoked-key";
constexpr std::string_view kCreatedKeyPrefix = "SFAK";
constexpr size_t kKeyIdRandomCharacters = 16;
constexpr size_t kSecretKeyCharacters = 40;
constexpr size_t kMaxDatabaseUsers = 100;
constexpr size_t kMaxDatabaseUserBytes = 32 * 3;
constexpr uint64_t kPublishKeysRetryUs = 1'000'000;

std::string RevocationName(const AccessKey& key) {
  return signature::Sha256Hex(key.access_key + "\n" + key.secret_key);
}

std::optional<AccessKeyEntry> DecodeCreatedKey(const std::string& id, const std::string& text) {
  auto entry = ParseStruct<AccessKeyEntry>(text, "the record of access key " + id);
  if (!entry.ok()) {
    log::Error("{}, so the key is not valid", MessageOf(entry.status()));
    return std::nullopt;
  }
  entry->key.access_key = id;
  return *std::move(entry);
}

Status CheckNewKey(const std::string& role, const std::vector<std::string>& db_users) {
  if (role != "viewer" && role != "operator" && role != "admin")
    return InvalidArgument("the role must be viewer, operator or admin");
  if (db_users.size() > kMaxDatabaseUsers)
    return InvalidArgument("db_users may list at most {} users", kMaxDatabaseUsers);
  for (const std::string& user : db_users)
    if (user.empty() || user.size() > kMaxDatabaseUserBytes)
      return InvalidArgument("db_users contains an empty or overlong user name");
  return OkStatus();
}

}  // namespace

AccessKeys::AccessKeys(EventLoop& loop, const Clock& clock, ResourceStore& store, std::string path)
    : loop_(loop), clock_(clock), store_(store), path_(std::move(path)) {
  store_.OnChange([this] { Publish().IgnoreError(); });
}

Status AccessKeys::SetFileKeys(const std::optional<RdsApiConfig>& api) {
  file_ = api.value_or(RdsApiConfig());
  return Publish();
}

StatusOr<std::vector<AccessKeyEntry>> AccessKeys::List() const {
  if (!store_.known() || !file_) return Unavailable("the access keys have not been read yet");
  std::vector<AccessKeyEntry> entries;
  for (const AccessKey& key : file_->credentials)
    entries.push_back({.key = key,
                       .from_file = true,
                       .revoked = store_.Find(kRevokedKeyKind, RevocationName(key)) != nullptr});
  for (const auto& [id, text] : store_.List(kCreatedKeyKind)) {
    // A key of the file hides a created one with the same ID.
    if (std::ranges::contains(file_->credentials, id, &AccessKey::access_key)) continue;
    if (auto entry = DecodeCreatedKey(id, text)) entries.push_back(*std::move(entry));
  }
  return entries;
}

StatusOr<AccessKeyEntry> AccessKeys::Find(const std::string& id) const {
  ASSIGN_OR_RETURN(const std::vector<AccessKeyEntry> entries, List());
  for (const AccessKeyEntry& entry : entries)
    if (entry.key.access_key == id) return entry;
  return NotFound("there is no access key {}; `sixfoldctl key list` shows the keys", id);
}

void AccessKeys::Create(const std::string& role,
                        const std::optional<std::vector<std::string>>& db_users,
                        const ResultCallback<AccessKeyEntry>& done) {
  if (const Status valid = CheckNewKey(role, db_users.value_or(std::vector<std::string>()));
      !valid.ok())
    return done(valid);
  const AccessKeyEntry entry{
      .key = {std::string(kCreatedKeyPrefix) + signature::RandomUppercase(kKeyIdRandomCharacters),
              signature::RandomAlphanumeric(kSecretKeyCharacters), role, db_users},
      .created_us = clock_.WallMicros()};
  const auto add = [entry](Resources& records) {
    records[entry.key.access_key] = EncodeStruct(entry);
    if (records.size() <= kMaxCreatedKeys) return OkStatus();
    return FailedPrecondition("there are already {} access keys; revoke one first",
                              kMaxCreatedKeys);
  };
  store_.Update(kCreatedKeyKind, add, PublishThen([entry, done](const Status& status) {
                  if (!status.ok()) return done(status);
                  log::Info("created access key {}", entry.key.access_key);
                  done(entry);
                }));
}

void AccessKeys::Revoke(const std::string& id, const StatusCallback& done) {
  const StatusCallback stored = PublishThen([id, done](const Status& status) {
    if (status.ok()) log::Info("revoked access key {}", id);
    done(status);
  });
  // Another host may have created the key a moment ago.
  store_.Refresh([this, id, stored](const Status& refreshed) {
    const auto entry = refreshed.ok() ? Find(id) : refreshed;
    if (!entry.ok()) return stored(entry.status());
    if (!entry->from_file) return store_.Delete(kCreatedKeyKind, id, stored);
    const auto revoke_file_key = [this, key = entry->key, stored](const Status& status) {
      if (!status.ok()) return stored(status);
      store_.Put(kRevokedKeyKind, RevocationName(key), "{}", stored);
    };
    if (store_.Find(kCreatedKeyKind, id) == nullptr) return revoke_file_key(OkStatus());
    store_.Delete(kCreatedKeyKind, id, revoke_file_key);  // The hidden key must not reappear.
  });
}

StatusCallback AccessKeys::PublishThen(StatusCallback done) {
  return [this, done = std::move(done)](const Status& status) {
    done(status.ok() ? Publish() : status);
  };
}

std::vector<AccessKey> AccessKeys::ValidKeys() const {
  const auto entries = List();
  if (!entries.ok()) return KeysUntilStoreIsRead();
  std::vector<AccessKey> keys;
  for (const AccessKeyEntry& entry : *entries)
    if (!entry.revoked) keys.push_back(entry.key);
  return keys;
}

/// Keeps the keys that were valid before sixfoldd started, so that logins continue while etcd is
/// unreachable. Those that have left the configuration file are dropped.
std::vector<AccessKey> AccessKeys::KeysUntilStoreIsRead() const {
  auto keys = topology::ReadAccessKeys(path_).value_or(topology::ValidAccessKeys()).keys;
  std::erase_if(keys, [this](const AccessKey& key) {
    return !key.access_key.starts_with(kCreatedKeyPrefix) &&
           !std::ranges::contains(file_->credentials, key);
  });
  return keys;
}

Status AccessKeys::Publish() {
  if (!file_) return OkStatus();
  topology::ValidAccessKeys valid{file_->region, ValidKeys()};
  if (valid == published_) return OkStatus();
  const std::string text = topology::EncodeAccessKeys(valid);
  Status written = live_.Publish(text);
  written.Update(ReplaceFile(path_, text));
  if (written.ok()) {
    published_ = std::move(valid);
    return OkStatus();
  }
  RemovePath(path_).IgnoreError();
  published_.reset();
  retry_ = loop_.After(kPublishKeysRetryUs, [this] { Publish().IgnoreError(); });
  Status failure = WithContext(written, "cannot store the access keys on this host; retrying");
  log::Error("{}", MessageOf(failure));
  return failure;
}

}  // namespace sixfold::control
