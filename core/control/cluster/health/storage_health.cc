#include "core/control/cluster/health/storage_health.h"

#include <algorithm>
#include <tuple>

namespace sixfold::control {
namespace {

/// A busy daemon may miss a status request. It counts as reachable for this long after an answer.
constexpr uint64_t kStatusTimeoutGraceMs = 4'000;
/// An apply error that the next attempts overcome is not reported.
constexpr uint64_t kApplyErrorGraceMs = 1'000;
/// An AZ that makes progress, for example in a large transaction, may lag by this many stall
/// limits.
constexpr uint64_t kLagLimitFactor = 3;
constexpr uint64_t kNsPerMs = 1'000'000;

bool IsInService(const CopyStatus& copy) { return copy.state == "ok" || copy.state == "behind"; }

/// Returns true if a working AZ has not completed the membership change that adds `copy`. Until
/// then, a quorum of the former members is needed too, so the copy adds no fault tolerance.
bool IsBeingAdmitted(const CopyStatus& copy, const auto& azs) {
  return std::ranges::any_of(azs, [&](const auto& az) {
    if (!az.reachable || std::ranges::none_of(az.status->copies, IsInService)) return false;
    const std::vector<uint64_t>& members = az.status->membership.members;
    return !members.empty() && !std::ranges::contains(members, copy.id);
  });
}

std::string DurationText(uint64_t ms) {
  return fmt::format("{:.1f} s", static_cast<double>(ms) / 1000);
}

}  // namespace

void StorageHealth::Observe(size_t az_index, const StatusOr<StorageStatus>& answer,
                            uint64_t now_ms) {
  Az& az = azs_[az_index];
  az.observed_ms = now_ms;
  if (answer.ok()) {
    az.status = *answer;
    az.reachable = true;
    az.answered_ms = now_ms;
    for (Az& each : azs_)
      for (LagTracker& lag : each.copy_lag) lag.RecordDurable(Lsn(answer->vdl), now_ms * kNsPerMs);
    for (size_t slot = 0; slot < std::min(az.copy_lag.size(), answer->copies.size()); ++slot)
      az.copy_lag[slot].RecordReached(Lsn(answer->copies[slot].durable_lsn), now_ms * kNsPerMs);
  } else {
    az.error = MessageOf(answer.status());
    az.reachable &= answer.status().code() == StatusCode::kDeadlineExceeded &&
                    now_ms < az.answered_ms + kStatusTimeoutGraceMs;
  }
  if (az.reachable && az.status->readable) {
    az.unreadable_since_ms.reset();
  } else if (!az.unreadable_since_ms.has_value()) {
    az.unreadable_since_ms = now_ms;
  }
}

std::string StorageHealth::CopyProblem(const Az& az, size_t slot) const {
  const CopyStatus& copy = az.status->copies[slot];
  if (!az.reachable) return "is unreachable";
  if (!IsInService(copy)) return copy.state == "failed" ? "has failed" : "is " + copy.state;
  if (!copy.member) return "is not a member of the volume";
  if (copy.log_full) return "is out of log space";
  if (az.status->backpressure_ms >= stall_limit_ms()) return "is held back by a full recent layer";
  const bool lags =
      slot < az.copy_lag.size() &&
      az.copy_lag[slot].LagNanos(az.answered_ms * kNsPerMs) / kNsPerMs >= stall_limit_ms();
  return lags ? "is behind and does not acknowledge commits" : "";
}

std::string StorageHealth::ApplyProblem(const Az& az) const {
  if (!az.reachable) return "its storage daemon is unreachable";
  const StorageStatus& status = *az.status;
  if (!status.apply_error.empty() && status.apply_stalled_ms >= kApplyErrorGraceMs)
    return status.apply_error;
  if (!status.readable) return "it has no copy that can be read";
  if (status.apply_stalled_ms >= stall_limit_ms())
    return fmt::format("no progress for {}{}", DurationText(status.apply_stalled_ms),
                       status.backpressure_ms > 0 ? " because its recent layer is full" : "");
  if (status.apply_lag_ms / kLagLimitFactor >= stall_limit_ms())
    return fmt::format("it is {} behind", DurationText(status.apply_lag_ms));
  return "";
}

size_t StorageHealth::CountAcknowledging(const std::set<CopyKey>& except) const {
  size_t count = 0;
  for (size_t i = 0; i < azs_.size(); ++i) {
    const Az& az = azs_[i];
    for (size_t slot = 0; az.status && slot < az.status->copies.size(); ++slot)
      count += CopyProblem(az, slot).empty() && !except.contains({i, az.status->copies[slot].id});
  }
  return count;
}

size_t StorageHealth::WriteQuorum() const {
  const StorageStatus unknown;
  const StorageStatus* newest = &unknown;
  // A declaration of lost copies keeps the epoch and version of its record and lowers the quorum.
  const auto order = [](const StorageStatus& status) {
    return std::tuple(status.membership.epoch, status.membership.version,
                      ~status.membership.write_quorum);
  };
  for (const Az& az : azs_)
    if (az.status && order(*az.status) > order(*newest)) newest = &*az.status;
  return newest->membership.write_quorum;
}

bool StorageHealth::HasWriteQuorum() const { return CountAcknowledging() >= WriteQuorum(); }

bool StorageHealth::MayHaveWriteQuorum() const {
  size_t count = CountAcknowledging();
  for (size_t i = 0; i < azs_.size(); ++i)
    if (!azs_[i].reachable && !config_.IsLocal(config_.azs[i])) count += azs_[i].copy_lag.size();
  return count >= WriteQuorum();
}

std::vector<const StorageHealth::Az*> StorageHealth::AzsReadBy(
    const InstanceConfig& instance) const {
  std::vector<const Az*> azs;
  for (size_t i = 0; i < azs_.size(); ++i)
    if (config_.ReadsRemotely(instance) || config_.azs[i].host == config_.HostOf(instance))
      azs.push_back(&azs_[i]);
  return azs;
}

bool StorageHealth::CanRead(const InstanceConfig& instance) const {
  return std::ranges::any_of(AzsReadBy(instance),
                             [this](const Az* az) { return ApplyProblem(*az).empty(); });
}

bool StorageHealth::IsCutOff(const InstanceConfig& instance) const {
  return std::ranges::all_of(AzsReadBy(instance), [this](const Az* az) {
    if (az->unreadable_since_ms.has_value())
      return az->observed_ms - *az->unreadable_since_ms >= stall_limit_ms();
    return az->reachable && !ApplyProblem(*az).empty();
  });
}

void StorageHealth::Report(Health* health) const {
  if (const size_t count = CountAcknowledging(); count < WriteQuorum())
    health->Add({ReasonKind::kQuorum, "the write quorum",
                 fmt::format("there is no write quorum: {} of 6 copies can acknowledge commits, "
                             "and {} are required",
                             count, WriteQuorum())});
  const auto has_lost_copy = [](const Az& az) {
    return az.status && std::ranges::any_of(az.status->copies, [](const CopyStatus& copy) {
             return copy.state == "empty" || copy.state == "failed" || copy.state == "rebuilding";
           });
  };
  if (!MayHaveWriteQuorum() && std::ranges::any_of(azs_, has_lost_copy))
    health->warnings.emplace_back(
        "a replaced disk gets its copy only while there is a write quorum. If three copies are "
        "lost for good, see `sixfoldctl copy declare-lost` in the guide to disaster recovery");
  for (size_t i = 0; i < azs_.size(); ++i) ReportAz(config_.azs[i].name, azs_[i], health);
}

static void WarnOfShortSpace(const std::string& name, const StorageStatus& status,
                             const EngineTraits& engine, Health* health) {
  constexpr uint64_t kShortSpaceBytes = uint64_t{1} << 30;
  for (const auto& disk : status.disks)
    if (disk.state == "ok" && disk.available_bytes < kShortSpaceBytes)
      health->warnings.push_back(
          fmt::format("{}: the disk of {} has less than 1 GiB free, so {} may be unable to "
                      "extend tables; free some space",
                      name, disk.path, engine.title));
}

void StorageHealth::ReportAz(const std::string& name, const Az& az, Health* health) const {
  if (!az.reachable) {
    health->AddMissing(
        {ReasonKind::kStorage, "the storage daemon of " + name,
         fmt::format("the storage daemon of {} is unreachable: {}", name, az.error)});
  } else if (const std::string problem = ApplyProblem(az); !problem.empty()) {
    health->Add({ReasonKind::kApply, "AZ " + name,
                 fmt::format("AZ {} cannot apply the log: {}", name, problem)});
  }
  if (!az.status) return;
  for (size_t slot = 0; slot < az.status->copies.size(); ++slot) {
    const CopyStatus& copy = az.status->copies[slot];
    std::string problem = CopyProblem(az, slot);
    if (problem.empty() && IsBeingAdmitted(copy, azs_)) problem = "is being admitted to the volume";
    if (problem.empty() && copy.reason.empty()) continue;
    if (problem.empty()) problem = "has a problem";
    // A rebuilt copy has a new id, so the path identifies it in the events. The id of a copy that
    // could not be opened is unknown.
    const std::string by_path = fmt::format("the copy in {} at {}", name, copy.path);
    health->Add(
        {ReasonKind::kCopy, by_path,
         fmt::format("{} {}{}",
                     copy.id == 0 ? by_path : fmt::format("copy {} in {}", copy.id, name), problem,
                     copy.reason.empty() || !az.reachable ? "" : ": " + copy.reason),
         problem, az.reachable});
  }
  if (!az.reachable) return;
  for (const std::string& warning : az.status->warnings)
    health->warnings.push_back(fmt::format("{}: {}", name, warning));
  if (config_.engine->reserves_disk_space)
    WarnOfShortSpace(name, *az.status, *config_.engine, health);
}

/// Returns the AZ index and the ID of each log-only copy.
static std::set<std::pair<size_t, uint64_t>> LogOnlyCopies(const auto& azs) {
  std::set<std::pair<size_t, uint64_t>> copies;
  for (size_t i = 0; i < azs.size(); ++i) {
    if (!azs[i].status) continue;
    for (const CopyStatus& copy : azs[i].status->copies)
      if (copy.log_only) copies.insert({i, copy.id});
  }
  return copies;
}

Status StorageHealth::BeginDetach(size_t az_index, uint64_t copy_id) {
  std::set<CopyKey> without = detaching_;
  without.insert({az_index, copy_id});
  const bool acknowledges = CountAcknowledging({{az_index, copy_id}}) < CountAcknowledging();
  if (const size_t left = CountAcknowledging(without); acknowledges && left < WriteQuorum())
    return FailedPrecondition(
        "copy {} was not detached: only {} of 6 copies could acknowledge commits without it, and "
        "writes need {}. Bring another copy back first, or use --force (\"force\": true in the "
        "API) "
        "to stop all writes",
        copy_id, left, WriteQuorum());
  std::set<CopyKey> without_rows = LogOnlyCopies(azs_);
  const bool is_one_of_three = !without_rows.empty() && !without_rows.contains({az_index, copy_id});
  without_rows.insert(without.begin(), without.end());
  if (acknowledges && is_one_of_three && CountAcknowledging(without_rows) < 2)
    return FailedPrecondition(
        "copy {} was not detached: only one full copy would remain. Bring another full copy back "
        "first, or use --force",
        copy_id);
  detaching_ = std::move(without);
  return OkStatus();
}

}  // namespace sixfold::control
