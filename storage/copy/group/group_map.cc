#include "storage/copy/group/group_map.h"

#include <algorithm>
#include <filesystem>

#include "core/base/check.h"
#include "core/base/disk/replace_file.h"
#include "storage/copy/format/small_file.h"

namespace sixfold::storage {
namespace {

constexpr SmallFileKind kGroupsFile{"group map", 0x4d474653 /* "SFGM" */, 2};
constexpr uint32_t kMaxGroups = 1 << 20;

}  // namespace

GroupMap GroupMap::FromSplitKeys(const std::vector<std::string>& split_keys) {
  GroupMap map;
  map.groups_.push_back({GroupId(1), "", ""});
  for (const std::string& key : split_keys) {
    GroupRange& last = map.groups_.back();
    CHECK(key > last.begin, "split keys must ascend");
    last.end = key;
    GroupRange next{last.id + 1, key, ""};
    map.groups_.push_back(std::move(next));
  }
  return map;
}

size_t GroupMap::Search(std::string_view key) const {
  DCHECK(!groups_.empty());
  auto after =
      std::upper_bound(groups_.begin(), groups_.end(), key,
                       [](std::string_view k, const GroupRange& group) { return k < group.begin; });
  return static_cast<size_t>(after - groups_.begin()) - 1;
}

bool GroupMap::Allows(const GroupChange& change) const {
  const size_t index = IndexOfGroup(change.group);
  if (index == size()) return false;
  if (change.merges()) return index > 0;
  const GroupRange& group = groups_[index];
  return change.key > group.begin && (group.end.empty() || change.key < group.end);
}

GroupMap GroupMap::After(const GroupChange& change) const {
  CHECK(Allows(change));
  GroupMap map = *this;
  const auto group = map.groups_.begin() + static_cast<ptrdiff_t>(map.IndexOfGroup(change.group));
  if (change.merges()) {
    std::prev(group)->end = group->end;
    map.groups_.erase(group);
  } else {
    GroupRange made{change.made(), change.key, group->end};
    group->end = change.key;
    map.groups_.insert(std::next(group), std::move(made));
  }
  ++map.changes_;
  return map;
}

size_t GroupMap::IndexOfGroup(GroupId id) const {
  return static_cast<size_t>(std::find_if(groups_.begin(), groups_.end(),
                                          [&](const GroupRange& group) { return group.id == id; }) -
                             groups_.begin());
}

StatusOr<GroupMap> GroupMap::Load(const std::string& base_directory) {
  const std::string path = base_directory + "/groups";
  ASSIGN_OR_RETURN(const std::string bytes, ReadSmallFile(path));
  auto map = Decode(bytes);
  if (!map.ok()) return WithContext(map.status(), path);
  return map;
}

StatusOr<GroupMap> GroupMap::Decode(std::string_view bytes) {
  ASSIGN_OR_RETURN(SmallFile file, OpenSmallFile(kGroupsFile, bytes));
  ByteReader& reader = file.body;
  const auto count = reader.Fixed<uint32_t>();
  if (count == 0 || count > kMaxGroups)
    return Corrupt("group map: invalid number of groups ({})", count);
  GroupMap map;
  if (file.version >= 2) map.changes_ = reader.Fixed<uint64_t>();
  for (uint32_t i = 0; i < count; ++i) {
    const GroupId id(reader.Fixed<uint64_t>());
    std::string begin(reader.LengthPrefixed());
    if (!reader.ok() || (i == 0) != begin.empty())
      return Corrupt("group map: entry {} is invalid", i);
    if (i > 0) {
      if (begin <= map.groups_.back().begin) return Corrupt("group map: entry {} is invalid", i);
      map.groups_.back().end = begin;
    }
    map.groups_.push_back({id, std::move(begin), ""});
  }
  return map;
}

std::string GroupMap::Encode() const {
  std::string bytes = BeginSmallFile(kGroupsFile);
  PutFixed(&bytes, static_cast<uint32_t>(groups_.size()));
  PutFixed(&bytes, changes_);
  for (const GroupRange& group : groups_) {
    PutFixed(&bytes, group.id.value());
    PutLengthPrefixed(&bytes, group.begin);
  }
  EndSmallFile(&bytes);
  return bytes;
}

Status GroupMap::Store(const std::string& base_directory) const {
  return ReplaceFile(base_directory + "/groups", Encode());
}

std::string GroupDirectory(const std::string& base_directory, GroupId id) {
  return fmt::format("{}/pg-{}", base_directory, id);
}

Status RemoveDirectoryTree(const std::string& directory) {
  std::error_code error;
  std::filesystem::remove_all(directory, error);
  if (error) return Internal("remove {}: {}", directory, error.message());
  return OkStatus();
}

}  // namespace sixfold::storage
