#include "core/control/host/upgrade/storage_replacement.h"

#include <algorithm>

#include "core/cluster/messages/command.h"
#include "core/control/host/peers/storage_daemons.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kSurveyIntervalMs = 50;
constexpr uint64_t kSurveyTimeoutMs = 2'000;
constexpr uint64_t kCaughtUpLagMs = 500;

bool AppliesLog(const StorageStatus& az) {
  return az.readable && az.apply_error.empty() && az.apply_lag_ms <= kCaughtUpLagMs;
}

bool IsCopyCaughtUp(const CopyStatus& copy, uint64_t lsn) {
  return copy.state == "ok" && copy.member && !copy.log_full && copy.durable_lsn >= lsn;
}

}  // namespace

bool IsAzCaughtUp(const StorageStatus& az, uint64_t lsn) {
  return AppliesLog(az) && std::ranges::all_of(az.copies, [lsn](const CopyStatus& copy) {
           const bool in_service = copy.member && (copy.state == "ok" || copy.state == "behind");
           return !in_service || IsCopyCaughtUp(copy, lsn);
         });
}

bool HasQuorumWithoutAz(const AzStatuses& azs, size_t az_index, uint64_t lsn) {
  uint64_t quorum = 1, copies = 0;
  for (size_t i = 0; i < azs.size(); ++i) {
    if (!azs[i]) continue;
    quorum = std::max(quorum, azs[i]->membership.write_quorum);
    if (i == az_index || !AppliesLog(*azs[i])) continue;
    for (const CopyStatus& copy : azs[i]->copies) copies += IsCopyCaughtUp(copy, lsn);
  }
  return copies >= quorum;
}

std::optional<AzStatuses> StorageReplacement::PollSurvey(uint64_t now_ms) {
  if (survey_ != nullptr && survey_->unanswered == 0) {
    AzStatuses azs = std::exchange(survey_, nullptr)->azs;
    next_survey_ms_ = now_ms + kSurveyIntervalMs;
    uint64_t vdl = 0;
    for (const auto& az : azs) vdl = std::max(vdl, az ? az->vdl : 0);
    target_lsn_ = target_lsn_.value_or(vdl);
    return azs;
  }
  if (survey_ != nullptr || now_ms < next_survey_ms_) return std::nullopt;
  const size_t count = context_.config.azs.size();
  survey_ = std::make_shared<Survey>(Survey{AzStatuses(count), count});
  for (size_t i = 0; i < count; ++i)
    context_.storage.Send(i, EncodeCommand(messages::StatusCommand{}), kSurveyTimeoutMs,
                          [survey = survey_, i](const StatusOr<std::string>& reply) {
                            auto status = ParseStorageStatus(reply);
                            if (status.ok()) survey->azs[i] = *std::move(status);
                            --survey->unanswered;
                          });
  return std::nullopt;
}

std::string StorageReplacement::Prerequisite(uint64_t now_ms) {
  const auto azs = PollSurvey(now_ms);
  if (azs && HasQuorumWithoutAz(*azs, az_index(), *target_lsn_)) return "";
  return "the copies of the other AZs to be up to date and to form a write quorum";
}

bool StorageReplacement::HasStarted(uint64_t, uint64_t now_ms) {
  target_lsn_.reset();
  const auto azs = PollSurvey(now_ms);
  return azs && (*azs)[az_index()];
}

bool StorageReplacement::HasCaughtUp(uint64_t now_ms) {
  const auto azs = PollSurvey(now_ms);
  return azs && (*azs)[az_index()] && IsAzCaughtUp(*(*azs)[az_index()], *target_lsn_);
}

}  // namespace sixfold::control
