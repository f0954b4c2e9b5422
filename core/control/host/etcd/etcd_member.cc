#include "core/control/host/etcd/etcd_member.h"

#include <absl/strings/str_split.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/control/host/etcd/etcd_membership.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEtcdMemberPollUs = 250'000;
constexpr uint64_t kEtcdCompactionCheckUs = 15'000'000;
/// The current values are far smaller, and nothing reads earlier ones. etcd discards those itself,
/// but its file does not shrink after a burst of changes.
constexpr uint64_t kEtcdCompactionBytes = 64 << 20;

}  // namespace

StatusOr<std::string> FindEtcdProgram() {
  const char* const path = std::getenv("PATH");
  const std::vector<std::string> directories =
      absl::StrSplit(path != nullptr ? path : "/usr/bin", ':');
  for (const std::string& directory : directories)
    if (::access((directory + "/etcd").c_str(), X_OK) == 0) return directory + "/etcd";
  return FailedPrecondition(
      "the program etcd is not in PATH; install it (Debian package etcd-server)");
}

EtcdMember::EtcdMember(EventLoop& loop, const ClusterConfig& config, ProcessTable& processes,
                       const EtcdMonitor& monitor, Revocations revocations)
    : config_(config),
      self_(*config.FindHost(config.this_host)),
      monitor_(monitor),
      revocations_(std::move(revocations)),
      any_member_(loop, config),
      own_member_(loop, {EtcdUrl(self_, kEtcdClientPortOffset)}, config.tls),
      process_(processes.Add(
          ProcessKind::kEtcd, "",
          {[this](const Supervised&, ProcessSpec* spec) { spec->arguments = Arguments(); },
           [this](bool adopted) { adopted_ = adopted; },
           [this](const ProcessEnd&) {
             votes_ = false;
             initial_cluster_.clear();
           }})),
      disk_(loop),
      creates_cluster_(PathExists(CreateEtcdFile(config)).value_or(false)),
      poll_(loop.Every(kEtcdMemberPollUs, [this] { Poll(); })),
      compaction_(loop.Every(kEtcdCompactionCheckUs, [this] {
        // A request that is no longer needed must not split etcd at a later start.
        if (votes_ && disk_.idle() && monitor_.Describe().has_quorum()) EndCreation();
        Compact();
      })) {
  process_.AdoptIfRunning();
  Poll();
}

std::vector<std::string> EtcdMember::Arguments() const {
  HostConfig listener = self_;
  if (!NetworkRange::Parse(self_.address))
    listener.address = "0.0.0.0";  // etcd does not listen on a name.
  std::vector<std::string> arguments = {
      FindEtcdProgram().value_or("/usr/bin/etcd"), "--name=" + self_.name,
      "--data-dir=" + directory(),
      "--listen-client-urls=" + EtcdUrl(listener, kEtcdClientPortOffset),
      "--advertise-client-urls=" + own_member_.endpoint(),
      "--listen-peer-urls=" + EtcdUrl(listener, kEtcdPeerPortOffset),
      "--initial-advertise-peer-urls=" + peer_url(),
      // A host with several addresses may connect from one that its certificate does not name.
      "--experimental-peer-skip-client-san-verification", "--client-crl-file=" + revocation_file(),
      "--peer-crl-file=" + revocation_file(), "--pre-vote", "--snapshot-count=10000",
      "--max-txn-ops=4096", "--auto-compaction-retention=5m",
      "--logger=zap",  // etcd logs a warning for every request through its JSON gateway.
      "--log-level=error"};
  for (const std::string prefix : {"--", "--peer-"})
    arguments.insert(
        arguments.end(),
        {prefix + "client-cert-auth", prefix + "trusted-ca-file=" + config_.tls.ca,
         prefix + "cert-file=" + config_.tls.cert, prefix + "key-file=" + config_.tls.key});
  // A member without data and without a list of the others exits, instead of creating a cluster.
  arguments.push_back(creates_cluster_ ? "--force-new-cluster"
                                       : "--initial-cluster-state=existing");
  if (!initial_cluster_.empty()) arguments.push_back("--initial-cluster=" + initial_cluster_);
  return arguments;
}

StatusOr<bool> EtcdMember::HasData() const {
  RETURN_IF_ERROR(CheckDiskResponds(directory()));
  return PathExists(directory() + "/member/wal");
}

/// etcd reads the file for each new connection. It does not verify the signature, so the key of the
/// CA, which may be offline, is not needed.
void EtcdMember::PublishRevocations() {
  const std::set<uint64_t> serials = revocations_();
  if (serials == revoked_ || !disk_.idle()) return;
  const auto write = [serials, path = revocation_file()]() -> Status {
    ASSIGN_OR_RETURN(const auto key, protocol::PrivateKey::GenerateEc());
    return ReplaceFile(path, protocol::RevocationList(serials, key));
  };
  disk_.Run("the revocation of certificates", BlockingCalls::kNoTimeout, write,
            [this, serials](const Status& written) {
              if (written.ok()) revoked_ = serials;
              LogProblem(written);
            });
}

void EtcdMember::Poll() {
  PublishRevocations();
  if (votes_ || any_member_.busy() || !disk_.idle() || process_.stopping()) return;
  if (creates_cluster_) {
    if (monitor_.Describe().has_quorum()) return EndCreation();
    if (monitor_.known()) process_.SetWanted(true);
    return;
  }
  if (HasData().value_or(false)) process_.SetWanted(true);
  ReadPeers();
}

void EtcdMember::EndCreation() {
  disk_.Run("the removal of create-etcd", BlockingCalls::kNoTimeout,
            std::bind_front(RemoveDurably, CreateEtcdFile(config_)),
            std::bind_front(&EtcdMember::LogProblem, this));
  creates_cluster_ = false;
}

void EtcdMember::ReadPeers() {
  // The list is not read through the quorum, but it is at least as new as the read before it.
  CheckEtcdQuorum(any_member_, [this](const Status& has_quorum) {
    if (!has_quorum.ok()) return;  // EtcdMonitor reports that.
    any_member_.Post("/v3/cluster/member/list", "{}", [this](const StatusOr<std::string>& reply) {
      if (reply.ok() && poll_.active()) LogProblem(Advance(*reply));
    });
  });
}

Status EtcdMember::Advance(const std::string& member_list) {
  ASSIGN_OR_RETURN(const auto peers, ParseEtcdPeers(member_list));
  ASSIGN_OR_RETURN(const bool has_data, HasData());
  const EtcdStep step = NextEtcdStep(peers, self_.name, peer_url(), has_data);
  switch (step.action) {
    case EtcdStep::kRemove:
      ChangeMembership("remove", {{"ID", step.argument}});
      break;
    case EtcdStep::kDiscardData:
      process_.Stop([this] { DiscardData(); });
      break;
    case EtcdStep::kAddLearner:
      process_.SetWanted(false);
      ChangeMembership("add", {{"peerURLs", {peer_url()}}, {"isLearner", true}});
      break;
    case EtcdStep::kStart:
      initial_cluster_ = step.argument;
      process_.SetWanted(true);
      break;
    case EtcdStep::kPromote:
      ChangeMembership("promote", {{"ID", step.argument}});
      break;
    case EtcdStep::kNone:
      votes_ = process_.running();
      break;
  }
  return OkStatus();
}

void EtcdMember::ChangeMembership(const std::string& verb, const nlohmann::json& request) {
  any_member_.Post("/v3/cluster/member/" + verb, FormatJson(request),
                   [=, this](const StatusOr<std::string>& reply) {
                     if (reply.ok())
                       return log::Info(
                           "etcd has accepted the request to {} the member of this host", verb);
                     LogProblem(WithContext(reply.status(), fmt::format("cannot {} it yet", verb)));
                   });
}

void EtcdMember::DiscardData() {
  log::Warning(
      "this host is no longer a member of etcd; moving its data to {}.removed and joining again",
      directory());
  const auto discard = [path = directory()] {
    std::error_code error;
    std::filesystem::remove_all(path + ".removed", error);
    std::filesystem::rename(path, path + ".removed", error);
    return error ? ErrnoStatus(error.value(), "rename " + path)
                 : SyncDirectory(std::filesystem::path(path).parent_path());
  };
  disk_.Run("the removal of the data of etcd", BlockingCalls::kNoTimeout, discard,
            std::bind_front(&EtcdMember::LogProblem, this));
}

void EtcdMember::LogProblem(const Status& status) {
  if (!status.ok() && std::exchange(logged_, status) != status)
    log::Info("the etcd member of this host: {}", MessageOf(status));
}

void EtcdMember::Compact() {
  const EtcdDatabase* const database = monitor_.DatabaseAt(own_member_.endpoint());
  if (database == nullptr || own_member_.busy()) return;
  if (database->bytes < kEtcdCompactionBytes && !database->alarms.contains(kEtcdNoSpace)) return;
  log::Info("compacting and defragmenting etcd, whose database has {} bytes", database->bytes);
  const nlohmann::json compact{{"revision", database->revision}, {"physical", true}};
  const std::string own_id = database->member_id;
  // The compaction fails if another host has made it already.
  own_member_.Post("/v3/kv/compaction", FormatJson(compact), [=, this](const auto&) {
    own_member_.Post("/v3/maintenance/defragment", "{}",
                     [=, this](const StatusOr<std::string>& reply) {
                       reply.ok() ? ClearAlarms(own_id) : LogProblem(reply.status());
                     });
  });
}

void EtcdMember::ClearAlarms(const std::string& own_id) {
  own_member_.Post("/v3/maintenance/alarm", "{}", [=, this](const StatusOr<std::string>& alarms) {
    if (!alarms.ok()) return LogProblem(alarms.status());
    own_member_.Post("/v3/cluster/member/list", "{}", [=, this](const StatusOr<std::string>& list) {
      const auto peers = list.ok() ? ParseEtcdPeers(*list) : list.status();
      const auto ids = peers.ok() ? FindAlarmsToClear(*alarms, *peers, own_id) : peers.status();
      ids.ok() ? Disarm(*ids) : LogProblem(ids.status());
    });
  });
}

void EtcdMember::Disarm(std::vector<std::string> member_ids) {
  if (member_ids.empty()) return LogProblem(OkStatus());
  const nlohmann::json request{
      {"action", "DEACTIVATE"}, {"memberID", member_ids.back()}, {"alarm", kEtcdNoSpace}};
  member_ids.pop_back();
  own_member_.Post("/v3/maintenance/alarm", FormatJson(request),
                   [this, member_ids](const StatusOr<std::string>& reply) {
                     reply.ok() ? Disarm(member_ids) : LogProblem(reply.status());
                   });
}

void EtcdMember::Stop(std::function<void()> done) {
  poll_.Cancel();
  compaction_.Cancel();
  process_.Stop(std::move(done));
}

void EtcdMember::UndoStart() {
  if (!adopted_) process_.Kill();
}

}  // namespace sixfold::control
