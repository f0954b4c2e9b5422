#include "test/sim/files/file_model.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/checksum.h"

namespace sixfold::sim {
namespace {

uint64_t HashOfFiles(const FileContents& files) {
  std::string summary;
  for (const auto& [path, bytes] : files) summary += fmt::format("{} {};", path, Checksum64(bytes));
  return Checksum64(summary);
}

}  // namespace

void FileModel::RecordState() {
  const uint64_t hash = HashOfFiles(files_);
  if (hashes_.empty() || hashes_.back() != hash) hashes_.push_back(hash);
}

bool FileModel::OnSynced(size_t state) {
  synced_ = std::max(synced_, state);
  return synced_ <= recovered_.value_or(synced_);
}

bool FileModel::OnRecovered(const FileContents& found) {
  const auto match = std::find(hashes_.rbegin(), hashes_.rend(), HashOfFiles(found));
  if (match == hashes_.rend()) return false;
  recovered_ = hashes_.rend() - match - 1;
  return synced_ <= *recovered_;
}

}  // namespace sixfold::sim
