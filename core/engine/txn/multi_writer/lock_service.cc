#include "core/engine/txn/multi_writer/lock_service.h"

#include <algorithm>
#include <utility>

#include "core/base/sim_hooks.h"

namespace sixfold::txn {

void PeerChannel::Send(Reply reply) {
  std::string frame;
  MutexLock lock(send_mutex_);
  reply.state = service_.State();
  AppendMessage(&frame, reply);
  sink_->Send(std::move(frame), {});
  sent_ms_.store(service_.clock().MonotonicMillis(), std::memory_order_relaxed);
}

void PeerChannel::Resume(uint64_t owner, uint64_t call) {
  MutexLock lock(resumed_mutex_);
  resumed_.emplace_back(owner, call);
  if (resumed_.size() == 1) sink_->Wake();
}

std::vector<std::pair<uint64_t, uint64_t>> PeerChannel::TakeResumed() {
  MutexLock lock(resumed_mutex_);
  return std::exchange(resumed_, {});
}

/// The locks are sampled first, so that a state without the lock of a DDL statement has its commit.
CoordinatorState LockService::State() const {
  const bool has_strong_locks = local_strong_locks_.load() != 0 || peers_have_strong_locks();
  CoordinatorState state = volume_.State();
  state.has_strong_locks = has_strong_locks;
  return state;
}

LockService::Token LockService::Register(std::string instance,
                                         std::shared_ptr<PeerChannel> channel) {
  Token token = std::make_shared<char>();
  MutexLock lock(mutex_);
  registrations_.remove_if([](const Registration& earlier) { return earlier.token.expired(); });
  for (const Registration& earlier : registrations_) {
    if (earlier.instance == instance && earlier.channel != nullptr) earlier.channel->Close();
  }
  registrations_.push_back({std::move(instance), std::move(channel), token});
  return token;
}

bool LockService::TryAdmit(const PeerChannel& channel, const Reply& welcome) {
  MutexLock lock(mutex_);
  const auto own = std::ranges::find(registrations_, &channel,
                                     [](const Registration& one) { return one.channel.get(); });
  const auto is_unsettled = [&own](const Registration& earlier) {
    return earlier.instance == own->instance && !earlier.token.expired();
  };
  if (own == registrations_.end()) return false;
  if (std::any_of(registrations_.begin(), own, is_unsettled)) {
    SIM_MARK("a peer waits for the commits of its earlier connection");
    return false;
  }
  own->is_admitted = true;
  own->acknowledged = last_announcement_;
  own->channel->Send(welcome);
  return true;
}

void LockService::Unregister(const PeerChannel& channel) {
  Update(&channel, [](Registration& own) {
    own.is_admitted = false;
    own.channel.reset();
  });
}

std::vector<std::string> LockService::Peers() const {
  std::vector<std::string> names;
  MutexLock lock(mutex_);
  for (const Registration& peer : registrations_) {
    if (peer.is_admitted) names.push_back(peer.instance);
  }
  return names;
}

LockService::Token LockService::HoldStrongLock(bool for_peer) {
  std::atomic<uint32_t>* const count = for_peer ? &peer_strong_locks_ : &local_strong_locks_;
  ++*count;
  return std::shared_ptr<std::atomic<uint32_t>>(count,
                                                [](std::atomic<uint32_t>* held) { --*held; });
}

void LockService::Announce(std::function<void()> done) {
  MutexLock lock(mutex_);
  announcements_.push_back(std::move(done));
  ++last_announcement_;
  for (const Registration& peer : registrations_) {
    if (peer.is_admitted)
      peer.channel->Send({.code = ReplyCode::kAnnouncement, .value = last_announcement_});
  }
  lock.Unlock();
  Update(nullptr, [](Registration&) {});
}

void LockService::Acknowledge(const PeerChannel& channel, uint64_t announcement) {
  Update(&channel, [announcement](Registration& own) { own.acknowledged = announcement; });
}

void LockService::Update(const PeerChannel* channel,
                         absl::FunctionRef<void(Registration&)> change) {
  std::vector<std::function<void()>> completed;
  MutexLock lock(mutex_);
  uint64_t acknowledged = last_announcement_;
  for (Registration& peer : registrations_) {
    if (peer.channel.get() == channel) change(peer);
    if (peer.is_admitted) acknowledged = std::min(acknowledged, peer.acknowledged);
  }
  for (; announcements_.size() > last_announcement_ - acknowledged; announcements_.pop_front())
    completed.push_back(std::move(announcements_.front()));
  lock.Unlock();
  for (const auto& done : completed) done();
}

}  // namespace sixfold::txn
