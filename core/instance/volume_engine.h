// A volume belongs to the engine that first wrote to it. The system row kEngineKey names that
// engine and its major version, as in "aurora-postgresql 15". A volume of MySQL has no such row,
// and keeps its version in the catalog. Backups and clones contain the row.
#pragma once

#include <cstdint>
#include <string>

#include "core/cluster/config/engine_traits.h"
#include "storage/client/volume.h"

namespace sixfold::instance {

/// Returns the value of the row kEngineKey.
std::string EncodeVolumeEngine(const EngineTraits& engine, uint32_t major_version);

/// Returns the major version that the volume records, or 0 if it records none. Returns
/// InvalidArgument if the volume belongs to another engine, or if `major_version` is not 0 and
/// differs from the recorded one.
StatusOr<uint32_t> CheckVolumeEngine(storage::ReadView& view, const EngineTraits& engine,
                                     uint32_t major_version);

}  // namespace sixfold::instance
