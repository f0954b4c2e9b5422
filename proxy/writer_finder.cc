#include "proxy/writer_finder.h"

#include <algorithm>
#include <vector>

#include "core/base/log.h"
#include "core/cluster/topology/epoch_routing.h"

namespace sixfold::proxy {
namespace {

constexpr uint64_t kFinderPollUs = 50'000;

}  // namespace

WriterFinder::WriterFinder(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                           Changed changed)
    : clock_(clock),
      config_(config),
      changed_(std::move(changed)),
      prober_(loop, clock, config.storage_id(), [this] { Update(); }) {
  if (config.is_multi_host()) poll_ = loop.Every(kFinderPollUs, [this] { Poll(); });
}

void WriterFinder::SetRecord(const topology::Topology& record) {
  if (!poll_.active()) return changed_(record);
  record_ = record;
  Poll();
}

void WriterFinder::Poll() {
  Update();
  prober_.Poll(routes_);
}

std::optional<topology::InstanceStatus> WriterFinder::StatusOf(const topology::Member& member) {
  if (!member.local) return prober_.result(member.id).status;
  auto status = pages_.try_emplace(member.id, config_.StatusPage(member.id)).first->second.Read();
  if (!status.ok()) return std::nullopt;
  // The page of a stopped process still says that it is ready.
  const bool is_outdated =
      status->updated_ns / 1'000'000 + config_.settings.hang_after_ms < clock_.MonotonicMillis();
  if (is_outdated && member.state == topology::MemberState::kDown) return std::nullopt;
  return *std::move(status);
}

uint64_t WriterFinder::ContactMs(const topology::Topology& routes) const {
  const topology::Member* const writer = routes.Find(routes.writer);
  const bool is_restarting = writer != nullptr && routes.epoch == record_.epoch &&
                             record_.Find(writer->id)->state == topology::MemberState::kDown;
  if (writer == nullptr || is_restarting || routes.epoch != routes_.epoch)
    return clock_.MonotonicMillis();
  if (writer->state == topology::MemberState::kDown) return contact_ms_;
  return writer->local ? clock_.MonotonicMillis() : prober_.result(writer->id).answered_ms;
}

void WriterFinder::Update() {
  std::vector<std::optional<topology::InstanceStatus>> statuses;
  for (const topology::Member& member : record_.members) statuses.push_back(StatusOf(member));
  topology::Topology routes = topology::FollowEpoch(record_, routes_, statuses);
  contact_ms_ = std::max(contact_ms_, ContactMs(routes));
  is_cut_off_ = clock_.MonotonicMillis() - contact_ms_ >= config_.settings.host_timeout_ms;
  if (routes == routes_) return;
  routes_ = routes;
  // With numeric addresses, a relay never waits for DNS.
  for (topology::Member& member : routes.members)
    if (const auto& probe = prober_.result(member.id); probe.status)
      member.mysql_address = probe.address;
  changed_(routes);
  if (const Status status = published_.Publish(topology::EncodeTopology(routes_)); !status.ok())
    log::Warning("cannot tell the instances of this host about the writer: {}", MessageOf(status));
}

}  // namespace sixfold::proxy
