// mysql.time_zone and its related tables, with the contents that mysql_tzinfo_to_sql would load
// from the system's tzdata. The rows are generated when the tables are read. Time zone support does
// not depend on these tables.
#include <absl/time/time.h>
#include <dirent.h>
#include <sys/stat.h>

#include <algorithm>

#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kZoneDirectory = "/usr/share/zoneinfo/";

/// Appends the names of the zone files under the subdirectory `below` to `names`, recursively.
/// Files that are not named like zones are skipped.
void CollectZones(const std::string& below, std::vector<std::string>* names) {
  DIR* directory = ::opendir((std::string(kZoneDirectory) + below).c_str());
  if (directory == nullptr) return;
  while (const dirent* entry = ::readdir(directory)) {
    const std::string_view file = entry->d_name;
    // Zone names begin with a capital letter. This also skips "posix" and "right", which contain
    // the same zones again.
    if (file.empty() || file[0] < 'A' || file[0] > 'Z' || file == "SystemV") continue;
    const std::string name = below + entry->d_name;
    struct stat about {};
    if (::stat((std::string(kZoneDirectory) + name).c_str(), &about) != 0) continue;
    S_ISDIR(about.st_mode) ? CollectZones(name + "/", names) : names->push_back(name);
  }
  ::closedir(directory);
}

const std::vector<std::string>& ZoneNames() {
  static const std::vector<std::string> kNames = [] {
    std::vector<std::string> names;
    CollectZones("", &names);
    std::sort(names.begin(), names.end());
    return names;
  }();
  return kNames;
}

constexpr Column kTimeZone[] = {{"Time_zone_id", Type::kUint32, 0, false},
                                {"Use_leap_seconds", Type::kText, 1, false}};
constexpr Column kTimeZoneName[] = {{"Name", Type::kText, 64, false},
                                    {"Time_zone_id", Type::kUint32, 0, false}};
constexpr Column kTimeZoneTransition[] = {{"Time_zone_id", Type::kUint32, 0, false},
                                          {"Transition_time", Type::kInt, 0, false},
                                          {"Transition_type_id", Type::kUint32, 0, false}};
constexpr Column kTimeZoneTransitionType[] = {{"Time_zone_id", Type::kUint32, 0, false},
                                              {"Transition_type_id", Type::kUint32, 0, false},
                                              {"Offset", Type::kInt32, 0, false},
                                              {"Is_DST", Type::kUint32, 0, false},
                                              {"Abbreviation", Type::kText, 8, false}};
constexpr Column kTimeZoneLeapSecond[] = {{"Transition_time", Type::kInt, 0, false},
                                          {"Correction", Type::kInt32, 0, false}};

void FillTimeZone(Session&, const VirtualHints&, VirtualRow& row) {
  for (size_t i = 1; i <= ZoneNames().size(); ++i) row.Uint(i).Text("N").Send();
}

void FillTimeZoneName(Session&, const VirtualHints&, VirtualRow& row) {
  uint64_t id = 0;
  for (const std::string& name : ZoneNames()) row.Text(name).Uint(++id).Send();
}

/// The transitions of a time zone, up to the end of the TIMESTAMP range in 2038.
struct ZoneHistory {
  struct Setting {
    int offset_s;
    bool is_dst;
    std::string abbreviation;

    bool operator==(const Setting&) const = default;
  };
  std::vector<Setting> settings;  // The first setting applies before the first transition.
  // The time of each transition in Unix seconds, and the index of its setting.
  std::vector<std::pair<int64_t, size_t>> changes;

  // Returns the index of the setting in `settings`, and adds it if it is new.
  size_t AddSetting(const absl::TimeZone::CivilInfo& info) {
    const Setting setting{info.offset, info.is_dst, info.zone_abbr};
    const auto at = static_cast<size_t>(std::ranges::find(settings, setting) - settings.begin());
    if (at == settings.size()) settings.push_back(setting);
    return at;
  }
};

/// Returns the transitions of the zone `name`. The result is empty if the file is not a time zone.
ZoneHistory HistoryOfZone(const std::string& name) {
  constexpr int64_t kBeforeAllZonesS = -(int64_t{1} << 33);  // A time in the year 1697.
  ZoneHistory history;
  absl::TimeZone zone;
  if (!absl::LoadTimeZone(name, &zone)) return history;
  absl::Time at = absl::FromUnixSeconds(kBeforeAllZonesS);
  history.AddSetting(zone.At(at));
  for (absl::TimeZone::CivilTransition change; zone.NextTransition(at, &change);) {
    const absl::Time next = zone.At(change.to).trans;
    if (next <= at || absl::ToUnixSeconds(next) > INT32_MAX) break;
    at = next;
    history.changes.emplace_back(absl::ToUnixSeconds(at), history.AddSetting(zone.At(at)));
  }
  return history;
}

void FillTransitions(Session&, const VirtualHints&, VirtualRow& row) {
  for (size_t i = 0; i < ZoneNames().size(); ++i) {
    for (const auto& [seconds, setting] : HistoryOfZone(ZoneNames()[i]).changes)
      row.Uint(i + 1).Int(seconds).Uint(setting).Send();
  }
}

void FillTransitionTypes(Session&, const VirtualHints&, VirtualRow& row) {
  for (size_t i = 0; i < ZoneNames().size(); ++i) {
    uint64_t id = 0;
    for (const ZoneHistory::Setting& setting : HistoryOfZone(ZoneNames()[i]).settings) {
      row.Uint(i + 1).Uint(id++).Int(setting.offset_s).Uint(setting.is_dst ? 1 : 0);
      row.Text(setting.abbreviation).Send();
    }
  }
}

constexpr VirtualTableSpec kTimeZoneTables[] = {
    {"mysql", "time_zone", kTimeZone, FillTimeZone},
    {"mysql", "time_zone_name", kTimeZoneName, FillTimeZoneName},
    {"mysql", "time_zone_transition", kTimeZoneTransition, FillTransitions},
    {"mysql", "time_zone_transition_type", kTimeZoneTransitionType, FillTransitionTypes},
    {"mysql", "time_zone_leap_second", kTimeZoneLeapSecond, nullptr},
};

}  // namespace

std::span<const VirtualTableSpec> TimeZoneTables() { return kTimeZoneTables; }

}  // namespace sixfold::server
