#include "storage/global/local_log.h"

#include <algorithm>
#include <set>

namespace sixfold::storage::global {
namespace {

constexpr uint64_t kLogRefreshMs = 250;
constexpr uint64_t kLogFetchTimeoutMs = 1'000;
constexpr uint64_t kSlowDaemonAvoidedMs = 10'000;

}  // namespace

// The first AZ usually has the writer, whose statements wait for that AZ's daemon.
LocalLog::LocalLog(Network& network, const Clock& clock, const VolumeOptions& options,
                   const Uuid& volume, std::function<void()> on_fetched)
    : clock_(clock),
      volume_(volume),
      on_fetched_(std::move(on_fetched)),
      links_(
          network, clock, Hello{options.cluster_id, "replicator"}, [volume] { return volume; },
          options.storage_sockets),
      has_pins_(options.storage_sockets.size()),
      avoid_until_ms_(options.storage_sockets.size()),
      preferred_(options.storage_sockets.size() - 1) {
  links_.AddClient(*this);
}

bool LocalLog::IsUsable(const PeerLinks::Peer& peer) const {
  return peer.greeted && peer.hello.volume == volume_;
}

void LocalLog::Tick() {
  links_.KeepConnected();
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (Request& request : requests_) {
    if (request.piece->done || now_ms < request.deadline_ms) continue;
    avoid_until_ms_[request.daemon] = now_ms + kSlowDaemonAvoidedMs;
    AskNextDaemon(request);
  }
  requests_.remove_if([](const Request& request) { return request.piece->done; });
  if (now_ms < next_refresh_ms_) return;
  next_refresh_ms_ = now_ms + kLogRefreshMs;
  for (size_t daemon = 0; daemon < has_pins_.size(); ++daemon) {
    const PeerLinks::Peer& peer = *links_.peers()[daemon];
    if (IsUsable(peer) && !peer.awaits_hello) SendPins(daemon);
  }
  links_.RefreshReports();
}

void LocalLog::SendPins(size_t daemon) {
  PeerLinks::SendRequest(*links_.peers()[daemon], MessageType::kPinSecondaries, pins_);
  has_pins_[daemon] = true;
}

Lsn LocalLog::LowestStartAbove(Lsn lsn) const {
  Lsn start = kMaxLsn;
  for (const auto& peer : links_.peers()) {
    if (!IsUsable(*peer)) continue;
    for (const CopyReport& copy : peer->hello.copies) {
      if (copy.membership_state == MembershipState::kMember && copy.log_start > lsn)
        start = std::min(start, copy.log_start);
    }
  }
  return start;
}

LocalLog::Reports LocalLog::reports() const {
  Reports reports;
  size_t daemons = 0, members = 0;
  Lsn end;
  for (const auto& peer : links_.peers()) {
    if (!IsUsable(*peer) || peer->hello.copies.empty()) continue;
    ++daemons;
    for (const CopyReport& copy : peer->hello.copies) {
      reports.epoch = std::max(reports.epoch, copy.promised);
      reports.durable = std::max(reports.durable, copy.vdl);
      if (copy.membership_state != MembershipState::kMember) continue;
      members += copy.uncertain ? 0 : 1;
      end = std::max(end, copy.tail.end);
    }
  }
  reports.has_quorum = daemons >= 2;
  if (members >= kReadQuorum) reports.end = end;  // They overlap every write quorum.
  return reports;
}

Status LocalLog::CheckTrimmed(Lsn lsn) const {
  const Membership* newest = nullptr;
  std::set<CopyId> trimmed;
  for (const auto& peer : links_.peers()) {
    if (!IsUsable(*peer)) continue;
    for (const CopyReport& copy : peer->hello.copies) {
      if (newest == nullptr || copy.membership.NewerThan(*newest)) newest = &copy.membership;
      if (peer->hello.trimmed > lsn) trimmed.insert(copy.copy);
    }
  }
  if (newest == nullptr) return Unavailable("waiting for the storage daemons");
  for (const CopyId member : newest->members) {
    if (member == kVacant || trimmed.contains(member)) continue;
    return Unavailable("waiting for a checkpoint of storage copy {}", member);
  }
  return OkStatus();
}

std::shared_ptr<const LocalLog::Piece> LocalLog::Fetch(Lsn from, uint64_t max_bytes) {
  for (const Request& request : requests_) {
    if (request.message.from == from && !request.piece->done) return request.piece;
  }
  Request& request = requests_.emplace_back(
      Request{{.from = from, .max_bytes = max_bytes}, std::make_shared<Piece>()});
  request.piece->requested_us = clock_.WallMicros();
  const size_t daemons = has_pins_.size();
  for (size_t i = daemons; i-- > 0;) request.untried.push_back((preferred_ + i) % daemons);
  std::stable_partition(request.untried.begin(), request.untried.end(), [&](size_t daemon) {
    return clock_.MonotonicMillis() < avoid_until_ms_[daemon];
  });
  AskNextDaemon(request);
  return request.piece;
}

void LocalLog::AskNextDaemon(Request& request) {
  while (!request.untried.empty()) {
    request.daemon = request.untried.back();
    request.untried.pop_back();
    PeerLinks::Peer& peer = *links_.peers()[request.daemon];
    if (!IsUsable(peer)) continue;
    // Without pins on this connection, the fetch itself would retain log without a size limit.
    if (!has_pins_[request.daemon]) SendPins(request.daemon);
    request.message.tag = links_.NewTag();
    request.deadline_ms = clock_.MonotonicMillis() + kLogFetchTimeoutMs;
    return PeerLinks::SendRequest(peer, MessageType::kFetch, request.message);
  }
  request.piece->done = true;
  request.piece->status =
      request.recycled >= 2
          ? MakeStatus(StatusCode::kOutOfRange, "the log at LSN {} is no longer retained",
                       request.message.from)
          : Unavailable("no storage daemon provides the log at LSN {}", request.message.from);
}

bool LocalLog::OnReply(PeerLinks::Peer&, MessageType, uint64_t tag, std::string_view body) {
  const auto request = std::ranges::find_if(
      requests_, [&](const Request& each) { return each.message.tag == tag && !each.piece->done; });
  if (request == requests_.end()) return false;
  StatusOr<FetchReply> reply = FetchReply::Decode(body);
  if (!reply.ok() || reply->result != FetchResult::kOk) {
    request->recycled += reply.ok() && reply->result == FetchResult::kRecycled;
    AskNextDaemon(*request);
    return true;
  }
  // A daemon that has nothing new may be cut off from the writer, so another one is asked next.
  preferred_ = request->daemon + (reply->batches.empty() ? 1 : 0);
  request->piece->batches = std::move(reply->batches);
  request->piece->durable = reply->vdl;
  request->piece->done = true;
  on_fetched_();
  return true;
}

void LocalLog::OnDisconnect(PeerLinks::Peer& peer) {
  for (size_t daemon = 0; daemon < has_pins_.size(); ++daemon) {
    if (links_.peers()[daemon].get() != &peer) continue;
    has_pins_[daemon] = false;
    for (Request& request : requests_) {
      if (request.daemon == daemon) request.deadline_ms = 0;
    }
  }
}

}  // namespace sixfold::storage::global
