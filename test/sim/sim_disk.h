// Simulated disks. The log and the superblock of a copy are in-memory files of 4 KiB blocks. The
// directories that contain them are real, because they also hold the LMDB environments.
//
// A write is queued in its process until Flush(), then in flight at the disk, and then complete. If
// the process dies, each write in flight is applied entirely or not at all. If the power fails,
// each block of a write in flight is left unchanged, written or torn. Completed writes are durable.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/disk/disk.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

/// The contents of a simulated file.
struct SimFileData {
  std::string path;
  uint64_t bytes = 0;
  std::map<uint64_t, std::array<char, kBlockBytes>> blocks;  // Absent blocks are zeros.
};

/// The disks of one host. They outlive the host's processes.
class SimDrives {
 public:
  /// One disk and the faults that currently affect it.
  struct Mount {
    std::string directory;
    uint64_t bytes = uint64_t{1} << 30;  // The size that is reported. It limits nothing.
    bool full = false;                   // Creating a file fails with ENOSPC.
    bool fails_writes = false;           // Writes fail with EIO.
    /// Reads fail with EIO.
    bool fails_reads = false;
    bool misdirects_write = false;  // The next write goes to another offset of its file.
    bool misdirects_read = false;   // The next read returns data from another offset of its file.
    /// The factor by which the disk's latencies are multiplied.
    uint64_t slow_factor = 1;
    uint64_t write_delay_ns = 0;  // It is added to the latency of each asynchronous write.
  };

  explicit SimDrives(SimWorld& world) : world_(world) {}

  /// Adds a disk and creates its directory. Invalidates references to other mounts.
  Mount& AddMount(const std::string& directory);
  /// Removes a disk, and passes its files to other drives that have a disk at the same directory.
  void HandOver(const std::string& directory, SimDrives& to);
  std::vector<Mount>& mounts() { return mounts_; }
  /// Enables ResizeReserve(). Without it, daemons do not monitor free space, and notice a full disk
  /// only when a write fails.
  void SupportReserves() { supports_reserves_ = true; }
  /// Applies or drops, at random, each write that a dead process had in flight.
  void ProcessEnded(const SimProcess& process);
  /// Tears or drops all writes in flight.
  void PowerLost();
  size_t writes_in_flight() const { return in_flight_.size(); }
  /// Returns true if every mount has a write of more than one block in flight.
  bool AllMountsHaveLongWrites() const;
  /// Makes the next power failure keep only the first block of each multi-block write, and drop all
  /// other writes in flight.
  void TearNextAtHead() { tears_at_head_ = true; }
  /// Deletes everything on the mount.
  void Wipe(const Mount& mount);
  /// Returns the sorted paths of the simulated files that start with `prefix`.
  std::vector<std::string> FilesWithPrefix(const std::string& prefix) const;
  /// Deletes a simulated or a real file, or a real directory. No daemon may be running.
  void Delete(const std::string& path);
  /// Flips a bit in a random written block of the files whose path contains `part`. Returns false
  /// if there is no such block.
  bool CorruptBlock(const std::string& part);
  /// Flips a bit in the last batch of the log in `directory`. Returns false if there is no batch.
  bool CorruptLastBatch(const std::string& directory);

 private:
  friend class SimDisk;
  friend class SimFile;
  struct Write {
    const SimProcess* process;
    std::shared_ptr<SimFileData> file;
    uint64_t offset;
    std::string bytes;
    bool at_disk = false;
    std::function<void(Status)> done;
    std::shared_ptr<bool> file_alive;  // False once the write's File has been destroyed.
  };
  Mount& MountOf(const std::string& path);
  static void Apply(const Write& write);
  /// Returns the offset at which the disk performs a misdirected request.
  uint64_t MisdirectedOffset(const SimFileData& file, uint64_t offset, uint64_t bytes);
  void ApplyTorn(const Write& write);

  SimWorld& world_;
  std::vector<Mount> mounts_;
  std::map<std::string, std::shared_ptr<SimFileData>> files_;
  std::vector<std::shared_ptr<Write>> in_flight_;
  std::set<std::string> locked_;  // The directories that are locked.
  bool tears_at_head_ = false;
  bool supports_reserves_ = false;
};

/// The Disk through which one process accesses its host's SimDrives.
class SimDisk final : public Disk {
 public:
  SimDisk(SimDrives& drives, SimProcess& process) : drives_(drives), process_(process) {}
  ~SimDisk() override { *alive_ = false; }

  /// Lets `number` more modifying requests succeed, and crashes the process at the next one.
  /// UINT64_MAX cancels the crash.
  void CrashAtRequest(uint64_t number) { requests_left_ = number; }

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override;
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;
  void Flush() override;
  void SetAfterCompletions(std::function<void()> after) override { after_ = std::move(after); }
  StatusOr<std::vector<std::string>> List(const std::string& directory) override;
  StatusOr<bool> Exists(const std::string& path) override;
  StatusOr<DiskSpace> Space(const std::string& path) override;
  Status MakeDirectories(const std::string& path) override;
  Status Rename(const std::string& from, const std::string& to) override;
  Status Remove(const std::string& path) override;
  void RemoveInBackground(const std::string& path) override;
  bool IsBeingRemoved(const std::string& path) override;
  StatusOr<std::unique_ptr<DirectoryLock>> Lock(const std::string& directory,
                                                const std::string& data_dir) override;
  StatusOr<uint64_t> ResizeReserve(const std::string& path, uint64_t bytes) override;

 private:
  friend class SimFile;
  /// Counts a modifying request. Returns an error if the process has crashed or crashes now.
  Status CountRequest();
  void Done(const std::shared_ptr<SimDrives::Write>& write);
  void RemoveNext();

  SimDrives& drives_;
  SimProcess& process_;
  uint64_t requests_left_ = UINT64_MAX;
  std::deque<std::shared_ptr<SimDrives::Write>> queued_;
  std::deque<std::string> removing_;
  std::function<void()> after_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim
