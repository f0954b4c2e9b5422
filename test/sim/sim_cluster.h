// A cluster in the simulated world. It has three hosts, each with a storage daemon and any number
// of database instances, all of which run the production code of storage/. The cluster does not
// supervise itself: the caller starts, restarts and promotes processes.
#pragma once

#include <array>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "storage/client/volume_reader.h"
#include "storage/client/writer/quorum_writer.h"
#include "storage/node/status_json.h"
#include "storage/node/storage_node.h"
#include "test/sim/base_store_faults.h"
#include "test/sim/oracle.h"
#include "test/sim/sim_disk.h"
#include "test/sim/sim_network.h"
#include "test/sim/sim_window.h"
#include "test/sim/sim_world.h"
#include "test/sim/workload.h"

namespace sixfold::sim {

/// The number of hosts. Each is an AZ with two copies.
inline constexpr size_t kHosts = 3;

/// The configuration of a simulated cluster and its workload.
struct ClusterOptions {
  storage::SegmentLogOptions log;
  storage::CheckpointOptions checkpoint;
  storage::RunOptions runs;
  storage::ScrubOptions scrub;
  uint64_t retain_log_bytes = 0;
  uint64_t recent_bytes = 4 << 20;
  uint64_t memory_share_bytes = uint64_t{1} << 30;  // Each AZ's share of /dev/shm.
  uint64_t group_bytes = 1 << 20;
  size_t data_mounts = 0;  // The mounts of each AZ beyond the first two.
  uint64_t move_bytes_per_s = 1 << 20;
  uint64_t compaction_min_bytes = 8 << 20;
  storage::VolumeOptions volume;  // The writer's timeouts and batch sizes, and open_groups_max.
  storage::SpreadOptions spread;
  WorkloadOptions workload;
  size_t lanes = 4;
  bool archives = false;
  uint64_t window_ns = 0;   // The length of the backtrack window; 0 disables it.
  bool has_backup = false;  // The daemons retain log for a backup (backup/sim_backup.h).
  /// Enables the log extent in superblocks, the measurement of free space, and checkpoints that
  /// fail on a full disk. Older seeds run without these, so that they keep their histories.
  bool watches_disks = false;
  bool log_only = false;     // The second copy of each AZ has no base store.
  bool one_machine = false;  // All AZs share a machine, so an instance can read from any AZ.
};

class SimCluster;

/// One run of a storage daemon, from its start to its exit.
class SimNode {
 public:
  SimNode(SimCluster& cluster, size_t host);
  ~SimNode();
  /// Opens the daemon's copies, formatting them if `create` is true. On an error the caller must
  /// destroy the node, just as the real program would exit.
  Status Open(bool create);

  SimProcess& process() { return process_; }
  SimDisk& disk() { return disk_; }
  /// Returns null if the daemon did not start.
  storage::StorageNode* daemon() { return node_.get(); }
  /// Returns the daemon's status, which lists no copies if the daemon did not start. Use this in
  /// frequent checks, because it is much cheaper than the JSON.
  storage::NodeStatus CollectStatus() const {
    return node_ == nullptr ? storage::NodeStatus() : node_->CollectStatus();
  }
  std::string StatusJson() const { return node_ == nullptr ? "{}" : node_->StatusJson(); }

 private:
  SimCluster& cluster_;
  size_t host_;
  SimProcess process_;
  SimDisk disk_;
  SimNetwork network_;
  std::unique_ptr<storage::StorageNode> node_;
};

/// One run of a database instance. It reads the volume in its AZ, passes each view to the oracle,
/// and may become the writer.
class SimInstance {
 public:
  SimInstance(SimCluster& cluster, size_t host, const std::string& name);
  ~SimInstance();

  SimProcess& process() { return process_; }
  size_t host() const { return host_; }
  /// Starts to open the volume for writing, and runs the workload once it is open. Call it at most
  /// once.
  void Promote(const storage::Candidacy& candidacy = {});
  bool promoted() const { return writer_ != nullptr; }
  /// Returns true if the instance has opened the volume for writing and has not been fenced.
  bool is_writer() const { return opened_ && !writer_->fenced(); }
  /// Returns true if the instance failed to open the volume or was fenced. It will not write again.
  bool finished() const { return open_failed_ || (opened_ && writer_->fenced()); }
  /// Returns the workload, or null if it has not started.
  Workload* workload() { return workload_.get(); }
  /// Returns the volume writer. The instance must have been promoted.
  const storage::QuorumWriter& writer() const { return *writer_; }
  /// Returns the volume reader, or null if it is not open yet.
  storage::MappedVolumeReader* reader() { return reader_.get(); }

 private:
  struct HeldSnapshot {
    std::unique_ptr<storage::SnapshotHold> hold;
    uint64_t until_ns;
  };
  void Poll();
  bool EnsureReader();
  StatusOr<ViewRows> ReadAt(Lsn at);
  /// Reads and checks the view at `at`, and sets `heads` to the last step of each lane. Returns
  /// false if the view cannot be read or the history has failed.
  bool CheckViewAt(Lsn at, std::vector<const LaneStep*>* heads);
  void CheckLatestView();
  void ExpectReadable(const Status& refused);
  void CheckHeldSnapshots();
  void BeginWorkload();
  void UseWindow();

  SimCluster& cluster_;
  size_t host_;
  SimProcess process_;
  SimNetwork network_;
  std::unique_ptr<storage::MappedVolumeReader> reader_;
  std::unique_ptr<SimWindow> window_;  // Null until it is first used.
  std::vector<HeldSnapshot> held_;
  Lsn seen_applied_;
  Lsn seen_durable_;
  bool rebuilding_ = false;  // True while previously readable data is being rebuilt.
  std::unique_ptr<storage::QuorumWriter> writer_;
  bool opened_ = false;
  bool open_failed_ = false;
  std::unique_ptr<Workload> workload_;
  TaskLoop::Timer poll_timer_;
};

/// Owns the hosts, the network and the oracle, and injects faults into them. Functions identify a
/// host by its index and a copy by its index on the host (0 or 1).
class SimCluster {
  friend class SimNode;

 public:
  /// Creates the hosts' directories under `root`, which the destructor removes. Starts no process.
  SimCluster(SimWorld& world, const ClusterOptions& options, const std::string& root);
  ~SimCluster();

  /// Removes the files and the shared memory that a crashed process has left of the clusters in
  /// and below `root`.
  static void RemoveLeftovers(const std::string& root);

  /// A machine with its disks and processes.
  struct Host {
    SimHost machine;
    std::unique_ptr<SimDrives> drives;
    /// Null while no daemon runs.
    std::unique_ptr<SimNode> node;
    std::vector<std::unique_ptr<SimInstance>> instances;
    bool formatted = false;
    uint64_t nodes_started = 0;  // The number of daemons started since the last boot.
  };

  /// Starts the host's daemon unless one is running. If it fails to start, the host has none.
  void StartNode(size_t host);
  /// Kills the host's daemon as SIGKILL would. Does nothing if none is running.
  void KillNode(size_t host);
  /// Starts a new read-only instance on the host.
  SimInstance& StartInstance(size_t host);
  /// Kills and destroys the instance.
  void KillInstance(SimInstance& instance);
  /// Cuts the host's power. All of its processes die, and its shared memory is lost.
  void PowerOff(size_t host);
  /// Arranges a power failure during the next commit of a base store on the host. `off` is then
  /// called and must power off the host. Does nothing if such a failure is already pending on any
  /// host, or if the daemon is not running.
  void CutPowerDuringCommit(size_t host, std::function<void()> off);
  /// Cancels a pending CutPowerDuringCommit() that has not occurred yet.
  void CancelPowerCut();
  /// Flips a random bit in a copy's log or superblock.
  void CorruptLog(size_t host, size_t copy);
  /// Misdirects the next write (or read) of a copy's log or superblock to another offset.
  void Misdirect(size_t host, size_t copy, bool write);
  /// Flips a bit in the last batch of a copy's log, which must have one.
  void CorruptLastBatch(size_t host, size_t copy);
  /// Flips a bit in a random row of a copy's base store, if one is found.
  void CorruptRow(size_t host, size_t copy);
  /// Flips a bit in a random replaced version of a copy. Returns false if none was found.
  bool CorruptHistory(size_t host, size_t copy);
  /// Flips a bit in the row with the highest key of a copy's base store, which must have one.
  void CorruptLastRow(size_t host, size_t copy);
  /// Makes a copy's base store unusable. The daemon must not be running.
  void DestroyBaseStore(size_t host, size_t copy);
  /// Returns true if any of the faults above may have corrupted a disk in this history.
  bool corruption_injected() const { return corruption_injected_; }
  /// Records that a disk of an additional node may have been corrupted.
  void RecordCorruption() { corruption_injected_ = true; }
  /// Returns the files and directories of a copy that a careless operator or fsck may remove.
  std::vector<std::string> FilesOfCopy(size_t host, size_t copy) const;
  /// Deletes a path that FilesOfCopy() returned. No process may be running on the host.
  void LoseFile(size_t host, const std::string& path);
  /// Kills the host's daemon and replaces one disk with an empty one, which is prepared for a new
  /// copy as an operator would do it.
  void WipeDisk(size_t host, size_t copy);

  /// Records that a host's shared memory was tampered with. Reads may then fail for a short time.
  void RecordSharedMemoryFault() { shared_memory_fault_ns_ = world_.now_ns(); }
  /// Records that a row version was corrupted. This goes undetected until the version is read.
  void RecordCorruptVersion() { ++unnoticed_corrupt_versions_; }
  /// Attributes a failed read to a corrupt row version, at most once for each version. Returns
  /// false if no such version remains.
  bool AttributeToCorruptVersion();
  /// Returns the time of the last shared memory fault or daemon start, whichever is later.
  uint64_t shared_memory_fault_ns() const { return shared_memory_fault_ns_; }

  /// Tells all sources of faults to stop.
  void StopFaults() { faults_stopped_ = true; }
  bool faults_stopped() const { return faults_stopped_; }
  /// Returns true if the host's daemon is running and reports the state "ok" for both copies.
  bool IsHealthy(size_t host) const;
  /// Returns the VDL that the host's daemon knows. The daemon must be running.
  Lsn KnownDurable(size_t host) const;

  SimWorld& world() { return world_; }
  SimWires& wires() { return wires_; }
  Oracle& oracle() { return oracle_; }
  Host& host(size_t n) { return *hosts_[n]; }
  /// Returns machine `n` (0 or 1) of the backup processes. Their connections may outlive them.
  SimHost& backup_machine(size_t n) { return backup_machines_[n]; }
  /// Returns a new machine, which lives as long as the cluster.
  SimHost& AddMachine(const std::string& name) {
    return other_machines_.emplace_back(SimHost{name, world_.Between(kSecond, 1000 * kSecond)});
  }
  /// While this is set, an instance on `host` reads through it instead of from its own AZ.
  std::function<StatusOr<ViewRows>(Lsn at, size_t host)> read_spread_volume;
  const ClusterOptions& options() const { return options_; }
  /// Names the cluster whose mounts receive the next clone.
  void set_clone(const SimCluster& clone) { clone_root_ = clone.root_; }
  const std::string& root() const { return root_; }
  const Uuid& volume() const { return volume_; }
  /// Returns the instances of all hosts.
  std::vector<SimInstance*> instances();
  /// Returns the instance with the highest epoch among those that consider themselves the writer,
  /// or null if there is none.
  SimInstance* Writer();

  storage::NodeOptions NodeOptionsOf(size_t host) const;
  storage::VolumeOptions VolumeOptionsOf(size_t host) const;
  SharedMemoryDirectories SharedMemoryOf(size_t host) const;
  std::string CopyDirectoryOf(size_t host, size_t copy) const;
  std::string MountOf(size_t host, size_t copy) const;
  /// Returns `text` without the paths that differ between runs, so that traces are reproducible.
  std::string WithoutPaths(std::string_view text) const;

 private:
  void OnCrashed(size_t host);
  bool IsDiskFull(const std::string& path) const;

  bool faults_stopped_ = false;
  bool corruption_injected_ = false;
  uint64_t shared_memory_fault_ns_ = 0;
  size_t unnoticed_corrupt_versions_ = 0;
  std::string HostDirectory(size_t host) const;

  SimWorld& world_;
  ClusterOptions options_;
  std::string root_;
  std::string clone_root_;
  Uuid volume_;
  std::array<SimHost, 2> backup_machines_ = {{{"backup-0", kSecond}, {"backup-1", 500 * kSecond}}};
  std::deque<SimHost> other_machines_;
  SimWires wires_;
  Oracle oracle_;
  std::array<std::unique_ptr<Host>, kHosts> hosts_;
  uint64_t next_instance_ = 1;
  std::unique_ptr<PowerCut> cut_;
  size_t cut_host_ = 0;
  std::function<void()> off_;  // Set once the power has failed during a commit.
};

}  // namespace sixfold::sim
