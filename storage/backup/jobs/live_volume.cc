#include "storage/backup/jobs/live_volume.h"

#include <nlohmann/json.hpp>

#include "core/aws/cloud/http_client.h"
#include "core/base/net/tls_identity.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/topology/control_socket.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/source/agreed_hash.h"
#include "storage/backup/upload/log_buffer.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kSourceTickUs = 5'000;
constexpr uint64_t kPollIntervalUs = 100'000;
constexpr uint64_t kControlCallMs = 500;
constexpr int kSurveyAttempts = 3;
constexpr uint64_t kBackupStallMs = 30'000;  // In addition to the upload interval.
/// A backup that reports an error gets this long to recover, for example by starting a timeline.
constexpr uint64_t kBackupErrorMs = 10'000;
constexpr int64_t kStatusLifetimeUs = 5'000'000;
constexpr uint64_t kCheckpointWaitMs = 600'000;
constexpr uint64_t kCheckpointRequestMs = 5'000;
constexpr uint64_t kHashedRangeBytes = 16 << 20;

/// Asks this host's sixfoldd to pass the request on to the storage daemon of another host.
void RequestRemoteCheckpoint(const ClusterConfig& cluster, const AzConfig& az) {
  // The request is repeated until a checkpoint is seen.
  cloud::SendOnSocket(ClusterConfig{.data_dir = topology::DeploymentDataDir(cluster)}.ApiSocket(),
                      {.method = "POST",
                       .path = "/v1/storage/" + az.name,
                       .query = "target_cluster=" + cluster.id,
                       .body = EncodeCommand(messages::CheckpointCommand{}),
                       .limits = {SystemClock().MonotonicMillis(), kControlCallMs}})
      .IgnoreError();
}

}  // namespace

std::vector<std::string> StorageAddresses(const ClusterConfig& cluster) {
  std::vector<std::string> addresses;
  for (const AzConfig& az : cluster.azs) addresses.push_back(cluster.StorageAddress(az));
  return addresses;
}

std::vector<std::string> AdditionalNodeAddresses(const ClusterConfig& cluster) {
  const auto file = LoadConfig(cluster.AppliedConfigFile(), MissingPassword::kIgnore);
  auto applied = file.ok() ? file->Cluster(cluster.id) : file.status();
  if (!applied.ok() || !applied->SelectHost(cluster.this_host).ok()) applied = cluster;
  std::vector<std::string> addresses;
  for (const AzConfig& az : applied->azs)
    for (const StorageNodeConfig& node : az.nodes)
      addresses.push_back(applied->StorageAddress(node));
  return addresses;
}

void RequestCheckpoint(const ClusterConfig& cluster) {
  if (std::ranges::none_of(cluster.azs, [&](const AzConfig& az) { return cluster.IsLocal(az); })) {
    for (const AzConfig& az : cluster.azs) RequestRemoteCheckpoint(cluster, az);
    return;
  }
  for (auto az = cluster.azs.rbegin(); az != cluster.azs.rend(); ++az) {
    if (!cluster.IsLocal(*az)) continue;
    const StatusOr<std::string> reply =
        topology::ControlCall(cluster.StorageControlSocket(az->name),
                              EncodeCommand(messages::CheckpointCommand{}), kControlCallMs);
    if (reply.ok() && *reply == "{}") return;
  }
}

LiveVolume::LiveVolume(const ClusterConfig& cluster, std::unique_ptr<TlsIdentity> tls)
    : cluster_(cluster),
      tls_(std::move(tls)),
      network_(loop_, tls_.get()),
      source_(network_, clock_, cluster.storage_id(), StorageAddresses(cluster)),
      tick_(loop_.Every(kSourceTickUs, [this] { source_.Tick(); })) {}

LiveVolume::~LiveVolume() = default;

StatusOr<std::unique_ptr<LiveVolume>> LiveVolume::Connect(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(auto tls, LoadTlsIdentity(cluster));
  std::unique_ptr<LiveVolume> volume(new LiveVolume(cluster, std::move(tls)));
  ASSIGN_OR_RETURN(volume->survey_, volume->TakeSurvey());
  return volume;
}

template <typename T, typename Start>
StatusOr<T> LiveVolume::Await(Start start) {
  std::optional<StatusOr<T>> result;
  start([&](StatusOr<T> value) { result = std::move(value); });
  while (!result) loop_.RunOnce();
  return *std::move(result);
}

void LiveVolume::Sleep(uint64_t us) {
  bool elapsed = false;
  const auto timer = loop_.After(us, [&] { elapsed = true; });
  while (!elapsed) loop_.RunOnce();
}

StatusOr<Survey> LiveVolume::TakeSurvey() {
  StatusOr<Survey> survey;
  for (int i = 0; i < kSurveyAttempts && !survey.ok(); ++i)
    survey = Await<Survey>([&](auto done) { source_.TakeSurvey(done); });
  return survey;
}

StatusOr<Head> LiveVolume::WaitForBackup(ObjectStore& store,
                                         const std::function<bool(const Head&)>& reached,
                                         const ProgressCallback& progress) {
  const uint64_t stall_ms = kBackupStallMs + cluster_.settings.backup_interval_ms;
  const int64_t started_us = clock_.WallMicros();
  uint64_t advanced_ms = clock_.MonotonicMillis();
  uint64_t healthy_ms = advanced_ms;
  std::pair<int64_t, Lsn> seen;
  while (clock_.MonotonicMillis() - advanced_ms < stall_ms) {
    ASSIGN_OR_RETURN(const auto heads, LoadHeads(store, VolumePath(cluster_.storage_id(), id())));
    if (!heads.empty()) {
      const Head& head = heads.back();
      if (head.restorable() && reached(head)) return head;
      const std::pair position(head.latest_us, head.last_log.to);
      // A head that claims the present without satisfying `reached` follows another log.
      const int64_t latest_us = head.clocks.ClockTimeOf(head.latest_us);
      const bool foreign = head.restorable() && latest_us > started_us &&
                           latest_us < clock_.WallMicros() + kClockSkewUs;
      if (std::exchange(seen, position) != position && !foreign)
        advanced_ms = clock_.MonotonicMillis();
    }
    const Json status = LocalBackupStatus();
    const std::string error = JsonMemberText(status, "error");
    // An export ends the error, unless it waits for space itself.
    const bool recovers = FlagOf(status, "exporting") && !FlagOf(status, "low_on_space");
    if (error.empty() || recovers) healthy_ms = clock_.MonotonicMillis();
    // On several hosts, a process is also displaced when the backup moves to another host.
    const bool has_duplicate = FlagOf(status, "displaced") && !cluster_.is_multi_host();
    if (has_duplicate || clock_.MonotonicMillis() - healthy_ms > kBackupErrorMs)
      return Unavailable("the continuous backup is not advancing: {}", error);
    const bool exporting = !heads.empty() && heads.back().last_manifest.empty();
    RETURN_IF_ERROR(
        progress(exporting ? "waiting for the first export" : "waiting for the backup", 0, 0));
    Sleep(kPollIntervalUs);
  }
  return Unavailable(
      "the continuous backup in {} has not advanced for {} s; `sixfoldctl backup show` shows why",
      store.url(), stall_ms / 1000);
}

Status LiveVolume::WaitForTime(ObjectStore& store, int64_t time_us,
                               const ProgressCallback& progress) {
  const auto interval_us = static_cast<int64_t>(cluster_.settings.backup_interval_ms) * 1000;
  std::optional<int64_t> first_us;  // The latest time of the first head with all surveyed commits.
  const auto reached = [&](const Head& head) {
    const int64_t latest_us = head.clocks.ClockTimeOf(head.latest_us);
    // A head that is ahead of this host's clock may not know yet that the clock was corrected.
    if (latest_us >= time_us && latest_us <= clock_.WallMicros()) return true;
    if (head.last_log.to < survey_.barrier) return false;
    if (!first_us) first_us = latest_us;
    // The clock of the writer is behind if the backup advances and still stays far from the time.
    return latest_us >= time_us ||
           (latest_us != *first_us && time_us - latest_us > kClockSkewUs + interval_us);
  };
  return WaitForBackup(store, reached, progress).status();
}

Json LiveVolume::LocalBackupStatus() const {
  const Json status = ReadBackupStatusFile(cluster_);
  const auto updated_us = static_cast<int64_t>(NumberOf(status, "updated_us"));
  return std::abs(clock_.WallMicros() - updated_us) < kStatusLifetimeUs ? status : Json::object();
}

bool LiveVolume::Continues(const LogObject& stored, const LogName& name) {
  const StatusOr<LogBuffer> buffer = LogBuffer::After(name, stored);
  if (!buffer.ok()) return false;
  for (const CopyReport& copy : survey_.copies) {
    if (buffer->MayEndAt(copy.tail)) return true;
  }
  for (size_t daemon = 0; daemon < cluster_.azs.size(); ++daemon) {
    const auto bytes = Await<std::string>([&](auto done) { source_.FetchLog(name.to, done); });
    if (!bytes.ok() || bytes->empty()) continue;
    const StatusOr<BatchView> next = BatchView::Parse(*bytes);
    return next.ok() && buffer->IsNext(*next);
  }
  return false;
}

StatusOr<Head> LiveVolume::WaitForSurveyedCommits(ObjectStore& store,
                                                  const ProgressCallback& progress) {
  const auto reached = [&](const Head& head) {
    if (head.last_log.to < survey_.barrier) return false;
    const auto stored =
        LoadObject<LogObject>(store, head.timeline.prefix() + head.last_log.ToString());
    // The caller reads this object too, and reports the damage.
    if (!stored.ok()) return absl::IsDataLoss(stored.status());
    // A fetch retains log while its connection lasts, so it gets a connection of its own.
    const auto volume = Connect(cluster_);
    return volume.ok() && (*volume)->Continues(*stored, head.last_log);
  };
  return WaitForBackup(store, reached, progress);
}

Status LiveVolume::WaitForCheckpoint(Lsn lowest, const ProgressCallback& progress) {
  const uint64_t start_ms = clock_.MonotonicMillis();
  for (uint64_t request_ms = 0; clock_.MonotonicMillis() - start_ms < kCheckpointWaitMs;) {
    ASSIGN_OR_RETURN(const Survey survey, TakeSurvey());
    for (const CopyReport& copy : survey.copies) {
      if (copy.applied >= lowest) return OkStatus();
    }
    if (clock_.MonotonicMillis() >= request_ms) {
      request_ms = clock_.MonotonicMillis() + kCheckpointRequestMs;
      RequestCheckpoint(cluster_);
    }
    RETURN_IF_ERROR(progress("waiting for a checkpoint", 0, 0));
    Sleep(kPollIntervalUs);
  }
  return Unavailable("no storage daemon has finished a checkpoint within {} s",
                     kCheckpointWaitMs / 1000);
}

StatusOr<std::vector<VolumeHashes>> LiveVolume::HashRows(Lsn lowest,
                                                         const ProgressCallback& progress) {
  source_.SetAdditionalNodes(AdditionalNodeAddresses(cluster_));
  RETURN_IF_ERROR(WaitForCheckpoint(lowest, progress));
  if (source_.spread()) return HashSpreadRows(lowest, progress);
  Status first_error;
  for (const size_t daemon : source_.DaemonsByCheckpoint()) {
    StatusOr<VolumeHashes> hashes = HashRowsIn(daemon, lowest, progress);
    if (hashes.ok()) return std::vector{*std::move(hashes)};
    first_error.Update(hashes.status());
  }
  return first_error.ok() ? Unavailable("no storage daemon is reachable") : first_error;
}

StatusOr<VolumeHashes> LiveVolume::HashRowsIn(size_t daemon, Lsn lowest,
                                              const ProgressCallback& progress) {
  VolumeHashes hashes;
  Compare request{.max_bytes = kHashedRangeBytes};
  request.begin = kLocalKeysEnd;
  do {
    RETURN_IF_ERROR(progress("computing checksums of the current data",
                             hashes.ranges.size() * kHashedRangeBytes, 0));
    ASSIGN_OR_RETURN(const auto reply, Await<CompareReply>([&](auto done) {
                       source_.CompareRange(daemon, request, done);
                     }));
    if (reply.at < lowest) return Unavailable("the last checkpoint of a storage daemon is too old");
    ASSIGN_OR_RETURN(const ComparedCopy copy, AgreedHash(reply));
    hashes.lsn = reply.at;
    hashes.ranges.push_back({request.begin, reply.end, copy.hash});
    request.session = reply.session;
    request.begin = reply.end;
  } while (!request.begin.empty());
  return hashes;
}

StatusOr<CompareReply> LiveVolume::HashOnAnyNode(const std::string& begin, Lsn lowest,
                                                 std::map<size_t, uint64_t>* sessions) {
  std::vector<size_t> daemons = source_.DaemonsByCheckpoint();
  std::stable_partition(daemons.begin(), daemons.end(),
                        [&](size_t daemon) { return sessions->contains(daemon); });
  for (const size_t daemon : daemons) {
    Compare request{.max_bytes = kHashedRangeBytes, .begin = begin};
    if (sessions->contains(daemon)) request.session = sessions->at(daemon);
    auto reply =
        Await<CompareReply>([&](auto done) { source_.CompareRange(daemon, request, done); });
    if (reply.ok() && reply->at < lowest) source_.HastenCheckpoint(daemon, lowest);
    if (!reply.ok() || reply->at < lowest || !AgreedHash(*reply).ok()) continue;
    (*sessions)[daemon] = reply->session;
    return reply;
  }
  sessions->clear();
  return Unavailable("no storage node can provide a range of the rows; see `sixfoldctl node list`");
}

StatusOr<std::vector<VolumeHashes>> LiveVolume::HashSpreadRows(Lsn lowest,
                                                               const ProgressCallback& progress) {
  std::map<Lsn, VolumeHashes> parts;
  std::map<size_t, uint64_t> sessions;
  uint64_t hashed_bytes = 0, advanced_ms = clock_.MonotonicMillis();
  for (std::string begin(kLocalKeysEnd); !begin.empty();) {
    RETURN_IF_ERROR(progress("computing checksums of the current data", hashed_bytes, 0));
    const StatusOr<CompareReply> reply = HashOnAnyNode(begin, lowest, &sessions);
    if (!reply.ok()) {
      if (clock_.MonotonicMillis() - advanced_ms > kCheckpointWaitMs) return reply.status();
      Sleep(kPollIntervalUs);
      continue;
    }
    parts[reply->at].lsn = reply->at;
    parts[reply->at].ranges.push_back({begin, reply->end, AgreedHash(*reply)->hash});
    begin = reply->end;
    hashed_bytes += kHashedRangeBytes;
    advanced_ms = clock_.MonotonicMillis();
  }
  std::vector<VolumeHashes> ascending;
  for (auto& [lsn, part] : parts) ascending.push_back(std::move(part));
  return ascending;
}

}  // namespace sixfold::storage::backup
