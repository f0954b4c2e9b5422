// The routes that list, add and remove disks and storage nodes.
#include "core/control/api/api_exchange.h"
#include "core/control/host/disks/disk_service.h"
#include "core/control/host/nodes/node_service.h"

namespace sixfold::control {
namespace {

void ListDisks(Exchange& call) { call.features.disks->List(DocumentReply(call)); }

void AddDisk(Exchange& call) {
  SendOperation(call.reply,
                call.features.disks->Add(call.body.value("az", ""), call.body.value("path", "")));
}

void RemoveDisk(Exchange& call) {
  SendOperation(call.reply,
                call.features.disks->Remove(call.body.value("az", ""), call.body.value("path", ""),
                                            call.body.value("force", false)));
}

void ListStorageNodes(Exchange& call) { call.features.nodes->List(DocumentReply(call)); }

void AddStorageNode(Exchange& call) {
  for (const char* port : {"port", "read_port"}) {
    if (call.body.value(port, uint64_t{0}) > UINT16_MAX)
      return SendError(call.reply, InvalidArgument("{} must be at most {}", port, UINT16_MAX));
  }
  SendOperation(call.reply, call.features.nodes->Add(ParseNodeParameters(Serialize(call.body))));
}

void RemoveStorageNode(Exchange& call) {
  SendOperation(call.reply, call.features.nodes->Remove(call.body.value("name", ""),
                                                        call.body.value("lost", false)));
}

constexpr RouteHandler kDiskRoutes[] = {
    {{"GET", "/v1/disks"}, ListDisks},          {{"POST", "/v1/disks"}, AddDisk},
    {{"POST", "/v1/disks/remove"}, RemoveDisk}, {{"GET", "/v1/nodes"}, ListStorageNodes},
    {{"POST", "/v1/nodes"}, AddStorageNode},    {{"POST", "/v1/nodes/remove"}, RemoveStorageNode},
};

}  // namespace

std::span<const RouteHandler> DiskRoutes() { return kDiskRoutes; }

}  // namespace sixfold::control
