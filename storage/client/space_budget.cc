#include "storage/client/space_budget.h"

#include <algorithm>

namespace sixfold::storage {

void SpaceBudget::OnReport(const SpaceReport::Copy& report, uint64_t pending_bytes) {
  if (report.room_bytes == SpaceReport::kUnlimited) {
    limits_.erase(report.copy);
    return;
  }
  SpaceReport::Copy& limit = limits_[report.copy] = report;
  limit.room_bytes -= std::min(limit.room_bytes, pending_bytes);
}

void SpaceBudget::Spend(uint64_t bytes) {
  for (auto& [copy, limit] : limits_) limit.room_bytes -= std::min(limit.room_bytes, bytes);
}

void SpaceBudget::RetainOnly(const std::set<CopyId>& connected) {
  std::erase_if(limits_, [&](const auto& limit) { return !connected.contains(limit.first); });
}

bool SpaceBudget::FitsEverywhere(uint64_t bytes) const {
  return std::ranges::all_of(
      limits_, [bytes](const auto& limit) { return limit.second.room_bytes >= bytes; });
}

std::optional<std::string> SpaceBudget::FindFullDisk(uint64_t bytes, const Membership& membership,
                                                     std::set<CopyId> following) const {
  // A copy whose disk has been full for a while no longer follows the log, but would do so again
  // with more space.
  std::set<CopyId> with_more_space = following;
  const std::string* directory = nullptr;
  for (const auto& [copy, limit] : limits_) {
    if (limit.room_bytes >= bytes || !membership.Contains(copy)) continue;
    following.erase(copy);
    with_more_space.insert(copy);
    if (directory == nullptr) directory = &limit.directory;
  }
  if (directory == nullptr || membership.IsWriteQuorum(following) ||
      !membership.IsWriteQuorum(with_more_space))
    return std::nullopt;
  return *directory;
}

uint64_t SpaceBudget::QuorumRoom(const Membership& membership,
                                 const std::set<CopyId>& following) const {
  uint64_t room = UINT64_MAX;
  for (const auto& [copy, limit] : limits_) {
    if (limit.room_bytes < room && FindFullDisk(limit.room_bytes + 1, membership, following))
      room = limit.room_bytes;
  }
  return room;
}

}  // namespace sixfold::storage
