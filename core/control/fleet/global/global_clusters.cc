#include "core/control/fleet/global/global_clusters.h"

#include <algorithm>

#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/control/fleet/global/global_description.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kGlobalBusyPollUs = 10'000;
constexpr uint64_t kGlobalMemberPollUs = 100'000;
constexpr uint64_t kGlobalQuietPollUs = 1'000'000;
constexpr uint64_t kGlobalBusyMs = 2'000;
constexpr uint64_t kGlobalStatusFileIntervalMs = 500;

bool HasSettingsOf(ManagedCluster* cluster, const std::string& key) {
  if (cluster == nullptr) return false;
  const auto& settings = cluster->supervisor().replicator().settings();
  return settings && settings->name == key;
}

}  // namespace

GlobalClusters::GlobalClusters(RuntimeClusters& clusters)
    : clusters_(clusters),
      catalog_(clusters.resources(),
               [this] {
                 peers_.Announce();
                 Hurry();
               }),
      reports_(clusters.clock()),
      peers_(clusters.loop(), clusters.clock(), clusters.owner(), catalog_, reports_) {
  clusters.set_describe_membership([this](const std::string& volume) {
    return DescribeGlobalMembership(catalog_.records(), volume);
  });
  Hurry();
}

bool GlobalClusters::IsIdle() const {
  return catalog_.records().empty() && !clusters_.owner().region.has_listener() &&
         peers_.gateway() == nullptr;
}

Status GlobalClusters::ApplyConfig() {
  if (IsIdle() || stopped_) return OkStatus();
  Hurry();
  return peers_.OpenGateway();
}

void GlobalClusters::Stop() {
  stopped_ = true;
  poll_.Cancel();
}

void GlobalClusters::Hurry() {
  busy_until_ms_ = clusters_.clock().MonotonicMillis() + kGlobalBusyMs;
  next_status_files_ms_ = 0;
  Schedule(0);
}

void GlobalClusters::Schedule(uint64_t delay_us) {
  if (!stopped_) poll_ = clusters_.loop().After(delay_us, [this] { Poll(); });
}

StatusOr<std::string> GlobalClusters::VolumeOf(const std::string& cluster) const {
  if (!clusters_.catalog().known()) return Unavailable("the clusters have not been read yet");
  const auto found = clusters_.catalog().records().find(cluster);
  if (found == clusters_.catalog().records().end() ||
      found->second.state == ClusterState::kDeleting)
    return NotFound("cluster {} does not exist; see `sixfoldctl cluster list`", cluster);
  std::string volume = clusters_.VolumeOf(found->second);
  if (volume.empty()) return Unavailable("the storage of cluster {} is starting", cluster);
  return volume;
}

void GlobalClusters::Poll() {
  if (IsIdle()) return;
  const uint64_t now_ms = clusters_.clock().MonotonicMillis();
  const uint64_t quiet_us = members_.empty() ? kGlobalQuietPollUs : kGlobalMemberPollUs;
  Schedule(now_ms < busy_until_ms_ || !records_are_current_ ? kGlobalBusyPollUs : quiet_us);
  if (!catalog_.known()) return;
  peers_.OpenGateway().IgnoreError();
  records_are_current_ |= peers_.has_asked_all() && !catalog_.busy();
  status_files_due_ = now_ms >= next_status_files_ms_;
  if (status_files_due_) next_status_files_ms_ = now_ms + kGlobalStatusFileIntervalMs;
  for (const auto& [uuid, record] : catalog_.records()) PollRecord(record);
  const GatewayRoutes routes = routes_.Finish();
  if (Gateway* const gateway = peers_.gateway()) gateway->SetRoutes(routes);
  peers_.Poll();
}

void GlobalClusters::PollRecord(const GlobalRecord& record) {
  for (const auto& [key, member] : record.members) {
    if (member.region == region()) {
      PollMember(record, key);
    } else if (member.live() && VolumeOf(member.cluster).value_or("") == member.volume) {
      // This region has been renamed.
      ChangeMember(record, key, [name = region()](GlobalMember& own) { own.region = name; });
    }
  }
  PollEndpoint(record);
}

void GlobalClusters::PollMember(const GlobalRecord& record, const std::string& key) {
  const GlobalMember& member = record.members.at(key);
  ManagedCluster* const cluster = clusters_.FindRunning(member.cluster);
  // A member that another region has removed must still become a standalone cluster.
  const bool has_settings = HasSettingsOf(cluster, key);
  if (!member.live() && !has_settings) return static_cast<void>(members_.erase(key));
  const StatusOr<std::string> volume = VolumeOf(member.cluster);
  if (absl::IsUnavailable(volume.status())) return;
  if (volume.value_or("") != member.volume) {
    if (volume.ok() && member.live() && !catalog_.busy())
      log::Warning(
          "cluster {} has a new volume, without the data of global cluster {}, and is no longer a "
          "member",
          member.cluster, record.settings.id);
    return ChangeMember(record, key,
                        [](GlobalMember& gone) { gone.stage = MemberStage::kRemoved; });
  }
  members_.try_emplace(key, clusters_.clock(), catalog_, reports_, key);
  if (cluster != nullptr && !cluster->supervisor().stopping())
    return ReconcileRunningMember(record, key, *cluster);
  const bool joining = member.stage == MemberStage::kJoining;
  if (reports_.Put(key, {clusters_.clock().WallMicros(), joining ? "creating" : "stopped"}))
    peers_.Announce();
}

void GlobalClusters::ReconcileRunningMember(const GlobalRecord& record, const std::string& key,
                                            ManagedCluster& cluster) {
  ReplicatorProcess& replicator = cluster.supervisor().replicator();
  // A cluster that has just left one global cluster may be in the next record already.
  if (const auto& settings = replicator.settings();
      settings && settings->name != key && members_.contains(settings->name))
    return;
  LocalMember& member = members_.at(key);
  replicator.set_observer([this] { Hurry(); });
  member.Reconcile(record, cluster, records_are_current_);
  if (!replicator.settings()) return;
  routes_.AddMember(record, key, cluster);
  const bool reports = replicator.wanted() || !cluster.config().is_multi_host();
  if (reports && reports_.Put(key, member.Report(record, cluster))) peers_.Announce();
  const std::string path = topology::GlobalStatusFile(cluster.config().RunDir());
  if (!status_files_due_ || !CheckDiskResponds(path).ok()) return;
  const auto status = GlobalStatusOf(record, key, reports_, cluster.config());
  const auto write = [path, status] {
    if (const Status written = topology::WriteGlobalStatus(path, status); !written.ok())
      log::Debug("{}", MessageOf(written));
    return OkStatus();
  };
  AccessDiskLater(path, write).IgnoreError();
}

void GlobalClusters::ChangeMember(const GlobalRecord& record, const std::string& key,
                                  const std::function<void(GlobalMember&)>& change) {
  if (catalog_.busy() || !record.members.at(key).live()) return;
  const auto apply = [key, change](GlobalRecord& newest) {
    change(newest.members.at(key));
    ++newest.members.at(key).version;
    return OkStatus();
  };
  catalog_.UpdateRecord(record.uuid, apply, LogGlobalChange);
}

/// A region with a pool gives the global cluster an endpoint as soon as it has a member of it.
void GlobalClusters::PollEndpoint(const GlobalRecord& record) {
  const std::string address = catalog_.EndpointOf(record.uuid);
  if (!address.empty() && record.exists())
    return routes_.AddEndpoint(record, address, clusters_.owner().settings.wait_for_writer_ms);
  if (catalog_.busy() || !status_files_due_) return;
  if (!address.empty()) return catalog_.SetEndpoint(record.uuid, "", LogGlobalChange);
  const bool has_member = std::ranges::any_of(record.members, [this](const auto& entry) {
    return entry.second.live() && entry.second.region == region();
  });
  if (!has_member) return;
  if (const auto assigned = clusters_.NewPoolAddress(); assigned.ok())
    catalog_.SetEndpoint(record.uuid, *assigned, LogGlobalChange);
}

}  // namespace sixfold::control
