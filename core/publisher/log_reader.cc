#include "core/publisher/log_reader.h"

#include <absl/strings/numbers.h>
#include <absl/time/time.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>

#include "core/base/checksum.h"
#include "core/base/text.h"
#include "core/base/unique_fd.h"

namespace sixfold::publisher {
namespace {

constexpr int kMaxRotatedFiles = 30;
constexpr uint64_t kChecksumBytes = 1'024;
constexpr uint64_t kChunkBytes = LogBatch::kMaxBytes;
// A file's last entry is complete once the file has been unchanged for one of these times.
constexpr int64_t kSettledMs = 100;
constexpr int64_t kSettledWithoutNewlineMs = 5'000;
// The text of a statement can imitate a timestamp, so implausible times are not believed.
constexpr int64_t kMaxTimeAheadMs = 60'000;
constexpr int64_t kMaxTimeBehindMs = 3'600'000;
constexpr int64_t kModificationSlackMs = 1'000;  // File systems have a coarse clock.

struct OpenLogFile {
  UniqueFd fd;
  uint64_t inode = 0;
  uint64_t bytes = 0;
  int64_t modified_ms = 0;

  /// Returns fewer bytes if the file has been truncated.
  StatusOr<std::string> Read(uint64_t offset, uint64_t count) const {
    std::string text(count, '\0');
    const ssize_t read = ::pread(fd.get(), text.data(), count, static_cast<off_t>(offset));
    if (read < 0) return ErrnoStatus(errno, "read a log file");
    text.resize(static_cast<size_t>(read));
    return text;
  }
};

StatusOr<std::optional<OpenLogFile>> OpenIfExists(const std::string& path) {
  UniqueFd fd(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!fd.valid() && errno == ENOENT) return std::optional<OpenLogFile>();
  struct stat info {};
  if (!fd.valid() || ::fstat(fd.get(), &info) != 0) return ErrnoStatus(errno, "open " + path);
  return std::optional(OpenLogFile{std::move(fd), info.st_ino, static_cast<uint64_t>(info.st_size),
                                   info.st_mtim.tv_sec * 1'000 + info.st_mtim.tv_nsec / 1'000'000});
}

StatusOr<bool> ContainsPosition(const OpenLogFile& file, const LogPosition& position) {
  if (position.offset == 0 || file.bytes < position.offset) return false;
  const uint64_t count = std::min(position.offset, kChecksumBytes);
  ASSIGN_OR_RETURN(const std::string before, file.Read(position.offset - count, count));
  return Checksum64(before) == position.checksum;
}

struct UnreadFiles {
  std::vector<OpenLogFile> files;  // The oldest is first.
  bool found = false;              // True if the first file contains the position.
};

/// Opens the files from the newest to the oldest. A concurrent rotation moves them in the same
/// direction, so it can show a file twice but cannot hide one.
StatusOr<UnreadFiles> OpenUnreadFiles(const std::string& path, const LogPosition& from) {
  UnreadFiles unread;
  for (int n = 0; n <= kMaxRotatedFiles && !unread.found; ++n) {
    ASSIGN_OR_RETURN(auto file, OpenIfExists(n == 0 ? path : fmt::format("{}.{}", path, n)));
    if (!file || std::ranges::contains(unread.files, file->inode, &OpenLogFile::inode)) continue;
    ASSIGN_OR_RETURN(unread.found, ContainsPosition(*file, from));
    unread.files.insert(unread.files.begin(), *std::move(file));
  }
  if (!unread.found)
    std::erase_if(unread.files, [&from](const OpenLogFile& file) {
      return file.modified_ms + kModificationSlackMs < from.time_ms;
    });
  return unread;
}

std::optional<int64_t> ParseLogTime(std::string_view text, const char* pattern) {
  constexpr size_t kTimeSeparatorAt = 10;
  if (text.size() <= kTimeSeparatorAt || text[kTimeSeparatorAt] != 'T') return std::nullopt;
  absl::Time time;
  if (!absl::ParseTime(pattern, std::string(text), absl::LocalTimeZone(), &time, nullptr))
    return std::nullopt;
  return absl::ToUnixMillis(time);
}

/// Returns the Unix time in milliseconds if an entry starts at the start of `text`.
std::optional<int64_t> EntryTime(LogFormat format, std::string_view text) {
  constexpr std::string_view kSlowPrefix = "# Time: ";
  constexpr size_t kMaxTimestampBytes = 48;
  constexpr size_t kMicrosecondDigits = 16;
  const auto up_to = [&text](char end) {
    const std::string_view start = text.substr(0, kMaxTimestampBytes);
    return start.substr(0, start.find(end));
  };
  if (format == LogFormat::kError) return ParseLogTime(up_to(' '), "%Y-%m-%dT%H:%M:%E*S");
  if (format == LogFormat::kGeneral) return ParseLogTime(up_to('\t'), absl::RFC3339_full);
  if (format == LogFormat::kSlowQuery) {
    if (!text.starts_with(kSlowPrefix)) return std::nullopt;
    text.remove_prefix(kSlowPrefix.size());
    return ParseLogTime(up_to('\n'), absl::RFC3339_full);
  }
  const std::string digits(up_to(','));
  int64_t time_us = 0;
  if (digits.size() != kMicrosecondDigits || !absl::SimpleAtoi(digits, &time_us))
    return std::nullopt;
  return time_us / 1'000;
}

/// Returns the length of the entry at the start of `text`, or 0 if it may continue after `text`.
/// `complete` says that it does not.
size_t EntryLength(LogFormat format, std::string_view text, bool complete) {
  for (size_t at = text.find('\n'); at <= LogBatch::kMaxMessageBytes; at = text.find('\n', at + 1))
    if (EntryTime(format, text.substr(at + 1))) return at + 1;
  if (text.size() <= LogBatch::kMaxMessageBytes) return complete ? text.size() : 0;
  const size_t length = TruncateUtf8(text, LogBatch::kMaxMessageBytes).size();
  return length == 0 ? LogBatch::kMaxMessageBytes : length;
}

/// Adds the entries of successive files to a reading.
class EntryCollector {
 public:
  /// If `seeking` is set, the entries before the time of `reading->end` are skipped.
  EntryCollector(LogFormat format, int64_t now_ms, bool seeking, LogReading* reading)
      : format_(format), now_ms_(now_ms), seeking_(seeking), reading_(*reading) {}

  /// Returns true if the rest of the file has been read.
  StatusOr<bool> ReadFile(const OpenLogFile& file, uint64_t offset) {
    while (offset < file.bytes) {
      ASSIGN_OR_RETURN(const uint64_t count, ReadChunk(file, offset));
      offset += count;
      reading_.batch_bytes += count;
      if (count == 0 || !reading_.batch.events().empty()) break;
    }
    return offset >= file.bytes;
  }

 private:
  /// Returns the number of bytes that were added to the batch or skipped.
  StatusOr<uint64_t> ReadChunk(const OpenLogFile& file, uint64_t offset) {
    // The checksum comes from the same read as the entries, in case the file is truncated.
    const uint64_t first = offset - std::min(offset, kChecksumBytes);
    const uint64_t last = std::min(file.bytes, offset + kChunkBytes);
    ASSIGN_OR_RETURN(const std::string chunk, file.Read(first, last - first));
    if (chunk.size() != last - first) return 0;
    const int64_t settled_ms = chunk.ends_with('\n') ? kSettledMs : kSettledWithoutNewlineMs;
    const bool complete = last == file.bytes && std::abs(now_ms_ - file.modified_ms) >= settled_ms;
    const std::string_view text = chunk;
    size_t at = offset - first, consumed_end = 0;
    while (const size_t length = EntryLength(format_, text.substr(at), complete)) {
      const std::string_view entry = text.substr(at, length);
      const bool starts_file = first + at == 0;
      const bool is_header = starts_file && IsHeader(entry);
      if (!is_header && !PrecedesStart(entry, starts_file) && !Add(entry, file)) break;
      at += length;
      if (!is_header) consumed_end = at;
    }
    if (consumed_end != 0) {
      const size_t count = std::min<size_t>(consumed_end, kChecksumBytes);
      reading_.end.offset = first + consumed_end;
      reading_.end.checksum = Checksum64(text.substr(consumed_end - count, count));
    }
    return first + at - offset;
  }

  bool IsHeader(std::string_view entry) const {
    return (format_ == LogFormat::kSlowQuery || format_ == LogFormat::kGeneral) &&
           entry.ends_with(" Argument\n") && !EntryTime(format_, entry);
  }

  bool PrecedesStart(std::string_view entry, bool starts_file) const {
    if (!seeking_) return false;
    const std::optional<int64_t> time_ms = EntryTime(format_, entry);
    return time_ms ? *time_ms < reading_.end.time_ms : !starts_file;
  }

  bool Add(std::string_view entry, const OpenLogFile& file) {
    const int64_t previous_ms = reading_.end.time_ms;
    int64_t time_ms = EntryTime(format_, entry).value_or(previous_ms);
    const int64_t latest_ms = file.modified_ms + kMaxTimeAheadMs;
    if (time_ms < previous_ms - kMaxTimeBehindMs || time_ms > latest_ms)
      time_ms = std::min(previous_ms, latest_ms);
    if (entry.ends_with('\n')) entry.remove_suffix(1);
    if (!reading_.batch.Add(time_ms, entry)) return false;
    // Otherwise a series of imitated timestamps could move the time back without limit.
    reading_.end.time_ms =
        std::min(std::max(previous_ms, time_ms), file.modified_ms + kModificationSlackMs);
    seeking_ = false;
    return true;
  }

  const LogFormat format_;
  const int64_t now_ms_;
  bool seeking_;
  LogReading& reading_;
};

}  // namespace

StatusOr<LogReading> ReadLogBatch(const std::string& path, LogFormat format,
                                  const LogPosition& from, int64_t now_ms) {
  ASSIGN_OR_RETURN(const UnreadFiles unread, OpenUnreadFiles(path, from));
  LogReading reading;
  reading.lost = from.offset != 0 && !unread.found;
  reading.end = unread.found ? from : LogPosition{.time_ms = from.time_ms};
  uint64_t offset = reading.end.offset;
  for (const OpenLogFile& file : unread.files) reading.pending_bytes += file.bytes;
  reading.pending_bytes -= offset;
  EntryCollector collector(format, now_ms, /*seeking=*/!unread.found, &reading);
  for (const OpenLogFile& file : unread.files) {
    ASSIGN_OR_RETURN(const bool finished, collector.ReadFile(file, std::exchange(offset, 0)));
    if (!finished) break;
  }
  return reading;
}

}  // namespace sixfold::publisher
