#include "cmd/sixfoldctl/setup/join_command.h"

#include <unistd.h>

#include <csignal>
#include <iostream>

#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/setup/host_checks.h"
#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/text_file.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/fleet/growth/growth_plan.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/etcd/etcd_monitor.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/mount_specs.h"

namespace sixfold::control {
namespace {

Status InstallJoinFiles(HostSetup& setup, const HostKeyPair& key, JoinReply reply) {
  const LocalDaemon& daemon = setup.daemon();
  const ClusterConfig& cluster = setup.cluster();
  RETURN_IF_ERROR(setup.ReplaceFormerCluster());
  for (const auto& [purpose, path] : SharedSecretFiles(setup.file(), cluster.this_host)) {
    RETURN_IF_ERROR(setup.ReplaceAndKeep(path, reply.secrets[purpose]));
  }
  if (reply.growth.active()) {
    RETURN_IF_ERROR(daemon.WriteFile(GrowthFile(cluster), EncodeStruct(reply.growth)));
    // A storage daemon builds a copy only on a mount that has this directory.
    for (const std::string& mount : LocalLogMounts(cluster))
      RETURN_IF_ERROR(daemon.CreateDirectory(encryption::CopiesDirectory(mount, cluster)));
  }
  RETURN_IF_ERROR(daemon.WriteFile(cluster.tls.key, key.private_key));
  RETURN_IF_ERROR(daemon.WriteFile(cluster.tls.cert, reply.certificate));
  return daemon.WriteFile(cluster.tls.ca, reply.ca);
}

/// A token that was prepared in advance is refused until `sixfoldctl init` has registered it.
StatusOr<JoinReply> AwaitInvitation(const JoinToken& token, uint32_t wait_s) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + uint64_t{wait_s} * 1000;
  for (;; ::sleep(1)) {
    StatusOr<JoinReply> reply = RequestToJoin(token, JoinStep::kDescribe);
    if (reply.ok() || clock.MonotonicMillis() >= deadline_ms) return reply;
  }
}

/// Waits until this host's member of etcd serves reads, which only a voting member does.
Status AwaitEtcdMember(const ClusterConfig& cluster) {
  if (!RunsEtcdMember(cluster, cluster.this_host)) return OkStatus();
  EventLoop loop;
  EtcdClient client(loop, {EtcdUrl(*cluster.FindHost(cluster.this_host), kEtcdClientPortOffset)},
                    cluster.tls);
  Status serves;
  AwaitSetupStep([&] {
    CheckEtcdQuorum(client, [&](const Status& read) { serves = read; });
    while (client.busy()) loop.RunOnce();
    return serves.ok();
  });
  return WithContext(
      serves,
      "sixfoldd has started, but has not joined etcd yet; see `sixfoldctl event list --log`");
}

}  // namespace

JoinCommand::JoinCommand(CLI::App& app)
    : command_(app.add_subcommand("join", "Set up this host with a token, and start it")) {
  command_
      ->add_option("token", token_,
                   "Token from `init` or `host add`, or - to read it from standard input")
      ->required();
  command_
      ->add_option("--etcd", etcd_endpoints_,
                   "Reach an external etcd at these URLs instead of the cluster's")
      ->delimiter(',');
  command_->add_flag("--force", force_,
                     "Replace the configuration file even if its cluster may hold data");
  AcceptUnits(
      command_->add_option("--wait", wait_s_,
                           "Wait this long for the first host to accept the token (default: 0)"),
      units::kSeconds);
  command_->add_flag("--no-start", no_start_, "Write the files, but do not start sixfoldd");
}

Status JoinCommand::Preflight(const JoinToken& token, HostSetup& setup) const {
  RETURN_IF_ERROR(setup.CheckConfigFile(force_));
  ASSIGN_OR_RETURN(const JoinReply reply, AwaitInvitation(token, wait_s_));
  RETURN_IF_ERROR(CheckClockAgainst(token.issuer, reply.time_us));
  ASSIGN_OR_RETURN(const Config file,
                   ParseConfigText(reply.configuration, "the configuration of the cluster"));
  SpecValue document = DocumentOf(file);
  if (!etcd_endpoints_.empty()) {
    if (file.clusters.front().etcd.endpoints.empty())
      return InvalidArgument("the cluster has no external etcd; omit --etcd");
    document["clusters"][0]["etcd"]["endpoints"] = etcd_endpoints_;
  }
  RETURN_IF_ERROR(setup.Configure(document, token.host));
  // The state and the copies of a cluster with another CA must not mix with those of this one.
  const StatusOr<std::string> former_ca = CaFingerprint(setup.cluster().tls);
  const bool is_new = former_ca.ok() && *former_ca != token.ca_fingerprint;
  RETURN_IF_ERROR(setup.CheckHost(is_new, reply.volume));
  // The replacement of a host must not depend on the backup's disk.
  if (const Status backup = setup.CheckBackupDirectory(); !backup.ok())
    setup.Warn(std::string(MessageOf(backup)));
  ASSIGN_OR_RETURN(const auto listeners, OccupyInternalPorts(setup.cluster()));
  return RequestToJoin(token, JoinStep::kProbe).status();
}

Status JoinCommand::SetUp(HostSetup& setup) const {
  ASSIGN_OR_RETURN(const JoinToken token, JoinToken::Parse(token_));
  RETURN_IF_ERROR(Preflight(token, setup));
  ASSIGN_OR_RETURN(const HostKeyPair key, GenerateHostKey());
  ASSIGN_OR_RETURN(const JoinReply reply, RequestToJoin(token, JoinStep::kRedeem, key.public_key));
  if (const Status installed = InstallJoinFiles(setup, key, reply); !installed.ok())
    return FailedPrecondition("{}. The token is spent; get another with `sixfoldctl host add`",
                              MessageOf(installed));
  RETURN_IF_ERROR(setup.Finish(!no_start_));
  return no_start_ ? OkStatus() : AwaitEtcdMember(setup.cluster());
}

int JoinCommand::Run(const Invocation& call) {
  std::signal(SIGPIPE, SIG_IGN);
  if (token_ == "-") std::cin >> token_;
  HostSetup setup(call.config_path);
  if (const Status joined = SetUp(setup); !joined.ok()) return ReportFailure(joined);
  const Json result = setup.Describe();
  const std::string next =
      no_start_ ? "Start it in this directory: sixfoldd --config " + setup.daemon().config_path()
                : "`sixfoldctl status` shows the state of the cluster.";
  return ReportSuccess(call.as_json, result,
                       fmt::format("host {} is set up{}\n\n{}", setup.cluster().this_host,
                                   WarningLines(result), next));
}

}  // namespace sixfold::control
