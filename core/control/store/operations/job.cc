#include "core/control/store/operations/job.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <nlohmann/json.hpp>

#include "core/base/disk/disk_guard.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/host/supervisor/process.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kJobRetryDelayUs = 200'000;
constexpr size_t kMaxJobLineBytes = 64 << 20;
constexpr int kCannotExecute = 127;

/// Sets up the forked child and executes the program. Only async-signal-safe calls are allowed.
[[noreturn]] void ExecuteJob(char* const* arguments, const char* lock_file, pid_t parent, int input,
                             int output, const char* log_file) {
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent) ::_exit(kCannotExecute);
  ::setsid();  // Ctrl-C in sixfoldd's terminal must not count as a crash of the job.
  ::dup2(input, 0);
  ::dup2(output, 1);
  ::close_range(3, ~0u, 0);
  OpenLogInChild(log_file);
  if (*lock_file != '\0' && ::flock(::open(lock_file, O_RDWR | O_CREAT, 0600), LOCK_EX) != 0)
    ::_exit(kCannotExecute);
  ::execv(arguments[0], arguments);
  ::_exit(kCannotExecute);
}

ProcessEnd ReapJob(pid_t pid) {
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0)
    if (errno != EINTR) return {};
  return WIFEXITED(status) ? ProcessEnd{WEXITSTATUS(status), 0} : ProcessEnd{-1, WTERMSIG(status)};
}

}  // namespace

Job::Job(EventLoop& loop, JobSpec spec, OnProgress on_progress, ResultCallback<JsonObject> done)
    : loop_(loop),
      spec_(std::move(spec)),
      on_progress_(std::move(on_progress)),
      done_(std::move(done)) {
  next_attempt_ = loop_.After(0, [this] { StartAttempt(); });
  if (spec_.timeout_ms == 0) return;
  timeout_ = loop_.After(spec_.timeout_ms * 1000, [this] {
    Abort(DeadlineExceeded("the job did not finish within {} ms; see {}", spec_.timeout_ms,
                           spec_.log_file));
  });
}

Job::~Job() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGKILL);
  BlockingCall().Start([pid = pid_] {
    ReapJob(pid);  // A process that waits for a hung disk exits only when the disk answers.
    return OkStatus();
  });
}

void Job::Cancel() { Abort(absl::CancelledError("the operation was cancelled")); }

void Job::Abort(const Status& reason) {
  abort_reason_.Update(reason);
  if (pid_ != 0) ::kill(pid_, SIGKILL);
}

void Job::StartAttempt() {
  if (!abort_reason_.ok()) return Finish(abort_reason_);
  ++attempts_;
  partial_line_.clear();
  if (const Status spawned = Spawn(); !spawned.ok()) return Finish(spawned);
  readable_ = loop_.WatchFd(output_.get(), EventLoop::kRead, [this](unsigned) { ReadOutput(); });
  exited_ = loop_.WatchFd(pidfd_.get(), EventLoop::kRead, [this](unsigned) { OnExit(); });
}

Status Job::Spawn() {
  if (::access(spec_.arguments[0].c_str(), X_OK) != 0)
    return Internal("{}", MessageOf(ErrnoStatus(errno, "cannot run " + spec_.arguments[0])));
  const UniqueFd input(::memfd_create("job-input", MFD_CLOEXEC));
  if (!input.valid() ||
      ::pwrite(input.get(), spec_.input.data(), spec_.input.size(), 0) != std::ssize(spec_.input))
    return ErrnoStatus(errno, "pass the input to " + spec_.arguments[0]);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return ErrnoStatus(errno, "create a pipe");
  output_.Reset(ends[0]);
  const UniqueFd write_end(ends[1]);
  ::fcntl(output_.get(), F_SETFL, O_NONBLOCK);
  std::vector<char*> arguments;
  for (const std::string& text : spec_.arguments)
    arguments.push_back(const_cast<char*>(text.c_str()));
  arguments.push_back(nullptr);

  const pid_t parent = ::getpid(), pid = ForkChild();
  if (pid < 0) return ErrnoStatus(errno, "fork for " + spec_.arguments[0]);
  if (pid == 0)
    ExecuteJob(arguments.data(), spec_.lock_file.c_str(), parent, input.get(), ends[1],
               spec_.log_file.c_str());
  pid_ = pid;
  pidfd_.Reset(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  if (pidfd_.valid()) return OkStatus();
  Status failure = ErrnoStatus(errno, "pidfd_open");
  ::kill(pid, SIGKILL);
  ReapJob(std::exchange(pid_, 0));
  return failure;
}

void Job::ReadOutput() {
  char buffer[16384];
  ssize_t count = 0;
  while ((count = ::read(output_.get(), buffer, sizeof(buffer))) > 0) {
    for (const char c : std::string_view(buffer, static_cast<size_t>(count))) {
      if (c == '\n')
        HandleLine(std::exchange(partial_line_, ""));
      else if (partial_line_.size() < kMaxJobLineBytes)
        partial_line_ += c;
    }
  }
  if (count == 0) readable_.Cancel();
}

void Job::HandleLine(const std::string& line) {
  try {
    const auto json = ParseJsonText<nlohmann::ordered_json>(line);
    if (json.contains("progress") && on_progress_) on_progress_(json["progress"]);
    if (json.contains("result")) outcome_ = JsonObject::Of(json["result"]);
    if (const auto at = json.find("error"); at != json.end()) {
      const int code = at->value("code", 0);
      outcome_ = Status(code == 0 ? StatusCode::kUnknown : static_cast<StatusCode>(code),
                        at->value("message", ""));
    }
  } catch (const nlohmann::ordered_json::exception& error) {
    log::Warning("ignoring malformed output of {}: {}", spec_.arguments[0], error.what());
  }
}

void Job::OnExit() {
  ReadOutput();
  readable_.Cancel();
  exited_.Cancel();
  const ProcessEnd end = ReapJob(std::exchange(pid_, 0));
  if (outcome_) return Finish(*outcome_);
  if (!abort_reason_.ok()) return Finish(abort_reason_);
  const Status crash =
      Internal("{} ended without a result: {} (attempt {} of {}); see {}", spec_.arguments[0],
               end.ToString(), attempts_, spec_.max_attempts, spec_.log_file);
  if (attempts_ >= spec_.max_attempts) return Finish(crash);
  log::Warning("{}", MessageOf(crash));
  next_attempt_ = loop_.After(kJobRetryDelayUs, [this] { StartAttempt(); });
}

void Job::Finish(StatusOr<JsonObject> outcome) {
  timeout_.Cancel();
  if (!spec_.lock_file.empty() && attempts_ > 0) RemovePath(spec_.lock_file).IgnoreError();
  std::exchange(done_, nullptr)(std::move(outcome));
}

}  // namespace sixfold::control
