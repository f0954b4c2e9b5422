#include "storage/copy/runs/run_list.h"

#include <lmdb.h>

#include <algorithm>
#include <optional>

#include "core/base/bytes.h"
#include "storage/copy/format/row_value.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/prefix_cursor.h"

namespace sixfold::storage {

namespace {

using RunRole = SortedRun::Role;

constexpr std::string_view kRunListKey = "runs";

std::string PrefixOfRun(std::string prefix, uint32_t id) {
  PutBigEndian32(&prefix, id);
  return prefix;
}

/// Returns the index of the first of `fan_in` adjacent runs of one tier.
std::optional<size_t> FindFullTier(const std::vector<SortedRun>& runs, size_t fan_in) {
  for (size_t first = 0, i = 0; i < runs.size(); ++i) {
    if (runs[i].tier != runs[first].tier) first = i;
    if (i + 1 - first == fan_in) return first;
  }
  return std::nullopt;
}

Status RemoveEmptyRuns(RunTable table, std::vector<SortedRun>* runs) {
  const bool merging = std::ranges::any_of(
      *runs, [](const SortedRun& run) { return run.role == RunRole::kInput && run.bytes > 0; });
  const auto is_obsolete = [](const SortedRun& run) {
    return run.bytes == 0 && run.role != RunRole::kOutput;
  };
  for (SortedRun& run : *runs) {
    if (!merging) run.role = RunRole::kNone;
    if (!is_obsolete(run)) continue;
    PrefixCursor filters(table.txn, table.handle, run.FilterPrefix());
    RETURN_IF_ERROR(filters.SeekForward(""));
    while (filters.valid()) RETURN_IF_ERROR(filters.DeleteAndAdvance());
  }
  std::erase_if(*runs, is_obsolete);
  return OkStatus();
}

}  // namespace

Status RunTable::Put(std::string_view name, std::string_view bytes) const {
  MDB_val key = ValOf(name), value = ValOf(bytes);
  const int code = GuardedPut(txn, handle, &key, &value, 0);
  return code == MDB_SUCCESS ? OkStatus() : LmdbStatus(code, "write a sorted run");
}

std::string SortedRun::BlockPrefix() const { return PrefixOfRun(std::string(kRunBlockPrefix), id); }
std::string SortedRun::FilterPrefix() const { return PrefixOfRun("rf", id); }

StatusOr<RunList> RunList::Load(RunTable table) {
  MDB_val key = ValOf(kRunListKey), value;
  const int code = GuardedGet(table.txn, table.handle, &key, &value);
  if (code == MDB_NOTFOUND) return Corrupt("the list of sorted runs is missing");
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read the list of sorted runs");
  StoredVersion stored;
  if (!TryDecodeRowValue(kRunListKey, ViewOf(value), &stored))
    return Corrupt("the list of sorted runs fails its checksum");
  ByteReader in(stored.value);
  RunList list{.merge_position = std::string(in.LengthPrefixed()), .checkpoint_bytes = in.Varint()};
  while (!in.empty()) {
    list.runs.push_back({in.Fixed<uint32_t>(), in.Fixed<uint8_t>(),
                         static_cast<RunRole>(in.Fixed<uint8_t>()), in.Varint(),
                         std::string(in.LengthPrefixed())});
  }
  if (!in.ok()) return Corrupt("the list of sorted runs is malformed");
  return list;
}

Status RunList::Store(RunTable table) {
  RETURN_IF_ERROR(RemoveEmptyRuns(table, &runs));
  if (empty()) {
    *this = RunList();
    MDB_val key = ValOf(kRunListKey);
    const int code = GuardedDel(table.txn, table.handle, &key, nullptr);
    return code == MDB_SUCCESS || code == MDB_NOTFOUND
               ? OkStatus()
               : LmdbStatus(code, "delete the list of sorted runs");
  }
  std::string out;
  PutLengthPrefixed(&out, merge_position);
  PutVarint(&out, checkpoint_bytes);
  for (const SortedRun& run : runs) {
    PutFixed(&out, run.id);
    PutFixed(&out, run.tier);
    PutFixed(&out, static_cast<uint8_t>(run.role));
    PutVarint(&out, run.bytes);
    PutLengthPrefixed(&out, run.highest_key);
  }
  return table.Put(kRunListKey, EncodeRowValue(kRunListKey, {.value = out}));
}

uint64_t RunList::bytes() const {
  uint64_t total = 0;
  for (const SortedRun& run : runs) total += run.bytes;
  return total;
}

RunSummary RunList::Summarize(size_t fan_in) const {
  const bool merging = std::ranges::contains(runs, RunRole::kOutput, &SortedRun::role);
  return {runs.size(), bytes(), checkpoint_bytes,
          merging || FindFullTier(runs, fan_in).has_value()};
}

SortedRun RunList::NewRun() const {
  SortedRun fresh;
  for (const SortedRun& run : runs) fresh.id = std::max(fresh.id, run.id + 1);
  return fresh;
}

std::span<SortedRun> RunList::ResumeTierMerge(size_t fan_in) {
  auto output = std::ranges::find(runs, RunRole::kOutput, &SortedRun::role);
  if (output == runs.end()) {
    const std::optional<size_t> first = FindFullTier(runs, fan_in);
    if (!first.has_value()) return {};
    for (SortedRun& input : std::span(runs).subspan(*first, fan_in)) input.role = RunRole::kInput;
    output = runs.insert(runs.begin() + static_cast<ptrdiff_t>(*first), NewRun());
    output->role = RunRole::kOutput;
    output->tier = static_cast<uint8_t>(std::next(output)->tier + 1);
  }
  const auto is_input = [](const SortedRun& run) { return run.role == RunRole::kInput; };
  return {output, std::find_if_not(std::next(output), runs.end(), is_input)};
}

SortedRun& RunList::RunToExtend(std::string_view key) {
  if (empty() || runs.front().role != RunRole::kNone || runs.front().highest_key >= key) {
    SortedRun oldest = NewRun();
    oldest.tier = empty() ? uint8_t{1} : runs.front().tier;
    runs.insert(runs.begin(), std::move(oldest));
  }
  return runs.front();
}

}  // namespace sixfold::storage
