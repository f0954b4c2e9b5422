// Carries out `sixfoldctl copy declare-lost` in one AZ. The survivors are the copies that are still
// reachable.
//
//   survey   asks the other daemons for their copies' reports, over new connections
//   plan     storage/quorum/loss_declaration.h decides; a request without confirmation ends here
//   store    writes the declaration to the superblocks of this AZ's survivors
//   finish   disconnects writers, which learn of the declaration when they reconnect, and starts
//            new copies in the empty directories of this AZ's lost copies
//
// The declaration is durable when the reply is sent. One superblock that holds it is sufficient, so
// a crash leaves it either in force or absent, and the request can be repeated in both cases. It
// handles one request at a time, and must be used only on the home thread, which runs the daemon's
// event loop.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "storage/node/copy_switch.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/session_set.h"
#include "storage/quorum/loss_declaration.h"

namespace sixfold::storage {

class LossDeclarer {
 public:
  struct Request {
    std::set<CopyId> lost;
    bool confirmed = false;  // If false, the request is only checked.
  };
  /// Names a directory of this AZ in which a new copy replaces a lost one.
  struct Replacement {
    std::string directory;
    Status status;  // An error means that the directory cannot be used yet.
  };
  struct Result {
    LossDeclaration declaration;
    bool stored = false;  // True if this request wrote the declaration.
    std::vector<Replacement> replacements;
  };
  using Done = std::function<void(StatusOr<Result>)>;

  /// All references must outlive the declarer.
  LossDeclarer(const NodeSeams& seams, const NodeOptions& options, const CopySet& copies,
               SessionSet& sessions, CopySwitch& copy_switch);
  ~LossDeclarer();

  /// Starts a request. `done` receives the errors of PlanLossDeclaration, the error of a failed
  /// superblock write, or Unavailable if another request is running.
  void Declare(Request request, Done done);
  /// Calls Declare() for a JSON request of the control socket
  /// (docs/internals/formats/control-api.md).
  void Answer(const std::string& request, std::function<void(std::string)> reply);
  /// Advances the running request. Call it at every tick.
  void Tick();

 private:
  struct Operation;

  bool IsSurveyComplete() const;
  std::vector<CopyReport> CollectReports() const;
  /// Returns true once every survivor of this AZ has the declaration on disk, or a write failed.
  bool StoreDeclaration();
  std::vector<Replacement> ReplaceLostCopies();
  void Finish(const Status& status);

  const NodeSeams& seams_;
  const NodeOptions& options_;
  const CopySet& copies_;
  SessionSet& sessions_;
  CopySwitch& copy_switch_;
  std::shared_ptr<Operation> operation_;  // Null while idle. Superblock writes share it.
};

}  // namespace sixfold::storage
