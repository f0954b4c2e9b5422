// The label of a data mount, which is any mount of an AZ after the first two. It is the file
// `sixfold-<cluster>/label` (docs/internals/formats/base.md). A mount without it may be the mount
// point of a disk that is not mounted, so nothing is stored there.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"
#include "storage/copy/manifest/base_options.h"

namespace sixfold::storage {

struct MountLabelFile {
  MountLabel id = kHomeMount;  // The name of the mount in manifests. It is never kHomeMount.
  std::string az;
  uint32_t copy = 0;      // The number of the AZ's copy, 0 or 1, whose groups the mount holds.
  bool draining = false;  // The groups are being moved away.

  std::string Encode() const;
  /// Parses the result of Encode(). Returns DataLoss if the bytes are corrupt.
  static StatusOr<MountLabelFile> Decode(std::string_view bytes);
  /// Reads the label in a cluster's directory on a mount. Returns NotFound if there is none.
  static StatusOr<MountLabelFile> Load(const std::string& cluster_directory);
  /// Replaces the label durably. It creates `cluster_directory` and its parents if necessary.
  Status Store(const std::string& cluster_directory) const;
};

}  // namespace sixfold::storage
