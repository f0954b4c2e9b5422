// Disk faults for the files of a base store. The simulator runs the real LMDB on real files, so
// these faults modify the files directly.
#pragma once

#include <functional>
#include <string>

#include "core/base/sim_hooks.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

/// Flips one bit in the value of a random row of a random protection group. Returns false if that
/// group has no rows or cannot be opened.
bool CorruptRow(SimWorld& world, const std::string& base_directory);
/// Flips a bit in a random version of the table `history`. Returns false if none was found.
bool CorruptHistory(SimWorld& world, const std::string& base_directory);
/// Flips one bit in the value of the row with the highest key. Returns false if the last protection
/// group has no rows or cannot be opened.
bool CorruptLastRow(SimWorld& world, const std::string& base_directory);

/// Overwrites the meta pages of one LMDB file with random bytes, which makes the base store
/// unusable.
void DestroyBaseStore(SimWorld& world, const std::string& base_directory);

/// Simulates a power failure during an LMDB commit. Each page of the commit may be written, lost or
/// garbled. The meta page, which LMDB writes last to complete the commit, is always lost. Only one
/// PowerCut may exist at a time.
class PowerCut final : public CommitWatch {
 public:
  /// Arms the fault for the next commit of a base store whose path starts with `mounts`. `cut` is
  /// called once, from inside that commit.
  PowerCut(SimWorld& world, std::string mounts, std::function<void()> cut);
  ~PowerCut() override { commit_watch = nullptr; }

  void Before(const std::string& directory) override;
  bool After(const std::string& directory) override;
  /// Rewrites the LMDB file to the state in which the power failure left it. No process may have
  /// the file open. Does nothing if the fault has not occurred.
  void ApplyToDisk();

 private:
  SimWorld& world_;
  const std::string mounts_;
  std::function<void()> cut_;
  std::string file_;
  std::string before_;
  bool is_cut_ = false;
};

}  // namespace sixfold::sim
