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
      reader_(links_, clock,
              {.first_daemon = options.storage_sockets.size() - 1,
               .timeout_ms = kLogFetchTimeoutMs,
               .avoid_ms = kSlowDaemonAvoidedMs,
               .tries_all = true,
               .is_usable = [this](const auto& peer) { return IsUsable(peer); },
               .before_request = [this](size_t daemon) { EnsurePins(daemon); }}),
      has_pins_(options.storage_sockets.size()) {
  links_.AddClient(*this);
}

bool LocalLog::IsUsable(const PeerLinks::Peer& peer) const {
  return peer.greeted && peer.hello.volume == volume_;
}

void LocalLog::Tick() {
  links_.KeepConnected();
  reader_.Tick();
  const uint64_t now_ms = clock_.MonotonicMillis();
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

void LocalLog::EnsurePins(size_t daemon) {
  if (!has_pins_[daemon]) SendPins(daemon);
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
  std::shared_ptr<Piece>& piece = pending_[from];
  if (piece != nullptr) return piece;
  piece = std::make_shared<Piece>(Piece{.requested_us = clock_.WallMicros()});
  reader_.Read(
      from, [this, from](LogReply reply) { OnLog(from, std::move(reply)); }, max_bytes);
  return piece;
}

void LocalLog::OnLog(Lsn from, LogReply reply) {
  const std::shared_ptr<Piece> piece = std::move(pending_.extract(from).mapped());
  piece->done = true;
  if (reply.result == FetchResult::kOk) {
    piece->batches = std::move(reply.batches);
    piece->durable = reply.vdl;
    on_fetched_();
  } else if (reply.recycled >= 2) {
    piece->status =
        MakeStatus(StatusCode::kOutOfRange, "the log at LSN {} is no longer retained", from);
  } else {
    piece->status = Unavailable("no storage daemon provides the log at LSN {}", from);
  }
}

void LocalLog::OnDisconnect(PeerLinks::Peer& peer) {
  for (size_t daemon = 0; daemon < has_pins_.size(); ++daemon) {
    if (links_.peers()[daemon].get() == &peer) has_pins_[daemon] = false;
  }
}

}  // namespace sixfold::storage::global
