#include "test/sim/shared_memory_faults.h"

#include <fcntl.h>

#include <filesystem>

#include "core/base/check.h"
#include "storage/recent/progress_page.h"
#include "storage/recent/trie/trie_path.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kSharedMemoryStream = 0x73686d'6661756c;

/// Returns the directory that the progress page names, or an empty string if there is none.
std::string PublishedEnvironment(const std::string& directory) {
  const auto progress = storage::Progress::OpenAbandoned(directory);
  if (!progress.ok()) return "";
  const auto places = progress->ReadPaths();
  return places.ok() ? places->recent_directory : "";
}

/// Reads a sparse file up to the end of its data.
std::string ReadUsedPart(const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  off_t end = 0;
  for (off_t data; (data = ::lseek(file.get(), end, SEEK_DATA)) >= 0;)
    end = ::lseek(file.get(), data, SEEK_HOLE);
  std::string bytes(static_cast<size_t>(end), '\0');
  CHECK_EQ(::pread(file.get(), bytes.data(), bytes.size(), 0), end);
  return bytes;
}

}  // namespace

SharedMemoryFaults::SharedMemoryFaults(Harness& harness, uint64_t seed)
    : harness_(harness), random_(seed ^ kSharedMemoryStream) {}

void SharedMemoryFaults::Start() {
  if (random_.Uniform(2) == 0)
    harness_.RunAfter(random_.Uniform(kSecond), [this] { InjectRandomFault(); });
}

void SharedMemoryFaults::InjectRandomFault() {
  SimCluster& cluster = harness_.cluster();
  if (cluster.faults_stopped()) return;
  harness_.RunAfter((100 + random_.Uniform(1400)) * kMs, [this] { InjectRandomFault(); });
  const size_t host = random_.Uniform(kHosts);
  const std::vector<std::string> directories = cluster.SharedMemoryOf(host).List();
  if (directories.empty()) return;
  cluster.RecordSharedMemoryFault();
  harness_.world().Trace("shared memory is tampered with in " + cluster.host(host).machine.name);
  switch (random_.Uniform(6)) {
    case 0:
      return Delete(directories[0]);
    case 1:
      return CorruptVersion(directories[0]);
    case 2:
      return CorruptProgressPage(directories[0]);
    default:
      return saved_[host].empty() ? Save(host, directories[0]) : Restore(host);
  }
}

void SharedMemoryFaults::Delete(const std::string& directory) {
  const std::string environment = PublishedEnvironment(directory);
  const std::array<std::string, 4> paths = {directory, directory + "/progress",
                                            directory + "/snapshots",
                                            environment.empty() ? directory : environment};
  const size_t choice = random_.Uniform(paths.size());
  harness_.world().Trace(fmt::format("  part {} is deleted", choice));
  std::filesystem::remove_all(paths[choice]);
}

void SharedMemoryFaults::Save(size_t host, const std::string& directory) {
  harness_.world().Trace("  a copy of it is saved");
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    // Closing a lock file would release the locks that this process holds on it.
    if (!entry.is_regular_file() || entry.path().filename() == "lock.mdb") continue;
    saved_[host][entry.path().string()] = {ReadUsedPart(entry.path().string()), entry.file_size()};
  }
}

/// Kills the host's daemon and replaces its shared memory with the saved copy.
void SharedMemoryFaults::Restore(size_t host) {
  harness_.world().Trace("  the saved copy is restored");
  SimCluster& cluster = harness_.cluster();
  cluster.KillNode(host);
  CHECK(cluster.SharedMemoryOf(host).Remove().ok());
  for (const auto& [path, saved] : std::exchange(saved_[host], {})) {
    const std::filesystem::path parent = std::filesystem::path(path).parent_path();
    for (const auto& directory : {parent.parent_path(), parent})
      SharedMemoryDirectories::Create(directory.string()).IgnoreError();  // It may already exist.
    const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    CHECK_EQ(::write(file.get(), saved.bytes.data(), saved.bytes.size()),
             static_cast<ssize_t>(saved.bytes.size()));
    CHECK_EQ(::ftruncate(file.get(), static_cast<off_t>(saved.size)), 0);
  }
  // The restored page names a daemon that has exited. All simulated daemons share one real process,
  // which is still alive, so clear the start time that identifies it.
  for (const std::string& directory : cluster.SharedMemoryOf(host).List()) {
    const auto progress = storage::Progress::OpenAbandoned(directory);
    if (progress.ok()) progress->page().daemon_start.store(0);
  }
}

/// Changes a bit of the newest version of one key, or of the slot that leads to it.
void SharedMemoryFaults::CorruptVersion(const std::string& directory) {
  const std::string environment = PublishedEnvironment(directory);
  if (environment.empty()) return;
  const auto env = storage::TrieEnv::OpenToRead(environment);
  if (!env.ok()) return;
  std::vector<std::pair<const storage::MappedFile*, std::string_view>> parts;
  storage::TriePath path(**env);
  for (Status moved = path.Seek("", storage::TriePath::kForward); moved.ok() && path.valid();
       moved = path.Step(storage::TriePath::kForward)) {
    const storage::LoggedVersion& head = path.head();
    const char* const end = head.version.value.data() + head.version.value.size();
    parts.emplace_back(&(*env)->log_file(),
                       std::string_view((*env)->log().AddressOf(head.target), end));
    const auto& slot = path.last().node->slots[path.last().digit];
    parts.emplace_back(&(*env)->index_file(),
                       std::string_view(reinterpret_cast<const char*>(&slot), sizeof(slot)));
  }
  if (parts.empty()) return;
  const auto [file, part] = parts[random_.Uniform(parts.size())];
  const char* const byte = part.data() + random_.Uniform(part.size());
  harness_.world().Trace("  a bit of a row version changes");
  harness_.cluster().RecordCorruptVersion();
  FlipBit(file->path(), static_cast<uint64_t>(byte - file->data()));
}

void SharedMemoryFaults::CorruptProgressPage(const std::string& directory) {
  using storage::ProgressPage;
  constexpr std::array kNumbers = {offsetof(ProgressPage, epoch),
                                   offsetof(ProgressPage, durable),
                                   offsetof(ProgressPage, applied),
                                   offsetof(ProgressPage, catalog),
                                   offsetof(ProgressPage, checkpoint_target),
                                   offsetof(ProgressPage, floor),
                                   offsetof(ProgressPage, covered_from),
                                   offsetof(ProgressPage, recent_txn)};
  // The mirrored word cannot reveal identical corruption of both words, so avoid a second flip.
  const auto progress = storage::Progress::OpenAbandoned(directory);
  if (!progress.ok() || !progress->NumbersAreIntact()) return;
  const size_t offset = kNumbers[random_.Uniform(kNumbers.size())] + random_.Uniform(16);
  harness_.world().Trace(fmt::format("  a bit of the progress page changes at {}", offset));
  FlipBit(directory + "/progress", offset);
}

void SharedMemoryFaults::FlipBit(const std::string& path, uint64_t offset) {
  const UniqueFd file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  uint8_t byte = 0;
  CHECK_EQ(::pread(file.get(), &byte, 1, static_cast<off_t>(offset)), 1);
  byte ^= static_cast<uint8_t>(1 << random_.Uniform(8));
  CHECK_EQ(::pwrite(file.get(), &byte, 1, static_cast<off_t>(offset)), 1);
}

}  // namespace sixfold::sim
