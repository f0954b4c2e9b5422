// Runs three real sixfold-storage processes on temporary directories, for integration tests.
#pragma once

#include <fcntl.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <nlohmann/json.hpp>
#include <set>
#include <thread>

#include "core/base/disk/shared_memory_directories.h"
#include "core/base/disk/temporary_directory.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/release/feature_level.h"
#include "core/cluster/topology/control_socket.h"
#include "storage/client/volume.h"
#include "storage/recent/recent_layer.h"

extern char** environ;

namespace sixfold::storage {

/// Polls `condition` until it holds. Returns false if it still does not after `seconds`.
template <typename Condition>
bool WaitFor(Condition condition, int seconds = 30) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return true;
}

class StorageCluster {
 public:
  explicit StorageCluster(
      const std::string& settings = "segment_bytes: 1048576, checkpoint_interval_ms: 300",
      const std::string& parent = "/tmp")
      : directory_("it", parent) {
    id_ = "it" + std::to_string(getpid());
    for (char az : kAzs) {
      for (char disk : {'1', '2'}) std::filesystem::create_directories(Mount(az, disk));
    }
    std::filesystem::create_directories(directory_ / "var/log");
    // No sixfoldd runs here, which would raise the level.
    std::ofstream(directory_ / "var/feature_level") << feature_level::kHighestSupported << "\n";
    std::ofstream yaml(config_path());
    yaml << "clusters:\n  - id: " << id_
         << "\n    master_user: admin\n    master_password: x\n    data_dir: " << directory_.path()
         << "/var\n    azs:\n";
    for (char az : kAzs) {
      yaml << "      - {name: az-" << az << ", mounts: [" << Mount(az, '1') << ", "
           << Mount(az, '2') << "]}\n";
    }
    yaml << "    instances:\n      - {id: db-1, az: az-a, tier: 0}\n    endpoints:\n"
         << "      - {name: main, type: cluster, listen: \"127.0.0.1:0\"}\n"
         // No backup process runs here, so the daemons must not retain log for one.
         << "    backup: {enabled: false}\n    settings: {" << settings << "}\n";
    yaml.close();
    cluster_ = *LoadConfig(config_path())->Cluster("");
  }
  ~StorageCluster() {
    if (testing::Test::HasFailure()) {
      for (char az : kAzs) PrintLog(az);
    }
    for (char az : kAzs) Kill(az);
    for (char az : kAzs) SharedMemoryOf(az).Remove().IgnoreError();
  }

  static constexpr char kAzs[] = {'a', 'b', 'c'};
  static std::string Az(char az) { return std::string("az-") + az; }
  std::string Mount(char az, char disk) const { return directory_ / "az-" + az + "/disk" + disk; }
  std::string CopyDirectory(char az, uint32_t n) const {
    return cluster_.CopyDir(*cluster_.FindAz(Az(az)), n);
  }
  SharedMemoryDirectories SharedMemoryOf(char az) const { return {id_, cluster_.data_dir, Az(az)}; }
  /// Puts an empty disk in place of the mount, which the daemon may use for a new copy.
  void ReplaceDisk(char az, char disk) const {
    std::filesystem::remove_all(Mount(az, disk));
    std::filesystem::create_directories(Mount(az, disk) + "/sixfold-" + id_);
  }
  std::string config_path() const { return directory_ / "sixfold.yaml"; }
  const ClusterConfig& cluster() const { return cluster_; }

  void StartAll(bool create = true) {
    for (char az : kAzs) Start(az, create);
    // A daemon that is killed before it has formatted both copies would restart with one lost.
    for (char az : kAzs) {
      EXPECT_TRUE(WaitFor([&] {
        const nlohmann::json status = Status(az);
        return !status.is_null() && status["copies"].size() == 2;
      }));
    }
  }
  void Start(char az, bool create = false) {
    ASSERT_EQ(pids_[az - 'a'], 0);
    const std::string program =
        std::filesystem::read_symlink("/proc/self/exe").parent_path() / "sixfold-storage";
    std::vector<std::string> words = {program, "--config", config_path(), "--az", Az(az)};
    if (create)
      words.insert(words.end(),
                   {"--create", "--volume-id", "0b8a7a51-8d0e-4a3c-9a51-1d2c3b4a5f60"});
    std::vector<char*> argv;
    for (std::string& word : words) argv.push_back(word.data());
    argv.push_back(nullptr);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, 2, LogPath(az).c_str(),
                                     O_CREAT | O_WRONLY | O_APPEND, 0644);
    ASSERT_EQ(
        posix_spawn(&pids_[az - 'a'], program.c_str(), &actions, nullptr, argv.data(), environ), 0);
    posix_spawn_file_actions_destroy(&actions);
  }
  void Kill(char az, int signal_number = SIGKILL) {
    pid_t& pid = pids_[az - 'a'];
    if (pid == 0) return;
    kill(pid, signal_number);
    waitpid(pid, nullptr, 0);
    pid = 0;
  }
  pid_t pid(char az) const { return pids_[az - 'a']; }
  void Signal(char az, int signal_number) { kill(pids_[az - 'a'], signal_number); }
  /// Waits until the daemon exits by itself, and returns its wait status.
  int WaitExit(char az) {
    int status = 0;
    waitpid(std::exchange(pids_[az - 'a'], 0), &status, 0);
    return status;
  }
  std::string Log(char az) const {
    std::ifstream in(LogPath(az));
    return {std::istreambuf_iterator<char>(in), {}};
  }

  /// Returns the daemon's status, or null if it does not answer.
  nlohmann::json Status(char az) const {
    const auto reply =
        topology::ControlCall(cluster_.StorageControlSocket(Az(az)), R"({"cmd":"status"})", 2000);
    return reply.ok() ? nlohmann::json::parse(*reply) : nlohmann::json();
  }
  /// Asks the daemon to checkpoint. Does not wait for the checkpoint.
  void Checkpoint(char az) const {
    (void)topology::ControlCall(cluster_.StorageControlSocket(Az(az)), R"({"cmd":"checkpoint"})",
                                2000);
  }
  /// Returns the hash of each base store as {"copies": [{id, base_lsn, hash}]}, or null if the
  /// daemon does not answer.
  nlohmann::json Hash(char az, int timeout_s = 20) const {
    const auto reply = topology::ControlCall(cluster_.StorageControlSocket(Az(az)),
                                             R"({"cmd":"hash"})", timeout_s * 1000);
    return reply.ok() ? nlohmann::json::parse(*reply) : nlohmann::json();
  }
  /// Requests checkpoints, and returns true if all six base stores have the same LSN and content.
  /// `timeout_s` limits the time that one AZ may take to read its two.
  bool AllCopiesEqual(int timeout_s = 20) const {
    std::set<std::pair<uint64_t, std::string>> seen;
    size_t copies = 0;
    for (char az : kAzs) {
      Checkpoint(az);
      const nlohmann::json hashes = Hash(az, timeout_s);
      if (hashes.is_null()) return false;
      for (const auto& copy : hashes["copies"]) {
        seen.emplace(copy["base_lsn"].get<uint64_t>(), copy.value("hash", "none"));
        ++copies;
      }
    }
    return copies == 6 && seen.size() == 1;
  }
  VolumeOptions Options(char az = 'a') const {
    VolumeOptions options;
    options.cluster_id = id_;
    options.az = Az(az);
    options.runtime_dir = cluster_.data_dir;
    for (char each : kAzs)
      options.storage_sockets.push_back("unix:" + cluster_.StorageSocket(Az(each)));
    return options;
  }
  /// Returns options for a reader that uses no other AZ.
  VolumeOptions OneAzOptions(char az) const {
    VolumeOptions options = Options(az);
    options.storage_sockets.clear();
    return options;
  }
  /// Returns options for a writer that times out quickly when there is no quorum.
  VolumeOptions ShortTimeoutOptions() const {
    VolumeOptions options = Options();
    options.quorum_loss_timeout_ms = 5000;
    options.commit_timeout_ms = 4000;
    return options;
  }
  /// Returns true if all copies of the AZ are healthy and hold everything up to `lsn`.
  bool CaughtUp(char az, Lsn lsn) const {
    const nlohmann::json status = Status(az);
    if (status.is_null() || status["applied_lsn"].get<uint64_t>() < lsn.value()) return false;
    for (const auto& copy : status["copies"]) {
      if (copy["state"] != "ok" || copy["durable_lsn"].get<uint64_t>() < lsn.value()) return false;
    }
    return true;
  }

 private:
  std::string LogPath(char az) const { return directory_ / "var/log/storage-" + az + ".log"; }
  /// Prints the state of the daemon's process and the end of its log.
  void PrintLog(char az) {
    constexpr size_t kShownBytes = 2000;
    int status = 0;
    const pid_t ended = pid(az) != 0 ? waitpid(pid(az), &status, WNOHANG) : 0;
    if (ended != 0) pids_[az - 'a'] = 0;
    const std::string log = Log(az);
    const size_t from = log.size() > kShownBytes ? log.size() - kShownBytes : 0;
    fprintf(stderr, "--- storage az-%c: %s\n%s", az,
            ended != 0     ? fmt::format("ended with wait status {:#x}", status).c_str()
            : pid(az) != 0 ? "running"
                           : "killed by the test",
            log.c_str() + from);
  }

  const TemporaryDirectory directory_;
  std::string id_;
  ClusterConfig cluster_;
  pid_t pids_[3] = {};
};

/// Holds the result of a commit.
struct Committed {
  CommitOutcome outcome;
  Lsn lsn;
};
/// Starts a commit, and returns a future for its result.
inline std::future<Committed> CommitLater(VolumeWriter& writer, TxnId txn,
                                          const std::vector<Mutation>& mutations) {
  auto promise = std::make_shared<std::promise<Committed>>();
  auto future = promise->get_future();
  CommitRequest request;
  request.txn = txn;
  request.mutations = mutations;
  writer.Commit(request, [promise](CommitOutcome outcome, Lsn lsn) {
    promise->set_value({outcome, lsn});
  });
  return future;
}
/// Commits one row, and waits for the result.
inline Committed PutRow(VolumeWriter& writer, uint64_t txn, const std::string& key,
                        const std::string& value) {
  return CommitLater(writer, TxnId(txn), {{MutationKind::kPut, key, value}}).get();
}

}  // namespace sixfold::storage
