// The routes that show the encryption of a cluster and rotate its master key.
#include "core/base/json_text.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/encryption/encryption_service.h"

namespace sixfold::control {
namespace {

OrderedJson EncryptionResponse(const EncryptionService& service) {
  const auto encryption = ParseJsonText<OrderedJson>(EncryptionJson(service.Describe()));
  return {{"ok", true}, {"encryption", encryption}};
}

void GetEncryption(Exchange& call) {
  call.reply(200, Serialize(EncryptionResponse(*call.features.encryption)));
}

void RotateMasterKey(Exchange& call) {
  EncryptionService* const service = call.features.encryption;
  service->Rotate([reply = call.reply, service](const StatusOr<RotationResult>& result) {
    if (!result.ok()) return SendError(reply, result.status());
    OrderedJson response = EncryptionResponse(*service);
    response["backup_rotated"] = result->backup_rotated;
    response["needed_keys"] = result->needed_keys;
    reply(200, Serialize(response));
  });
}

constexpr RouteHandler kEncryptionRoutes[] = {
    {{"GET", "/v1/encryption"}, GetEncryption},
    {{"POST", "/v1/encryption/rotate"}, RotateMasterKey},
};

}  // namespace

std::span<const RouteHandler> EncryptionRoutes() { return kEncryptionRoutes; }

}  // namespace sixfold::control
