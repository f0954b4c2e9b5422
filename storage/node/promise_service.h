// PromiseService answers the promise requests of candidates. One reply normally has the reports of
// both copies. If one disk is slow or hangs, each copy gets its own reply, so that the other can
// still take part in a promotion.
//
// Must be used only on the home thread.
#pragma once

#include <list>
#include <memory>

#include "storage/node/probe_service.h"
#include "storage/node/state/session_set.h"

namespace sixfold::storage {

class PromiseService {
 public:
  /// The references must outlive the service.
  PromiseService(const Clock& clock, CopySet& copies, ServingState& serving, SessionSet& sessions,
                 ProbeService& probes)
      : clock_(clock), copies_(copies), serving_(serving), sessions_(sessions), probes_(probes) {}

  void Request(NodeSession& session, const Promise& promise);
  /// Sends the reports that have waited too long for that of the other copy.
  void Tick();

 private:
  struct Pending {
    NodeSession* session;
    uint64_t requested_ms;
    size_t awaited_copies;
    PromiseReply reply;  // Holds the reports that have not been sent.
  };

  void Reply(Pending& pending);

  const Clock& clock_;
  CopySet& copies_;
  ServingState& serving_;
  SessionSet& sessions_;
  ProbeService& probes_;
  std::list<std::shared_ptr<Pending>> pending_;  // At most one for each session.
};

}  // namespace sixfold::storage
