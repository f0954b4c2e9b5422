#include "storage/backup/source/volume_source.h"

#include <algorithm>

#include "core/base/check.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage::backup {

namespace {

/// A survey waits this long for the remaining daemons once it has a read quorum.
constexpr uint64_t kSurveyStragglerMs = 200;
constexpr uint64_t kSurveyTimeoutMs = 2'000;
constexpr uint64_t kFetchTimeoutMs = 3'000;
constexpr uint64_t kCompareTimeoutMs = 120'000;  // The daemon reads with a low priority.
/// A daemon reads the log on its event loop, so a larger fetch would delay commits.
constexpr uint64_t kBackupFetchBytes = 1 << 20;

Lsn NewestCheckpoint(const HelloReply& hello) {
  Lsn applied;
  for (const CopyReport& copy : hello.copies) applied = std::max(applied, copy.applied);
  return applied;
}

}  // namespace

std::optional<Lsn> BarrierOf(std::vector<CopyReport> copies, const Membership& membership) {
  std::ranges::sort(copies, {}, [](const CopyReport& copy) { return copy.tail.end; });
  std::set<CopyId> below;
  for (const CopyReport& copy : copies) {
    if (copy.uncertain) continue;  // It may have acknowledged more than it has.
    below.insert(copy.copy);
    if (membership.IsReadQuorum(below)) return copy.tail.end;
  }
  return std::nullopt;
}

// The first AZ usually has the writer, whose statements wait for that AZ's daemon.
VolumeSource::VolumeSource(Network& network, const Clock& clock, const std::string& cluster_id,
                           const std::vector<std::string>& addresses)
    : network_(network),
      clock_(clock),
      hello_{cluster_id, "backup"},
      links_(
          network, clock, hello_, [this] { return volume_; }, addresses),
      log_reader_(links_, clock,
                  {.first_daemon = addresses.size() - 1,
                   .timeout_ms = kFetchTimeoutMs,
                   .is_usable = [this](const auto& peer) { return IsResponsive(peer); },
                   .before_request = [this](size_t daemon) { SendPin(*PeerOf(daemon)); }}) {
  CHECK(!addresses.empty());
  links_.AddClient(*this);
}

void VolumeSource::Tick() {
  links_.KeepConnected();
  if (spread()) node_links_->KeepConnected();
  for (const auto& peer : links_.peers()) {
    if (volume_.IsNil() && peer->greeted) volume_ = peer->hello.volume;
  }
  ExpireRequests();
  log_reader_.Tick();
  if (survey_) AdvanceSurvey();
}

void VolumeSource::SetAdditionalNodes(const std::vector<std::string>& addresses) {
  if (addresses == node_addresses_) return;
  node_addresses_ = addresses;
  if (spread())
    for (const auto& peer : node_links_->peers()) OnDisconnect(*peer);
  node_links_.reset();
  if (addresses.empty()) return;
  node_links_ = std::make_unique<PeerLinks>(
      network_, clock_, hello_, [this] { return volume_; }, addresses);
  node_links_->AddClient(*this);
}

PeerLinks::Peer* VolumeSource::PeerOf(size_t daemon) const {
  const size_t firsts = links_.peers().size();
  if (daemon < firsts) return links_.peers()[daemon].get();
  return daemon - firsts < node_addresses_.size() ? node_links_->peers()[daemon - firsts].get()
                                                  : nullptr;
}

bool VolumeSource::IsResponsive(const PeerLinks::Peer& peer) const {
  return peer.greeted && !peer.awaits_hello && !volume_.IsNil() && peer.hello.volume == volume_;
}

void VolumeSource::TakeSurvey(Done<Survey> done) {
  CHECK(!survey_.has_value());
  survey_ = {clock_.WallMicros(), clock_.MonotonicMillis(), {}, std::move(done)};
  for (const auto& peer : links_.peers()) {
    // A daemon that is not even connected receives its first hello after this moment.
    const bool fresh = peer->greeted ? !peer->awaits_hello : peer->connection == nullptr;
    if (fresh) survey_->asked.push_back(peer.get());
  }
  links_.RefreshReports();
}

std::optional<Survey> VolumeSource::EvaluateSurvey() const {
  Survey survey{.time_us = survey_->time_us};
  Membership membership;
  for (const PeerLinks::Peer* peer : survey_->asked) {
    if (!IsResponsive(*peer)) continue;
    survey.clocks.Add(peer->hello.clock_us, clock_, survey_->started_ms);
    for (const CopyReport& copy : peer->hello.copies) {
      if (copy.membership_state != MembershipState::kMember) continue;
      if (survey.copies.empty() || copy.membership.NewerThan(membership))
        membership = copy.membership;
      survey.copies.push_back(copy);
    }
  }
  const std::optional<Lsn> barrier = BarrierOf(survey.copies, membership);
  if (!barrier) return std::nullopt;
  survey.barrier = *barrier;
  return survey;
}

void VolumeSource::AdvanceSurvey() {
  const uint64_t elapsed_ms = clock_.MonotonicMillis() - survey_->started_ms;
  const bool all_replied =
      std::ranges::all_of(survey_->asked, [&](const auto* peer) { return IsResponsive(*peer); });
  if (!all_replied && elapsed_ms < kSurveyStragglerMs) return;
  std::optional<Survey> survey = EvaluateSurvey();
  if (!survey && !all_replied && elapsed_ms < kSurveyTimeoutMs) return;
  const Done<Survey> done = std::move(survey_->done);
  survey_.reset();
  if (survey) return done(*std::move(survey));
  done(Unavailable("too few copies of the volume are reachable; check the storage daemons"));
}

void VolumeSource::FetchLog(Lsn from, Done<std::string> done) {
  auto on_log = [from, done = std::move(done)](LogReply reply) {
    if (reply.result == FetchResult::kOk) return done(std::move(reply.batches));
    done(Unavailable("a storage daemon cannot provide the log at LSN {}", from));
  };
  log_reader_.Read(from, std::move(on_log), kBackupFetchBytes);
}

void VolumeSource::PinLog(Lsn from) {
  pin_ = from;
  for (const auto& peer : links_.peers()) SendPin(*peer);
}

void VolumeSource::SendPin(PeerLinks::Peer& peer) {
  if (pin_ && IsResponsive(peer))
    PeerLinks::SendRequest(peer, MessageType::kPinLog, storage::PinLog{*pin_});
}

std::vector<size_t> VolumeSource::DaemonsByCheckpoint() const {
  const auto& peers = links_.peers();
  std::vector<size_t> daemons;
  for (size_t i = peers.size(); i-- > 0;) {
    if (peers[i]->greeted && peers[i]->hello.volume == volume_) daemons.push_back(i);
  }
  std::ranges::stable_sort(daemons, std::greater(),
                           [&](size_t i) { return NewestCheckpoint(peers[i]->hello); });
  for (size_t i = peers.size(); PeerOf(i) != nullptr; ++i) {
    if (PeerOf(i)->greeted) daemons.push_back(i);
  }
  return daemons;
}

void VolumeSource::CompareRange(size_t daemon, Compare request, Done<CompareReply> done) {
  PeerLinks::Peer* const peer = PeerOf(daemon);
  const bool connected = peer != nullptr && peer->greeted;  // If not, the next tick fails it.
  request.tag = links_.NewTag();
  requests_[request.tag] = {peer, connected ? clock_.MonotonicMillis() + kCompareTimeoutMs : 0,
                            std::move(done)};
  if (connected) PeerLinks::SendRequest(*peer, MessageType::kCompare, request);
}

void VolumeSource::HastenCheckpoint(size_t daemon, Lsn lsn) {
  PeerLinks::Peer* const peer = PeerOf(daemon);
  if (peer != nullptr && peer->greeted)
    PeerLinks::SendRequest(*peer, MessageType::kRequestCheckpoint, storage::RequestCheckpoint{lsn});
}

bool VolumeSource::OnReply(PeerLinks::Peer& peer, MessageType, uint64_t tag,
                           std::string_view body) {
  auto request = requests_.extract(tag);
  if (request.empty()) return false;
  StatusOr<CompareReply> reply = CompareReply::Decode(body);
  if (reply.ok() && reply->result != FetchResult::kOk)
    reply = Unavailable("a storage daemon cannot provide its rows");
  request.mapped().done(std::move(reply));
  return true;
}

void VolumeSource::OnDisconnect(PeerLinks::Peer& peer) {
  for (auto& [tag, request] : requests_) {
    if (request.peer == &peer) request.deadline_ms = 0;
  }
}

void VolumeSource::ExpireRequests() {
  std::vector<Request> expired;
  std::erase_if(requests_, [&](const auto& entry) {
    if (clock_.MonotonicMillis() < entry.second.deadline_ms) return false;
    expired.push_back(entry.second);
    return true;
  });
  for (const Request& request : expired)
    request.done(Unavailable("a storage daemon is unreachable or did not reply in time"));
}

}  // namespace sixfold::storage::backup
