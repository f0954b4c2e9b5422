// Creates a copy-on-write clone of a base store, and decides when a group should give up its frozen
// layers (storage/lmdb/frozen_layers.h, docs/internals/formats/layers.md).
//
// Cloning has two steps:
//
//   freeze  Each group that has pages of its own gets a new directory, in which its data file is a
//           frozen layer. One write of the manifest switches to these directories.
//   link    The clone's groups link the same layers, and the clone gets a manifest.
//
// Invariants:
// 1. The clone links a file only after a durable manifest has ceased to name it as a top file.
// 2. After a crash, the base store is unchanged or frozen, and the clone is complete or absent.
//
// The functions must run on a background thread, and not concurrently with any other change of the
// base store.
#pragma once

#include <optional>

#include "storage/copy/base_store.h"
#include "storage/lmdb/frozen_layers.h"

namespace sixfold::storage {

/// Creates the base store that `clone` describes, with the contents of `base`, and replaces
/// whatever was there. Each mount of `clone` must have the label and the file system of a mount of
/// `base`. The clone is durable on return. Readers of `base` should then reopen it.
///
/// Returns Unavailable if a checkpoint has reached only some of the groups.
Status CloneBase(BaseStore& base, const BaseOptions& clone);

/// The most frozen layers that a group keeps.
inline constexpr size_t kMaxFrozenLayers = 4;

/// Returns true if a group should be flattened, which means rewritten as one file without layers.
/// Its tables occupy `used_bytes`, and `unreachable_bytes` are in pages that it cannot reuse.
bool ShouldFlatten(const LayerUsage& usage, uint64_t used_bytes, uint64_t unreachable_bytes);

struct LayerSurvey {
  LayerUsage usage;  // The bytes of all groups, and the most layers of any.
  /// The index in the map of the first group that should be flattened.
  std::optional<size_t> to_flatten;
};

/// Examines the groups that have frozen layers or were copied from a group that had.
StatusOr<LayerSurvey> SurveyLayers(const BaseStore& base);

}  // namespace sixfold::storage
