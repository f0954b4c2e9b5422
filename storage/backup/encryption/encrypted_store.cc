#include "storage/backup/encryption/encrypted_store.h"

#include "core/aws/encryption/aead.h"
#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "storage/backup/format/backup_objects.h"

namespace sixfold::storage::backup {

namespace {

/// Starts a protected object. It is the header of object_codec.h with the key ID 1, so that earlier
/// releases ask for an upgrade instead of reporting damage.
constexpr std::string_view kProtectedHeader{"SXFBACKP\1\0\1\0\1\0\0\0", 16};
constexpr size_t kProtectedSaltBytes = 32;
constexpr size_t kProtectedChecksumBytes = 8;

bool IsSnapshotOrHold(std::string_view name) {
  return name.starts_with(kSnapshotsPrefix) || name.starts_with(kHoldsPrefix);
}

/// Returns true if the object is only authenticated, and false if it is also encrypted.
bool IsReadableWithoutKey(std::string_view name) { return !name.starts_with(kVolumesPrefix); }

/// Returns the volume that an object belongs to. Only snapshots and holds need their `contents`.
std::optional<std::string> VolumeOfObject(std::string_view name, std::string_view contents) {
  for (const std::string_view prefix : {kVolumesPrefix, kHeadsPrefix})
    if (name.starts_with(prefix)) return ParseVolumePath(name.substr(prefix.size()));
  if (!IsSnapshotOrHold(name)) return std::nullopt;
  const StatusOr<std::string> body = UnsealObject(name, contents);
  const StatusOr<Snapshot> snapshot = body.ok() ? Snapshot::Decode(*body) : body.status();
  if (!snapshot.ok()) return std::nullopt;
  return VolumePath(snapshot->point.timeline.cluster, snapshot->point.timeline.volume);
}

/// The parts of a protected object. The object's contents are in one of them; the other is empty.
struct ProtectedParts {
  std::string_view salt;
  std::string_view readable;
  std::string_view sealed;
};

std::string ObjectKeyOf(std::string_view data_key, std::string_view salt) {
  return encryption::DeriveKey(data_key, salt, "sixfold backup object");
}

std::string AssociatedDataOf(std::string_view name, std::string_view readable) {
  std::string data(kProtectedHeader);
  PutLengthPrefixed(&data, name);
  data += readable;
  return data;
}

std::string EncodeProtected(std::string_view name, const ProtectedParts& parts) {
  std::string stored(kProtectedHeader);
  stored += parts.salt;
  PutLengthPrefixed(&stored, parts.readable);
  stored.reserve(stored.size() + parts.sealed.size() + kProtectedChecksumBytes);
  stored += parts.sealed;
  PutFixed(&stored, Checksum64(stored, Checksum64(name)));
  return stored;
}

/// Splits an object that starts with kProtectedHeader. Returns nullopt if it is damaged.
std::optional<ProtectedParts> DecodeProtected(std::string_view name, std::string_view stored) {
  const std::string_view covered = stored.substr(0, stored.size() - kProtectedChecksumBytes);
  if (LoadFixed<uint64_t>(covered.data() + covered.size()) != Checksum64(covered, Checksum64(name)))
    return std::nullopt;
  ByteReader reader(covered);
  reader.Bytes(kProtectedHeader.size());
  const std::string_view salt = reader.Bytes(kProtectedSaltBytes);
  const std::string_view readable = reader.LengthPrefixed();
  if (!reader.ok()) return std::nullopt;
  return ProtectedParts{salt, readable, reader.rest()};
}

Status UnusableObject(const ObjectStore& store, std::string_view name, std::string_view reason) {
  return Corrupt("cannot use backup object {}/{}: {}", store.url(), name, reason);
}

Status UnexpectedlyEncrypted(const ObjectStore& store, const std::string& volume) {
  return FailedPrecondition(
      "the backup in {}/{}{} is encrypted, but this cluster has no `encryption` section; add the "
      "section with the backup's master key",
      store.url(), kVolumesPrefix, volume);
}

}  // namespace

Status EncryptedStore::Put(const std::string& name, std::string_view bytes) {
  ASSIGN_OR_RETURN(const auto stored, Protect(name, bytes));
  return store_.Put(name, stored ? *stored : bytes);
}

Status EncryptedStore::PutIfAbsent(const std::string& name, std::string_view bytes) {
  ASSIGN_OR_RETURN(const auto stored, Protect(name, bytes));
  return store_.PutIfAbsent(name, stored ? *stored : bytes);
}

StatusOr<std::string> EncryptedStore::Get(const std::string& name) {
  ASSIGN_OR_RETURN(std::string stored, store_.Get(name));
  if (stored.starts_with(kProtectedHeader)) return Unprotect(name, stored);
  RETURN_IF_ERROR(CheckUnprotected(name, stored));
  return stored;
}

StatusOr<std::optional<std::string>> EncryptedStore::Protect(const std::string& name,
                                                             std::string_view bytes) {
  const std::optional<std::string> volume = VolumeOfObject(name, bytes);
  if (!volume) return std::optional<std::string>();
  ASSIGN_OR_RETURN(const auto key, KeyForWriting(name, *volume));
  if (!key) return std::optional<std::string>();
  const std::string_view readable = IsReadableWithoutKey(name) ? bytes : "";
  const std::string_view secret = IsReadableWithoutKey(name) ? "" : bytes;
  const std::string salt = encryption::RandomBytes(kProtectedSaltBytes);
  const std::string sealed =
      encryption::Seal(ObjectKeyOf(*key, salt), secret, AssociatedDataOf(name, readable));
  return std::optional(EncodeProtected(name, {salt, readable, sealed}));
}

StatusOr<std::optional<std::string>> EncryptedStore::KeyForWriting(const std::string& name,
                                                                   const std::string& volume) {
  if (use_ == StoreUse::kEncryptedVolume && !IsSnapshotOrHold(name)) {
    RETURN_IF_ERROR(keys_.FindOrCreate(volume).status());
  } else {
    ASSIGN_OR_RETURN(auto key, KeyOf(volume));
    if (!key) return key;
  }
  // A head or a snapshot promises that a restore is possible, which needs the stored key.
  if (IsReadableWithoutKey(name)) RETURN_IF_ERROR(keys_.Repair(volume));
  ASSIGN_OR_RETURN(auto key, keys_.Find(volume));
  if (!key) return Unavailable("the data key of {} was deleted from {}", volume, url());
  return key;
}

StatusOr<std::optional<std::string>> EncryptedStore::KeyOf(const std::string& volume) {
  MutexLock lock(mutex_);
  if (unencrypted_.contains(volume)) return std::optional<std::string>();
  lock.Unlock();
  ASSIGN_OR_RETURN(auto key, keys_.Find(volume));
  if (key && use_ == StoreUse::kUnencryptedVolume) return UnexpectedlyEncrypted(store_, volume);
  lock.Lock();
  if (!key) unencrypted_.insert(volume);
  return key;
}

Status EncryptedStore::CheckUnprotected(const std::string& name, std::string_view stored) {
  const std::optional<std::string> volume = VolumeOfObject(name, stored);
  if (!volume || use_ == StoreUse::kListing) return OkStatus();
  const bool must_be_encrypted = use_ == StoreUse::kEncryptedVolume && !IsSnapshotOrHold(name);
  bool encrypted = keys_.FindCached(*volume).has_value();
  // The backup process needs the snapshots of other volumes only in order to ignore them.
  if (!encrypted && !(is_bound_to_volume() && IsSnapshotOrHold(name))) {
    ASSIGN_OR_RETURN(const auto key, must_be_encrypted ? keys_.Find(*volume) : KeyOf(*volume));
    encrypted = key.has_value();
  }
  if (encrypted)
    return UnusableObject(store_, name, "it is damaged, or was replaced by an unencrypted object");
  if (!must_be_encrypted) return OkStatus();
  return FailedPrecondition(
      "backup object {}/{} should be encrypted, but is not, and its volume has no data key. If the "
      "cluster was unencrypted before, set backup.url to another location",
      url(), name);
}

StatusOr<std::string> EncryptedStore::Unprotect(const std::string& name, std::string_view stored) {
  const std::optional<ProtectedParts> parts = DecodeProtected(name, stored);
  const auto volume = parts ? VolumeOfObject(name, parts->readable) : std::nullopt;
  if (!volume)
    return UnusableObject(store_, name,
                          "its checksum does not match, so it is damaged or truncated");
  ASSIGN_OR_RETURN(const auto key, KeyForReading(name, *volume));
  if (!key) return std::string(parts->readable);
  StatusOr<std::string> secret = encryption::Unseal(ObjectKeyOf(*key, parts->salt), parts->sealed,
                                                    AssociatedDataOf(name, parts->readable));
  if (!secret.ok())
    return UnusableObject(store_, name, "it fails authentication, so it was changed or renamed");
  if (IsReadableWithoutKey(name)) return std::string(parts->readable);
  return secret;
}

StatusOr<std::optional<std::string>> EncryptedStore::KeyForReading(const std::string& name,
                                                                   const std::string& volume) {
  const bool readable = IsReadableWithoutKey(name);
  if (readable && (use_ == StoreUse::kListing || (is_bound_to_volume() && IsSnapshotOrHold(name))))
    return keys_.FindCached(volume);
  if (use_ == StoreUse::kUnencryptedVolume) return UnexpectedlyEncrypted(store_, volume);
  StatusOr<std::optional<std::string>> key = keys_.Find(volume);
  if (readable && use_ == StoreUse::kAnyVolume && absl::IsFailedPrecondition(key.status()))
    return std::optional<std::string>();
  if (!key.ok() || key->has_value() || (readable && use_ == StoreUse::kAnyVolume)) return key;
  return FailedPrecondition(
      "backup object {0}/{1} is encrypted, but its data key is missing from {0}/{2}{3}. Restore "
      "that directory, or set backup.url to another location to start a new backup",
      url(), name, kKeysPrefix, volume);
}

}  // namespace sixfold::storage::backup
