// A model of VolumeFiles for one writer: the contents that its files must have, and the states in
// which the next writer may find them.
//
// Invariants
// 1. The writer reads what it has written.
// 2. The next writer finds the state after some call, without the first part of a split page.
// 3. That state includes every change before a successful Sync(), even one that succeeds later.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sixfold::sim {

/// Maps paths to contents.
using FileContents = std::map<std::string, std::string>;

class FileModel {
 public:
  explicit FileModel(FileContents recovered) : files_(std::move(recovered)) { RecordState(); }

  /// Returns the complete changes. Call RecordState() after each one.
  FileContents& files() { return files_; }
  void RecordState();
  /// Returns the number of the current state.
  size_t state() const { return hashes_.size() - 1; }

  /// These return false if an invariant is violated.
  bool OnSynced(size_t state);
  bool OnRecovered(const FileContents& found);

 private:
  FileContents files_;
  std::vector<uint64_t> hashes_;
  size_t synced_ = 0;
  std::optional<size_t> recovered_;
};

}  // namespace sixfold::sim
