#include "storage/copy/checkpoint/verified_checkpoint_batch.h"

#include <algorithm>

#include "storage/lmdb/version_key.h"
#include "storage/recent/env/version_digests.h"

namespace sixfold::storage {
namespace {

constexpr size_t kKeysPerLandmark = 512;

/// A key of the source, and the sum of the digests of all versions before it.
struct Landmark {
  std::string key;
  uint64_t digest_before = 0;
};

uint64_t DigestOfKey(std::string_view key, const std::vector<CheckpointVersion>& versions) {
  uint64_t digest = 0;
  for (const CheckpointVersion& version : versions)
    digest += VersionDigest(key, version.lsn, version.kind == MutationKind::kDelete, version.value);
  return digest;
}

Status DigestMismatch() { return Corrupt("the row versions in shared memory differ from the log"); }

/// Passes a failure of the source on. Anything but a lack of resources means corruption.
Status ReportFailure(const Status& error, const CorruptionHandler& on_corruption) {
  if (!absl::IsResourceExhausted(error)) on_corruption(error);
  return error;
}

/// Reads from one landmark to another, and yields the keys in [begin, end).
class VerifiedKeyIterator final : public CheckpointKeyIterator {
 public:
  VerifiedKeyIterator(std::unique_ptr<CheckpointKeyIterator> source, std::string_view begin,
                      std::string_view end, uint64_t expected_digest,
                      const CorruptionHandler& on_corruption)
      : source_(std::move(source)),
        begin_(begin),
        end_(end),
        missing_digest_(expected_digest),
        on_corruption_(on_corruption) {}

  StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) override {
    while (true) {
      const StatusOr<bool> more = source_->Next(key, versions);
      if (!more.ok()) return ReportFailure(more.status(), on_corruption_);
      if (!*more) break;
      CopyToPrivateMemory(key, versions);
      missing_digest_ -= DigestOfKey(*key, *versions);
      if (*key >= begin_ && (end_.empty() || *key < end_)) return true;
    }
    if (missing_digest_ != 0) return ReportFailure(DigestMismatch(), on_corruption_);
    return false;
  }

 private:
  void CopyToPrivateMemory(std::string_view* key, std::vector<CheckpointVersion>* versions) {
    copy_.assign(*key);
    for (const CheckpointVersion& version : *versions) copy_.append(version.value);
    std::string_view rest = copy_;
    const auto take = [&rest](std::string_view* view) {
      *view = rest.substr(0, view->size());
      rest.remove_prefix(view->size());
    };
    take(key);
    for (CheckpointVersion& version : *versions) take(&version.value);
  }

  const std::unique_ptr<CheckpointKeyIterator> source_;
  const std::string begin_;
  const std::string end_;
  uint64_t missing_digest_;
  const CorruptionHandler& on_corruption_;
  std::string copy_;
};

class VerifiedCheckpointBatch final : public CheckpointBatch {
 public:
  VerifiedCheckpointBatch(std::unique_ptr<CheckpointBatch> source, CorruptionHandler on_corruption)
      : source_(std::move(source)), on_corruption_(std::move(on_corruption)) {}

  Status Open(uint64_t expected_digest) {
    Status status = RecordLandmarks();
    if (status.ok() && total_digest_ != expected_digest) status = DigestMismatch();
    return status.ok() ? status : ReportFailure(status, on_corruption_);
  }

  StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                        std::string_view end) override {
    const auto key_of = [](const Landmark& landmark) { return std::string_view(landmark.key); };
    const Landmark& first = *std::prev(std::ranges::upper_bound(landmarks_, begin, {}, key_of));
    const auto after = end.empty()
                           ? landmarks_.end()
                           : std::ranges::lower_bound(landmarks_, std::max(begin, end), {}, key_of);
    const Landmark last = after == landmarks_.end() ? Landmark{"", total_digest_} : *after;
    auto keys = source_->Keys(first.key, last.key);
    if (!keys.ok()) return ReportFailure(keys.status(), on_corruption_);
    return std::make_unique<VerifiedKeyIterator>(
        *std::move(keys), begin, end, last.digest_before - first.digest_before, on_corruption_);
  }

  size_t key_count() const override { return key_count_; }

 private:
  Status RecordLandmarks() {
    ASSIGN_OR_RETURN(const auto keys, source_->Keys("", ""));
    std::string_view key;
    std::vector<CheckpointVersion> versions;
    for (size_t since_landmark = 0;; ++since_landmark) {
      ASSIGN_OR_RETURN(const bool more, keys->Next(&key, &versions));
      if (!more) return OkStatus();
      // A range cannot begin or end among the long keys that share a bucket.
      if (since_landmark >= kKeysPerLandmark && !IsLongKey(key)) {
        landmarks_.push_back({std::string(key), total_digest_});
        since_landmark = 0;
      }
      total_digest_ += DigestOfKey(key, versions);
      ++key_count_;
    }
  }

  const std::unique_ptr<CheckpointBatch> source_;
  const CorruptionHandler on_corruption_;
  std::vector<Landmark> landmarks_ = {Landmark()};  // The first landmark precedes all keys.
  uint64_t total_digest_ = 0;
  size_t key_count_ = 0;
};

}  // namespace

StatusOr<std::unique_ptr<CheckpointBatch>> VerifyCheckpointBatch(
    std::unique_ptr<CheckpointBatch> source, uint64_t expected_digest,
    CorruptionHandler on_corruption) {
  auto batch =
      std::make_unique<VerifiedCheckpointBatch>(std::move(source), std::move(on_corruption));
  RETURN_IF_ERROR(batch->Open(expected_digest));
  return batch;
}

}  // namespace sixfold::storage
