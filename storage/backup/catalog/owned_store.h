// Wraps an object store, and keeps a copy of a cluster from changing the backup of the original.
//
// For each data directory that backs up to it, a location has an owner record with the place of
// that directory (core/cluster/topology/data_dir_identity.h).
//
// Invariants:
// 1. Every write and deletion first reads the record, and fails with FailedPrecondition if it names
//    another place.
// 2. A directory that has left its origin creates a missing record only in a location that has no
//    backup of its cluster.
// 3. Only Claim() replaces an intact record, unless the location was copied with the directory.
//
// Thread-safe.
#pragma once

#include <atomic>

#include "core/cluster/topology/data_dir_identity.h"
#include "storage/backup/format/object_codec.h"

namespace sixfold::storage::backup {

/// Describes what a location is to the cluster that opens it.
enum class LocationRole {
  kOther,          // A request has named it. A missing record is not created.
  kConfigured,     // It is `backup.url`.
  kInsideDataDir,  // It is part of the data directory, so each copy has its own.
};

class OwnedStore final : public ObjectStore {
 public:
  /// `store` must outlive the object. Without an `identity`, nothing is refused.
  OwnedStore(ObjectStore& store, std::string cluster_id,
             std::optional<topology::DataDirIdentity> identity, LocationRole role)
      : store_(store),
        cluster_id_(std::move(cluster_id)),
        identity_(std::move(identity)),
        role_(role) {}

  std::string url() const override { return store_.url(); }
  Status Put(const std::string& name, std::string_view bytes) override;
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override;
  StatusOr<std::string> Get(const std::string& name) override { return store_.Get(name); }
  StatusOr<std::vector<cloud::ObjectInfo>> List(const std::string& prefix) override;
  Status Delete(const std::string& name) override;
  void Cancel() override { store_.Cancel(); }

  /// Returns OK if this data directory may change the location. It may create the record.
  Status CheckOwner();
  /// Returns true if the last completed check found another owner.
  bool refused() const { return refused_; }
  /// Also refuses to list the heads, for a caller that would take them for those of its own volume.
  void HideForeignHeads() { hides_heads_ = true; }
  /// Makes this data directory the owner. The previous owner is refused from then on.
  Status Claim();

 private:
  std::string RecordName() const;
  /// Returns the place from which the location may be changed.
  StatusOr<topology::DirectoryPlace> FindOwner();
  StatusOr<bool> HasBackupOfCluster();

  ObjectStore& store_;
  const std::string cluster_id_;
  const std::optional<topology::DataDirIdentity> identity_;
  const LocationRole role_;
  std::atomic<bool> hides_heads_ = false;
  std::atomic<bool> refused_ = false;
};

}  // namespace sixfold::storage::backup
