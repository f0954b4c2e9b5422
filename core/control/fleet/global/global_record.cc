#include "core/control/fleet/global/global_record.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <tuple>

#include "core/base/checksum.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(DivergentCommits, generation, position_lsn,
                                                snapshot, commits, bytes, first_commit_time_us,
                                                last_commit_time_us)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(GlobalMember, cluster, volume, encrypted, founder,
                                                annotations, stage, stage_generation, version,
                                                region, divergent)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(PrimaryAssignment, term, generation, change, member,
                                                confirmed, previous, founder, changed_us, fork_lsn,
                                                fork_time_us, last_contact_us)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(GlobalSettings, version, id, deletion_protection,
                                                tags, annotations)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(GlobalRecord, uuid, created_us, deleted_us,
                                                settings, primary, members)

namespace {

constexpr uint64_t kGenerationsPerRound = 1'000;

/// Keeps the value of higher rank. The text breaks a tie, in the same way in every region.
template <typename Part, typename Rank>
void KeepHigherRanked(Part& own, const Part& other, Rank rank) {
  if (own == other) return;
  if (std::pair(rank(other), EncodeStruct(other)) > std::pair(rank(own), EncodeStruct(own)))
    own = other;
}

void MergeGlobalMember(GlobalMember& own, GlobalMember other) {
  const auto [generation, stage] = std::pair(std::max(
      std::pair(own.stage_generation, own.stage), std::pair(other.stage_generation, other.stage)));
  own.stage_generation = other.stage_generation = generation;
  own.stage = other.stage = stage;
  KeepHigherRanked(own, other, [](const GlobalMember& member) { return member.version; });
}

/// A key becomes part of a file name.
bool IsValidGlobalMember(const std::pair<const std::string, GlobalMember>& entry) {
  const auto allowed = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  return !entry.first.empty() && std::ranges::all_of(entry.first, allowed) &&
         entry.second.stage >= MemberStage::kJoining && entry.second.stage <= MemberStage::kRemoved;
}

}  // namespace

const GlobalMember* GlobalRecord::FindMember(const std::string& key) const {
  const auto found = members.find(key);
  return found != members.end() && found->second.live() ? &found->second : nullptr;
}

size_t GlobalRecord::CountMembers() const {
  return static_cast<size_t>(
      std::ranges::count_if(members, [](const auto& entry) { return entry.second.live(); }));
}

void GlobalRecord::Merge(const GlobalRecord& other) {
  deleted_us = std::max(deleted_us, other.deleted_us);
  KeepHigherRanked(settings, other.settings, [](const auto& part) { return part.version; });
  KeepHigherRanked(primary, other.primary, [](const PrimaryAssignment& part) {
    return std::tuple(part.term, part.generation, part.change, part.member, part.confirmed);
  });
  for (const auto& [key, member] : other.members)
    MergeGlobalMember(members.try_emplace(key, member).first->second, member);
}

uint64_t NextGeneration(uint64_t after, const std::string& member, PrimaryChange change) {
  const uint64_t round =
      after / kGenerationsPerRound + (change == PrimaryChange::kFailover ? 2 : 1);
  return round * kGenerationsPerRound + Checksum64(member) % kGenerationsPerRound;
}

std::string DisplayName(const GlobalMember& member) { return member.region + "/" + member.cluster; }

std::string EncodeGlobalRecord(const GlobalRecord& record) { return EncodeStruct(record); }

StatusOr<GlobalRecord> ParseGlobalRecord(std::string_view text) {
  ASSIGN_OR_RETURN(auto record, ParseStruct<GlobalRecord>(text, "the record of a global cluster"));
  if (record.uuid.empty() || !std::ranges::all_of(record.members, IsValidGlobalMember))
    return Corrupt("the record of global cluster {} is invalid", record.settings.id);
  return record;
}

}  // namespace sixfold::control
