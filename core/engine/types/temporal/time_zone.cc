#include "core/engine/types/temporal/time_zone.h"

#include <absl/time/time.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <optional>

#include "core/base/mutex.h"
#include "core/engine/types/names.h"

namespace sixfold::types {
namespace {

constexpr int64_t kSecondsPerDay = 86400;

class FixedZone final : public TimeZone {
 public:
  explicit FixedZone(int64_t offset) : offset_(offset) {}
  int64_t OffsetAt(int64_t) const override { return offset_; }
  int64_t ToUtc(int64_t local_seconds) const override { return local_seconds - offset_; }

 private:
  int64_t offset_;
};

class NamedZone final : public TimeZone {
 public:
  NamedZone(absl::TimeZone zone, bool prefers_later) : zone_(zone), prefers_later_(prefers_later) {}
  int64_t OffsetAt(int64_t utc_seconds) const override {
    return zone_.At(absl::FromUnixSeconds(utc_seconds)).offset;
  }
  int64_t ToUtc(int64_t local_seconds) const override {
    const absl::CivilSecond civil = absl::CivilSecond(1970) + local_seconds;
    const absl::TimeZone::TimeInfo info = zone_.At(civil);
    if (info.kind == absl::TimeZone::TimeInfo::SKIPPED) return absl::ToUnixSeconds(info.trans);
    return absl::ToUnixSeconds(prefers_later_ ? info.post : info.pre);
  }

 private:
  absl::TimeZone zone_;
  bool prefers_later_;  // True if an ambiguous local time maps to the later UTC time.
};

// Parses '+HH:MM' or '+H:M' into seconds. Returns nullopt if the name is malformed or outside the
// range -13:59 to +14:00.
std::optional<int64_t> ParseOffset(std::string_view name) {
  constexpr int64_t kMin = -(13 * 3600 + 59 * 60);
  constexpr int64_t kMax = 14 * 3600;
  if (name.size() < 4 || (name[0] != '+' && name[0] != '-')) return std::nullopt;
  int64_t parts[2] = {};
  int part = 0;
  int digits = 0;
  for (const char c : name.substr(1)) {
    if (c == ':' && part == 0 && digits > 0) {
      ++part;
      digits = 0;
    } else if (c >= '0' && c <= '9' && digits < 2) {
      parts[part] = parts[part] * 10 + (c - '0');
      ++digits;
    } else {
      return std::nullopt;
    }
  }
  if (part != 1 || digits == 0 || parts[1] > 59) return std::nullopt;
  const int64_t seconds = (parts[0] * 3600 + parts[1] * 60) * (name[0] == '-' ? -1 : 1);
  if (seconds < kMin || seconds > kMax) return std::nullopt;
  return seconds;
}

/// Searches the system's tz database for `name`, ignoring case. Returns the name as it is spelled
/// there, or an empty string if there is none.
std::string FindInstalledZoneName(std::string_view name) {
  const char* const own = std::getenv("TZDIR");
  const std::filesystem::path root = own != nullptr ? own : "/usr/share/zoneinfo";
  std::filesystem::path found;
  for (const auto& part : std::filesystem::path(name)) {
    std::error_code ignored;
    std::string match;
    for (const auto& entry : std::filesystem::directory_iterator(root / found, ignored)) {
      if (EqualNames(entry.path().filename().string(), part.string()))
        match = entry.path().filename().string();
    }
    if (match.empty()) return "";
    found /= match;
  }
  return found.string();
}

std::unique_ptr<TimeZone> MakeZone(const std::string& name) {
  if (name == "SYSTEM") return std::make_unique<NamedZone>(absl::LocalTimeZone(), true);
  if (const auto offset = ParseOffset(name)) return std::make_unique<FixedZone>(*offset);
  absl::TimeZone zone;
  if (name.empty() || name[0] == '/' || name.contains("..")) return nullptr;
  if (!absl::LoadTimeZone(name, &zone)) {
    const std::string installed = FindInstalledZoneName(name);
    if (installed.empty() || !absl::LoadTimeZone(installed, &zone)) return nullptr;
  }
  return std::make_unique<NamedZone>(zone, false);
}

/// Holds the time zones that have been loaded so far, by the name that was used to find them.
struct TimeZoneCache {
  Mutex mutex;
  std::map<std::string, std::unique_ptr<TimeZone>, std::less<>> zones ABSL_GUARDED_BY(mutex);
};

const TimeZone* FindOrLoadZone(std::string_view name) {
  static auto& cache = *new TimeZoneCache;
  MutexLock lock(cache.mutex);
  if (const auto found = cache.zones.find(name); found != cache.zones.end())
    return found->second.get();
  const std::string key = EqualNames(name, "SYSTEM") ? "SYSTEM" : std::string(name);
  std::unique_ptr<TimeZone> zone = MakeZone(key);
  if (zone == nullptr) return nullptr;
  return cache.zones.emplace(std::string(name), std::move(zone)).first->second.get();
}

}  // namespace

const TimeZone* TimeZone::Find(std::string_view name) {
  // Most statements look up the default zone, which needs no lock.
  return name == "SYSTEM" ? &System() : FindOrLoadZone(name);
}

const TimeZone& TimeZone::Utc() {
  static const FixedZone utc(0);
  return utc;
}

const TimeZone& TimeZone::System() {
  static const TimeZone& system = *FindOrLoadZone("SYSTEM");
  return system;
}

int64_t DatetimeFromUnixMicros(int64_t micros) {
  int64_t days = micros / (kSecondsPerDay * kMicrosPerSecond);
  int64_t rest = micros % (kSecondsPerDay * kMicrosPerSecond);
  if (rest < 0) {
    --days;
    rest += kSecondsPerDay * kMicrosPerSecond;
  }
  DateTime t = UnpackTime(rest);
  DateFromDayNumber(days + kUnixEpochDay, &t);
  return PackDatetime(t);
}

int64_t UnixMicrosOfDatetime(int64_t packed) {
  const DateTime t = UnpackDatetime(packed);
  const int64_t days = DayNumber(t.year, t.month, t.day) - kUnixEpochDay;
  return days * kSecondsPerDay * kMicrosPerSecond + TimeMicros(t);
}

bool TimeZone::LocalToTimestamp(int64_t packed_local, int64_t* packed_utc,
                                int64_t last_second) const {
  *packed_utc = 0;
  if (packed_local == 0) return true;
  const int64_t local = UnixMicrosOfDatetime(packed_local);
  int64_t seconds = local / kMicrosPerSecond;
  int64_t micros = local % kMicrosPerSecond;
  if (micros < 0) {
    --seconds;
    micros += kMicrosPerSecond;
  }
  const int64_t utc = ToUtc(seconds);
  if (utc < 1 || utc > last_second) return false;
  *packed_utc = DatetimeFromUnixMicros(utc * kMicrosPerSecond + micros);
  return true;
}

int64_t TimeZone::TimestampToLocal(int64_t packed_utc) const {
  if (packed_utc == 0) return 0;
  const int64_t micros = UnixMicrosOfDatetime(packed_utc);
  return DatetimeFromUnixMicros(micros + OffsetAt(micros / kMicrosPerSecond) * kMicrosPerSecond);
}

}  // namespace sixfold::types
