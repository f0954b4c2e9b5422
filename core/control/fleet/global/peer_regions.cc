#include "core/control/fleet/global/peer_regions.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kRegionExchangeIntervalMs = 1'000;
constexpr uint64_t kRegionExchangeTimeoutMs = 4'000;
constexpr uint64_t kRegionRequestTimeoutMs = 10'000;
constexpr uint64_t kGatewayRetryMs = 2'000;

void LogReachability(const std::string& region, const std::optional<Status>& before,
                     const Status& now) {
  if (before && before->ok() == now.ok()) return;
  if (now.ok()) return log::Info("region {} is reachable", region);
  log::Warning("region {} is unreachable: {}", region, MessageOf(now));
}

struct RegionMessage {
  std::vector<std::string> records;  // In their stored form.
  MemberReports::ByKey reports;
  std::string request;
};
JSON_STRUCT(RegionMessage) { JSON_REQUIRED(records, reports, request); }

}  // namespace

Status PeerRegions::OpenGateway() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (opened_ == config_.region && (gateway_ != nullptr || now_ms < next_attempt_ms_))
    return problem_;
  opened_ = config_.region;
  next_attempt_ms_ = now_ms + kGatewayRetryMs;
  peers_.clear();
  gateway_.reset();
  auto gateway = Gateway::Open(loop_, config_, std::bind_front(&PeerRegions::Handle, this));
  if (!gateway.ok() && gateway.status() != problem_)
    log::Error("global clusters cannot replicate: {}", MessageOf(gateway.status()));
  problem_ = gateway.status();
  if (!gateway.ok()) {
    for (const PeerRegion& peer : config_.region.peers) peers_[peer.name].outcome = problem_;
    return problem_;
  }
  gateway_ = *std::move(gateway);
  for (const std::string& name : gateway_->peers()) peers_.try_emplace(name);
  return OkStatus();
}

void PeerRegions::Poll() {
  if (gateway_ == nullptr) return;
  for (auto& [region, peer] : peers_) {
    // An announcement does not wait for the pending exchange with a peer that is answering.
    const bool urgent = peer.next_exchange_ms == 0 && peer.outcome == OkStatus();
    if (urgent || (!peer.exchange.active() && clock_.MonotonicMillis() >= peer.next_exchange_ms))
      Exchange(region, peer);
  }
}

void PeerRegions::Announce() {
  for (auto& [region, peer] : peers_) peer.next_exchange_ms = 0;
}

bool PeerRegions::has_asked_all() const {
  return std::ranges::all_of(peers_,
                             [](const auto& peer) { return peer.second.outcome.has_value(); });
}

void PeerRegions::Exchange(const std::string& region, Peer& peer) {
  peer.next_exchange_ms = clock_.MonotonicMillis() + kRegionExchangeIntervalMs;
  const auto answered = [this, region, &peer,
                         sent_ns = clock_.MonotonicNanos()](const StatusOr<std::string>& reply) {
    if (reply.ok()) peer.round_trip_us = (clock_.MonotonicNanos() - sent_ns) / 1000;
    const Status outcome = MergeMessage(reply).status();
    LogReachability(region, peer.outcome, outcome);
    peer.outcome = outcome;
  };
  peer.exchange = gateway_->Send(region, EncodeMessage(), kRegionExchangeTimeoutMs, answered);
}

void PeerRegions::Send(const std::string& region, const std::string& request,
                       const StatusCallback& done) {
  if (!problem_.ok()) return done(problem_);
  if (gateway_ == nullptr || !gateway_->HasPeer(region))
    return done(FailedPrecondition("region {} is not listed under region.peers", region));
  const auto answered = [this, region, done](const StatusOr<std::string>& reply) {
    const Status merged = MergeMessage(reply).status();
    if (!merged.ok()) return done(WithContext(merged, "region " + region));
    catalog_.Update([](GlobalRecords&) { return OkStatus(); }, done);  // It follows the merge.
  };
  calls_.Keep(gateway_->Send(region, EncodeMessage(request), kRegionRequestTimeoutMs, answered));
}

void PeerRegions::Handle(const std::string& message, const Call::Done& answer) {
  if (!catalog_.known()) return answer(Unavailable("the records have not been read yet"));
  const StatusOr<std::string> request = MergeMessage(message);
  if (!request.ok()) return answer(request.status());
  if (request->empty()) return answer(EncodeMessage());
  handler_(*request, [this, answer](const Status& status) {
    status.ok() ? answer(EncodeMessage()) : answer(status);
  });
}

std::string PeerRegions::EncodeMessage(const std::string& request) const {
  std::vector<std::string> records;
  for (const auto& [uuid, record] : catalog_.records())
    records.push_back(EncodeGlobalRecord(record));
  return EncodeStruct(RegionMessage{records, reports_.AllFresh(), request});
}

StatusOr<std::string> PeerRegions::MergeMessage(const StatusOr<std::string>& message) {
  ASSIGN_OR_RETURN(const auto received, ParseReply<RegionMessage>(message, "the message"));
  GlobalRecords records;
  for (const std::string& text : received.records) {
    ASSIGN_OR_RETURN(const GlobalRecord record, ParseGlobalRecord(text));
    records[record.uuid] = record;
  }
  catalog_.Merge(records);
  reports_.Merge(received.reports);
  return received.request;
}

}  // namespace sixfold::control
