#include "storage/node/disk/fault_disk.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace sixfold::storage {

struct FaultDisk::HeldWrite {
  FaultFile* file;
  uint64_t offset;
  std::string_view bytes;
  File::Done done;
  uint64_t due_us;
};

class FaultDisk::FaultFile final : public File {
 public:
  FaultFile(FaultDisk& disk, std::string path, std::unique_ptr<File> file)
      : disk_(disk), disk_alive_(disk.alive_), path_(std::move(path)), file_(std::move(file)) {}
  ~FaultFile() override {
    if (*disk_alive_) disk_.ForgetWritesTo(*this);
  }

  void SubmitWrite(uint64_t offset, std::string_view bytes, Done done) override {
    if (disk_.faults_.empty()) [[likely]]
      return file_->SubmitWrite(offset, bytes, std::move(done));
    const uint64_t now_us = disk_.NowUs();
    const uint64_t delay_us = disk_.DelayUs(path_, now_us);
    if (delay_us == 0) return file_->SubmitWrite(offset, bytes, std::move(done));
    disk_.Hold({this, offset, bytes, std::move(done), now_us + delay_us}, now_us);
  }
  Status WriteNow(uint64_t offset, std::string_view bytes) override {
    return file_->WriteNow(offset, bytes);
  }
  Status Read(uint64_t offset, size_t bytes, char* out) override {
    return file_->Read(offset, bytes, out);
  }
  uint64_t size() const override { return file_->size(); }
  const std::string& path() const { return path_; }

  void Submit(HeldWrite write) {
    file_->SubmitWrite(write.offset, write.bytes, std::move(write.done));
  }

 private:
  FaultDisk& disk_;
  std::shared_ptr<bool> disk_alive_;
  std::string path_;
  std::unique_ptr<File> file_;
};

FaultDisk::FaultDisk(Disk& disk, TaskLoop& loop, const Clock& clock, Random& random)
    : ForwardingDisk(disk),
      clock_(clock),
      random_(random),
      due_(loop.MakeOneShot([this] { SubmitDue(); })) {}

FaultDisk::~FaultDisk() { *alive_ = false; }

size_t FaultDisk::held_writes() const { return held_.size(); }

void FaultDisk::Inject(const Fault& fault) {
  CHECK_LE(fault.min_us, fault.max_us);
  const uint64_t now_us = NowUs();
  std::erase_if(faults_, [&](const Fault& each) { return each.directory == fault.directory; });
  if (fault.until_us > now_us) faults_.push_back(fault);
  for (HeldWrite& write : held_) {
    if (!IsIn(fault, write.file->path())) continue;
    const uint64_t end_us = fault.blocks ? fault.until_us : now_us + fault.max_us;
    write.due_us = std::min(write.due_us, std::max(now_us, std::min(end_us, fault.until_us)));
  }
  SubmitDue();
}

uint64_t FaultDisk::DelayUs(const std::string& path, uint64_t now_us) {
  std::erase_if(faults_, [&](const Fault& fault) { return fault.until_us <= now_us; });
  uint64_t delay_us = 0;
  for (const Fault& fault : faults_) {
    if (!IsIn(fault, path)) continue;
    const uint64_t this_us = fault.blocks
                                 ? fault.until_us - now_us
                                 : fault.min_us + random_.Uniform(fault.max_us - fault.min_us + 1);
    delay_us = std::max(delay_us, this_us);
  }
  return delay_us;
}

void FaultDisk::Hold(HeldWrite write, uint64_t now_us) {
  due_->Arm(write.due_us - now_us);
  held_.push_back(std::move(write));
}

void FaultDisk::SubmitDue() {
  const uint64_t now_us = NowUs();
  uint64_t next_us = UINT64_MAX;
  for (auto write = held_.begin(); write != held_.end();) {
    if (write->due_us > now_us) {
      next_us = std::min(next_us, write->due_us);
      ++write;
      continue;
    }
    FaultFile* const file = write->file;
    file->Submit(std::move(*write));
    write = held_.erase(write);
  }
  if (next_us != UINT64_MAX) due_->Arm(next_us - now_us);
  Flush();
}

void FaultDisk::ForgetWritesTo(const FaultFile& file) {
  std::erase_if(held_, [&](const HeldWrite& write) { return write.file == &file; });
}

StatusOr<std::unique_ptr<File>> FaultDisk::Open(const std::string& path) {
  ASSIGN_OR_RETURN(auto file, below().Open(path));
  return std::make_unique<FaultFile>(*this, path, std::move(file));
}

StatusOr<std::unique_ptr<File>> FaultDisk::CreateZeroed(const std::string& path, uint64_t bytes) {
  ASSIGN_OR_RETURN(auto file, below().CreateZeroed(path, bytes));
  return std::make_unique<FaultFile>(*this, path, std::move(file));
}

void FaultDisk::CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) {
  below().CreateZeroedInBackground(path, bytes, WrapFile(path, std::move(done)));
}

void FaultDisk::AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) {
  below().AllocateInBackground(path, bytes, WrapFile(path, std::move(done)));
}

Disk::OpenDone FaultDisk::WrapFile(const std::string& path, OpenDone done) {
  return [this, alive = alive_, path, done = std::move(done)](auto file) {
    if (!*alive) return;
    if (!file.ok()) return done(file.status());
    done(std::make_unique<FaultFile>(*this, path, std::move(*file)));
  };
}

}  // namespace sixfold::storage
