// Lets several LMDB environments share the pages that they had in common when they were branched
// (docs/internals/formats/layers.md). This is the basis of copy-on-write clones.
//
// A layered environment has one address space of pages, which is stored in several files:
//
//   page    0 1 | 2 ... 99      | 100 ... 139   | 140 ...
//   file    top | layer-100.mdb | layer-140.mdb | top
//
// The top file is `data.mdb`, and a frozen layer is a hard link to an earlier top file. Each page
// is at its usual offset in its file. The layers are mapped over LMDB's mapping of the top file, so
// LMDB sees one file, and a read costs the same at any depth. LMDB never changes a page in place,
// so all changes go to the top file.
//
// The layers are listed in page 0 of the top file, at offset 1024, which LMDB does not use:
//
//   u64 magic "SFLAYERS", u64 layer count
//   for each layer: u64 end page, u64 file size, u64 XXH3 of its two meta pages
//   u64 XXH3 of all preceding bytes
//
// Invariants:
// 1. A frozen layer is never written. Its link count is its reference count.
// 2. LMDB never reuses a frozen page. A branch starts with an empty free list. A frozen page that
//    transaction T frees is listed in the record T of the free list, which LMDB reads in T + 2 at
//    the earliest. The page is removed from that record before T + 1 begins, and the commit of
//    T + 1 makes the removal durable.
// 3. The frozen range of the top file is a hole. CheckTopFile() verifies that.
//
// A layer that is missing, truncated or different from the listed one is reported as DataLoss.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold::storage {

/// The disk space that the files of an environment occupy.
struct LayerUsage {
  size_t layers = 0;
  uint64_t shared_bytes = 0;   // The layers that other environments link too.
  uint64_t private_bytes = 0;  // The top file and the remaining layers.
};

/// Holds the open layers of one environment. Thread-safe.
class FrozenLayers {
 public:
  /// Describes an ordinary environment, which has no layers.
  FrozenLayers() = default;
  /// Opens and verifies the layers of the environment in `directory`, whose top file is `top_file`.
  static StatusOr<FrozenLayers> Open(const std::string& directory, int top_file);

  bool empty() const { return layers_.empty(); }
  /// Returns the number of the first page after the frozen ones, or 0 if there is no layer.
  uint64_t end_page() const { return empty() ? 0 : layers_.back().end_page; }
  /// Maps the layers read-only over their ranges of `map`, which is the mapping of the top file.
  Status MapOver(std::span<char> map) const;
  /// Returns DataLoss if a page has been written to the frozen range of the top file.
  Status CheckTopFile() const;

  /// The file that holds a page, and the end of that file's range of pages.
  struct Location {
    int file;
    uint64_t end_page;
  };
  Location Locate(uint64_t page, int top_file) const;

 private:
  struct Layer {
    uint64_t end_page;
    UniqueFd file;
  };

  std::string directory_;
  std::vector<Layer> layers_;
  UniqueFd top_file_;  // A descriptor of its own, because LMDB depends on its file offset.
};

// The remaining functions work on the files of an environment, which need not be open.

/// Returns true if the top file holds pages, so that BranchEnvironment() would freeze it.
StatusOr<bool> HasPrivatePages(const std::string& directory);

/// Creates an environment in the empty directory `to` that shares all pages of the one in `from`.
/// The two must be on the same file system, and no write transaction may be open in `from`. The
/// files of `to` are durable on return; the caller must sync its parent directory.
///
/// If HasPrivatePages(from) is true, its top file becomes a layer. `from` must then never be
/// written again, unless `to` is discarded unused. Readers of `from` are not disturbed.
Status BranchEnvironment(const std::string& from, const std::string& to);

/// Returns the disk space of the environment in `directory`.
StatusOr<LayerUsage> MeasureLayers(const std::string& directory);

/// Removes the list of layers from a copy of the two meta pages, for a file that holds all pages.
void ClearLayerList(std::string* metas);

}  // namespace sixfold::storage
