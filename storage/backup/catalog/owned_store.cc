#include "storage/backup/catalog/owned_store.h"

#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {

using topology::DirectoryPlace;

Status OwnedStore::Put(const std::string& name, std::string_view bytes) {
  RETURN_IF_ERROR(CheckOwner());
  return store_.Put(name, bytes);
}

Status OwnedStore::PutIfAbsent(const std::string& name, std::string_view bytes) {
  RETURN_IF_ERROR(CheckOwner());
  return store_.PutIfAbsent(name, bytes);
}

Status OwnedStore::Delete(const std::string& name) {
  RETURN_IF_ERROR(CheckOwner());
  return store_.Delete(name);
}

StatusOr<std::vector<cloud::ObjectInfo>> OwnedStore::List(const std::string& prefix) {
  if (hides_heads_ && prefix.starts_with(kHeadsPrefix)) RETURN_IF_ERROR(CheckOwner());
  return store_.List(prefix);
}

Status OwnedStore::CheckOwner() {
  if (!identity_) return OkStatus();
  ASSIGN_OR_RETURN(const DirectoryPlace owner, FindOwner());
  const bool owns = owner.Matches(identity_->current);
  refused_ = !owns;
  if (owns) return OkStatus();
  return FailedPrecondition(
      "the cluster's files were copied or moved, so host {} may not change the backup in {}. That "
      "backup belongs to {} on host {}. If this cluster is a duplicate, give it another "
      "backup.url. If it replaces the other one, run `sixfoldctl backup claim{}` on each of its "
      "hosts",
      identity_->current.host_name, url(), owner.path, owner.host_name,
      role_ == LocationRole::kOther || cluster_id_ != identity_->cluster_id ? " --from " + url()
                                                                            : "");
}

Status OwnedStore::Claim() {
  return identity_ ? StoreObject(store_, RecordName(), identity_->current) : OkStatus();
}

std::string OwnedStore::RecordName() const { return kOwnersPrefix + identity_->id; }

StatusOr<DirectoryPlace> OwnedStore::FindOwner() {
  const DirectoryPlace& here = identity_->current;
  StatusOr<DirectoryPlace> recorded = LoadObject<DirectoryPlace>(store_, RecordName());
  if (recorded.ok()) {
    if (role_ != LocationRole::kInsideDataDir || recorded->Matches(here)) return recorded;
  } else if (!absl::IsDataLoss(recorded.status())) {
    return recorded;
  } else if (role_ != LocationRole::kInsideDataDir && !identity_->origin.Matches(here)) {
    // The original has no record if only its other hosts have run the backup.
    ASSIGN_OR_RETURN(const bool in_use, HasBackupOfCluster());
    if (in_use) return identity_->origin;
  }
  if (role_ == LocationRole::kOther) return here;
  // A full location must still allow the deletions that free space.
  if (const Status stored = Claim(); !absl::IsResourceExhausted(stored)) RETURN_IF_ERROR(stored);
  return here;
}

StatusOr<bool> OwnedStore::HasBackupOfCluster() {
  for (const std::string& cluster : {cluster_id_, identity_->cluster_id}) {
    ASSIGN_OR_RETURN(const auto heads, store_.List(kHeadsPrefix + cluster + "/"));
    if (!heads.empty()) return true;
  }
  return false;
}

}  // namespace sixfold::storage::backup
