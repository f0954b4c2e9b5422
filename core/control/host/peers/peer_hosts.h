// PeerHosts connects the deployment, or one cluster, with its counterparts on the other hosts, and
// has their most recent reports (docs/internals/formats/host-links.md).
//
// A cluster on a single host has no peers. The object then opens nothing, and the methods that
// name a host must not be called. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/command.h"
#include "core/cluster/topology/instance_prober.h"
#include "core/control/host/peers/host_links.h"
#include "core/control/host/peers/host_watch.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

/// The recipient of requests that are for a peer's sixfoldd and not for one of its processes.
inline constexpr char kSixfolddRecipient[] = "sixfoldd";
/// The recipient of requests for a storage daemon is this prefix followed by its node's name.
inline constexpr std::string_view kStorageRecipientPrefix = "storage-";

/// Maps each host to its reply, or to the reason why there is none.
using HostReplies = std::map<std::string, StatusOr<std::string>>;

class PeerHosts {
 public:
  /// The arguments must outlive the object. `links` is null on a single host.
  PeerHosts(EventLoop& loop, const Clock& clock, const ClusterConfig& config, HostLinks* links,
            const std::string& channel);

  /// Makes `handler(command, answer)` execute the commands of this type that other hosts send.
  template <typename Command>
  void AddCommand(auto handler) {
    commands_[Command::kCommand] = [handler](const ReceivedCommand& request, const auto& answer) {
      handler(*request.As<Command>(), answer);
    };
  }
  /// Refuses all further requests of the other hosts.
  void Stop() { commands_.clear(); }

  /// Requests new reports from the other hosts when they are due.
  void Poll(bool is_leader);
  /// Probes the instances of the other hosts when that is due.
  void ProbeInstances(const topology::Topology& record) { prober_.Poll(record); }
  /// Follows a change of the configured hosts.
  void SyncHosts();
  /// Returns the names of the other hosts.
  std::vector<std::string> Names() const;
  /// Returns the most recent report of another host, or null if that host is unreachable.
  const HostReport* report(const std::string& host) const { return watch_->report(host); }

  /// Returns the monotonic time at which that report was requested, or 0 if there is none.
  uint64_t report_requested_ms(const std::string& host) const { return watch_->seen_ms(host); }

  /// Returns the resources of this host or another, or nothing if that host is unreachable.
  std::optional<HostResources> ResourcesOf(const std::string& host) const;

  /// Sends a request to the sixfoldd of another host. `done` receives Unavailable if there is no
  /// connection.
  void CallHost(const std::string& host, std::string_view request, uint64_t timeout_ms,
                Call::Done done);
  /// Calls each of `hosts`, and runs `done` when all have replied or failed. A request that fails
  /// while its host counts as reachable is repeated every 200 ms, up to `retries` times.
  void CallHosts(const std::vector<std::string>& hosts, const std::string& request,
                 uint64_t timeout_ms, int retries, const std::function<void(HostReplies)>& done);
  /// Sends a request to the daemon of a storage node, on this host or another.
  Call CallStorage(const StorageNodeConfig& node, const std::string& request, uint64_t timeout_ms,
                   Call::Done done);
  /// Sends a request to the sixfoldd of every other host, and ignores the replies. `done` runs when
  /// each has replied, has failed or has taken a second; on a single host it runs at once.
  void Announce(const std::string& request, const std::function<void()>& done);
  /// Returns an object that represents an instance of another host. It must not outlive this one.
  std::unique_ptr<Instance> MakeRemoteInstance(const InstanceConfig& instance);

 private:
  /// Executes a command, or relays a request to the control socket of one of the processes.
  void Handle(const std::string& to, const std::string& request, const Call::Done& answer);
  void HandleCommand(const std::string& request, const Call::Done& answer);

  void CallWithRetries(const std::string& host, const std::string& request, uint64_t timeout_ms,
                       int retries, const Call::Done& done);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  std::unique_ptr<HostLinks::Channel> links_;  // Null on a single host.
  std::unique_ptr<HostWatch> watch_;           // Null on a single host.
  topology::InstanceProber prober_{loop_, clock_, config_.storage_id()};
  OpenCalls calls_;
  std::list<EventLoop::Watch> retries_;
  std::map<std::string, std::function<void(const ReceivedCommand&, const Call::Done&)>> commands_;
};

}  // namespace sixfold::control
