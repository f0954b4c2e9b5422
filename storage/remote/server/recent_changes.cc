#include "storage/remote/server/recent_changes.h"

#include "storage/client/read_view.h"
#include "storage/remote/protocol/row_list.h"

namespace sixfold::storage::remote {
namespace {

// Keys that agree in this many bytes form a section, which is about one index. A section may use
// only a share of the size limit, so that a bulk load does not crowd out the other tables.
constexpr size_t kSectionPrefixBytes = 3;
constexpr size_t kSectionShare = 4;
constexpr size_t kMaxUnlistedRanges = 256;
constexpr int kChangeReadAttempts = 3;

/// Returns the first key after the section of `key`, or an empty string if there is none.
std::string SectionEnd(std::string_view key) {
  if (key.size() < kSectionPrefixBytes) return KeyRange::Of(key).end;
  std::string end(key.substr(0, kSectionPrefixBytes));
  while (!end.empty() && end.back() == '\xff') end.pop_back();
  if (!end.empty()) end.back() = static_cast<char>(static_cast<uint8_t>(end.back()) + 1);
  return end;
}

void EncodeVersions(std::string_view key, std::span<const RecentVersion> versions,
                    std::string* out) {
  for (const RecentVersion& version : versions) {
    if (version.tombstone) {
      EncodeTombstone(key, version.lsn, out);
    } else {
      EncodeRow({key, version.value, version.lsn}, out);
    }
  }
}

/// Appends the versions of `history` to `*out`. Returns the first key that does not fit, if any.
StatusOr<std::optional<std::string>> ListVersions(RecentHistory& history, size_t max_bytes,
                                                  std::string* out) {
  std::string section;
  size_t limit = 0;
  std::string_view key;
  for (std::vector<RecentVersion> versions;;) {
    ASSIGN_OR_RETURN(const bool found, history.Next(&key, &versions));
    if (!found) return std::nullopt;
    if (key.substr(0, kSectionPrefixBytes) != section) {
      section = key.substr(0, kSectionPrefixBytes);
      limit = std::min(max_bytes, out->size() + max_bytes / kSectionShare);
    }
    size_t bytes = out->size();
    for (const RecentVersion& version : versions) bytes += EncodedSize({key, version.value});
    if (bytes > limit) return std::string(key);
    EncodeVersions(key, versions, out);
  }
}

StatusOr<ChangeSet> CollectChanges(const RecentEnv& env, Lsn from, Lsn to, size_t max_bytes) {
  ChangeSet changes;
  std::string resume;
  do {
    ASSIGN_OR_RETURN(const auto history, env.ReadHistory({resume, "", from, to}));
    ASSIGN_OR_RETURN(const auto omitted, ListVersions(*history, max_bytes, &changes.versions));
    if (!omitted.has_value()) break;
    resume = changes.unlisted.size() < kMaxUnlistedRanges ? SectionEnd(*omitted) : "";
    changes.unlisted.push_back({*omitted, resume});
  } while (!resume.empty());
  return changes;
}

/// Fails with Aborted if the daemon has replaced the recent layer in the meantime.
StatusOr<ChangeSet> TryReadChanges(MappedVolumeReader& reader, Lsn from, Lsn to, size_t max_bytes) {
  MappedReadView view(reader);
  RETURN_IF_ERROR(view.Renew(to));
  const ReadState& state = view.state();
  const RecentEnv& env = *state.envs->recent;
  if (state.covered_from > from) return ChangeSet::Unknown();
  StatusOr<ChangeSet> changes = CollectChanges(env, from, to, max_bytes);
  RETURN_IF_ERROR(view.Reported(changes.status()));
  RETURN_IF_ERROR(view.Verify());
  if (!state.az->IsCurrent(state)) return Aborted("the recent layer was replaced");
  return changes;
}

}  // namespace

ChangeSet ReadRecentChanges(MappedVolumeReader& reader, Lsn from, Lsn to, size_t max_bytes) {
  for (int attempt = 0; attempt < kChangeReadAttempts; ++attempt) {
    StatusOr<ChangeSet> changes = TryReadChanges(reader, from, to, max_bytes);
    if (changes.ok()) return *std::move(changes);
    if (!absl::IsAborted(changes.status())) break;
  }
  return ChangeSet::Unknown();
}

}  // namespace sixfold::storage::remote
