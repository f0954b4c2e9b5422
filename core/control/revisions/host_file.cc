#include "core/control/revisions/host_file.h"

#include <fcntl.h>
#include <sys/file.h>

#include <fstream>
#include <sstream>

#include "core/base/disk/replace_file.h"
#include "core/base/unique_fd.h"

namespace sixfold::control {

SharedKeys HostFile::KeysOf(const std::string& section) const {
  return ReadSection(section, config_.id).value_or(ClusterSection()).keys;
}

bool HostFile::IsUnedited(const ClusterSection& file) const {
  return file.keys == KeysOf(applied_.file_section);
}

void HostFile::Adopt(const ClusterSection& file) {
  applied_.file_section = file.text;
  if (file.revision == 0) applied_.baseline = file.text;
  settled_revision_ = 0;
}

void HostFile::Follow(const RevisionRecord& latest) {
  const Status followed = TryToFollow(latest);
  problem_ = followed.ok() ? "" : fmt::format("{} {}", path_, MessageOf(followed));
}

Status HostFile::TryToFollow(const RevisionRecord& latest) {
  std::ostringstream contents;
  contents << std::ifstream(path_).rdbuf();
  const std::string text = std::move(contents).str();
  const bool is_new_revision = std::exchange(settled_revision_, latest.revision) != latest.revision;
  if (!is_new_revision && text == settled_text_) return OkStatus();
  settled_text_.clear();
  const StatusOr<ClusterSection> file = ReadSection(text, config_.id);
  if (!file.ok()) return FailedPrecondition("is unreadable or invalid");
  if (file->keys == KeysOf(latest.section)) {
    if (file->revision == 0) applied_.baseline = latest.section;
    // The comment is written once, so that a tool that manages the file is not disturbed again.
    const bool stamped =
        is_new_revision && Write(text, WithRevision(text, config_.id, latest.revision)).ok();
    applied_.file_revision = stamped ? latest.revision : file->revision;
  } else {
    if (!IsUnedited(*file)) return FailedPrecondition("has edits that have not been applied");
    ASSIGN_OR_RETURN(const std::string updated, WithSection(text, config_.id, latest.section));
    RETURN_IF_ERROR(Write(text, WithRevision(updated, config_.id, latest.revision)));
    applied_.file_revision = latest.revision;
  }
  applied_.file_section = latest.section;
  settled_text_ = text;
  return OkStatus();
}

Status HostFile::Write(const std::string& before, const std::string& after) const {
  if (before == after) return OkStatus();
  // Several hosts may share the file. The lock of LockConfigFile() cannot be used, because the
  // command that is waiting for this revision may hold it.
  const UniqueFd lock(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return Aborted("is being updated by another process");
  Status written = config_.settings.api_writes_config
                       ? ReplaceFileIf(path_, before, after)
                       : FailedPrecondition("api_writes_config is false");
  if (written.ok()) return written;
  return FailedPrecondition("is out of date ({}); update it with `sixfoldctl config pull`",
                            MessageOf(written));
}

Status HostFile::CheckNotStale(const ClusterSection& file, const RevisionRecord& latest) const {
  const SharedKeys current = KeysOf(latest.section);
  if (latest.revision == 0 || file.revision == latest.revision || file.keys == current)
    return OkStatus();
  // A file that sixfoldd cannot write still states the revision at which it was last pulled.
  if (file.revision != 0 && file.revision == applied_.file_revision &&
      KeysOf(applied_.file_section) == current)
    return OkStatus();
  const std::vector<std::string> keys =
      file.revision == 0 ? UndoneKeys(KeysOf(applied_.baseline), current, file.keys)
                         : DifferentKeys(current, file.keys);
  if (keys.empty()) return OkStatus();
  return FailedPrecondition(
      "the file {}, but the cluster is at revision {}, made on {}. Applying it could undo newer "
      "changes of: {}. Run `sixfoldctl config pull` and repeat your edits, or use --overwrite; "
      "nothing was changed",
      file.revision == 0 ? "is based on an earlier configuration"
                         : fmt::format("is based on revision {}", file.revision),
      latest.revision, latest.author, DescribeKeys(keys));
}

}  // namespace sixfold::control
