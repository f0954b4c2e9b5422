#include "test/sim/files/file_writer.h"

#include "test/sim/files/random_files.h"

namespace sixfold::sim {
namespace {

using storage::files::kPageBytes;
using storage::files::kRootId;

constexpr uint64_t kFileWriterPollUs = 2'000;

}  // namespace

FileWriter::FileWriter(SimCluster& cluster, std::shared_ptr<FileModel>& latest, size_t host)
    : cluster_(cluster),
      latest_(latest),
      host_(host),
      process_(cluster.world(), cluster.host(host).machine, fmt::format("files-{}", host)),
      network_(cluster.wires(), process_) {
  poll_timer_ = process_.loop().Every(kFileWriterPollUs, [this] { Poll(); });
  writer_ = storage::QuorumWriter::OpenOn(
      {process_.loop(), process_.clock(), process_.random(), network_},
      cluster.VolumeOptionsOf(host), [this](const Status& status) { opened_ = status; });
}

FileWriter::~FileWriter() {
  process_.MarkCrashed();
  files_.reset();
  writer_.reset();
}

void FileWriter::Poll() {
  if (ended() || !opened_.has_value()) return;
  if (model_ == nullptr) {
    if (const Status recovered = Recover(); absl::IsDataLoss(recovered))
      cluster_.oracle().Fail("the files cannot be recovered: " + ToString(recovered));
    has_failed_ |= writer_->fenced();
    return;
  }
  if (Uniform(40) == 0) files_->Poll(process_.clock().MonotonicMillis());
  if (has_room_) ChangeRandomly();
}

Status FileWriter::Recover() {
  if (reader_ == nullptr) {
    if (cluster_.host(host_).node == nullptr) return Unavailable("the host has no daemon");
    ASSIGN_OR_RETURN(reader_, storage::MappedVolumeReader::OpenAzs({cluster_.SharedMemoryOf(host_)},
                                                                   process_.clock()));
  }
  const storage::VolumeProgress progress = reader_->Progress();
  if (progress.applied < writer_->recovered() || progress.epoch != writer_->epoch())
    return Unavailable("the AZ does not show the recovered log");
  ASSIGN_OR_RETURN(files_, storage::files::VolumeFiles::Load(
                               *reader_, *writer_, writer_->recovered(),
                               {.files = {.classify = ClassifyByLetter},
                                .on_failure = [this](const Status&) { has_failed_ = true; },
                                .limits = {1 + Uniform(3 * kPageBytes), 32 << 10, 256 << 10}}));
  ASSIGN_OR_RETURN(FileContents found, ReadAllFiles(*files_));
  const size_t count = found.size();
  if (!latest_->OnRecovered(found))
    cluster_.oracle().Fail("the recovered files are torn, or lack changes that were synced");
  latest_ = model_ = std::make_shared<FileModel>(std::move(found));
  cluster_.world().Trace(fmt::format("{} has recovered {} files", process_.name(), count));
  return OkStatus();
}

FileWriter::FileId FileWriter::IdOf(const std::string& path) {
  return files_->Lookup(kRootId, path).value().id;
}

void FileWriter::ChangeRandomly() {
  const std::string path = RandomFileName(process_.random());
  FileContents& model = model_->files();
  Status status;
  if (Uniform(6) == 0) {
    Sync();
  } else if (split_ && (split_->path[0] == path[0] || Uniform(4) == 0)) {
    status = WritePart(*split_, split_->bytes.size());
  } else if (!model.contains(path)) {
    status = files_->CreateFile(kRootId, path, 0600).status();
    model[path];
  } else if (const uint64_t choice = Uniform(16); choice == 0) {
    status = Uniform(2) == 0 ? Remove(path) : Replace(path);
  } else if (choice == 1) {
    const uint64_t unit = path[0] == 'p' ? kPageBytes : 1;
    const uint64_t size = Uniform(kMaxSimulatedPages * kPageBytes) / unit * unit;
    if ((status = files_->Resize(IdOf(path), size)).ok()) model[path].resize(size);
  } else if (choice < 6) {
    // A writer that was replaced may read the changes of its successor.
    const auto bytes = ReadWholeFile(*files_, IdOf(path));
    if (bytes.ok() && *bytes != model[path] && reader_->Progress().epoch == writer_->epoch())
      cluster_.oracle().Fail(fmt::format("{} misreads the file {}", process_.name(), path));
  } else {
    status = Write(path);
  }
  if (!status.ok() && !absl::IsUnavailable(status))
    cluster_.oracle().Fail(fmt::format("a change of {} has failed: {}", path, ToString(status)));
  model_->RecordState();
  has_room_ = false;
  files_->AwaitRoom([this](const Status&) { has_room_ = true; });
}

Status FileWriter::Write(const std::string& path) {
  const uint64_t offset = Uniform(kMaxSimulatedPages) * kPageBytes;
  SplitWrite write{path, offset, RandomFileBytes(process_.random(), kPageBytes), 0};
  if (path[0] == 'l') {
    // Like PostgreSQL, it writes the whole page although only a part has changed.
    const std::string& old = model_->files()[path];
    if (offset < old.size()) old.copy(write.bytes.data(), Uniform(kPageBytes), offset);
  } else if (path[0] == 'o') {
    write = {path, offset + Uniform(kPageBytes),
             RandomFileBytes(process_.random(), 1 + Uniform(20'000)), 0};
  }
  const bool splits = path[0] == 'p' && Uniform(2) == 0;
  return WritePart(write, splits ? 1 + Uniform(kPageBytes - 1) : write.bytes.size());
}

Status FileWriter::WritePart(const SplitWrite& write, size_t end) {
  const std::string part = write.bytes.substr(write.written, end - write.written);
  RETURN_IF_ERROR(files_->Write(IdOf(write.path), write.offset + write.written, part).status());
  if (end < write.bytes.size()) {
    split_ = SplitWrite{write.path, write.offset, write.bytes, end};
    return OkStatus();
  }
  std::string& bytes = model_->files()[write.path];
  bytes.resize(std::max<size_t>(bytes.size(), write.offset + end));
  bytes.replace(write.offset, end, write.bytes);
  if (write.written != 0) split_.reset();
  return OkStatus();
}

Status FileWriter::Replace(const std::string& path) {
  const std::string target = fmt::format("{}{}", path[0], Uniform(kFilesOfEachKind));
  FileContents& model = model_->files();
  model[target] = model.extract(path).mapped();
  return files_->Rename(kRootId, path, kRootId, target);
}

/// Some files stay open, so that the next writer must delete them.
Status FileWriter::Remove(const std::string& path) {
  if (Uniform(3) == 0) RETURN_IF_ERROR(files_->Open(IdOf(path)).status());
  model_->files().erase(path);
  return files_->Remove(kRootId, path);
}

void FileWriter::Sync() {
  files_->Sync([this, state = model_->state()](const Status& status) {
    if (!status.ok() || process_.crashed()) return;
    ++syncs_;
    if (!model_->OnSynced(state))
      cluster_.oracle().Fail("a sync has succeeded for changes that the next writer lacks");
  });
}

}  // namespace sixfold::sim
