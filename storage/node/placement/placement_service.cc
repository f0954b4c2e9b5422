#include "storage/node/placement/placement_service.h"

#include "storage/node/placement/placement_json.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kReportIntervalMs = 250;

}  // namespace

PlacementService::PlacementService(const NodeSeams& seams, const NodeOptions& options,
                                   CopySet& copies, ServingState& serving, SessionSet& sessions,
                                   PeerLinks& links)
    : clock_(seams.clock),
      options_(options),
      copies_(copies),
      serving_(serving),
      links_(links),
      watch_(options, copies, serving),
      sources_(options, watch_, links),
      importer_(seams.clock, options, copies, serving, watch_, sources_, links),
      releaser_(seams.clock, options, copies, serving, watch_),
      reporter_(seams, options, copies, serving, watch_, releaser_),
      relay_(seams.clock, copies, serving, sessions),
      coordinator_(seams.clock, options, copies, serving, sessions, watch_) {
  if (options.spread.additional) follower_.emplace(seams, options, copies, serving);
}

void PlacementService::Tick() {
  follower_.has_value() ? follower_->Tick() : relay_.Tick();
  watch_.Refresh();
  if (!watch_.spread() && !coordinator_.has_reports()) return;
  releaser_.Observe();
  PreferCompleteCopy();
  if (clock_.MonotonicMillis() >= next_report_ms_) ExchangeReports();
}

void PlacementService::TickJobs() {
  if (!watch_.spread()) return;
  reporter_.TickSizes();
  importer_.Tick();
  releaser_.Tick();
}

void PlacementService::ExchangeReports() {
  next_report_ms_ = clock_.MonotonicMillis() + kReportIntervalMs;
  NodeReport report = reporter_.Build();
  report.roster = roster_;
  links_.KeepConnected();
  for (const auto& peer : links_.peers()) {
    if (peer->greeted) PeerLinks::SendRequest(*peer, MessageType::kNodeReport, report);
  }
  if (options_.spread.additional) return;
  coordinator_.OnReport(std::move(report));
  coordinator_.Decide();
}

/// Sends readers to the other copy if it holds all assigned keys that the served one does, and
/// more.
void PlacementService::PreferCompleteCopy() {
  const CopySlot* const served = serving_.served();
  if (served == nullptr || !served->serves() || !copies_.sibling(*served).serves()) return;
  const KeySet& own = served->base->map().held().keys();
  const KeySet& other = copies_.sibling(*served).base->map().held().keys();
  if (!watch_.assigned().Intersect(other).Without(own).empty() &&
      watch_.assigned().Intersect(own).Without(other).empty())
    serving_.MoveReadersOff(*served);
}

/// A first node that cannot read the placement does not know who needs its log.
Lsn PlacementService::LogPin() const {
  if (options_.spread.additional) return kMaxLsn;
  const bool placed = std::ranges::any_of(copies_.slots(), [](const auto& slot) {
    return slot->serves() && slot->base->map().placed();
  });
  return placed && watch_.placement().version == 0 && !watch_.known() ? Lsn()
                                                                      : coordinator_.LogPin();
}

Status PlacementService::OnMessage(NodeSession& session, MessageType type, std::string_view body) {
  if (type == MessageType::kRequestCheckpoint) {
    ASSIGN_OR_RETURN(const RequestCheckpoint request, RequestCheckpoint::Decode(body));
    CheckpointTo(request.lsn);
  } else if (type == MessageType::kFollowLog && !options_.spread.additional) {
    ASSIGN_OR_RETURN(const FollowLog request, FollowLog::Decode(body));
    relay_.OnRequest(session, request);
  } else if (type == MessageType::kNodeReport && !options_.spread.additional) {
    ASSIGN_OR_RETURN(NodeReport report, NodeReport::Decode(body));
    coordinator_.OnReport(std::move(report));
  } else {
    return InvalidArgument("unknown message type {}", static_cast<uint16_t>(type));
  }
  return OkStatus();
}

/// The other node repeats its request while it waits, and must not cause a checkpoint each time.
void PlacementService::CheckpointTo(Lsn lsn) {
  if (!serving_.started() || serving_.checkpointer().checkpointed() >= lsn) return;
  serving_.checkpointer().Hurry();
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms < next_checkpoint_ms_ || serving_.feeder().checkpoint_limit() < lsn) return;
  next_checkpoint_ms_ = now_ms + 2 * options_.checkpoint.age_min_ms;
  serving_.checkpointer().ForceCheckpoint();
}

Status PlacementService::SetRoster(const std::string& request) {
  if (options_.spread.additional)
    return FailedPrecondition("{} is not the first storage node of its AZ", options_.az);
  ASSIGN_OR_RETURN(roster_, ParseNodeRoster(request));
  return OkStatus();
}

std::string PlacementService::StatusJson() const {
  if (watch_.placement().version == 0) return "null";
  return EncodePlacementStatus(
      {.placement = watch_.placement(),
       .az = options_.az_index,
       .observations = options_.spread.additional ? NodeObservations() : coordinator_.Observe(),
       .outlook = coordinator_.outlook(),
       .wants_change = coordinator_.wants_change(),
       .moved_bytes = importer_.copied_bytes()});
}

}  // namespace sixfold::storage
