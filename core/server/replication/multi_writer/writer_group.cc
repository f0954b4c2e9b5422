#include "core/server/replication/multi_writer/writer_group.h"

#include <sys/socket.h>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/base/random.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/engine/exec/functions/uuid_short.h"
#include "core/engine/txn/multi_writer/multi_writer.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/instance.h"
#include "core/server/replication/forwarding/writer_link.h"
#include "core/server/server.h"

namespace sixfold::server {
namespace {

/// After this time, the coordinator is looked up again.
constexpr uint64_t kAttachTimeoutMs = 1'000;

std::string WritersSocket(const ClusterConfig& cluster, std::string_view instance) {
  return fmt::format("{}/{}.writers.sock", cluster.RunDir(), instance);
}

txn::MultiWriterTimeouts LockServiceTimeouts(const ClusterSettings& settings) {
  return {.peer_silence_ms = settings.hang_after_ms,
          .reconnect_ms = settings.wait_for_writer_ms,
          .commit_lookup_ms = settings.commit_timeout_ms};
}

}  // namespace

WriterGroup::WriterGroup(Instance& instance, const WriteForwarding& forwarding, EventLoop& loop)
    : instance_(instance),
      forwarding_(forwarding),
      loop_(loop),
      service_(txn::MultiWriter::Install(
          *instance.transactions(),
          {.instance = instance.id(),
           .connect = [this] { return ConnectToCoordinator(); },
           .timeouts = LockServiceTimeouts(instance.cluster().settings)})),
      topology_(loop, instance.cluster().TopologyFile(),
                [this](const topology::Topology& record) { Follow(record); }) {}

WriterGroup::~WriterGroup() { service_.Stop(); }

Status WriterGroup::Start() {
  const ClusterConfig& cluster = instance_.cluster();
  ASSIGN_OR_RETURN(listener_,
                   topology::ListenUnix(WritersSocket(cluster, instance_.id()), SOCK_STREAM));
  listener_watch_ =
      loop_.WatchFd(listener_.get(), EventLoop::kRead, [this](unsigned) { AcceptLocalPeers(); });
  return topology_.Start();
}

void WriterGroup::Follow(const topology::Topology& record) {
  const topology::Member* const self = record.Find(instance_.id());
  if (self == nullptr) return;
  exec::SetUuidShortOrigin(static_cast<uint8_t>(1 + (self - record.members.data())),
                           SystemRandom().Next64());
  SetPeer(self->accepts_writes);
}

void WriterGroup::SetPeer(bool is_peer) {
  if (instance_.is_writer() || std::exchange(is_peer_, is_peer) == is_peer) return;
  log::Info("this instance is now {}", is_peer ? "one of the writers" : "a reader");
  is_peer ? service_.Attach() : service_.Detach();
  instance_.set_peer(is_peer);
}

void WriterGroup::AcceptLocalPeers() {
  for (;;) {
    UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return;
    service_.Serve({.fd = std::move(socket)});
  }
}

void WriterGroup::ServeRemotePeer(UniqueFd socket) {
  service_.Serve({.fd = std::move(socket), .tls = instance_.tls()});
}

StatusOr<txn::WriterSocket> WriterGroup::ConnectToCoordinator() const {
  ASSIGN_OR_RETURN(const WriterAddress address,
                   forwarding_.FindWriter(ForwardingScope::kCoordinator));
  if (address.tls_host.empty()) {
    const std::string path = WritersSocket(instance_.cluster(), address.instance);
    ASSIGN_OR_RETURN(UniqueFd socket, topology::ConnectUnix(path, SOCK_STREAM));
    return txn::WriterSocket{.fd = std::move(socket)};
  }
  const Clock& clock = instance_.transactions()->clock();
  const uint64_t deadline_ms = clock.MonotonicMillis() + kAttachTimeoutMs;
  const auto check = [&]() -> Status {
    ASSIGN_OR_RETURN(const WriterAddress now,
                     forwarding_.FindWriter(ForwardingScope::kCoordinator));
    if (now.instance == address.instance && clock.MonotonicMillis() < deadline_ms)
      return OkStatus();
    return DeadlineExceeded("the coordinator {} does not respond", address.instance);
  };
  ASSIGN_OR_RETURN(UniqueFd socket,
                   forwarding::WriterLink::ConnectForProtocol(address, kAttachRequest, check));
  return txn::WriterSocket{std::move(socket), instance_.tls(), address.tls_host};
}

bool WriterGroup::attached() const { return service_.connected(); }

std::vector<std::pair<std::string, uint64_t>> WriterGroup::Counters() const {
  const txn::MultiWriterCounters& counters = service_.counters();
  return {{"coordinator_connections", counters.connections},
          {"coordinator_requests", counters.requests},
          {"coordinator_request_us", counters.request_us},
          {"coordinator_lock_waits", counters.lock_waits},
          {"coordinator_commits", counters.commits_sent},
          {"coordinator_commit_lookups", counters.commits_looked_up},
          {"coordinator_lost_transactions", counters.lost_transactions},
          {"peers", service_.Peers().size()},
          {"peer_requests", counters.requests_served},
          {"peer_commits", counters.commits_served},
          {"peer_timeouts", counters.silent_peers}};
}

std::vector<txn::LockInfo> WriterGroup::AllLocks() const { return service_.AllLocks(); }

std::vector<txn::LockInfo> MonitoredLocks(Server& server) {
  const WriterGroup* const writers = server.writers();
  return writers != nullptr ? writers->AllLocks() : server.instance().transactions()->locks().All();
}

}  // namespace sixfold::server
