// The routes that a client reads to fill in its forms and to verify its connections.
#include "core/cluster/config/size_class.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/service/cluster_service.h"

namespace sixfold::control {
namespace {

void ListInstanceClasses(Exchange& call) {
  OrderedJson classes = OrderedJson::array();
  for (const SizeClass& size : SizeClasses())
    classes.push_back({{"name", size.name},
                       {"workers", size.workers},
                       {"memory_bytes", size.memory_bytes},
                       {"max_connections", size.max_connections}});
  call.reply(200, Serialize({{"ok", true}, {"classes", std::move(classes)}}));
}

void ShowCaCertificate(Exchange& call) {
  const auto certificate = call.service.ReadCaCertificate();
  if (!certificate.ok()) return SendError(call.reply, certificate.status());
  call.reply(200, Serialize({{"ok", true}, {"certificate", *certificate}}));
}

constexpr RouteHandler kReferenceRoutes[] = {
    {{"GET", "/v1/instance_classes"}, ListInstanceClasses},
    {{"GET", "/v1/ca_certificate"}, ShowCaCertificate},
};

}  // namespace

std::span<const RouteHandler> ReferenceRoutes() { return kReferenceRoutes; }

}  // namespace sixfold::control
