#include "core/base/log.h"

#include <spdlog/details/null_mutex.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>

#include "core/base/os/systemd_journal.h"
#include "core/base/runtime/write_queue.h"

namespace sixfold::log {
namespace {

spdlog::level::level_enum ToSpdlog(Level level) {
  switch (level) {
    case Level::kDebug:
      return spdlog::level::debug;
    case Level::kInfo:
      return spdlog::level::info;
    case Level::kWarning:
      return spdlog::level::warn;
    case Level::kError:
      return spdlog::level::err;
  }
  return spdlog::level::info;
}

Level FromSpdlog(spdlog::level::level_enum level) {
  if (level >= spdlog::level::err) return Level::kError;
  return level == spdlog::level::warn ? Level::kWarning : Level::kInfo;
}

class CallbackSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 public:
  explicit CallbackSink(Sink sink) : sink_(sink) {}

 private:
  void sink_it_(const spdlog::details::log_msg& line) override {
    sink_(FromSpdlog(line.level), {line.payload.data(), line.payload.size()});
  }
  void flush_() override {}

  Sink sink_;
};

/// Writes to standard error. A line has normally been written when the call returns. While the disk
/// or the reader of a pipe hangs, lines are queued instead, and dropped once the queue is full.
class StderrSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  StderrSink() {
    // A thread that waits for a disk survives SIGKILL. It must not keep the sockets open.
    queue_.Post([] { ::close_range(STDERR_FILENO + 1, ~0u, CLOSE_RANGE_UNSHARE); });
    queue_.Flush();
  }

 private:
  static constexpr uint64_t kTimeoutMs = 100;

  /// Does not use stdio, whose lock would make a hung write block the report of a crash.
  static void WriteLine(std::string_view text) {
    while (!text.empty()) {
      const ssize_t bytes = ::write(STDERR_FILENO, text.data(), text.size());
      if (bytes <= 0 && errno != EINTR) return;
      if (bytes > 0) text.remove_prefix(static_cast<size_t>(bytes));
    }
  }

  void sink_it_(const spdlog::details::log_msg& line) override {
    spdlog::memory_buf_t text;
    if (dropped_ != 0) {
      const std::string note =
          fmt::format("{} messages were dropped while the log could not be written", dropped_);
      formatter_->format({line.logger_name, spdlog::level::warn, note}, text);
    }
    formatter_->format(line, text);
    dropped_ = queue_.Post(std::bind_front(WriteLine, fmt::to_string(text))) ? 0 : dropped_ + 1;
    queue_.Flush();
  }
  void flush_() override {}

  WriteQueue queue_{kTimeoutMs};
  uint64_t dropped_ = 0;
};

/// Formats the prefix, such as "<4>", that gives a line its priority in systemd's journal. See
/// sd-daemon(3).
class JournalPriority final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& line, const std::tm&,
              spdlog::memory_buf_t& out) override {
    constexpr std::string_view kPriorities[] = {"<7>", "<7>", "<6>", "<4>", "<3>", "<2>", "<6>"};
    const std::string_view text = kPriorities[line.level];
    out.append(text.data(), text.data() + text.size());
  }
  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<JournalPriority>();
  }
};

/// Copies warnings and errors to the journal when standard error is a file, so that the problems of
/// all processes of a service appear in one place. An entry that cannot be sent is dropped; it is
/// still in the file.
class JournalSink final : public spdlog::sinks::base_sink<std::mutex> {
 private:
  void sink_it_(const spdlog::details::log_msg& line) override {
    JournalEntry entry(line.level == spdlog::level::warn ? 4 : 3);
    entry.Add("SIXFOLD_PROCESS", {line.logger_name.data(), line.logger_name.size()});
    entry.Add("MESSAGE", {line.payload.data(), line.payload.size()});
    journal_.Send(entry.bytes());
  }
  void flush_() override {}

  const Journal journal_{/*timeout_ms=*/0};
};

/// Returns true if standard error is connected to the journal. JOURNAL_STREAM holds the device and
/// inode of the journal's socket (see systemd.exec(5)). They must be compared, because a child
/// process inherits the variable even if its standard error is redirected.
bool StderrIsTheJournal() {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat info {};
  return stream != nullptr && ::fstat(STDERR_FILENO, &info) == 0 &&
         stream == fmt::format("{}:{}", info.st_dev, info.st_ino);
}

}  // namespace

void Init(std::string_view program, Level min_level) {
  auto logger = spdlog::create<StderrSink>(std::string(program));
  if (StderrIsTheJournal()) {  // The journal adds its own timestamps.
    auto formatter = std::make_unique<spdlog::pattern_formatter>();
    formatter->add_flag<JournalPriority>('*').set_pattern("%*[%n] %v");
    logger->set_formatter(std::move(formatter));
  } else {
    logger->set_pattern("%Y-%m-%dT%H:%M:%S.%e %^%l%$ [%n] %v");
    if (std::getenv("JOURNAL_STREAM") != nullptr) {
      auto entries = std::make_shared<JournalSink>();
      entries->set_level(spdlog::level::warn);
      logger->sinks().push_back(std::move(entries));
    }
  }
  logger->set_level(ToSpdlog(min_level));
  spdlog::set_default_logger(std::move(logger));
}

Level LevelOf(std::string_view name) {
  if (name == "debug") return Level::kDebug;
  if (name == "warning") return Level::kWarning;
  if (name == "error") return Level::kError;
  return Level::kInfo;
}

bool Enabled(Level level) { return spdlog::should_log(ToSpdlog(level)); }

void KeepRecent(size_t lines) {
  auto ring = std::make_shared<spdlog::sinks::ringbuffer_sink_mt>(lines);
  ring->set_level(spdlog::level::info);
  std::vector<spdlog::sink_ptr>& sinks = spdlog::default_logger()->sinks();
  std::erase_if(sinks, [](const spdlog::sink_ptr& sink) {
    return dynamic_cast<spdlog::sinks::ringbuffer_sink_mt*>(sink.get()) != nullptr;
  });
  sinks.push_back(std::move(ring));
}

std::vector<Line> Recent() {
  std::vector<Line> lines;
  for (const auto& sink : spdlog::default_logger()->sinks()) {
    auto* const ring = dynamic_cast<spdlog::sinks::ringbuffer_sink_mt*>(sink.get());
    if (ring == nullptr) continue;
    for (const auto& line : ring->last_raw()) {
      const auto at =
          std::chrono::duration_cast<std::chrono::milliseconds>(line.time.time_since_epoch());
      lines.push_back({at.count(), FromSpdlog(line.level),
                       std::string(line.payload.data(), line.payload.size())});
    }
  }
  return lines;
}

void Redirect(Sink sink) {
  auto logger = std::make_shared<spdlog::logger>("", std::make_shared<CallbackSink>(sink));
  spdlog::set_default_logger(std::move(logger));
}

void Write(Level level, std::string_view text) { spdlog::log(ToSpdlog(level), "{}", text); }

}  // namespace sixfold::log
