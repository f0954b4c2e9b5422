#include "storage/recent/trie/trie_env.h"

#include <sys/stat.h>

#include <cerrno>

#include "core/base/checksum.h"
#include "storage/recent/trie/trie_cursor.h"

namespace sixfold::storage {
namespace {

class TrieHistory final : public RecentHistory {
 public:
  TrieHistory(const TrieEnv& env, RecentRange range)
      : env_(env), path_(env, /*changed_after=*/range.from), range_(std::move(range)) {}

  Status Start() { return path_.Seek(range_.begin, TriePath::kForward); }

  StatusOr<bool> Next(std::string_view* key, std::vector<RecentVersion>* versions) override {
    versions->clear();
    while (versions->empty()) {
      if (!path_.valid() || (!range_.end.empty() && path_.head().key >= range_.end)) return false;
      *key = path_.head().key;
      if (!Collect(path_.head(), versions)) return env_.CorruptVersion();
      RETURN_IF_ERROR(path_.Step(TriePath::kForward));
    }
    return true;
  }

 private:
  /// Appends the versions in the range from `logged` on. Returns false if one is corrupt.
  bool Collect(LoggedVersion logged, std::vector<RecentVersion>* versions) const {
    if (!env_.log().Rewind(range_.to, &logged)) return false;
    while (logged.version.lsn > range_.from && logged.version.lsn <= range_.to) {
      if (!VersionLog::VerifyValue(logged)) return false;
      versions->push_back(logged.version);
      if (logged.links.older == 0) break;
      if (!env_.log().Load(logged.links.older, &logged)) return false;
    }
    return true;
  }

  const TrieEnv& env_;
  TriePath path_;
  const RecentRange range_;
};

}  // namespace

TrieEnv::TrieEnv(const std::string& directory, std::unique_ptr<MappedFile> index_file,
                 std::unique_ptr<MappedFile> log_file)
    : RecentEnv(directory),
      index_file_(std::move(index_file)),
      log_file_(std::move(log_file)),
      index_(index_file_->data(), Checksum64(directory)),
      log_(log_file_->data(), Checksum64(directory)) {}

StatusOr<std::unique_ptr<TrieEnv>> TrieEnv::Open(const std::string& directory, bool writable) {
  ASSIGN_OR_RETURN(auto index_file, MappedFile::Open(directory + "/index", writable));
  ASSIGN_OR_RETURN(auto log_file, MappedFile::Open(directory + "/versions", writable));
  return std::unique_ptr<TrieEnv>(
      new TrieEnv(directory, std::move(index_file), std::move(log_file)));
}

StatusOr<std::unique_ptr<TrieEnv>> TrieEnv::Create(const std::string& directory) {
  if (::mkdir(directory.c_str(), 0700) != 0) return ErrnoStatus(errno, "create " + directory);
  return Open(directory, /*writable=*/true);
}

StatusOr<std::unique_ptr<TrieEnv>> TrieEnv::OpenToRead(const std::string& directory) {
  ASSIGN_OR_RETURN(auto env, Open(directory, /*writable=*/false));
  if (env->index_file().size() < sizeof(TrieHeader) || !env->index().HasValidHeader())
    return env->Failed(Corrupt("its header is not valid"));
  return env;
}

std::unique_ptr<RecentCursor> TrieEnv::NewCursor() const {
  return std::make_unique<TrieCursor>(*this);
}

StatusOr<std::unique_ptr<RecentHistory>> TrieEnv::ReadHistory(RecentRange range) const {
  auto history = std::make_unique<TrieHistory>(*this, std::move(range));
  RETURN_IF_ERROR(history->Start());
  return history;
}

StatusOr<bool> TrieEnv::Find(std::string_view key, Lsn snapshot, RecentVersion* version) const {
  TrieSlot slot = TrieIndex::kRoot;
  while (slot.is_node()) {
    TrieStep step = index_.Enter(slot);
    step.digit = DigitAt(key, step.position);
    if (!step.Load(&slot)) return CorruptSlot();
  }
  if (slot.empty()) return false;
  LoggedVersion logged;
  if (!log_.Load(slot.target, &logged)) return CorruptVersion();
  if (logged.key != key) return false;
  if (!log_.Rewind(snapshot, &logged)) return CorruptVersion();
  if (logged.version.lsn > snapshot) return false;
  if (!VersionLog::VerifyValue(logged)) return CorruptVersion();
  *version = logged.version;
  return true;
}

Status TrieEnv::CorruptSlot() const {
  return Failed(Corrupt("the check bits of an index slot do not match"));
}

Status TrieEnv::CorruptVersion() const {
  return Failed(Corrupt("the checksum of a row version does not match"));
}

}  // namespace sixfold::storage
