#include "test/sim/files/file_reader.h"

#include "test/sim/files/random_files.h"

namespace sixfold::sim {

using storage::files::FileSnapshot;

FileReader::FileReader(SimCluster& cluster, const std::shared_ptr<FileModel>& latest, size_t host)
    : cluster_(cluster),
      latest_(latest),
      host_(host),
      process_(cluster.world(), cluster.host(host).machine, fmt::format("overlay-{}", host)) {
  constexpr uint64_t kPollUs = 5'000;
  poll_timer_ = process_.loop().Every(kPollUs, [this] { Poll(); });
}

void FileReader::Poll() {
  const Status status = files_ == nullptr ? Load() : Uniform(3) == 0 ? Rebase() : ChangeRandomly();
  if (absl::IsDataLoss(status))
    cluster_.oracle().Fail(fmt::format("{}: {}", process_.name(), MessageOf(status)));
  if (files_ != nullptr && absl::IsOutOfRange(files_->CheckSnapshot())) files_.reset();
}

Status FileReader::Load() {
  if (reader_ == nullptr) {
    if (cluster_.host(host_).node == nullptr) return Unavailable("the host has no daemon");
    ASSIGN_OR_RETURN(reader_, storage::MappedVolumeReader::OpenAzs({cluster_.SharedMemoryOf(host_)},
                                                                   process_.clock()));
  }
  ASSIGN_OR_RETURN(FileSnapshot snapshot, FileSnapshot::Take(*reader_));
  ASSIGN_OR_RETURN(auto files, storage::files::OverlayFiles::Load(
                                   std::move(snapshot), {.classify = ClassifyByLetter,
                                                         .local_directory = overlay_.path()}));
  ASSIGN_OR_RETURN(model_, ReadAllFiles(*files));
  files_ = std::move(files);
  return OkStatus();
}

Status FileReader::Rebase() {
  ASSIGN_OR_RETURN(FileSnapshot snapshot, FileSnapshot::Take(*reader_));
  RETURN_IF_ERROR(files_->Rebase(std::move(snapshot), [](auto...) { return false; }));
  ASSIGN_OR_RETURN(const FileContents found, ReadAllFiles(*files_));
  ++rebases_;
  return found == model_ ? OkStatus() : Corrupt("its files differ from its own changes");
}

Status FileReader::Write(storage::files::FileId id, std::string& model, uint64_t offset,
                         std::string_view bytes) {
  RETURN_IF_ERROR(files_->Write(id, offset, bytes).status());
  model.resize(std::max<size_t>(model.size(), offset + bytes.size()));
  model.replace(offset, bytes.size(), bytes);
  return OkStatus();
}

Status FileReader::ChangeRandomly() {
  using storage::files::kRootId;
  const std::string path = RandomFileName(process_.random());
  const auto file = files_->Lookup(kRootId, path);
  std::string& model = model_[path];
  if (!file.ok()) return files_->CreateFile(kRootId, path, 0600).status();
  const uint64_t choice = Uniform(10),
                 offset = Uniform(kMaxSimulatedPages * storage::files::kPageBytes);
  if (choice == 0) {
    model_.erase(path);
    return files_->Remove(kRootId, path);
  }
  if (choice == 1) {
    RETURN_IF_ERROR(files_->Resize(file->id, offset));
    model.resize(offset);
    return OkStatus();
  }
  if (choice > 3 && latest_->files().contains(path))
    return Write(file->id, model, 0, latest_->files().at(path));
  return Write(file->id, model, offset, RandomFileBytes(process_.random(), 1 + Uniform(20'000)));
}

}  // namespace sixfold::sim
