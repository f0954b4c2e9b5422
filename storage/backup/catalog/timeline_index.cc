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
  return FromListing(store, timeline, objects);
}

TimelineIndex TimelineIndex::FromListing(ObjectStore& store, const TimelineId& timeline,
                                         const std::vector<cloud::ObjectInfo>& objects) {
  TimelineIndex index(store, timeline);
  for (const cloud::ObjectInfo& object : objects) {
    const auto name = std::string_view(object.name).substr(index.prefix_.size());
    if (name == kDamageReportName) index.has_damage_report_ = true;
    if (const auto jump = ClockJumpName::Parse(name)) index.clock_jumps_.push_back(*jump);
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

bool ShowsSignsOfDamage(ObjectStore& store, const TimelineId& timeline) {
  if (store.Get(timeline.prefix() + kDamageReportName).ok()) return true;
  const auto manifests = store.List(timeline.prefix() + "manifests/");
  return manifests.ok() && manifests->empty();
}

StatusOr<bool> HasLostAllManifests(ObjectStore& store, const Head& head) {
  const std::string prefix = head.timeline.prefix();
  ASSIGN_OR_RETURN(const auto manifests, store.List(prefix + "manifests/"));
  return manifests.empty() &&
         absl::IsNotFound(store.Get(prefix + head.last_manifest.ToString()).status());
}

template <typename Name>
Status TimelineIndex::Require(const Name& name, std::map<Name, uint64_t>* listed) {
  if (listed->contains(name)) return OkStatus();
  const std::string full_name = prefix_ + name.ToString();
  const StatusOr<std::string> stored = store_->Get(full_name);
  if (absl::IsNotFound(stored.status())) return MissingObject(*store_, full_name);
  RETURN_IF_ERROR(stored.status());
  (*listed)[name] = stored->size();
  return OkStatus();
}

StatusOr<LogName> TimelineIndex::Predecessor(const LogName& name) {
  auto candidate = log_.lower_bound(LogName{.from = name.from});
  for (int i = 0; i < kMaxOverlappingObjects && candidate != log_.begin(); ++i) {
    if ((--candidate)->first.to == name.from) return candidate->first;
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

StatusOr<std::vector<std::string>> TimelineIndex::ObjectsOf(const ManifestName& manifest,
                                                            const LogName& last_log) {
  ASSIGN_OR_RETURN(const ExportManifest contents, LoadManifest(manifest));
  std::vector<std::string> names;
  for (const ExportManifest::Chunk& chunk : contents.chunks) {
    if (chunk.object.empty()) continue;
    RETURN_IF_ERROR(Require(chunk.object, &chunks_));
    names.push_back(prefix_ + chunk.object.ToString());
  }
  ASSIGN_OR_RETURN(const auto chain, LogChain(manifest.log_from, last_log));
  for (const LogName& log : chain) names.push_back(prefix_ + log.ToString());
  names.push_back(prefix_ + manifest.ToString());
  return names;
}

StatusOr<LogObject> TimelineIndex::LoadLog(const LogName& name) const {
  return LoadObject<LogObject>(*store_, prefix_ + name.ToString());
}

StatusOr<ExportManifest> TimelineIndex::LoadManifest(const ManifestName& name) const {
  return LoadObject<ExportManifest>(*store_, prefix_ + name.ToString());
}

StatusOr<std::string> TimelineIndex::LoadChunk(const ExportManifest::Chunk& chunk) const {
  const std::string name = prefix_ + chunk.object.ToString();
  ASSIGN_OR_RETURN(std::string rows, LoadBody(*store_, name));
  const StatusOr<uint64_t> hash = HashOfChunk(rows);
  if (hash.ok() && *hash == chunk.hash) return rows;
  return Corrupt("backup object {}/{} does not hold the rows that its manifest describes",
                 store_->url(), name);
}

}  // namespace sixfold::storage::backup
