#include "storage/backup/format/object_names.h"

#include <absl/strings/str_split.h>
#include <fmt/format.h>

#include <charconv>
#include <vector>

namespace sixfold::storage::backup {

namespace {

constexpr size_t kNameDigits = 20;

std::optional<uint64_t> ParseNameNumber(std::string_view digits) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (digits.size() != kNameDigits || error != std::errc() || end != digits.data() + digits.size())
    return std::nullopt;
  return number;
}

/// Parses `directory` followed by N numbers that are separated by hyphens.
template <size_t N>
std::optional<std::array<uint64_t, N>> ParseNameNumbers(std::string_view name,
                                                        std::string_view directory) {
  if (!name.starts_with(directory) || name.size() != directory.size() + N * (kNameDigits + 1) - 1)
    return std::nullopt;
  std::array<uint64_t, N> numbers;
  for (size_t i = 0; i < N; ++i) {
    const size_t at = directory.size() + i * (kNameDigits + 1);
    const auto number = ParseNameNumber(name.substr(at, kNameDigits));
    if (!number || (i > 0 && name[at - 1] != '-')) return std::nullopt;
    numbers[i] = *number;
  }
  return numbers;
}

}  // namespace

std::optional<TimelineId> TimelineId::Parse(std::string_view text) {
  const std::vector<std::string> parts = absl::StrSplit(std::string(text), '/');
  if (parts.size() < 3 || parts[0].empty() || parts[0].starts_with('.')) return std::nullopt;
  const auto volume = Uuid::Parse(parts[1]);
  const auto number = ParseNameNumber(parts[2]);
  if (!volume || !number) return std::nullopt;
  return TimelineId{parts[0], *volume, *number};
}

std::string TimelineId::path() const {
  return fmt::format("{}{:020}", VolumePath(cluster, volume), number);
}

std::string VolumePath(std::string_view cluster, const Uuid& volume) {
  return fmt::format("{}/{}/", cluster, volume.ToString());
}

std::optional<std::string> ParseVolumePath(std::string_view text) {
  const std::vector<std::string> parts = absl::StrSplit(std::string(text), '/');
  const auto volume = parts.size() < 3 || parts[0].empty() ? std::nullopt : Uuid::Parse(parts[1]);
  if (!volume) return std::nullopt;
  return VolumePath(parts[0], *volume);
}

std::string_view NameInTimeline(std::string_view name) {
  if (!name.starts_with(kVolumesPrefix)) return {};
  const auto timeline = TimelineId::Parse(name.substr(std::string_view(kVolumesPrefix).size()));
  if (!timeline || !name.starts_with(timeline->prefix())) return {};
  return name.substr(timeline->prefix().size());
}

std::string DamageMarkOf(std::string_view name) {
  const std::string_view relative = NameInTimeline(name);
  if (relative.empty()) return "";
  return std::string(name).insert(name.size() - relative.size(), kDamageMarkPrefix);
}

std::string ObjectOfDamageMark(std::string_view mark) {
  const std::string_view relative = NameInTimeline(mark);
  if (!relative.starts_with(kDamageMarkPrefix)) return "";
  return std::string(mark).erase(mark.size() - relative.size(), kDamageMarkPrefix.size());
}

std::optional<LogName> LogName::Parse(std::string_view name) {
  const auto numbers = ParseNameNumbers<3>(name, "log/");
  if (!numbers || (*numbers)[0] >= (*numbers)[1]) return std::nullopt;
  return LogName{Lsn((*numbers)[0]), Lsn((*numbers)[1]), static_cast<int64_t>((*numbers)[2])};
}

std::string LogName::ToString() const {
  return fmt::format("log/{:020}-{:020}-{:020}", from, to, last_commit_us);
}

std::optional<ManifestName> ManifestName::Parse(std::string_view name) {
  const auto numbers = ParseNameNumbers<3>(name, "manifests/");
  if (!numbers) return std::nullopt;
  return ManifestName{static_cast<int64_t>((*numbers)[0]), Lsn((*numbers)[1]), Lsn((*numbers)[2])};
}

std::string ManifestName::ToString() const {
  return fmt::format("manifests/{:020}-{:020}-{:020}", time_us, log_from, lsn);
}

std::optional<ChunkName> ChunkName::Parse(std::string_view name) {
  const auto numbers = ParseNameNumbers<2>(name, "chunks/");
  if (!numbers) return std::nullopt;
  return ChunkName{static_cast<int64_t>((*numbers)[0]), (*numbers)[1]};
}

std::string ChunkName::ToString() const {
  return fmt::format("chunks/{:020}-{:020}", time_us, nonce);
}

}  // namespace sixfold::storage::backup
