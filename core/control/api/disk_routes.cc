// The routes that list, add and remove disks.
#include "core/control/api/api_exchange.h"
#include "core/control/disks/disk_service.h"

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

constexpr RouteHandler kDiskRoutes[] = {
    {{ApiRole::kViewer, "GET", "/v1/disks"}, ListDisks},
    {{ApiRole::kAdmin, "POST", "/v1/disks"}, AddDisk},
    {{ApiRole::kAdmin, "POST", "/v1/disks/remove"}, RemoveDisk},
};

}  // namespace

std::span<const RouteHandler> DiskRoutes() { return kDiskRoutes; }

}  // namespace sixfold::control
