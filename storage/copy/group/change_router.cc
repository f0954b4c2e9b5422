#include "storage/copy/group/change_router.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

namespace {

constexpr size_t kDeletionsThatRewriteLeaf = 3;
// If merges fail or get no turn, checkpoints add no runs beyond this many tiers' worth.
constexpr size_t kFullTiersMax = 6;

bool FitsInRun(std::string_view key, std::span<const CheckpointVersion> versions) {
  return !IsLongKey(key) && !IsLocalKey(key) &&
         !std::ranges::contains(versions, MutationKind::kMax, &CheckpointVersion::kind);
}

}  // namespace

void ChangeRouter::LeafChanges::Hold(std::string_view key,
                                     std::span<const CheckpointVersion> versions) {
  const size_t offset = bytes.size();
  bytes.append(key);
  EncodeRunVersions(versions, &bytes);
  held.push_back({offset, key.size(), bytes.size() - offset - key.size(), versions.back().lsn});
  deletions += versions.back().kind == MutationKind::kDelete;
}

RunEntry ChangeRouter::LeafChanges::EntryOf(const Held& change) const {
  const std::string_view entry = std::string_view(bytes).substr(change.offset);
  return {entry.substr(0, change.key_bytes), entry.substr(change.key_bytes, change.version_bytes)};
}

void ChangeRouter::LeafChanges::Clear() {
  bytes.clear();
  held.clear();
  deletions = 0;
}

ChangeRouter::ChangeRouter(const BaseGroup& group, GroupCheckpoint& checkpoint)
    : group_(group), checkpoint_(checkpoint), new_run_(group.runs().NewRun()) {}

Status ChangeRouter::Open() {
  const RunOptions& options = group_.run_options();
  const RunList& list = group_.runs();
  ASSIGN_OR_RETURN(before_, group_.BeginRead());
  ASSIGN_OR_RETURN(const size_t bytes, GroupBytes(before_->get(), group_.tables()));
  // Runs are not merged while a disk is low on space, so they would fill it. A full disk needs them
  // again, because a page for each row would turn its reserve into scattered free pages.
  const bool has_room = group_.space_level() != SpaceLevel::kLow &&
                        list.runs.size() < kFullTiersMax * options.fan_in &&
                        list.bytes() < bytes / 2;
  if (bytes >= options.group_bytes_min && has_room && options.allowed())
    writer_.emplace(checkpoint_.run_table(), options, new_run_);
  older_ = RunCursor({before_->get(), group_.tables().meta}, list.runs);
  return older_.SeekForward("");
}

Status ChangeRouter::Add(std::string_view key, std::vector<CheckpointVersion>& versions) {
  if (versions.empty()) return OkStatus();
  if (!writer_.has_value()) return WriteRow(key, versions);
  if (!changes_.leaf.has_value() || !changes_.leaf->Reaches(key)) {
    RETURN_IF_ERROR(EndLeaf());
    changes_.adjoins_previous = changes_.leaf.has_value() && key == changes_.leaf->end;
    ASSIGN_OR_RETURN(changes_.leaf, FindLeaf(before_->get(), "rows", key));
  }
  if (changes_.rewritten || !FitsInRun(key, versions)) {
    RETURN_IF_ERROR(RewriteLeaf());
    return WriteRow(key, versions);
  }
  checkpoint_.Prune(key, &versions);
  changes_.Hold(key, versions);
  return changes_.bytes.size() < group_.run_options().dense_leaf_bytes ? OkStatus() : RewriteLeaf();
}

Status ChangeRouter::EndLeaf() {
  const bool only_deletions = changes_.deletions == changes_.held.size();
  if (only_deletions &&
      (changes_.deletions >= kDeletionsThatRewriteLeaf || changes_.adjoins_previous))
    RETURN_IF_ERROR(RewriteLeaf());
  for (const LeafChanges::Held& change : changes_.held) {
    const RunEntry entry = changes_.EntryOf(change);
    RETURN_IF_ERROR(writer_->Add(entry));
    RETURN_IF_ERROR(
        checkpoint_.RecordInRun(entry.key, change.lsn, change.key_bytes + change.version_bytes));
  }
  changes_.Clear();
  changes_.rewritten = false;
  return OkStatus();
}

Status ChangeRouter::RewriteLeaf() {
  std::vector<CheckpointVersion> versions;
  for (const LeafChanges::Held& change : changes_.held) {
    const RunEntry entry = changes_.EntryOf(change);
    versions.clear();
    entry.AppendVersions(&versions);
    RETURN_IF_ERROR(WriteRow(entry.key, versions));
  }
  changes_.Clear();
  return OkStatus();
}

Status ChangeRouter::WriteRow(std::string_view key, std::span<const CheckpointVersion> versions) {
  const bool continues_leaf = std::exchange(changes_.rewritten, true) && changes_.leaf.has_value();
  if (!continues_leaf && older_.IsBefore(key)) {
    RETURN_IF_ERROR(older_.SkipTo(StoredKeyOf(key)));
    has_skipped_ = true;
  }
  while (older_.IsBefore(key)) RETURN_IF_ERROR(TakeFromRuns({}));
  if (older_.valid() && older_.key() == key) return TakeFromRuns(versions);
  return checkpoint_.Apply(key, versions);
}

Status ChangeRouter::TakeFromRuns(std::span<const CheckpointVersion> newer) {
  SIM_MARK("a checkpoint takes a key out of the sorted runs");
  older_.GetVersions(&combined_);
  combined_.insert(combined_.end(), newer.begin(), newer.end());
  RETURN_IF_ERROR(checkpoint_.Apply(older_.key(), combined_));
  if (std::exchange(has_skipped_, false)) taken_.emplace_back(older_.key(), "");
  taken_.back().second.assign(older_.key()).push_back('\0');
  return older_.Advance();
}

Status ChangeRouter::Finish() {
  RETURN_IF_ERROR(EndLeaf());
  if (writer_.has_value()) RETURN_IF_ERROR(writer_->Flush());
  RunList& list = checkpoint_.runs();
  for (const auto& [begin, end] : taken_)
    RETURN_IF_ERROR(RemoveFromRuns(checkpoint_.run_table(), list.runs, {begin, end}).status());
  list.checkpoint_bytes = new_run_.bytes;
  if (new_run_.bytes > 0) list.runs.push_back(new_run_);
  older_ = RunCursor();
  before_.reset();
  return OkStatus();
}

}  // namespace sixfold::storage
