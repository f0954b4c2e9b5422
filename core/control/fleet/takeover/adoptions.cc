#include "core/control/fleet/takeover/adoptions.h"

#include <algorithm>

#include "core/base/uuid.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/messages/peer_commands.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/store/spec/host_edits.h"
#include "core/control/store/spec/port_assignment.h"

namespace sixfold::control {
namespace {

constexpr uint32_t kCopiesForAdoption = 4;
constexpr uint64_t kFindCopiesTimeoutMs = 8'000;

/// Returns the storage ID of the cluster that the mounts have, the store lacks, and `name` refers
/// to.
StatusOr<std::string> FindLostCluster(const SpecCatalog& specs, const std::string& name,
                                      std::vector<FoundMount> mounts) {
  std::ranges::sort(mounts, {}, [](const FoundMount& mount) { return mount.spec.version(); });
  std::map<std::string, std::string> ids;  // By storage ID.
  for (const FoundMount& mount : mounts)
    if (specs.NewStorageId(mount.storage_id) == mount.storage_id)
      ids[mount.storage_id] =
          mount.spec.stored.id.empty() ? mount.storage_id : mount.spec.stored.id;
  std::string others;
  for (const auto& [storage_id, id] : ids) {
    if (id == name) return storage_id;
    others += (others.empty() ? ". These clusters can be adopted: " : ", ") + id;
  }
  if (ids.contains(name)) return name;
  return NotFound("no mount has its copies. Mount the disks, or use `sixfoldctl cluster restore`{}",
                  others);
}

/// Returns the newest spec, if the copies may be started.
StatusOr<MountSpec> ChooseSpecToAdopt(const AdoptRequest& request,
                                      const std::vector<FoundMount>& mounts) {
  uint32_t copies = 0;
  std::set<std::string> volumes;
  for (const FoundMount& mount : mounts) {
    if (!mount.in_use.empty()) return FailedPrecondition("{}", mount.in_use);
    copies += mount.copies;
    volumes.insert(mount.spec.stored.volume);
  }
  if (copies == 0)
    return NotFound(
        "no mount has its copies. Mount the disks, or use `sixfoldctl cluster restore`");
  if (volumes.size() > 1 || !Uuid::Parse(*volumes.begin()))
    return FailedPrecondition(
        "the mounts have copies of different volumes ({0}). The file clusters/{1}/{1}.spec on each "
        "mount names its volume; move the unwanted directories away",
        fmt::join(volumes, ", "), mounts[0].storage_id);
  if (copies < kCopiesForAdoption && !request.without_quorum)
    return FailedPrecondition(
        "only {} of its six copies were found, and {} are needed. Mount the other disks and start "
        "the other hosts. If those copies are lost, use --without-quorum and then `sixfoldctl copy "
        "declare-lost`",
        copies, kCopiesForAdoption);
  return std::ranges::max(mounts, {}, [](const FoundMount& mount) { return mount.spec.version(); })
      .spec;
}

/// Returns the ID of the adopted cluster with this ID or storage ID, or an empty string.
std::string FindAdopted(const ClusterRecords& records, const std::string& name) {
  if (records.contains(name)) return records.at(name).origin == kAdoptedOrigin ? name : "";
  for (const auto& [id, record] : records)
    if (record.storage_id == name && record.origin == kAdoptedOrigin) return id;
  return "";
}

/// The spec on a duplicate of the disks names the mounts of the original, which must not be used.
Status CheckMountsAreUnchanged(const ClusterConfig& first, const ClusterConfig& adopted) {
  const std::vector<std::string> wanted = LocalLogMounts(adopted);
  std::vector<std::string> searched = LocalLogMounts(first);
  for (std::string& mount : searched)
    mount = InheritedMount(mount, first.storage_id(), adopted.storage_id());
  if (wanted == searched) return OkStatus();
  return FailedPrecondition(
      "it used the mounts {}, but its copies are now in {}. Mount the disks at their former paths",
      fmt::join(wanted, ", "), fmt::join(searched, ", "));
}

}  // namespace

Adoptions::Adoptions(ClusterLifecycle& lifecycle, PeerHosts& peers)
    : lifecycle_(lifecycle), clusters_(lifecycle.clusters()), peers_(peers) {
  clusters_.AddOrigin({.name = kAdoptedOrigin, .scope = VolumeOrigin::Scope::kOnce});
}

void Adoptions::Adopt(const AdoptRequest& request, const ClusterLifecycle::Started& done) {
  if (const Status valid = CheckIdentifier("cluster ID", request.id); !valid.ok())
    return done(valid);
  const auto start = [=, this](const Status& stored) {
    stored.ok() ? lifecycle_.Start(FindAdopted(clusters_.catalog().records(), request.id), done)
                : done(WithContext(stored, "cannot adopt cluster " + request.id));
  };
  clusters_.store().Refresh([=, this](const Status& read) {
    if (!read.ok()) return done(read);
    const std::string adopted = FindAdopted(clusters_.catalog().records(), request.id);
    if (request.confirm && !adopted.empty()) return Confirm(adopted, start);
    SearchAllHosts([=, this](const std::vector<FoundMount>& mounts) {
      clusters_.store().Update(std::bind_front(&Adoptions::AddCluster, this, request, mounts),
                               start);
    });
  });
}

Status Adoptions::AddCluster(const AdoptRequest& request, std::vector<FoundMount> mounts,
                             StoreTransaction& transaction) const {
  const SpecCatalog& specs = clusters_.specs();
  const ClusterConfig& first = clusters_.owner();
  if (specs.Read(request.id).ok())
    return AlreadyExists("it already exists; see `sixfoldctl cluster list`");
  ASSIGN_OR_RETURN(const std::string storage_id, FindLostCluster(specs, request.id, mounts));
  std::erase_if(mounts, [&](const FoundMount& mount) { return mount.storage_id != storage_id; });
  ASSIGN_OR_RETURN(MountSpec found, ChooseSpecToAdopt(request, mounts));
  const std::string id = found.stored.id.empty() ? request.id : found.stored.id;
  if (specs.Read(id).ok())
    return AlreadyExists("another cluster has taken its ID {}; rename that cluster first", id);
  RETURN_IF_ERROR(lifecycle_.CheckIdIsFree(id));
  ClusterSpec& spec = found.stored.spec;
  ASSIGN_OR_RETURN(const StoredSpec of_first, specs.Read(first.id));
  spec.Set("aws", of_first.spec["aws"]);
  for (const SpecValue& host : SpecValue(spec["hosts"]))
    if (first.FindHost(NameOfEntry(host)) == nullptr)
      spec.PatchEntry("hosts", NameOfEntry(host), nullptr);
  InheritHosts(spec, first.hosts);
  // The backup may still be off because an earlier adoption was never confirmed.
  if (MemberOf(spec["backup"], "enabled") == "false") spec.Patch(found.stored.resumption);
  found.stored.resumption = {{"side_effects", spec["side_effects"]},
                             {"backup", {{"enabled", MemberOf(spec["backup"], "enabled")}}}};
  found.stored.applied_file.Set("aws", spec["aws"]);
  if (!request.confirm && spec["full_copies"] == "3")
    return FailedPrecondition(
        "it has log-only copies, so it cannot run without its backup. If it is not also running on "
        "another machine, use --confirm");
  if (!request.confirm) spec.Patch({{"side_effects", false}, {"backup", {{"enabled", false}}}});
  ASSIGN_OR_RETURN(const DefinedCluster cluster, specs.file().Define(id, found.stored));
  RETURN_IF_ERROR(CheckMountsAreUnchanged(first, cluster.config));
  if (first.is_multi_host() && UsedPorts(specs).contains(cluster.config.azs[0].port))
    return FailedPrecondition(
        "a newer cluster has taken its ports from {} on; delete that cluster first",
        FirstPortOf(spec));
  PutSpec(transaction, request.id, found.stored, found.generation + 1);
  const ClusterRecord record{.id = storage_id,
                             .volume = found.stored.volume,
                             .origin = kAdoptedOrigin,
                             .created_us = clusters_.clock().WallMicros(),
                             .deletion_protection = true,
                             .state = ClusterState::kStopped,
                             .has_run = true};
  transaction.Put(kClusterRecordPrefix + storage_id, EncodeClusterRecord(record),
                  found.record_generation + 1);
  return OkStatus();
}

void Adoptions::Confirm(const std::string& id, const StatusCallback& done) {
  const auto resume = [this, id](ClusterSpec& spec, const ClusterConfig&) {
    ASSIGN_OR_RETURN(const StoredSpec stored, clusters_.specs().Read(id));
    spec.Patch(stored.resumption);
    return OkStatus();
  };
  ChangeCluster(clusters_, id, {resume}, [done](const auto& summary) { done(summary.status()); });
}

void Adoptions::SearchAllHosts(const CopiesFound& done) {
  SearchCopies(searches_, clusters_.owner(), [=, this](std::vector<FoundMount> all) {
    const auto collect = [all, done](const HostReplies& replies) mutable {
      for (const auto& [host, reply] : replies) {
        const auto mounts = ParseStruct<std::vector<FoundMount>>(reply.value_or(""), "the reply");
        if (mounts.ok()) all.insert(all.end(), mounts->begin(), mounts->end());
      }
      done(all);
    };
    const std::string request = EncodeCommand(messages::FindCopiesCommand{});
    peers_.CallHosts(peers_.Names(), request, kFindCopiesTimeoutMs, /*retries=*/0, collect);
  });
}

void Adoptions::AnswerPeer(const Call::Done& answer) {
  SearchCopies(searches_, clusters_.owner(),
               [answer](const std::vector<FoundMount>& mounts) { answer(EncodeStruct(mounts)); });
}

}  // namespace sixfold::control
