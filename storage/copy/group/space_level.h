// Defines how much room is left on the disk of a copy.
#pragma once

namespace sixfold::storage {

enum class SpaceLevel {
  kAmple,
  kLow,   // Checkpoints run early, free pages are returned, and no log is retained for peers.
  kFull,  // The copy also has room only for commits that free space.
};

}  // namespace sixfold::storage
