// The routes that show and cancel long operations.
#include "core/control/api/api_exchange.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {
namespace {

void ListOperations(Exchange& call) {
  std::vector<std::string> records;
  for (const OperationRecord& record : call.features.operations->List())
    records.push_back(EncodeOperation(record));
  call.reply(200, fmt::format(R"({{"ok":true,"operations":[{}]}})", fmt::join(records, ",")));
}

void ShowOperation(Exchange& call) {
  SendOperation(call.reply, call.features.operations->Find(call.name));
}

void CancelOperation(Exchange& call) {
  if (const Status requested = call.features.operations->Cancel(call.name); !requested.ok())
    return SendError(call.reply, requested);
  ShowOperation(call);
}

constexpr RouteHandler kOperationRoutes[] = {
    {{"GET", "/v1/operations"}, ListOperations},
    {{"GET", "/v1/operations/*"}, ShowOperation},
    {{"POST", "/v1/operations/*/cancel"}, CancelOperation},
};

}  // namespace

std::span<const RouteHandler> OperationRoutes() { return kOperationRoutes; }

}  // namespace sixfold::control
