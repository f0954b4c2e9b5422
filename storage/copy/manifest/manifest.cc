#include "storage/copy/manifest/manifest.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "core/base/check.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "storage/copy/format/small_file.h"
#include "storage/copy/split/group_changes.h"

namespace sixfold::storage {
namespace {

constexpr SmallFileKind kManifestFile{"manifest", 0x464d4653 /* "SFMF" */, 1};

enum GroupEntryFlag : uint8_t {
  kEntryWriting = 1,
  kEntryBeyondEnd = 2,
  kEntryReclaimable = 4,
  kEntryLayered = 8,
  kEntryHasRuns = 16
};

void PutGroupEntry(std::string* bytes, const GroupEntry& entry) {
  PutFixed(bytes, entry.mount);
  PutFixed(bytes, entry.incarnation);
  PutFixed(bytes, entry.origin);
  for (const Lsn lsn : {entry.written, entry.floor, entry.untrimmed}) PutFixed(bytes, lsn.value());
  PutFixed(bytes, entry.bytes);
  PutFixed(bytes, entry.history_bytes);
  PutFixed(bytes, entry.unreachable_bytes);
  PutFixed(bytes, static_cast<uint8_t>((entry.writing ? kEntryWriting : 0) |
                                       (entry.has_layers ? kEntryLayered : 0) |
                                       (entry.runs.count > 0 ? kEntryHasRuns : 0) |
                                       (entry.has_rows_beyond_end ? kEntryBeyondEnd : 0) |
                                       (entry.has_reclaimable_space ? kEntryReclaimable : 0)));
}

GroupEntry ReadGroupEntry(ByteReader& reader) {
  GroupEntry entry;
  entry.mount = reader.Fixed<MountLabel>();
  entry.incarnation = reader.Fixed<uint32_t>();
  entry.origin = reader.Fixed<uint64_t>();
  for (Lsn* lsn : {&entry.written, &entry.floor, &entry.untrimmed})
    *lsn = Lsn(reader.Fixed<uint64_t>());
  entry.bytes = reader.Fixed<uint64_t>();
  entry.history_bytes = reader.Fixed<uint64_t>();
  entry.unreachable_bytes = reader.Fixed<uint64_t>();
  const auto flags = reader.Fixed<uint8_t>();
  entry.writing = (flags & kEntryWriting) != 0;
  entry.runs.count = (flags & kEntryHasRuns) != 0 ? 1 : 0;
  entry.has_layers = (flags & kEntryLayered) != 0;
  entry.has_rows_beyond_end = (flags & kEntryBeyondEnd) != 0;
  entry.has_reclaimable_space = (flags & kEntryReclaimable) != 0;
  return entry;
}

Status ReadManifestPlaces(ByteReader& reader, Manifest* manifest) {
  for (auto left = reader.Fixed<uint32_t>(); left > 0 && reader.ok(); --left) {
    const auto label = reader.Fixed<MountLabel>();
    manifest->mounts[label] = reader.LengthPrefixed();
  }
  for (size_t i = 0; i < manifest->map.size() && reader.ok(); ++i) {
    const GroupEntry& entry = manifest->groups.emplace_back(ReadGroupEntry(reader));
    if (entry.mount != kHomeMount && !manifest->mounts.contains(entry.mount))
      return Corrupt("manifest: group {} is on an unlisted mount", manifest->map.group(i).id);
  }
  return reader.ok() && reader.empty() ? OkStatus() : Corrupt("manifest: invalid list of groups");
}

/// Older releases wrote every group at every checkpoint, so the groups' own states say the rest.
StatusOr<Manifest> LoadLegacyMapFiles(const std::string& base_directory) {
  Manifest manifest;
  ASSIGN_OR_RETURN(manifest.map, GroupMap::Load(base_directory));
  manifest.groups.resize(manifest.map.size());
  // The list of splits was written before the map first changed, and was never removed.
  ASSIGN_OR_RETURN(const bool has_splits, PathExists(base_directory + "/splits"));
  if (!has_splits && manifest.map.changes() > 0)
    return Corrupt("{}/splits is missing", base_directory);
  ASSIGN_OR_RETURN(manifest.changes, LoadGroupChanges(base_directory));
  while (!manifest.changes.empty() && !manifest.map.Allows(manifest.changes.front()))
    manifest.changes.erase(manifest.changes.begin());  // This change is already in the map.
  return manifest;
}

}  // namespace

std::string Manifest::Encode() const {
  CHECK_EQ(groups.size(), map.size());
  std::string bytes = BeginSmallFile(kManifestFile);
  bytes.append(reinterpret_cast<const char*>(volume.bytes.data()), volume.bytes.size());
  for (const uint64_t number : {sequence, layout, clean_through.value(), floor.value()})
    PutFixed(&bytes, number);
  PutFixed(&bytes, static_cast<uint8_t>(marks_writes));
  PutLengthPrefixed(&bytes, map.Encode());
  PutLengthPrefixed(&bytes, EncodeGroupChanges(changes));
  PutFixed(&bytes, static_cast<uint32_t>(mounts.size()));
  for (const auto& [label, directory] : mounts) {
    PutFixed(&bytes, label);
    PutLengthPrefixed(&bytes, directory);
  }
  for (const GroupEntry& entry : groups) PutGroupEntry(&bytes, entry);
  EndSmallFile(&bytes);
  return bytes;
}

StatusOr<Manifest> Manifest::Decode(std::string_view bytes) {
  ASSIGN_OR_RETURN(SmallFile file, OpenSmallFile(kManifestFile, bytes));
  ByteReader& reader = file.body;
  Manifest manifest;
  const std::string_view volume = reader.Bytes(manifest.volume.bytes.size());
  manifest.sequence = reader.Fixed<uint64_t>();
  manifest.layout = reader.Fixed<uint64_t>();
  manifest.clean_through = Lsn(reader.Fixed<uint64_t>());
  manifest.floor = Lsn(reader.Fixed<uint64_t>());
  manifest.marks_writes = reader.Fixed<uint8_t>() != 0;
  const std::string_view map = reader.LengthPrefixed();
  const std::string_view changes = reader.LengthPrefixed();
  if (!reader.ok()) return Corrupt("manifest: the header is truncated");
  std::memcpy(manifest.volume.bytes.data(), volume.data(), volume.size());
  ASSIGN_OR_RETURN(manifest.map, GroupMap::Decode(map));
  ASSIGN_OR_RETURN(manifest.changes, DecodeGroupChanges(changes));
  RETURN_IF_ERROR(ReadManifestPlaces(reader, &manifest));
  return manifest;
}

StatusOr<Manifest> Manifest::Load(const std::string& base_directory) {
  const std::string path = base_directory + "/manifest";
  const auto bytes = ReadSmallFile(path);
  if (absl::IsNotFound(bytes.status())) {
    auto legacy = LoadLegacyMapFiles(base_directory);
    if (!absl::IsNotFound(legacy.status())) return legacy;
  }
  RETURN_IF_ERROR(bytes.status());
  auto manifest = Decode(*bytes);
  if (!manifest.ok()) return WithContext(manifest.status(), path);
  return manifest;
}

Status Manifest::Store(const std::string& base_directory) const {
  CHECK_GT(sequence, 0u);
  return ReplaceFile(base_directory + "/manifest", Encode());
}

std::string Manifest::DirectoryOf(const std::string& base_directory, size_t index) const {
  const GroupEntry& entry = groups[index];
  return GroupDirectory(entry.mount == kHomeMount ? base_directory : mounts.at(entry.mount),
                        map.group(index).id, entry.incarnation);
}

Status Manifest::ResolveMounts(const std::vector<DataMount>& present) {
  std::map<MountLabel, std::string> resolved;
  for (const GroupEntry& entry : groups) {
    if (entry.mount == kHomeMount || resolved.contains(entry.mount)) continue;
    const auto mount = std::ranges::find(present, entry.mount, &DataMount::label);
    if (mount == present.end()) {
      return Unavailable(
          "the disk that holds the protection groups in {} is missing. Mount the disk, and check "
          "that the configuration file lists it. If it is lost, run `sixfoldctl disk remove AZ "
          "PATH --force`",
          mounts[entry.mount]);
    }
    resolved[entry.mount] = mount->directory;
  }
  mounts = std::move(resolved);
  return OkStatus();
}

std::string GroupDirectory(const std::string& parent, GroupId id, uint32_t incarnation) {
  const std::string first = GroupDirectory(parent, id);
  return incarnation == 0 ? first : fmt::format("{}.{}", first, incarnation);
}

std::string MountDirectory(const BaseOptions& options, const DataMount& mount) {
  return mount.label == kHomeMount ? options.directory : mount.directory;
}

Status RemoveLegacyMapFiles(const std::string& base_directory) {
  for (const char* name : {"/groups", "/splits", "/moments"}) {
    const std::string path = base_directory + name;
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return ErrnoStatus(errno, "remove " + path);
  }
  return OkStatus();
}

}  // namespace sixfold::storage
