// Provides the status page, a MemoryFile in which an instance publishes its state:
// <data_dir>/run/<instance>.status.
//
// The proxy uses the page for load balancing, and sixfoldd uses it to detect hangs. Reading it
// needs no cooperation from the instance, so it works even if the instance is stopped or hung.
//
// The layout is InstanceStatusPage, which is little-endian and of fixed size (see
// docs/internals/formats/instance-status.md). Each changing field is a separate atomic, so another
// process may see values from slightly different times. A new process of the instance replaces the
// file by renaming, and InstanceStatusReader detects that from the inode.
//
// An instance is hung if `busy` is nonzero and `worker_progress` has not changed for longer than
// the setting `hang_after_ms`. An instance therefore increments `worker_progress` for every
// statement and whenever a statement yields. It sets `busy` to the number of sessions that hold or
// wait for a worker, excluding known waits such as lock waits.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"
#include "core/base/versions/engine_version.h"
#include "core/cluster/topology/memory_file.h"

namespace sixfold::topology {

using sixfold::ToString;  // The overload for Status.

enum class InstanceRole : uint32_t { kReader = 0, kWriter = 1 };
/// Describes the state of a running instance. A stopped instance has no page.
enum class InstanceState : uint32_t { kStarting = 0, kReady = 1, kDraining = 2, kFenced = 3 };
std::string_view ToString(InstanceRole role);
std::string_view ToString(InstanceState state);

inline constexpr uint64_t kInstanceStatusMagic = 0x31535441'54533653;  // "S6STATS1"
inline constexpr uint32_t kInstanceStatusVersion = 1;
inline constexpr size_t kMaxStatusEndpoints = 64;
inline constexpr uint64_t kLowestMajorVersion = 15;
/// The time for which the page of an instance on another host stays valid after an update.
inline constexpr uint64_t kRemoteFreshNs = 3'000'000'000;

/// Counts an instance's sessions for one endpoint.
struct EndpointSessions {
  char name[64];                   // Written once, before `used` is set.
  std::atomic<uint32_t> used;      // 1 if the entry is valid.
  std::atomic<uint32_t> sessions;  // The open sessions that came through this endpoint.
};
static_assert(sizeof(EndpointSessions) == 72);

/// Defines the layout of the status page.
struct InstanceStatusPage {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;  // Reserved; always 0.
  char instance[64];
  char address[128];  // The instance's own listening address: "unix:/path" or "host:port".
  std::atomic<uint64_t> pid;
  std::atomic<uint64_t> start_time;  // Field 22 of /proc/<pid>/stat, to detect PID reuse.
  std::atomic<uint32_t> role;
  std::atomic<uint32_t> state;
  /// The latest volume epoch that the instance knows. For a writer, this is its own epoch.
  std::atomic<uint64_t> epoch;
  std::atomic<uint32_t> sessions;
  std::atomic<uint32_t> busy;
  std::atomic<uint64_t> worker_progress;
  std::atomic<uint64_t> confirmed_handoffs;
  std::atomic<uint64_t> replica_lag_us;
  std::atomic<uint64_t> durable_lsn;
  std::atomic<uint64_t> applied_lsn;
  std::atomic<uint64_t> updated_ns;  // CLOCK_MONOTONIC at the last update of lag and LSNs.
  /// The capacity of a serverless instance in steps of kAcuStep; 0 for a provisioned one.
  std::atomic<uint32_t> capacity_steps;
  std::atomic<uint32_t> workers;       // The workers of the current capacity or class.
  std::atomic<uint64_t> memory_bytes;  // The memory of the current capacity or class.
  std::atomic<uint32_t> remote;        // The fields of RemoteReads.
  std::atomic<uint32_t> read_server;
  std::atomic<uint64_t> cache_hits;
  std::atomic<uint64_t> cache_misses;
  std::atomic<uint64_t> cache_bytes;
  std::atomic<uint32_t> multimaster;  // 1 if the process started with `engine_mode: multimaster`.
  std::atomic<uint32_t> attached;     // 1 for a writer that is connected to the coordinator.
  /// CLOCK_MONOTONIC, in milliseconds, at which a writer was last known to be able to commit.
  std::atomic<uint64_t> confirmed_ms;
  std::atomic<uint64_t> isolated;  // 1 for a writer that has been without its lease for a second.
  /// The EngineVersion of the volume plus 1, or its major version, which is at least
  /// kLowestMajorVersion. It is 0 until the instance has read it.
  std::atomic<uint64_t> engine_version;
  /// An engine with child processes can restart them within the life of the instance. While they
  /// are down, the instance serves no clients, but can be promoted.
  std::atomic<uint32_t> engine_down;
  std::atomic<uint32_t> engine_starts;
  uint64_t reserved[5];
  EndpointSessions endpoints[kMaxStatusEndpoints];
};
static_assert(sizeof(InstanceStatusPage) == 16 + 64 + 128 + 88 + 128 + kMaxStatusEndpoints * 72);

/// Returns the start time of a process in clock ticks since boot, or 0 if it does not exist or is a
/// zombie.
uint64_t ProcessStartTime(uint64_t pid);
/// Returns true if the process with this PID and start time is running. Returns false for a zombie
/// and for another process that has reused the PID.
bool ProcessAlive(uint64_t pid, uint64_t start_time);

/// Creates and updates an instance's status page. Thread-safe.
class InstanceStatusWriter {
 public:
  /// Creates the page with role reader, state starting and this process's PID, and atomically
  /// replaces any existing file at `path`.
  static StatusOr<std::unique_ptr<InstanceStatusWriter>> Create(const std::string& path,
                                                                std::string_view instance,
                                                                std::string_view address);
  ~InstanceStatusWriter();
  InstanceStatusWriter(const InstanceStatusWriter&) = delete;

  /// Returns the page, whose atomic fields may be written directly.
  InstanceStatusPage& page() { return *page_; }
  void SetRole(InstanceRole role) { page_->role.store(static_cast<uint32_t>(role)); }
  void SetState(InstanceState state) { page_->state.store(static_cast<uint32_t>(state)); }
  void SetEngineVersion(EngineVersion version) {
    page_->engine_version.store(static_cast<uint64_t>(version) + 1);
  }

  /// Counts a new session, in the total and for its endpoint. Call it before confirming the
  /// handoff. Returns the index to pass to EndSession(). It is -1, and only the total is counted,
  /// if `endpoint` is empty or the page has no room for another endpoint.
  int BeginSession(std::string_view endpoint);
  /// Reverses the BeginSession() call that returned `endpoint_index`.
  void EndSession(int endpoint_index);

 private:
  InstanceStatusWriter(MemoryFile file, InstanceStatusPage* page)
      : file_(std::move(file)), page_(page) {}
  int FindOrAddEndpoint(std::string_view name);

  const MemoryFile file_;
  InstanceStatusPage* page_;
  /// Serializes the addition of endpoint entries. The page is not annotated as guarded, because
  /// other threads and processes read it without the mutex.
  Mutex adding_;
};

/// Describes how an instance reads from read servers.
struct RemoteReads {
  bool remote = false;       // False if the instance maps a local copy. All else is then 0.
  uint32_t read_server = 0;  // The position of the AZ in use, from 1, or 0 if none is connected.
  uint64_t cache_hits = 0;
  uint64_t cache_misses = 0;
  uint64_t cache_bytes = 0;  // The memory that the cache uses.
};

/// Holds a copy of the page's fields.
struct InstanceStatus {
  std::string instance;
  std::string address;
  uint64_t pid = 0;
  uint64_t start_time = 0;
  InstanceRole role = InstanceRole::kReader;
  InstanceState state = InstanceState::kStarting;
  uint64_t epoch = 0;
  uint32_t sessions = 0;
  uint32_t busy = 0;
  uint64_t worker_progress = 0;
  uint64_t confirmed_handoffs = 0;
  uint64_t replica_lag_us = 0;
  uint64_t durable_lsn = 0;
  uint64_t applied_lsn = 0;
  uint64_t updated_ns = 0;
  double capacity_acu = 0;
  uint32_t workers = 0;
  uint64_t memory_bytes = 0;
  bool multimaster = false;
  bool attached = false;
  uint64_t stalled_ms = 0;  // For a writer, the age of InstanceStatusPage::confirmed_ms.
  bool isolated = false;
  std::string engine_version;  // It is empty until the instance has read it from the volume.
  bool engine_down = false;
  uint32_t engine_starts = 0;
  RemoteReads remote_reads;
  std::vector<std::pair<std::string, uint32_t>> endpoints;

  static InstanceStatus Of(const InstanceStatusPage& page);
  /// Returns true if the instance accepts clients as the writer of `epoch`.
  bool serves_as_writer() const {
    return role == InstanceRole::kWriter && state == InstanceState::kReady && !isolated;
  }
  /// Returns the number of open sessions that came through `endpoint`.
  uint32_t SessionsOf(std::string_view endpoint) const;
  /// Returns true if the page describes an instance on another host and was updated within
  /// kRemoteFreshNs. sixfoldd maintains such pages, with PID 0, from that host's reports.
  bool RemoteAndFresh(uint64_t now_ns) const {
    return pid == 0 && now_ns < updated_ns + kRemoteFreshNs;
  }
};

/// Reads an instance's status page from another process. Not thread-safe.
class InstanceStatusReader {
 public:
  explicit InstanceStatusReader(std::string path) : path_(std::move(path)) {}
  ~InstanceStatusReader();
  InstanceStatusReader(InstanceStatusReader&& other) noexcept;
  InstanceStatusReader& operator=(InstanceStatusReader&&) = delete;

  /// Returns the page's current values, mapping the file again if it was replaced. Returns NotFound
  /// if there is no file, and DataLoss if it is not a status page of this version. Use
  /// ProcessAlive() to learn whether the process is still running.
  StatusOr<InstanceStatus> Read();

 private:
  Status Remap();
  void Unmap();

  std::string path_;
  const InstanceStatusPage* page_ = nullptr;
  uint64_t inode_ = 0;
};

}  // namespace sixfold::topology
