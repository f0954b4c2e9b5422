// Defines the volume and writer ids that tests of the storage daemon use.
#pragma once

#include "core/base/uuid.h"

namespace sixfold::storage {

inline const Uuid kVolume = *Uuid::Parse("11111111-2222-4333-8444-555555555555");
inline const Uuid kWriter = *Uuid::Parse("aaaaaaaa-0000-4000-8000-000000000001");

}  // namespace sixfold::storage
