#include "core/server/logs/journal_log.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>

#include "core/base/bytes.h"
#include "core/base/log.h"
#include "core/base/text.h"

namespace sixfold::server {
namespace {

constexpr uint32_t kJournalTimeoutMs = 2'000;  // Long enough for journald to restart.
constexpr size_t kMaxMessageBytes = 64 << 10;  // A datagram holds about 200 KiB.

}  // namespace

JournalLog::JournalLog(std::string instance)
    : instance_(std::move(instance)),
      journal_(kJournalTimeoutMs),
      queue_(
          [this](std::string_view entries, uint64_t dropped) { WriteEntries(entries, dropped); }) {}

void JournalLog::Append(std::string_view log, std::initializer_list<Field> fields,
                        std::string_view message) {
  JournalEntry entry(6);
  entry.Add("SIXFOLD_INSTANCE", instance_).Add("SIXFOLD_LOG", log);
  for (const auto& [name, value] : fields) entry.Add(name, value);
  entry.Add("MESSAGE", TruncateUtf8(message, kMaxMessageBytes));
  std::string framed;
  PutFixed<uint64_t>(&framed, entry.bytes().size());
  queue_.Append(framed + entry.bytes());
}

void JournalLog::WriteEntries(std::string_view entries, uint64_t dropped) {
  dropped_ += dropped;
  int error = 0;
  while (!entries.empty()) {
    const size_t size = LoadFixed<uint64_t>(entries.data());
    const std::string_view entry = entries.substr(sizeof(uint64_t), size);
    entries.remove_prefix(sizeof(uint64_t) + size);
    if (error == 0 && ReportDroppedEntries() && journal_.Send(entry)) continue;
    ++dropped_;
    // EMSGSIZE is specific to this entry. After any other error the remaining entries would
    // probably time out too, so they are dropped without an attempt.
    if (error == 0 && errno != EMSGSIZE) error = errno;
  }
  if (error != 0 && !error_logged_)
    log::Warning("cannot write to the systemd journal: {}; log entries are being dropped",
                 std::strerror(error));
  error_logged_ = error != 0;
}

bool JournalLog::ReportDroppedEntries() {
  if (dropped_ == 0) return true;
  JournalEntry entry(4);
  entry.Add("SIXFOLD_INSTANCE", instance_);
  entry.Add("MESSAGE", fmt::format("{} log entries were dropped", dropped_));
  if (!journal_.Send(entry.bytes())) return false;
  dropped_ = 0;
  return true;
}

}  // namespace sixfold::server
