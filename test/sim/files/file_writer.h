// One run of an instance that stores files in the volume, as sixfold-postgres does. It compares the
// files that it recovers with the model of its predecessor, and then changes them at random.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/files/volume_files.h"
#include "test/sim/files/file_model.h"
#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

class FileWriter {
 public:
  /// Starts to open the volume. `latest` is the model of the last writer that has recovered the
  /// files, and must outlive the object.
  FileWriter(SimCluster& cluster, std::shared_ptr<FileModel>& latest, size_t host);
  ~FileWriter();

  size_t host() const { return host_; }
  /// Returns true if the real process would exit now.
  bool ended() const { return has_failed_ || (opened_.has_value() && !opened_->ok()); }
  uint64_t syncs() const { return syncs_; }

 private:
  using FileId = storage::files::FileId;
  struct SplitWrite {
    std::string path;
    uint64_t offset;
    std::string bytes;
    size_t written;
  };

  void Poll();
  Status Recover();
  FileId IdOf(const std::string& path);
  void ChangeRandomly();
  Status Write(const std::string& path);
  Status WritePart(const SplitWrite& write, size_t end);
  Status Replace(const std::string& path);
  Status Remove(const std::string& path);
  void Sync();
  uint64_t Uniform(uint64_t bound) { return process_.random().Uniform(bound); }

  SimCluster& cluster_;
  std::shared_ptr<FileModel>& latest_;
  const size_t host_;
  SimProcess process_;
  SimNetwork network_;
  std::unique_ptr<storage::MappedVolumeReader> reader_;
  std::unique_ptr<storage::QuorumWriter> writer_;
  std::optional<Status> opened_;
  std::unique_ptr<storage::files::VolumeFiles> files_;
  std::shared_ptr<FileModel> model_;
  std::optional<SplitWrite> split_;  // Its file is not used until the write is complete.
  bool has_room_ = true;
  bool has_failed_ = false;
  uint64_t syncs_ = 0;
  TaskLoop::Timer poll_timer_;
};

}  // namespace sixfold::sim
