// Answers the messages of the storage protocol (docs/internals/formats/storage-protocol.md).
//
// A batch arrives once and is appended to both copies. CopyState makes the quorum decisions; this
// class decodes requests, passes them to the copies and sends the replies. A malformed message
// closes its connection.
//
// Must be used only on the home thread, which runs the daemon's event loop. The rows for a
// comparison are read on the checkpoint thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "storage/node/disk/fault_disk.h"
#include "storage/node/probe_service.h"
#include "storage/node/promise_service.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/serving_state.h"
#include "storage/node/state/session_set.h"
#include "storage/quorum/messages.h"

namespace sixfold::storage {

class PlacementService;

class RequestHandler {
 public:
  struct Callbacks {
    // These two receive the positions from which the backup and the secondary clusters still need
    // the log.
    std::function<void(Lsn)> backup;
    std::function<void(const PinSecondaries&)> secondaries;
    /// Is called for each message, except for those that an idle cluster also sends.
    std::function<void()> activity;
  };

  /// The references must outlive the handler. `fault_disk` receives the simulated disk faults.
  RequestHandler(const NodeSeams& seams, const NodeOptions& options, FaultDisk& fault_disk,
                 CopySet& copies, ServingState& serving, SessionSet& sessions, Callbacks callbacks);
  ~RequestHandler() { *alive_ = false; }

  /// Names the receiver of the messages between nodes. Call it before OnAccept().
  void set_placement(PlacementService& placement) { placement_ = &placement; }
  /// Opens a session for a new connection and starts reading from it. `remote` is true if the
  /// client is on another host.
  void OnAccept(std::unique_ptr<Connection> connection, bool remote);
  void Tick() { promises_.Tick(); }

 private:
  void OnMessage(NodeSession& session, uint16_t type, std::string_view body);
  void SubmitAndApply();
  Status Dispatch(NodeSession& session, uint16_t type, std::string_view body);

  // Each of these handles one message type. An error closes the session.
  Status OnHello(NodeSession& session, std::string_view body);
  Status OnPromise(NodeSession& session, std::string_view body);
  Status OnAppend(NodeSession& session, std::string_view body);
  Status OnVdl(NodeSession& session, std::string_view body);
  Status OnProbe(NodeSession& session, std::string_view body);
  Status OnFetch(NodeSession& session, std::string_view body);
  Status OnPinLog(NodeSession& session, std::string_view body);
  Status OnPinSecondaries(NodeSession& session, std::string_view body);
  Status OnFetchBase(NodeSession& session, std::string_view body);
  Status OnCompare(NodeSession& session, std::string_view body);
  void SendCompareReply(NodeSession& session, const CompareReply& reply, uint64_t began_us,
                        bool paced);
  Status OnFault(NodeSession& session, std::string_view body);

  uint64_t SendTimeNs(const NodeSession& session, uint64_t sent_ns) const;
  CopySlot* ChooseFetchSource(const NodeSession& session, const Fetch& fetch) const;
  void HandleUnreadableLog(CopySlot& slot, const Fetch& fetch, const Status& why);
  void BeginImage(NodeSession& session);

  const NodeSeams& seams_;
  const NodeOptions& options_;
  FaultDisk& fault_disk_;
  CopySet& copies_;
  ServingState& serving_;
  SessionSet& sessions_;
  const Callbacks callbacks_;
  ProbeService probes_{seams_.clock, copies_, serving_};
  PromiseService promises_{seams_.clock, copies_, serving_, sessions_, probes_};
  PlacementService* placement_ = nullptr;
  bool log_changed_ = false;  // True if a batch or a VDL has arrived since SubmitAndApply().
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
