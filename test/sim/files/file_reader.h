// One run of a reader of the files, as in sixfold-postgres. It changes its overlay at random,
// copies files from the writer as a replay would, and rebases. Its files must show only its own
// changes.
#pragma once

#include <memory>

#include "core/base/disk/temporary_directory.h"
#include "storage/files/overlay_files.h"
#include "test/sim/files/file_model.h"
#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

class FileReader {
 public:
  /// `latest` is the model of the last writer, and must outlive the object.
  FileReader(SimCluster& cluster, const std::shared_ptr<FileModel>& latest, size_t host);
  ~FileReader() { process_.MarkCrashed(); }

  size_t host() const { return host_; }
  uint64_t rebases() const { return rebases_; }

 private:
  void Poll();
  Status Load();
  Status Rebase();
  Status ChangeRandomly();
  Status Write(storage::files::FileId id, std::string& model, uint64_t offset,
               std::string_view bytes);
  uint64_t Uniform(uint64_t bound) { return process_.random().Uniform(bound); }

  SimCluster& cluster_;
  const std::shared_ptr<FileModel>& latest_;
  const size_t host_;
  SimProcess process_;
  const TemporaryDirectory overlay_{"overlay"};
  std::unique_ptr<storage::MappedVolumeReader> reader_;
  std::unique_ptr<storage::files::OverlayFiles> files_;
  FileContents model_;
  uint64_t rebases_ = 0;
  TaskLoop::Timer poll_timer_;
};

}  // namespace sixfold::sim
