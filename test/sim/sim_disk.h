// Simulated disks. The log and the superblock of a copy are files of 4 KiB blocks in memory; the
// directories around them are real ones, because LMDB's environments lie there too.
//
// A write is in the process until Flush(), then at the disk, then done. When the process dies those
// at the disk happen whole or not at all; when the power goes each of their blocks is as before, as
// asked for, or torn. What was done stays.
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

struct SimFileData {
  std::string path;
  uint64_t bytes = 0;
  std::map<uint64_t, std::array<char, kBlockBytes>> blocks;  // missing: zeros
};

/// The disks of one host; outlives its processes.
class SimDrives {
 public:
  struct Mount {
    std::string directory;
    bool full = false;          // no new file
    bool fails_writes = false;  // EIO
    bool fails_reads = false;
    bool misdirects_write = false;  // the next one lands elsewhere in its file
    bool misdirects_read = false;   // the next one gives what lies elsewhere in its file
    uint64_t slow_factor = 1;
  };

  explicit SimDrives(SimWorld& world) : world_(world) {}

  Mount& AddMount(const std::string& directory);
  std::vector<Mount>& mounts() { return mounts_; }
  /// Without this, daemons do not monitor free space, and meet a full disk only as a failed write.
  void SupportReserves() { supports_reserves_ = true; }
  void ProcessEnded(const SimProcess& process);
  void PowerLost();
  size_t writes_under_way() const { return under_way_.size(); }
  /// Each mount writes more than one block at once.
  bool AmidLongWrites() const;
  /// When the power goes next, the first block of each write is there and the last one is not.
  void TearNextAtHead() { tears_at_head_ = true; }
  /// Everything on the mount is gone.
  void Wipe(const Mount& mount);
  /// Returns the sorted paths of the simulated files that start with `prefix`.
  std::vector<std::string> FilesWithPrefix(const std::string& prefix) const;
  /// Deletes a simulated or a real file, or a real directory. No daemon may be running.
  void Delete(const std::string& path);
  /// Flips a bit of a block that is not zeros, of a file whose path contains `part`. False: none.
  bool Rot(const std::string& part);
  /// … of the last batch of the log in the directory. False: there is none.
  bool RotLastBatch(const std::string& directory);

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
    std::shared_ptr<bool> wanted;  // its File lives
  };
  Mount& MountOf(const std::string& path);
  static void Apply(const Write& write);
  /// Where a request goes that the disk misdirects.
  uint64_t Elsewhere(const SimFileData& file, uint64_t offset, uint64_t bytes);
  void ApplyTorn(const Write& write);

  SimWorld& world_;
  std::vector<Mount> mounts_;
  std::map<std::string, std::shared_ptr<SimFileData>> files_;
  std::vector<std::shared_ptr<Write>> under_way_;
  std::set<std::string> locked_;  // directories
  bool tears_at_head_ = false;
  bool supports_reserves_ = false;
};

/// A process's access to them.
class SimDisk final : public Disk {
 public:
  SimDisk(SimDrives& drives, SimProcess& process) : drives_(drives), process_(process) {}
  ~SimDisk() override { *alive_ = false; }

  /// The process ends just before its n-th request from now on.
  void EndAtRequest(uint64_t number) { requests_left_ = number; }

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
  /// Not OK: the process ended here.
  Status Request();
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
