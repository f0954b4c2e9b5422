#include "core/postgres/sandbox/sandbox.h"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>

#include "core/cluster/topology/unix_socket.h"
#include "core/postgres/sandbox/sandbox_layout.h"

namespace sixfold::postgres {
namespace {

constexpr size_t kKeptLines = 8, kReportedLines = 4;
constexpr size_t kMaxLineBytes = 64 << 10;
constexpr int kKillTimeoutMs = 5'000;

/// Returns the last lines, and the fatal errors before them. After such an error, the postmaster
/// logs several lines that do not name the cause.
std::string Summarize(const std::deque<std::string>& lines) {
  std::vector<std::string_view> reported;
  for (size_t i = 0; i < lines.size(); ++i) {
    const auto has = [&](const char* level) { return lines[i].contains(level); };
    if (i + kReportedLines >= lines.size() || has("FATAL:") || has("PANIC:") || has("HINT:"))
      reported.push_back(lines[i]);
  }
  return fmt::format("{}", fmt::join(reported, "; "));
}

/// Waits for input or the end of the stream. A negative timeout means none.
void AwaitInput(int descriptor, int timeout_ms) {
  pollfd watched{descriptor, POLLIN, 0};
  while (::poll(&watched, 1, timeout_ms) < 0 && errno == EINTR) continue;
}

/// Starts this program again, without an environment. It gets `descriptors` as 0, 1 and so on.
StatusOr<pid_t> SpawnThisProgram(std::vector<std::string> words,
                                 const std::vector<int>& descriptors) {
  const int count = static_cast<int>(descriptors.size());
  // The descriptors first move above their final numbers, so that none overwrites another.
  std::vector<UniqueFd> moved;
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  for (int i = 0; i < count; ++i) {
    moved.emplace_back(::fcntl(descriptors[i], F_DUPFD_CLOEXEC, count));
    ::posix_spawn_file_actions_adddup2(&actions, moved.back().get(), i);
  }
  ::posix_spawn_file_actions_addclosefrom_np(&actions, count);
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  pid_t pid = 0;
  const int error = !std::ranges::all_of(moved, &UniqueFd::valid)
                        ? EMFILE
                        : ::posix_spawn(&pid, "/proc/self/exe", &actions, nullptr, arguments.data(),
                                        &arguments.back());
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) return ErrnoStatus(error, "start the sandbox of PostgreSQL");
  return pid;
}

}  // namespace

StatusOr<std::unique_ptr<Sandbox>> Sandbox::Start(SandboxSpec spec) {
  std::unique_ptr<Sandbox> sandbox(new Sandbox(std::move(spec)));
  RETURN_IF_ERROR(sandbox->Spawn());
  RETURN_IF_ERROR(sandbox->ReceiveFuseDevice());
  return sandbox;
}

Status Sandbox::Run(SandboxSpec spec) {
  ASSIGN_OR_RETURN(const auto sandbox, Start(std::move(spec)));
  return sandbox->Wait();
}

Sandbox::~Sandbox() {
  fuse_device_.Reset();
  if (thread_.joinable()) Kill();
  thread_.Join();
}

Status Sandbox::Spawn() {
  int sockets[2], pipe[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) != 0)
    return ErrnoStatus(errno, "create a socket pair");
  control_.Reset(sockets[0]);
  const UniqueFd other_control(sockets[1]), no_input(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  if (::pipe2(pipe, O_CLOEXEC) != 0) return ErrnoStatus(errno, "create a pipe");
  const auto output = std::make_shared<UniqueFd>(pipe[0]);
  const UniqueFd other_output(pipe[1]);
  static_assert(kControlDescriptor == 3 && kChannelDescriptor == 4);
  std::vector<int> descriptors = {no_input.get(), pipe[1], pipe[1], other_control.get()};
  if (spec_.client_channel >= 0) descriptors.push_back(spec_.client_channel);
  std::vector<std::string> words = {"sixfold-sandbox", kSandboxOption, spec_.directory};
  words.insert(words.end(), spec_.command.begin(), spec_.command.end());
  ASSIGN_OR_RETURN(const pid_t pid, SpawnThisProgram(std::move(words), descriptors));
  thread_ = BackgroundThread([this, pid, output] { Watch(pid, output->get()); });
  return OkStatus();
}

Status Sandbox::ReceiveFuseDevice() {
  AwaitInput(control_.get(), /*timeout_ms=*/-1);
  char byte = 0;
  std::vector<UniqueFd> received;
  if (topology::ReceiveWithDescriptors(control_.get(), &byte, 1, &received) != 1 ||
      received.size() != 1) {
    Kill();
    return InvalidArgument("{}", MessageOf(Wait()));
  }
  fuse_device_ = std::move(received.front());
  return OkStatus();
}

void Sandbox::Signal(int number) {
  const char byte = static_cast<char>(number);
  (void)::send(control_.get(), &byte, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void Sandbox::Kill() {
  ::shutdown(control_.get(), SHUT_WR);
  AwaitInput(control_.get(), kKillTimeoutMs);  // Init closes its side after it has sent SIGKILL.
}

void Sandbox::Watch(pid_t pid, int output) {
  std::string unread;
  char bytes[16 << 10];
  for (ssize_t count; (count = ::read(output, bytes, sizeof(bytes))) != 0;) {
    if (count < 0) continue;  // A signal has interrupted the call.
    std::string_view rest = unread.append(bytes, static_cast<size_t>(count));
    for (size_t end; (end = rest.find('\n')) != rest.npos; rest.remove_prefix(end + 1))
      AddLine(rest.substr(0, end));
    if (rest.size() > kMaxLineBytes) AddLine(std::exchange(rest, {}));
    unread = std::string(rest);
  }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  const Status outcome = status == 0           ? OkStatus()
                         : last_lines_.empty() ? FailedPrecondition("it was killed")
                                               : FailedPrecondition("{}", Summarize(last_lines_));
  MutexLock lock(mutex_);
  outcome_ = outcome;
  ended_.NotifyAll();
  lock.Unlock();
  spec_.on_exit(outcome);
}

void Sandbox::AddLine(std::string_view line) {
  if (line.empty()) return;
  spec_.on_output(line);
  if (last_lines_.size() == kKeptLines) last_lines_.pop_front();
  last_lines_.emplace_back(line.substr(0, 1024));
}

std::optional<Status> Sandbox::outcome() const {
  MutexLock lock(mutex_);
  return outcome_;
}

Status Sandbox::Wait() const {
  MutexLock lock(mutex_);
  while (!outcome_) ended_.Wait(mutex_);
  return *outcome_;
}

}  // namespace sixfold::postgres
