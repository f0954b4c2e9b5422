#include "storage/node/control_handler.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "core/cluster/messages/storage_commands.h"
#include "storage/node/placement/placement_service.h"
#include "storage/placement/stored_placement.h"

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

/// The commands that are decoded here have only lenient keys, so nothing throws.
void ControlHandler::Answer(const std::string& request, topology::ControlReply reply) {
  const ReceivedCommand received(request);
  const auto done = [reply](const Status& status) {
    reply(messages::EncodeStorageOutcome(status));
  };
  const auto refuse = [&reply](const std::string& error) {
    reply(EncodeStruct(messages::Outcome{.error = error}));
  };
  if (!std::ranges::contains(messages::kStorageCommands, received.name().value_or("")))
    return refuse(fmt::format("unknown command; the commands are {}",
                              fmt::join(messages::kStorageCommands, ", ")));
  if (received.Is<messages::StatusCommand>()) return reply(status_json_());
  if (const auto command = received.As<messages::AttachCommand>())
    return copy_switch_.Attach(CopyId(command->copy.value_or(0)), done);
  if (const auto command = received.As<messages::DetachCommand>())
    return copy_switch_.Detach(CopyId(command->copy.value_or(0)), done);
  if (received.Is<messages::DeclareLostCommand>())
    return loss_declarer_.Answer(request, std::move(reply));
  if (received.name() == "fork") return forker_.Answer(request, std::move(reply));
  if (received.Is<messages::NodesCommand>()) return done(placement_.SetRoster(request));
  if (const auto command = received.As<messages::DiskCommand>())
    return done(disks_.Run(command->action, command->mount));
  if (const auto command = received.As<messages::ReplaceDiskCommand>())
    return done(disks_.IsDataMount(command->mount) ? disks_.Run("replace", command->mount)
                                                   : copy_switch_.AcceptNewDisk(command->mount));
  if (!serving_.started()) return refuse("this AZ has no usable copy yet");
  if (const auto command = received.As<messages::CheckpointCommand>()) {
    serving_.checkpointer().ForceCheckpoint();
    if (command->action == messages::CheckpointCommand::kReleaseLog)
      serving_.checkpointer().ReleaseLog();
    return reply("{}");
  }
  if (received.Is<messages::HashCommand>()) return AnswerHash(std::move(reply));
  refuse("this command is not implemented");
}

/// Reads the whole base store of each copy, between two checkpoints.
void ControlHandler::AnswerHash(topology::ControlReply reply) {
  auto hashes = std::make_shared<std::vector<CopyHash>>();
  // A split that has just finished replaces the base store's groups on the home thread.
  serving_.checkpoint_thread().RunExclusiveWhenIdle(
      [this, hashes] {
        for (const auto& slot : copies_.slots()) {
          if (slot->serves()) AppendHashes(*slot, hashes.get());
        }
      },
      [this, hashes, reply = std::move(reply)] {
        for (const CopyHash& each : *hashes) FailCopyIfCorrupt(each);
        reply(EncodeCopyHashes(*hashes, copies_.slots()[1]->log_only()));
      });
}

void ControlHandler::AppendHashes(const CopySlot& slot, std::vector<CopyHash>* hashes) const {
  const CopyId copy = slot.host->state().copy();
  const Lsn at = slot.base->applied_lsn();
  const auto placement = ReadStoredPlacement(*slot.base, copies_.volume(), placement_.node());
  if (!placement.ok()) return hashes->push_back({copy, at, placement.status()});
  for (const KeySpan& keys : ComparedRanges(*placement, placement_.node()))
    hashes->push_back({copy, at, slot.base->RangeHash(at, keys), keys});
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
