// A cluster in the simulated world: three hosts, on each a storage daemon and any number of
// database instances, all running the production code of storage/*. What a supervisor would do
// (start, restart, promote) is asked for from outside.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <vector>

#include "storage/client/quorum_writer.h"
#include "storage/client/volume_reader.h"
#include "storage/node/storage_node.h"
#include "test/sim/base_rot.h"
#include "test/sim/oracle.h"
#include "test/sim/sim_disk.h"
#include "test/sim/sim_network.h"
#include "test/sim/sim_world.h"
#include "test/sim/workload.h"

namespace sixfold::sim {

inline constexpr size_t kHosts = 3;

struct ClusterOptions {
  storage::SegmentLogOptions log;
  storage::DrainOptions drain;
  storage::ScrubOptions scrub;
  uint64_t retain_log_bytes = 0;
  uint64_t recent_bytes = 4 << 20;
  uint64_t memory_share_bytes = uint64_t{1} << 30;  // of /dev/shm, for each AZ
  uint64_t group_bytes = 1 << 20;
  storage::VolumeOptions volume;  // the writer's times and sizes
  WorkloadOptions workload;
  size_t lanes = 4;
  bool archives = false;
  /// Turns on what seeds gained later: the log extent in superblocks, measurement of free space,
  /// and checkpoints that fail on a full disk. Older seeds run without, to keep their histories.
  bool watches_disks = false;
  bool one_machine = false;  // instances may read in every AZ
};

class SimCluster;

/// A run of a storage daemon.
class SimNode {
 public:
  SimNode(SimCluster& cluster, size_t host);
  ~SimNode();
  /// Not OK: it ends at once, as the program does.
  Status Open(bool create);

  SimProcess& process() { return process_; }
  SimDisk& disk() { return disk_; }
  /// Returns null if the daemon did not start.
  storage::StorageNode* daemon() { return node_.get(); }
  std::string StatusJson() const { return node_ == nullptr ? "{}" : node_->StatusJson(); }

 private:
  SimCluster& cluster_;
  size_t host_;
  SimProcess process_;
  SimDisk disk_;
  SimNetwork network_;
  std::unique_ptr<storage::StorageNode> node_;
};

/// A run of a database instance: it reads in its AZ, and may become the writer.
class SimInstance {
 public:
  SimInstance(SimCluster& cluster, size_t host, const std::string& name);
  ~SimInstance();

  SimProcess& process() { return process_; }
  size_t host() const { return host_; }
  /// Opens the volume for writing, then runs the workload.
  void Promote();
  bool promoted() const { return writer_ != nullptr; }
  /// Open, and not fenced.
  bool writes() const { return opened_ && !writer_->fenced(); }
  /// Could not open the volume, or was fenced: nothing comes of it any more.
  bool over() const { return gave_up_ || (opened_ && writer_->fenced()); }
  Workload* workload() { return workload_.get(); }
  const storage::QuorumWriter& writer() const { return *writer_; }
  storage::MappedVolumeReader* reader() { return reader_.get(); }

 private:
  struct Held {
    std::unique_ptr<storage::SnapshotHold> hold;
    uint64_t until_ns;
  };
  void Turn();
  bool HaveReader();
  StatusOr<ViewRows> ReadAt(Lsn at);
  /// True where the view could be read.
  bool LookAt(Lsn at, std::vector<const LaneStep*>* heads);
  void LookAround();
  void ExpectReadable(const Status& refused);
  void LookAtHeld();
  void BeginWorkload();

  SimCluster& cluster_;
  size_t host_;
  SimProcess process_;
  SimNetwork network_;
  std::unique_ptr<storage::MappedVolumeReader> reader_;
  std::vector<Held> held_;
  Lsn seen_applied_;
  Lsn seen_durable_;
  bool lost_ = false;  // what was readable here is not, until it is rebuilt
  std::unique_ptr<storage::QuorumWriter> writer_;
  bool opened_ = false;
  bool gave_up_ = false;
  std::unique_ptr<Workload> workload_;
  TaskLoop::Timer turn_;
};

class SimCluster {
  friend class SimNode;

 public:
  SimCluster(SimWorld& world, const ClusterOptions& options, const std::string& root);
  ~SimCluster();

  struct Host {
    SimHost machine;
    std::unique_ptr<SimDrives> drives;
    std::unique_ptr<SimNode> node;
    std::vector<std::unique_ptr<SimInstance>> instances;
    bool formatted = false;
    uint64_t nodes_started = 0;  // since it was booted
  };

  void StartNode(size_t host);
  /// As by SIGKILL.
  void KillNode(size_t host);
  SimInstance& StartInstance(size_t host);
  void KillInstance(SimInstance& instance);
  /// Everything on the host ends, its memory is lost.
  void PowerOff(size_t host);
  /// … amid the next commit to a base there: then `off` is to do it. One host at a time.
  void CutPowerAmidCommit(size_t host, std::function<void()> off);
  /// Nothing comes of that any more.
  void ForgetCut();
  /// A bit of a copy's log or superblock, or of a row of its base, is not what was written.
  void RotLog(size_t host, size_t copy);
  /// The next write or read of a copy's log or superblock goes elsewhere.
  void Misdirect(size_t host, size_t copy, bool write);
  void RotLastBatch(size_t host, size_t copy);
  void RotRow(size_t host, size_t copy);
  void RotLastRow(size_t host, size_t copy);
  /// A copy's base is beyond use when its daemon, which does not run, starts again.
  void LoseBase(size_t host, size_t copy);
  bool rotten() const { return rotten_; }
  /// Returns the files and directories of a copy that a careless operator or fsck may remove.
  std::vector<std::string> FilesOfCopy(size_t host, size_t copy) const;
  /// Deletes one of them. Nothing may run on the host.
  void LoseFile(size_t host, const std::string& path);
  /// A disk is replaced by an empty one, and the operator says so; its daemon ends first.
  void WipeDisk(size_t host, size_t copy);

  /// Notes that a host's shared memory was tampered with, which its readers may notice for a while.
  void NoteSharedMemoryFault() { shared_memory_fault_ns_ = world_.now_ns(); }
  /// Notes that a row version was corrupted, which stays unnoticed until somebody reads it.
  void NoteCorruptVersion() { ++unnoticed_corrupt_versions_; }
  /// Attributes a failed read to such a version, once for each. Returns false if there is none.
  bool BlameCorruptVersion();
  /// Returns the time of the last such fault or of the last start of a daemon, whichever is later.
  uint64_t shared_memory_fault_ns() const { return shared_memory_fault_ns_; }

  /// No fault happens any more.
  void BeCalm() { calm_ = true; }
  bool calm() const { return calm_; }
  /// Both copies of the host serve and lack nothing.
  bool IsWell(size_t host) const;
  /// Returns the VDL that the host's daemon knows. The daemon must be running.
  Lsn KnownDurable(size_t host) const;

  SimWorld& world() { return world_; }
  SimWires& wires() { return wires_; }
  Oracle& oracle() { return oracle_; }
  Host& host(size_t n) { return *hosts_[n]; }
  const ClusterOptions& options() const { return options_; }
  const Uuid& volume() const { return volume_; }
  std::vector<SimInstance*> instances();
  /// The instance that may write, as far as it knows; null: none.
  SimInstance* Writer();

  storage::NodeOptions NodeOptionsOf(size_t host) const;
  storage::VolumeOptions VolumeOptionsOf(size_t host) const;
  SharedMemoryDirectories SharedMemoryOf(size_t host) const;
  std::string CopyDirectoryOf(size_t host, size_t copy) const;
  std::string MountOf(size_t host, size_t copy) const;
  /// The same text whatever the run's directories are called.
  std::string WithoutPaths(std::string_view text) const;

 private:
  void OnDoomed(size_t host);
  bool IsDiskFull(const std::string& path) const;

  bool calm_ = false;
  bool rotten_ = false;
  uint64_t shared_memory_fault_ns_ = 0;
  size_t unnoticed_corrupt_versions_ = 0;
  std::string HostDirectory(size_t host) const;

  SimWorld& world_;
  ClusterOptions options_;
  std::string root_;
  Uuid volume_;
  SimWires wires_;
  Oracle oracle_;
  std::array<std::unique_ptr<Host>, kHosts> hosts_;
  uint64_t next_instance_ = 1;
  std::unique_ptr<PowerCut> cut_;
  size_t cut_host_ = 0;
  std::function<void()> off_;  // the power went amid a commit
};

}  // namespace sixfold::sim
