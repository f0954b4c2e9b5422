#include "storage/remote/client/background_requests.h"

#include <algorithm>

#include "core/base/log.h"

namespace sixfold::storage::remote {
namespace {

constexpr uint64_t kRenewalIntervalUs = 100'000;
constexpr uint64_t kChangeWaitUs = 50'000;  // Without commits, heartbeats arrive this often.
constexpr uint64_t kPauseAfterStreamErrorUs = 10'000;

}  // namespace

BackgroundRequests::BackgroundRequests(ReaderParts& parts)
    : parts_(parts), follower_([this] { FollowChanges(); }) {
  UpdateServers();
}

BackgroundRequests::~BackgroundRequests() {
  stopping_ = true;
  MutexLock lock(mutex_);
  for (LeaseThread& lease : leases_) lease.stopping = true;
  leases_.clear();
}

void BackgroundRequests::UpdateServers() {
  MutexLock lock(mutex_);
  const std::vector<ServerLinkPtr> links = parts_.servers->links();
  for (LeaseThread& lease : leases_) lease.stopping = !std::ranges::contains(links, lease.link);
  leases_.remove_if([](const LeaseThread& lease) { return lease.stopping.load(); });
  for (const ServerLinkPtr& link : links) {
    if (std::ranges::contains(leases_, link, &LeaseThread::link)) continue;
    LeaseThread& lease = leases_.emplace_back();
    lease.link = link;
    lease.thread = BackgroundThread([this, &lease] { RenewLeases(lease); });
  }
}

/// The renewals of the leases log the failures of servers.
void BackgroundRequests::FollowChanges() {
  while (!stopping_) {
    if (!parts_.follower.Follow(kChangeWaitUs, [this] { return !stopping_; }).ok())
      parts_.transport->Sleep(kPauseAfterStreamErrorUs);
  }
}

void BackgroundRequests::RenewLeases(LeaseThread& lease) {
  for (bool failing = false; !lease.stopping; parts_.transport->Sleep(kRenewalIntervalUs)) {
    const Status status = parts_.RenewLease(*lease.link, [&] { return !lease.stopping; });
    if (lease.stopping) return;
    if (failing == !status.ok()) continue;
    failing = !status.ok();
    if (failing) {
      log::Warning("cannot use read server {}: {}", lease.link->address().name, MessageOf(status));
    } else {
      log::Info("read server {} responds again", lease.link->address().name);
    }
  }
}

}  // namespace sixfold::storage::remote
