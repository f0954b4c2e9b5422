// What disks do to the files of bases. LMDB is the real one, on files of this machine: so they are
// changed beneath it.
#pragma once

#include <functional>
#include <string>

#include "core/base/sim_hooks.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

/// Flips a bit of a row's value somewhere in the base. False: it has none.
bool RotRow(SimWorld& world, const std::string& base_directory);
/// … of the row with the highest key.
bool RotLastRow(SimWorld& world, const std::string& base_directory);

/// The pages that lead into one of its files are noise: nothing of the base can be used.
void LoseBase(SimWorld& world, const std::string& base_directory);

/// Lets the power go amid a commit of LMDB. Its pages reach the disk in any order, or not at all;
/// the one that makes them count comes last, and does not come. One at a time.
class PowerCut final : public CommitWatch {
 public:
  /// Amid the next commit of a base below `mounts`; then `cut` is called, once, within it.
  PowerCut(SimWorld& world, std::string mounts, std::function<void()> cut);
  ~PowerCut() override { commit_watch = nullptr; }

  void Before(const std::string& directory) override;
  bool After(const std::string& directory) override;
  /// Once nobody has the file open any more: as the disk has it.
  void LeaveOnDisk();

 private:
  SimWorld& world_;
  const std::string mounts_;
  std::function<void()> cut_;
  std::string file_;
  std::string before_;
  bool is_cut_ = false;
};

}  // namespace sixfold::sim
