#include "storage/backup/catalog/timeline_index.h"

#include <algorithm>

#include "storage/copy/transfer/base_compare.h"

namespace sixfold::storage::backup {

namespace {

/// Limits the search for a predecessor among overlapping objects.
constexpr int kMaxOverlappingObjects = 16;

}  // namespace

StatusOr<TimelineIndex> TimelineIndex::Load(ObjectStore& store, const TimelineId& timeline) {
  ASSIGN_OR_RETURN(const auto objects, store.List(timeline.prefix()));
  TimelineIndex index = FromListing(store, timeline, objects);
  index.stores_marks_ = true;
  return index;
}

TimelineIndex TimelineIndex::FromListing(ObjectStore& store, const TimelineId& timeline,
                                         const std::vector<cloud::ObjectInfo>& objects) {
  TimelineIndex index(store, timeline);
  for (const cloud::ObjectInfo& object : objects) {
    const auto name = std::string_view(object.name).substr(index.prefix_.size());
    if (name == kDamageReportName) index.has_damage_report_ = true;
    if (name.starts_with(kDamageMarkPrefix))
      index.marked_.emplace(name.substr(kDamageMarkPrefix.size()));
    if (const auto log = LogName::Parse(name)) index.log_[*log] = object.bytes;
    if (const auto manifest = ManifestName::Parse(name)) index.manifests_[*manifest] = object.bytes;
    if (const auto chunk = ChunkName::Parse(name)) index.chunks_[*chunk] = object.bytes;
  }
  return index;
}

Status TimelineIndex::ReportedDamage() const {
  if (!has_damage_report_) return OkStatus();
  ASSIGN_OR_RETURN(const std::string reason, LoadBody(*store_, prefix_ + kDamageReportName));
  return Corrupt("{}", reason);
}

Status ReportDamage(ObjectStore& store, const TimelineId& timeline, const Status& damage) {
  const std::string name = timeline.prefix() + kDamageReportName;
  return store.Put(name, SealObject(name, MessageOf(damage)));
}

void MarkDamaged(ObjectStore& store, const std::string& name) {
  const std::string mark = DamageMarkOf(name);
  // The location may be read-only, and the damage is the more important error.
  if (!mark.empty()) store.Put(mark, SealObject(mark, "")).IgnoreError();
}

StatusOr<std::string> LoadBodyOrMark(ObjectStore& store, const std::string& name) {
  StatusOr<std::string> body = LoadBody(store, name);
  if (absl::IsDataLoss(body.status())) MarkDamaged(store, name);
  return body;
}

StatusOr<std::set<std::string>> ListSignsOfDamage(ObjectStore& store, const TimelineId& timeline) {
  const std::string prefix = timeline.prefix();
  std::set<std::string> signs;
  ASSIGN_OR_RETURN(const auto marks, store.List(prefix + std::string(kDamageMarkPrefix)));
  for (const cloud::ObjectInfo& mark : marks) signs.insert(mark.name);
  if (store.Get(prefix + kDamageReportName).ok()) signs.insert(prefix + kDamageReportName);
  ASSIGN_OR_RETURN(const auto manifests, store.List(prefix + "manifests/"));
  if (manifests.empty()) signs.insert(prefix);
  return signs;
}

void TimelineIndex::RecordRead(const std::string& name, const Status& status) const {
  if (!absl::IsDataLoss(status) || !damaged_.emplace(name, status).second) return;
  if (stores_marks_ && !marked_.contains(name)) MarkDamaged(*store_, prefix_ + name);
}

template <typename Name>
Status TimelineIndex::Require(const Name& name, std::map<Name, uint64_t>* listed) {
  if (listed->contains(name) && marked_.empty() && damaged_.empty()) return OkStatus();
  const std::string relative = name.ToString();
  if (const auto known = damaged_.find(relative); known != damaged_.end()) return known->second;
  if (listed->contains(name) && !marked_.contains(relative)) return OkStatus();
  const StatusOr<std::string> body = LoadBody(*store_, prefix_ + relative);
  if (absl::IsDataLoss(body.status())) damaged_.emplace(relative, body.status());
  RETURN_IF_ERROR(body.status());
  marked_.erase(relative);
  listed->try_emplace(name, body->size());  // The stored size is at most about this large.
  return OkStatus();
}

Status TimelineIndex::CheckChunk(const ChunkName& chunk) { return Require(chunk, &chunks_); }

StatusOr<LogName> TimelineIndex::Predecessor(const LogName& name) {
  auto candidate = log_.lower_bound(LogName{.from = name.from});
  for (int i = 0; i < kMaxOverlappingObjects && candidate != log_.begin(); ++i) {
    const LogName previous = (--candidate)->first;
    if (previous.to != name.from) continue;
    RETURN_IF_ERROR(Require(previous, &log_));
    return previous;
  }
  ASSIGN_OR_RETURN(const LogObject object, LoadLog(name));
  if (object.previous.to != name.from || object.previous.from >= name.from) {
    return Corrupt("the backup has no log before object {}/{}{}", store_->url(), prefix_,
                   name.ToString());
  }
  RETURN_IF_ERROR(Require(object.previous, &log_));
  return object.previous;
}

StatusOr<std::vector<LogName>> TimelineIndex::LogChain(Lsn from, const LogName& last) {
  RETURN_IF_ERROR(Require(last, &log_));
  std::vector<LogName> chain = {last};
  while (chain.back().from > from) {
    ASSIGN_OR_RETURN(const LogName previous, Predecessor(chain.back()));
    chain.push_back(previous);
  }
  std::reverse(chain.begin(), chain.end());
  return chain;
}

StatusOr<std::span<const ChunkName>> TimelineIndex::ChunksOf(const ManifestName& manifest) {
  auto known = chunks_of_.find(manifest);
  if (known == chunks_of_.end()) {
    ASSIGN_OR_RETURN(const ExportManifest contents, LoadManifest(manifest));
    known = chunks_of_.try_emplace(manifest).first;
    for (const ExportManifest::Chunk& chunk : contents.chunks) {
      if (!chunk.object.empty()) known->second.push_back(chunk.object);
    }
  }
  return std::span<const ChunkName>(known->second);
}

Status TimelineIndex::CheckObjects(const ManifestName& manifest, const LogName& last_log) {
  ASSIGN_OR_RETURN(const auto chunks, ChunksOf(manifest));
  for (const ChunkName& chunk : chunks) RETURN_IF_ERROR(CheckChunk(chunk));
  return LogChain(manifest.log_from, last_log).status();
}

StatusOr<std::vector<std::string>> TimelineIndex::ObjectsOf(const ManifestName& manifest,
                                                            const LogName& last_log) {
  RETURN_IF_ERROR(CheckObjects(manifest, last_log));
  std::vector<std::string> names;
  for (const ChunkName& chunk : chunks_of_.at(manifest))
    names.push_back(prefix_ + chunk.ToString());
  ASSIGN_OR_RETURN(const auto chain, LogChain(manifest.log_from, last_log));
  for (const LogName& log : chain) names.push_back(prefix_ + log.ToString());
  names.push_back(prefix_ + manifest.ToString());
  return names;
}

StatusOr<ManifestName> TimelineIndex::FindIntactManifest(const ManifestName& newest,
                                                         const LogName& last_log) {
  const Status error = CheckObjects(newest, last_log);
  if (error.ok()) return newest;
  if (!absl::IsDataLoss(error)) return error;
  for (auto older = manifests_.lower_bound(newest); older != manifests_.begin();) {
    const ManifestName& manifest = (--older)->first;
    if (manifest.lsn > newest.lsn) continue;  // Another process has written it.
    const Status status = CheckObjects(manifest, last_log);
    if (status.ok()) return manifest;
    if (!absl::IsDataLoss(status)) return status;
  }
  return error;
}

StatusOr<LogObject> TimelineIndex::LoadLog(const LogName& name) const {
  StatusOr<LogObject> object = LoadObject<LogObject>(*store_, prefix_ + name.ToString());
  RecordRead(name.ToString(), object.status());
  return object;
}

StatusOr<ExportManifest> TimelineIndex::LoadManifest(const ManifestName& name) const {
  if (const auto known = damaged_.find(name.ToString()); known != damaged_.end())
    return known->second;
  StatusOr<ExportManifest> manifest =
      LoadObject<ExportManifest>(*store_, prefix_ + name.ToString());
  RecordRead(name.ToString(), manifest.status());
  return manifest;
}

StatusOr<std::string> TimelineIndex::LoadChunk(const ExportManifest::Chunk& chunk) const {
  const std::string name = prefix_ + chunk.object.ToString();
  StatusOr<std::string> rows = LoadBody(*store_, name);
  if (rows.ok() && HashOfChunk(*rows).value_or(~chunk.hash) != chunk.hash) {
    rows = Corrupt("backup object {}/{} does not hold the rows that its manifest describes",
                   store_->url(), name);
  }
  RecordRead(chunk.object.ToString(), rows.status());
  return rows;
}

}  // namespace sixfold::storage::backup
