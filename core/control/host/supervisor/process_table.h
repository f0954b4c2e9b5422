// ProcessTable has one row for each child process of a cluster on this host, other than jobs. A
// feature adds its row, and says whether the process is wanted. The row (supervised.h) does the
// rest. Everything that concerns all processes, such as stopping, monitoring and upgrading them,
// reads this table.
//
// Destroying the table leaves the processes running. All methods run on the event loop's thread.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/control/host/supervisor/supervised.h"

namespace sixfold::control {

/// The processes that the control state lists, by name. They may have exited since.
using RecordedProcesses = std::map<std::string, ProcessIdentity>;

/// Returns true if any of the processes is still running.
bool AnyProcessAlive(const RecordedProcesses& recorded);
/// Kills the recorded processes that should have exited with their sixfoldd, and forgets them.
Status EndOrphanedProcesses(ControlState& state, RecordedProcesses* recorded);

class ProcessTable {
 public:
  /// The references must outlive the table. `program_dir` contains Sixfold's executables. A row
  /// adopts the process in `recorded` that has its name.
  ProcessTable(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
               ControlState& state, std::string program_dir, RecordedProcesses recorded)
      : context_{loop, clock, state, config.settings},
        config_(config),
        program_dir_(std::move(program_dir)),
        recorded_(std::move(recorded)) {}

  /// Adds a row whose process is not wanted yet. The reference is valid until the row is removed.
  Supervised& Add(ProcessKind kind, const std::string& subject, Supervised::Hooks hooks = {});
  /// Removes a row without stopping its process.
  void Remove(const Supervised& row);
  /// Makes the rows of one kind match `subjects`: starts the missing processes, stops the others,
  /// and removes the rows of those that have exited. Call it periodically.
  void Reconcile(ProcessKind kind, const std::set<std::string>& subjects,
                 const Supervised::Hooks& hooks = {});

  /// Stops the processes of each kind in turn, and then runs `done`. Their rows remain.
  void Stop(std::vector<ProcessKind> kinds, std::function<void()> done);
  void KillAll();

  /// Returns the newest row of that kind and subject, or null.
  Supervised* Find(ProcessKind kind, const std::string& subject = "") const;
  /// Returns the rows, ordered by kind and then by age.
  const std::vector<std::unique_ptr<Supervised>>& rows() const { return rows_; }

  /// Returns the name of the program of such a process, which may depend on the engine.
  std::string_view ProgramOf(ProcessKind kind) const;
  /// Returns FailedPrecondition, with the remedy, if the program of the instances is missing.
  Status CheckEngineIsInstalled() const;

 private:
  ProcessSpec SpecOf(ProcessKind kind, const std::string& subject) const;

  const Supervised::Context context_;
  const ClusterConfig& config_;
  const std::string program_dir_;
  RecordedProcesses recorded_;
  std::vector<std::unique_ptr<Supervised>> rows_;
};

}  // namespace sixfold::control
