#include "storage/backup/catalog/snapshot_store.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/base/input/spelling.h"
#include "storage/backup/catalog/recovery_points.h"

namespace sixfold::storage::backup {

namespace {

constexpr size_t kMaxSnapshotNameBytes = 200;
constexpr int64_t kHoldLifetimeUs = int64_t{10} * 60 * 1'000'000;

/// Loads a snapshot or a hold, or returns nullopt if it does not exist.
StatusOr<std::optional<Snapshot>> LoadSnapshotIfPresent(ObjectStore& store,
                                                        const std::string& object_name) {
  const StatusOr<std::string> stored = store.Get(object_name);
  if (absl::IsNotFound(stored.status())) return std::optional<Snapshot>();
  RETURN_IF_ERROR(stored.status());
  const StatusOr<std::string> body = UnsealObject(object_name, *stored);
  const StatusOr<Snapshot> snapshot = body.ok() ? Snapshot::Decode(*body) : body.status();
  if (snapshot.ok()) return std::optional(*snapshot);
  return WithContext(snapshot.status(),
                     fmt::format("cannot use backup object {}/{}", store.url(), object_name));
}

Status SnapshotExists(const ObjectStore& store, const std::string& name) {
  return AlreadyExists("snapshot {} already exists in {}; choose another name, or delete it first",
                       name, store.url());
}

}  // namespace

Status CheckSnapshotName(std::string_view name) {
  const auto allowed = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  if (!name.empty() && name.size() <= kMaxSnapshotNameBytes && absl::ascii_isalpha(name[0]) &&
      std::ranges::all_of(name, allowed))
    return OkStatus();
  return InvalidArgument(
      "a snapshot name must start with a letter, contain only letters, digits, hyphens and "
      "underscores, and have at most {} characters",
      kMaxSnapshotNameBytes);
}

StatusOr<Snapshot> LoadSnapshot(ObjectStore& store, const std::string& name) {
  RETURN_IF_ERROR(CheckSnapshotName(name));
  ASSIGN_OR_RETURN(const auto snapshot, LoadSnapshotIfPresent(store, kSnapshotsPrefix + name));
  if (snapshot) return *snapshot;
  std::vector<std::string> names;
  for (const auto& object : store.List(kSnapshotsPrefix).value_or(std::vector<cloud::ObjectInfo>()))
    names.push_back(object.name.substr(object.name.rfind('/') + 1));
  return NotFound("snapshot {} does not exist in {}{}", name, store.url(),
                  DidYouMean(ClosestName(name, names)));
}

StatusOr<SnapshotListing> ListSnapshots(ObjectStore& store, const std::string& prefix) {
  ASSIGN_OR_RETURN(const auto objects, store.List(prefix));
  SnapshotListing listing;
  for (const cloud::ObjectInfo& object : objects) {
    if (!CheckSnapshotName(object.name.substr(prefix.size())).ok()) continue;  // It is not ours.
    const auto snapshot = LoadSnapshotIfPresent(store, object.name);
    if (absl::IsDataLoss(snapshot.status())) {
      listing.damaged.push_back(snapshot.status());
      continue;
    }
    RETURN_IF_ERROR(snapshot.status());
    if (snapshot->has_value()) listing.snapshots.push_back(**snapshot);
  }
  return listing;
}

StatusOr<std::optional<Snapshot>> FindRepeatedSnapshot(ObjectStore& store, const std::string& name,
                                                       const std::string& token) {
  RETURN_IF_ERROR(CheckSnapshotName(name));
  ASSIGN_OR_RETURN(auto existing, LoadSnapshotIfPresent(store, kSnapshotsPrefix + name));
  if (existing && (token.empty() || existing->token != token)) return SnapshotExists(store, name);
  return existing;
}

StatusOr<Snapshot> CreateSnapshot(ObjectStore& store, const Snapshot& snapshot) {
  RETURN_IF_ERROR(CheckSnapshotName(snapshot.name));
  const std::string name = kSnapshotsPrefix + snapshot.name;
  const Status created = store.PutIfAbsent(name, SealObject(name, snapshot.Encode()));
  if (created.ok()) return snapshot;
  if (!absl::IsAlreadyExists(created)) return created;
  // The store may have retried our own request after losing its reply.
  ASSIGN_OR_RETURN(const auto repeated, FindRepeatedSnapshot(store, snapshot.name, snapshot.token));
  if (!repeated) return SnapshotExists(store, snapshot.name);
  return *repeated;
}

StatusOr<Snapshot> CreateSnapshotOfRetainedPoint(ObjectStore& store, const Clock& clock,
                                                 const std::string& hold_name,
                                                 const Snapshot& snapshot) {
  const Hold hold(store, clock, hold_name, snapshot.point);
  RETURN_IF_ERROR(hold.status());
  ASSIGN_OR_RETURN(const bool retained, IsRetained(store, snapshot.point));
  if (retained) return CreateSnapshot(store, snapshot);
  return Unavailable(
      "cannot create snapshot {}: its state has expired from {} meanwhile; try again",
      snapshot.name, store.url());
}

Status CheckSnapshotObjects(ObjectStore& store, const Snapshot& snapshot) {
  const RecoveryPoint& point = snapshot.point;
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, point.timeline));
  return WithContext(index.FindIntactManifest(point.manifest, point.last_log).status(),
                     fmt::format("snapshot {} cannot be restored", snapshot.name));
}

Status CopyObjects(ObjectStore& from, ObjectStore& to, const RecoveryPoint& point,
                   const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(from, point.timeline));
  ASSIGN_OR_RETURN(const auto names, index.ObjectsOf(point.manifest, point.last_log));
  for (size_t i = 0; i < names.size(); ++i) {
    RETURN_IF_ERROR(progress("copying objects", i, names.size()));
    // The manifest comes last in `names`. An intact object is never written twice, so that a
    // repeated or later copy uploads only what is new.
    Status present = LoadBody(to, names[i]).status();
    if (present.ok()) continue;
    if (!absl::IsDataLoss(present)) return present;
    ASSIGN_OR_RETURN(const std::string body, LoadBodyOrMark(from, names[i]));
    RETURN_IF_ERROR(to.Put(names[i], SealObject(names[i], body)));
  }
  return OkStatus();
}

Hold::Hold(ObjectStore& store, const Clock& clock, std::string name, const RecoveryPoint& point)
    : store_(store), clock_(clock), snapshot_{.name = std::move(name), .point = point} {
  Renew();
}

Hold::~Hold() { store_.Delete(kHoldsPrefix + snapshot_.name).IgnoreError(); }

void Hold::MoveTo(const RecoveryPoint& point) {
  snapshot_.point = point;
  snapshot_.expires_us = 0;
  Renew();
}

void Hold::Renew() {
  const int64_t now_us = clock_.WallMicros();
  const int64_t left_us = snapshot_.expires_us - now_us;  // A step of the clock can raise it.
  if (left_us > kHoldLifetimeUs / 2 && left_us <= kHoldLifetimeUs) return;
  snapshot_.expires_us = now_us + kHoldLifetimeUs;
  status_ = StoreObject(store_, kHoldsPrefix + snapshot_.name, snapshot_);
}

}  // namespace sixfold::storage::backup
