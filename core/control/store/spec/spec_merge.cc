#include "core/control/store/spec/spec_merge.h"

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr size_t kMaxDescribedPaths = 5;

/// Returns true for a mapping, and for a list whose entries have names.
bool HasNamedMembers(const SpecValue& value) {
  const auto is_named = [](const SpecValue& entry) { return !NameOfEntry(entry).empty(); };
  return value.is_object() ||
         (value.is_array() && std::all_of(value.begin(), value.end(), is_named));
}

/// Returns true if the members of two values are treated separately. If one value is absent, that
/// applies only to the keys for which this means the same as being empty.
bool AreComparedByMember(const std::string& path, const SpecValue& one, const SpecValue& other) {
  if (one.type() == other.type()) return HasNamedMembers(one) && HasNamedMembers(other);
  if (!(one.is_null() && HasNamedMembers(other)) && !(other.is_null() && HasNamedMembers(one)))
    return false;
  constexpr std::string_view kCollections[] = {"parameters", "tags", "annotations", "settings",
                                               "nodes"};
  const bool is_entry = std::ranges::count(path, '.') == 1;  // An instance may have such a name.
  return !is_entry && std::ranges::contains(kCollections, path.substr(path.rfind('.') + 1));
}

/// Returns the names of the members of `first`, followed by those that only `second` has.
std::vector<std::string> NamesInEither(const SpecValue& first, const SpecValue& second) {
  std::vector<std::string> names;
  for (const SpecValue* const parent : {&first, &second}) {
    for (const auto& [key, member] : parent->items()) {
      const std::string name = parent->is_array() ? NameOfEntry(member) : key;
      if (parent == &first || MemberOf(first, name).is_null()) names.push_back(name);
    }
  }
  return names;
}

std::string PathOfMember(const std::string& path, const std::string& name) {
  return path.empty() ? name : path + "." + name;
}

void CompareSpecValues(const std::string& path, const SpecValue& before, const SpecValue& after,
                       std::vector<SpecDifference>& differences) {
  if (before == after) return;
  if (!AreComparedByMember(path, before, after))
    return differences.push_back({path, before, after});
  for (const std::string& name : NamesInEither(before, after))
    CompareSpecValues(PathOfMember(path, name), MemberOf(before, name), MemberOf(after, name),
                      differences);
}

/// sixfoldd records ports by itself, which must not keep a file from removing their entries.
SpecValue WithoutPorts(SpecValue entry) {
  for (const char* key : {"port", "read_port"})
    if (entry.contains(key)) entry.erase(key);
  return entry;
}

SpecValue MergeSpecValues(const std::string& path, const SpecValue& base, const SpecValue& file,
                          const SpecValue& current, std::vector<SpecDifference>& conflicts) {
  if (file == base) return current;
  if (current == base || current == file) return file;
  if (!AreComparedByMember(path, file, current)) {
    if (!file.is_null() || WithoutPorts(current) != WithoutPorts(base))
      conflicts.push_back({path, current, file});
    return file;
  }
  SpecValue merged(file.is_null() ? current.type() : file.type());
  for (const std::string& name : NamesInEither(file, current)) {
    SpecValue member = MergeSpecValues(PathOfMember(path, name), MemberOf(base, name),
                                       MemberOf(file, name), MemberOf(current, name), conflicts);
    if (!member.is_null())
      (merged.is_array() ? merged.emplace_back() : merged[name]) = std::move(member);
  }
  return merged;
}

}  // namespace

std::vector<SpecDifference> CompareSpecs(const ClusterSpec& before, const ClusterSpec& after) {
  std::vector<SpecDifference> differences;
  CompareSpecValues("", before.keys(), after.keys(), differences);
  return differences;
}

MergedSpec MergeSpecs(const ClusterSpec& base, const ClusterSpec& file,
                      const ClusterSpec& current) {
  MergedSpec merged;
  merged.spec =
      ClusterSpec(MergeSpecValues("", base.keys(), file.keys(), current.keys(), merged.conflicts));
  return merged;
}

std::string DescribePaths(const std::vector<SpecDifference>& differences) {
  std::vector<std::string> shown;
  for (const SpecDifference& difference : differences)
    if (shown.size() < kMaxDescribedPaths) shown.push_back(difference.path);
  const size_t others = differences.size() - shown.size();
  return fmt::format("{}{}", fmt::join(shown, ", "),
                     others == 0 ? "" : fmt::format(" and {} more", others));
}

}  // namespace sixfold::control
