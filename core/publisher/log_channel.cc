#include "core/publisher/log_channel.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/utc_time.h"
#include "core/control/host/access/admin_audit_log.h"
#include "core/control/store/state/log_files.h"

namespace sixfold::publisher {
namespace {

constexpr char kUnsentEntrySuffix[] = "/unsent_ms";  // The time of the first unsent entry, or 0.

LogPosition LoadLogPosition(const Cursor& cursor, const std::string& instance) {
  return {static_cast<uint64_t>(cursor.Get(instance + "/offset")),
          static_cast<uint64_t>(cursor.Get(instance + "/checksum")),
          cursor.Get(instance + "/time_ms", cursor.since_us() / 1'000)};
}

void StoreLogPosition(const LogPosition& position, const std::string& instance, Cursor& cursor) {
  cursor.Set(instance + "/offset", static_cast<int64_t>(position.offset));
  cursor.Set(instance + "/checksum", static_cast<int64_t>(position.checksum));
  cursor.Set(instance + "/time_ms", position.time_ms);
  if (position.offset != 0) cursor.Set(instance + kUnsentEntrySuffix, 0);
}

/// Returns true if `name` can be an instance's ID. SQL can give a query log almost any name.
bool IsStreamName(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  });
}

/// Returns true if the file `name` is an error log. The name alone does not tell, because
/// "compute-1-slow.log" can belong to the instance "compute-1" or to the instance "1-slow".
bool IsErrorLog(std::string_view name, const std::vector<control::LogFileInfo>& files) {
  if (!name.starts_with("compute-")) return false;
  if (!name.ends_with("-slow.log") && !name.ends_with("-general.log") &&
      !name.ends_with("-audit.log"))
    return true;
  const std::string error_log = fmt::format("compute-{}.log", name.substr(0, name.rfind('-')));
  return std::ranges::none_of(
      files, [&](const control::LogFileInfo& file) { return file.name.starts_with(error_log); });
}

/// Returns true if the first unsent entry of an earlier round is no longer in the log. This detects
/// the loss of a file before the first delivery, when the position does not identify one yet.
bool LostFirstEntry(const LogPosition& from, const LogBatch& batch, const std::string& instance,
                    Cursor& cursor) {
  if (from.offset != 0 || batch.events().empty()) return false;
  const std::string key = instance + kUnsentEntrySuffix;
  const int64_t first_ms = batch.events().front().time_ms;
  if (cursor.Get(key) == 0) cursor.Set(key, first_ms);
  return cursor.Get(key) < first_ms;
}

}  // namespace

LogChannel::LogChannel(const ChannelContext& context, std::string_view type, std::string group)
    : context_(context), type_(FindType(type)), group_(context, std::move(group)) {}

LogChannel::LogType LogChannel::FindType(std::string_view name) {
  static constexpr LogType kTypes[] = {{"error", LogFormat::kError, "compute-", ".log"},
                                       {"slowquery", LogFormat::kSlowQuery, "", "-slow.log"},
                                       {"general", LogFormat::kGeneral, "", "-general.log"},
                                       {"audit", LogFormat::kAudit, "", "-audit.log"}};
  const LogType* const type = std::ranges::find(kTypes, name, &LogType::name);
  CHECK(type != std::end(kTypes));
  return *type;
}

std::vector<std::string> LogChannel::ListInstances() const {
  const std::string admin_audit = fmt::format("{}.log", control::kAdminAuditProgram);
  std::vector<std::string> instances;
  const std::vector<control::LogFileInfo> files = control::ListLogFiles(context_.config.LogDir());
  for (const control::LogFileInfo& file : files) {
    std::string_view name = file.name;
    // After a rotation by renaming, the current file does not exist until the next entry.
    if (name.ends_with(".1")) name.remove_suffix(2);
    if (name == admin_audit || IsErrorLog(name, files) != (type_.format == LogFormat::kError))
      continue;
    name.remove_prefix(type_.prefix.size());
    if (!name.ends_with(type_.suffix)) continue;
    name.remove_suffix(type_.suffix.size());
    if (IsStreamName(name) && !std::ranges::contains(instances, name)) instances.emplace_back(name);
  }
  return instances;
}

Status LogChannel::Publish(Cursor& cursor, Round* round) {
  round->backlog = 0;
  Status status;
  for (const std::string& instance : ListInstances())
    status.Update(PublishInstance(instance, cursor, round));
  return status;
}

Status LogChannel::PublishInstance(const std::string& instance, Cursor& cursor,
                                   Round* round) const {
  const std::string path =
      fmt::format("{}/{}{}{}", context_.config.LogDir(), type_.prefix, instance, type_.suffix);
  const LogPosition from = LoadLogPosition(cursor, instance);
  ASSIGN_OR_RETURN(const LogReading reading,
                   ReadLogBatch(path, type_.format, from, context_.clock.WallMicros() / 1'000));
  const bool lost = reading.lost || LostFirstEntry(from, reading.batch, instance, cursor);
  round->backlog += reading.pending_bytes;
  RETURN_IF_ERROR(group_.Put(instance, reading.batch, round));
  round->backlog -= reading.batch_bytes;
  // A remainder below one event waits for the next interval, so a busy log is sent in batches.
  round->more |= reading.batch_bytes != 0 &&
                 reading.pending_bytes - reading.batch_bytes > LogBatch::kMaxMessageBytes;
  if (lost)
    round->gaps.push_back(fmt::format(
        "entries of {} after {} may be missing: their file was removed, truncated or compressed",
        path, FormatUtcTime(from.time_ms * 1'000)));
  StoreLogPosition(reading.end, instance, cursor);
  return OkStatus();
}

}  // namespace sixfold::publisher
