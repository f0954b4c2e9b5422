#include "storage/backtrack/rewinder.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/backtrack/deferring_writer.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

Rewinder::Rewinder(VolumeReader& reader, RewindRules& rules, RewindLimits limits,
                   BacktrackRecord marker)
    : reader_(reader), rules_(rules), limits_(limits), marker_(std::move(marker)) {
  CHECK(reader_.history() != nullptr);
  // This skips the local keys and the marker.
  if (marker_.next_key < kDeferredDropPrefix) marker_.next_key = kDeferredDropPrefix;
}

StatusOr<SystemCommit> Rewinder::NextCommit(Lsn now) {
  CHECK(!finished_);
  ASSIGN_OR_RETURN(const auto destination, reader_.history()->OpenPastView(marker_.destination()));
  ASSIGN_OR_RETURN(const auto current, reader_.OpenView(now));
  if (!loaded_) RETURN_IF_ERROR(LoadUnusedPrefixes(*destination));
  Chunk chunk{*destination, *current};
  while (!finished_ && !IsFull(chunk)) RETURN_IF_ERROR(RewindKeys(chunk));
  RETURN_IF_ERROR(destination->Verify());
  RETURN_IF_ERROR(current->Verify());
  marker_.keys += chunk.commit.mutations();
  chunk.commit.Put(kBacktrackMarkerKey, EncodeBacktrackMarker(marker_));
  return std::move(chunk.commit);
}

Status Rewinder::LoadUnusedPrefixes(ReadView& destination) {
  ASSIGN_OR_RETURN(std::vector<std::string> prefixes, rules_.Load(destination));
  ASSIGN_OR_RETURN(std::vector<DeferredDrop> drops, ReadDeferredDrops(destination));
  for (DeferredDrop& drop : drops) prefixes.push_back(std::move(drop.prefix));
  std::ranges::sort(prefixes);
  for (std::string& prefix : prefixes) {
    if (prefix.empty()) return Corrupt("an unfinished build has an empty prefix");
    if (unused_.empty() || !prefix.starts_with(unused_.back()))
      unused_.push_back(std::move(prefix));
  }
  loaded_ = true;
  return OkStatus();
}

std::string_view Rewinder::UnusedPrefixOf(std::string_view key) const {
  const auto above = std::upper_bound(unused_.begin(), unused_.end(), key);
  if (above != unused_.begin() && key.starts_with(above[-1])) return above[-1];
  return rules_.PrefixCreatedLater(key);
}

bool Rewinder::IsFull(const Chunk& chunk) const {
  return chunk.examined >= limits_.keys || chunk.commit.bytes() >= limits_.bytes;
}

Status Rewinder::RewindKeys(Chunk& chunk) {
  std::string resume;  // Remains empty if there are no more keys.
  size_t skipped = 0;  // The number of unused keys that this pass has stepped over.
  const auto visit = [&](std::string_view key) -> StatusOr<bool> {
    if (IsFull(chunk)) {
      resume = key;
      return false;
    }
    ++chunk.examined;
    if (key.starts_with(kDeferredDropPrefix)) {
      RETURN_IF_ERROR(RewindDeferredDrop(chunk, key));
    } else if (const std::string_view unused = UnusedPrefixOf(key); !unused.empty()) {
      RETURN_IF_ERROR(DeferDrop(chunk, unused));
      // Starting another pass costs more than stepping over a small table.
      if (++skipped <= limits_.keys / 8) return true;
      resume = KeyAfterPrefix(unused);
      return false;
    } else if (!rules_.IsPreserved(key)) {
      RETURN_IF_ERROR(RewindRow(chunk, key));
    }
    return true;
  };
  RETURN_IF_ERROR(reader_.history()->VisitChangedKeys(marker_.destination(), chunk.current.lsn(),
                                                      marker_.next_key, "", visit));
  finished_ = resume.empty();
  if (!finished_) marker_.next_key = std::move(resume);
  return OkStatus();
}

Status Rewinder::RewindRow(Chunk& chunk, std::string_view key) {
  RowView then, now;
  ASSIGN_OR_RETURN(const bool existed, chunk.destination.Get(key, &then));
  ASSIGN_OR_RETURN(const bool exists, chunk.current.Get(key, &now));
  if (existed && (!exists || now.value != then.value)) chunk.commit.Put(key, then.value);
  if (!existed && exists) chunk.commit.Delete(key);
  return OkStatus();
}

Status Rewinder::RewindDeferredDrop(Chunk& chunk, std::string_view key) {
  const std::string_view prefix = key.substr(kDeferredDropPrefix.size());
  RowView row;
  ASSIGN_OR_RETURN(const bool existed, chunk.destination.Get(key, &row));
  if (existed) return DeferDrop(chunk, prefix);
  ASSIGN_OR_RETURN(const bool exists, chunk.current.Get(key, &row));
  if (exists && UnusedPrefixOf(prefix).empty() && !SIM_BROKEN(kDropNotUndone))
    chunk.commit.Delete(key);
  return OkStatus();
}

Status Rewinder::DeferDrop(Chunk& chunk, std::string_view prefix) {
  if (!chunk.deferred.emplace(prefix).second) return OkStatus();
  const std::string key = DeferredDropKey(prefix);
  RowView row;
  ASSIGN_OR_RETURN(const bool exists, chunk.current.Get(key, &row));
  // An existing row keeps its LSN, which determines when the prefix is purged.
  if (!exists) chunk.commit.Put(key, {});
  return OkStatus();
}

}  // namespace sixfold::storage
