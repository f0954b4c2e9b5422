#include "storage/copy/split/group_changes.h"

#include "storage/copy/format/small_file.h"

namespace sixfold::storage {
namespace {

constexpr SmallFileKind kGroupChangesFile{"splits", 0x53474653 /* "SFGS" */, 2};

}  // namespace

std::string EncodeGroupChanges(const std::vector<GroupChange>& changes) {
  std::string bytes = BeginSmallFile(kGroupChangesFile);
  PutFixed(&bytes, static_cast<uint32_t>(changes.size()));
  for (const GroupChange& change : changes) {
    PutFixed(&bytes, change.lsn.value());
    PutFixed(&bytes, change.group.value());
    PutLengthPrefixed(&bytes, change.key);
  }
  EndSmallFile(&bytes);
  return bytes;
}

StatusOr<std::vector<GroupChange>> DecodeGroupChanges(std::string_view bytes) {
  ASSIGN_OR_RETURN(SmallFile file, OpenSmallFile(kGroupChangesFile, bytes));
  ByteReader& reader = file.body;
  std::vector<GroupChange> changes;
  for (auto left = reader.Fixed<uint32_t>(); left > 0; --left) {
    GroupChange change;
    change.lsn = Lsn(reader.Fixed<uint64_t>());
    change.group = GroupId(reader.Fixed<uint64_t>());
    change.key = reader.LengthPrefixed();
    if (!reader.ok()) return Corrupt("list of pending splits is truncated");
    changes.push_back(std::move(change));
  }
  return changes;
}

StatusOr<std::vector<GroupChange>> LoadGroupChanges(const std::string& base_directory) {
  auto bytes = ReadSmallFile(base_directory + "/splits");
  if (absl::IsNotFound(bytes.status())) return std::vector<GroupChange>();
  RETURN_IF_ERROR(bytes.status());
  auto changes = DecodeGroupChanges(*bytes);
  if (!changes.ok()) return WithContext(changes.status(), base_directory);
  return changes;
}

}  // namespace sixfold::storage
