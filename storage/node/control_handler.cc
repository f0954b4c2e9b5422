#include "storage/node/control_handler.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "core/cluster/topology/storage_commands.h"
#include "storage/node/placement/placement_service.h"

namespace sixfold::storage {

ControlHandler::ControlHandler(const CopySet& copies, ServingState& serving,
                               CopySwitch& copy_switch, LossDeclarer& loss_declarer,
                               VolumeForker& forker, DiskCommands& disks,
                               PlacementService& placement,
                               std::function<std::string()> status_json)
    : copies_(copies),
      serving_(serving),
      copy_switch_(copy_switch),
      loss_declarer_(loss_declarer),
      forker_(forker),
      disks_(disks),
      placement_(placement),
      status_json_(std::move(status_json)) {}

void ControlHandler::Answer(const std::string& request, topology::ControlReply reply) {
  const std::string command = ControlCommand(request);
  if (std::ranges::count(topology::kStorageCommands, command) == 0)
    return reply(fmt::format(R"({{"error":"unknown command; the commands are {}"}})",
                             fmt::join(topology::kStorageCommands, ", ")));
  if (command == "status") return reply(status_json_());
  if (command == "attach" || command == "detach")
    return AnswerAttachOrDetach(request, command == "attach", std::move(reply));
  if (command == "declare_lost") return loss_declarer_.Answer(request, std::move(reply));
  if (command == "fork") return forker_.Answer(request, std::move(reply));
  if (command == "nodes") return reply(EncodeOutcome(placement_.SetRoster(request)));
  if (command == "disk")
    return reply(EncodeOutcome(disks_.Run(ControlAction(request), ControlMount(request))));
  if (command == "replace" && disks_.IsDataMount(ControlMount(request)))
    return reply(EncodeOutcome(disks_.Run("replace", ControlMount(request))));
  if (command == "replace")
    return reply(EncodeOutcome(copy_switch_.AcceptNewDisk(ControlMount(request))));
  if (!serving_.started()) return reply(R"({"error":"this AZ has no usable copy yet"})");
  if (command == "writer_silence")
    return reply(fmt::format(R"({{"epoch":{},"silent_ms":{}}})", serving_.writer_epoch().value(),
                             serving_.writer_silence_ms()));
  if (command == "checkpoint") {
    serving_.checkpointer().ForceCheckpoint();
    if (ControlAction(request) == "release_log") serving_.checkpointer().ReleaseLog();
    return reply("{}");
  }
  if (command == "hash") return AnswerHash(std::move(reply));
  reply(R"({"error":"this command is not implemented"})");
}

void ControlHandler::AnswerAttachOrDetach(const std::string& request, bool attach,
                                          topology::ControlReply reply) {
  const CopyId copy = ControlCopy(request);
  const auto done = [reply = std::move(reply)](const Status& status) {
    reply(EncodeOutcome(status));
  };
  attach ? copy_switch_.Attach(copy, done) : copy_switch_.Detach(copy, done);
}

/// Reads the whole base store of each copy, between two checkpoints.
void ControlHandler::AnswerHash(topology::ControlReply reply) {
  auto hashes = std::make_shared<std::vector<CopyHash>>();
  // A split that has just finished replaces the base store's groups on the home thread.
  serving_.checkpointer().RunExclusiveWhenIdle(
      [this, hashes] {
        for (const auto& slot : copies_.slots()) {
          if (!slot->serves()) continue;
          const Lsn at = slot->base->applied_lsn();
          hashes->push_back({slot->host->state().copy(), at, slot->base->RangeHash(at)});
        }
      },
      [this, hashes, reply = std::move(reply)] {
        for (const CopyHash& each : *hashes) FailCopyIfCorrupt(each);
        reply(EncodeCopyHashes(*hashes, copies_.slots()[1]->log_only()));
      });
}

/// Takes a copy offline if its base store could not be read to the end.
void ControlHandler::FailCopyIfCorrupt(const CopyHash& hash) {
  if (hash.hash.status().code() != StatusCode::kDataLoss) return;
  for (const auto& slot : copies_.slots()) {
    if (slot->id() != hash.copy || !slot->serves()) continue;
    slot->base_suspect = true;
    slot->host->Fail(WithContext(hash.hash.status(), "cannot hash the base store"));
  }
}

}  // namespace sixfold::storage
