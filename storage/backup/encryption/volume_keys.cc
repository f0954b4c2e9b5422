#include "storage/backup/encryption/volume_keys.h"

#include <algorithm>
#include <cstring>

#include "core/aws/encryption/aead.h"
#include "core/base/bytes.h"
#include "core/base/random.h"
#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {

namespace {

constexpr const char* kKeyCopyNames[] = {"1", "2"};

std::string KeyCopyName(const std::string& volume, const char* copy) {
  return kKeysPrefix + volume + copy;
}

/// Binds a wrapped key to its volume, so that the records of two volumes cannot be exchanged.
std::string KeyPurpose(const std::string& volume) { return "backup " + volume; }

/// Returns one copy of a key record. Fails with NotFound or DataLoss if it is missing or damaged.
StatusOr<KeyRecord> LoadKeyCopy(ObjectStore& store, const std::string& name) {
  ASSIGN_OR_RETURN(const std::string stored, store.Get(name));
  ASSIGN_OR_RETURN(const std::string body, UnsealObject(name, stored));
  return KeyRecord::Decode(body);
}

}  // namespace

std::string KeyRecord::Encode() const {
  std::string body;
  PutFixed(&body, id);
  for (const encryption::WrappedKey& key : wrapped) {
    PutLengthPrefixed(&body, key.master_key_id);
    PutLengthPrefixed(&body, key.ciphertext);
  }
  return body;
}

StatusOr<KeyRecord> KeyRecord::Decode(std::string_view body) {
  ByteReader reader(body);
  KeyRecord record{.id = reader.Fixed<uint64_t>()};
  while (!reader.empty()) {
    encryption::WrappedKey& key = record.wrapped.emplace_back();
    key.master_key_id = reader.LengthPrefixed();
    key.ciphertext = reader.LengthPrefixed();
  }
  if (!reader.ok() || record.wrapped.empty()) return Corrupt("it is not a valid key record");
  return record;
}

StatusOr<std::vector<std::string>> VolumeKeys::ListVolumes(const std::string& path) {
  ASSIGN_OR_RETURN(const auto objects, store_.List(kKeysPrefix + path));
  std::vector<std::string> volumes;
  for (const cloud::ObjectInfo& object : objects) {
    const auto volume = ParseVolumePath(object.name.substr(std::strlen(kKeysPrefix)));
    if (volume && (volumes.empty() || volumes.back() != *volume)) volumes.push_back(*volume);
  }
  return volumes;
}

StatusOr<std::optional<KeyRecord>> VolumeKeys::LoadRecord(const std::string& volume) {
  bool damaged = false;
  for (const char* copy : kKeyCopyNames) {
    StatusOr<KeyRecord> record = LoadKeyCopy(store_, KeyCopyName(volume, copy));
    if (record.ok()) return std::optional(*std::move(record));
    if (absl::IsNotFound(record.status())) continue;
    if (!absl::IsDataLoss(record.status())) return record.status();
    damaged = true;
  }
  if (!damaged) return std::optional<KeyRecord>();
  return FailedPrecondition(
      "cannot decrypt the backup, because no copy of its data key in {}/{}{} is intact. Restore "
      "these objects, or set backup.url to another location to start a new backup",
      store_.url(), kKeysPrefix, volume);
}

StatusOr<std::optional<std::string>> VolumeKeys::Find(const std::string& volume) {
  if (auto cached = FindCached(volume)) return cached;
  ASSIGN_OR_RETURN(const auto record, LoadRecord(volume));
  if (!record) return std::optional<std::string>();
  ASSIGN_OR_RETURN(std::string data_key, Unwrap(volume, *record));
  Cache(volume, {*record, data_key});
  return std::optional(std::move(data_key));
}

std::optional<std::string> VolumeKeys::FindCached(const std::string& volume) {
  const std::optional<OpenKey> cached = Cached(volume);
  return cached ? std::optional(cached->data_key) : std::nullopt;
}

StatusOr<std::string> VolumeKeys::FindOrCreate(const std::string& volume) {
  ASSIGN_OR_RETURN(const auto existing, Find(volume));
  if (existing) return *existing;
  if (master_keys_.own == nullptr)
    return FailedPrecondition("cannot encrypt the backup, because the cluster has no master key");
  ASSIGN_OR_RETURN(const auto master_key, master_keys_.own());
  ASSIGN_OR_RETURN(
      const auto wrapped,
      master_key->Wrap(encryption::RandomBytes(encryption::kKeyBytes), KeyPurpose(volume)));
  ASSIGN_OR_RETURN(const KeyRecord record, Complete(volume, {SystemRandom().Next64(), {wrapped}}));
  // Unwrapping also proves that the credentials permit a restore.
  ASSIGN_OR_RETURN(std::string data_key, Unwrap(volume, record));
  Cache(volume, {record, data_key});
  return data_key;
}

Status VolumeKeys::Repair(const std::string& volume) {
  std::optional<OpenKey> key = Cached(volume);
  if (!key) return OkStatus();
  ASSIGN_OR_RETURN(const KeyRecord record, Complete(volume, key->record));
  if (record.id != key->record.id) {
    ASSIGN_OR_RETURN(key->data_key, Unwrap(volume, record));
  }
  Cache(volume, {record, key->data_key});
  return OkStatus();
}

Status VolumeKeys::Import(const std::string& volume, VolumeKeys& source) {
  ASSIGN_OR_RETURN(const auto record, source.LoadRecord(volume));
  if (record) return Complete(volume, *record).status();
  ASSIGN_OR_RETURN(const auto own, LoadRecord(volume));
  if (!own) return OkStatus();
  return FailedPrecondition(
      "the backup of volume {} is encrypted in {}, but has no data key in {}; choose another "
      "location",
      volume, store_.url(), source.store_.url());
}

Status VolumeKeys::AddWrappings(const std::string& volume, VolumeKeys& source) {
  ASSIGN_OR_RETURN(const auto newer, source.LoadRecord(volume));
  ASSIGN_OR_RETURN(auto record, LoadRecord(volume));
  if (!newer || !record || newer->id != record->id) return OkStatus();
  const size_t known = record->wrapped.size();
  for (const encryption::WrappedKey& wrapped : newer->wrapped)
    if (!std::ranges::contains(record->wrapped, wrapped)) record->wrapped.push_back(wrapped);
  if (record->wrapped.size() == known) return OkStatus();
  for (const char* copy : kKeyCopyNames)
    RETURN_IF_ERROR(StoreObject(store_, KeyCopyName(volume, copy), *record));
  return OkStatus();
}

StatusOr<std::string> VolumeKeys::Rewrap(const std::string& volume,
                                         encryption::MasterKey& master_key, bool keep_previous) {
  ASSIGN_OR_RETURN(auto record, LoadRecord(volume));
  if (!record) return NotFound("the backup of volume {} has no data key", volume);
  ASSIGN_OR_RETURN(const std::string data_key, Unwrap(volume, *record));
  ASSIGN_OR_RETURN(const auto wrapped, master_key.Wrap(data_key, KeyPurpose(volume)));
  // A key that can encrypt but not decrypt must not replace one that works.
  ASSIGN_OR_RETURN(const std::string unwrapped, master_key.Unwrap(wrapped, KeyPurpose(volume)));
  if (unwrapped != data_key)
    return FailedPrecondition("master key {} returned another data key", wrapped.master_key_id);
  // Equal IDs do not imply equal keys: two Vault servers can each have a key with the same name.
  if (!keep_previous) record->wrapped.clear();
  record->wrapped.push_back(wrapped);
  for (const char* copy : kKeyCopyNames)
    RETURN_IF_ERROR(StoreObject(store_, KeyCopyName(volume, copy), *record));
  return wrapped.master_key_id;
}

Status VolumeKeys::Delete(const std::string& volume) {
  for (const char* copy : kKeyCopyNames) RETURN_IF_ERROR(store_.Delete(KeyCopyName(volume, copy)));
  const MutexLock lock(mutex_);
  open_.erase(volume);
  return OkStatus();
}

StatusOr<std::string> VolumeKeys::Unwrap(const std::string& volume, const KeyRecord& record) const {
  Status error = FailedPrecondition("this cluster has no `encryption` section");
  for (const encryption::WrappedKey& wrapped : record.wrapped) {
    std::vector<MasterKeyOpener> candidates;
    if (master_keys_.others != nullptr) candidates = master_keys_.others(wrapped.master_key_id);
    if (master_keys_.own != nullptr) candidates.insert(candidates.begin(), master_keys_.own);
    for (const MasterKeyOpener& open : candidates) {
      const auto master_key = open();
      StatusOr<std::string> data_key = master_key.ok()
                                           ? (*master_key)->Unwrap(wrapped, KeyPurpose(volume))
                                           : master_key.status();
      if (data_key.ok() && data_key->size() == encryption::kKeyBytes) return data_key;
      if (data_key.ok()) data_key = FailedPrecondition("the data key has the wrong size");
      // A service that does not answer may have the right key, so its error takes precedence.
      if (!absl::IsUnavailable(error)) error = data_key.status();
    }
  }
  return MakeStatus(
      absl::IsUnavailable(error) ? StatusCode::kUnavailable : StatusCode::kFailedPrecondition,
      "the backup of {} in {} is encrypted, and needs the master key {}: {}",
      volume.substr(0, volume.size() - 1), store_.url(), record.wrapped.back().master_key_id,
      MessageOf(error));
}

StatusOr<KeyRecord> VolumeKeys::Complete(const std::string& volume, KeyRecord record) {
  std::vector<std::pair<std::string, bool>> lost;  // The name, and whether the object is missing.
  for (const char* copy : kKeyCopyNames) {
    const std::string name = KeyCopyName(volume, copy);
    const StatusOr<KeyRecord> stored = LoadKeyCopy(store_, name);
    if (absl::IsNotFound(stored.status()) || absl::IsDataLoss(stored.status())) {
      lost.emplace_back(name, absl::IsNotFound(stored.status()));
      continue;
    }
    RETURN_IF_ERROR(stored.status());
    if (copy == kKeyCopyNames[0] || !lost.empty()) record = *stored;
  }
  for (const auto& [name, missing] : lost) {
    const std::string bytes = SealObject(name, record.Encode());
    const Status stored = missing ? store_.PutIfAbsent(name, bytes) : store_.Put(name, bytes);
    if (stored.ok()) continue;
    if (!absl::IsAlreadyExists(stored)) return stored;
    // Another process was faster, or the store has retried this request.
    ASSIGN_OR_RETURN(const auto winner, LoadRecord(volume));
    if (!winner) return Unavailable("{}/{} was deleted while it was created", store_.url(), name);
    record = *winner;
  }
  return record;
}

std::optional<VolumeKeys::OpenKey> VolumeKeys::Cached(const std::string& volume) {
  const MutexLock lock(mutex_);
  const auto found = open_.find(volume);
  return found == open_.end() ? std::nullopt : std::optional(found->second);
}

void VolumeKeys::Cache(const std::string& volume, OpenKey key) {
  const MutexLock lock(mutex_);
  open_[volume] = std::move(key);
}

}  // namespace sixfold::storage::backup
