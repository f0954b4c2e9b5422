// The routes of blue/green deployments.
#include "core/control/api/api_exchange.h"
#include "core/control/fleet/blue_green/blue_green_service.h"

namespace sixfold::control {
namespace {

void ListBlueGreen(Exchange& call) {
  call.deployment.blue_green.List(MemberReply(call, "deployments"));
}

void ShowBlueGreen(Exchange& call) {
  call.deployment.blue_green.Describe(call.name, MemberReply(call, "deployment"));
}

void CreateBlueGreen(Exchange& call) {
  if (!HasOnlyMembers(call, {"name", "source", "green_id", "config", "tags"})) return;
  call.deployment.blue_green.Create(
      {call.body.value("name", ""), call.body.value("source", ""), call.body.value("green_id", ""),
       call.body.value("config", OrderedJson::object()), call.body.value("tags", TextMap())},
      OperationReply(call));
}

template <bool kToGreen>
void SwitchBlueGreen(Exchange& call) {
  if (!HasOnlyMembers(call, {"timeout_s", "allow_irreversible"})) return;
  call.deployment.blue_green.SwitchOver(
      {call.name, kToGreen, call.body.value("timeout_s", SwitchoverRequest::kDefaultTimeoutS),
       call.body.value("allow_irreversible", false)},
      OperationReply(call));
}

void DeleteBlueGreen(Exchange& call) {
  call.deployment.blue_green.Delete(call.name, HasFlag(call, "delete_green"), OperationReply(call));
}

}  // namespace

std::vector<RouteHandler> BlueGreenRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/blue_green", kViewer}, ListBlueGreen, kDeployment},
      {{"POST", "/v1/blue_green", kAdmin}, CreateBlueGreen, kDeployment},
      {{"GET", "/v1/blue_green/*", kViewer}, ShowBlueGreen, kDeployment},
      {{"DELETE", "/v1/blue_green/*", kAdmin}, DeleteBlueGreen, kDeployment},
      {{"POST", "/v1/blue_green/*/switchover", kAdmin}, SwitchBlueGreen<true>, kDeployment},
      {{"POST", "/v1/blue_green/*/switch_back", kAdmin}, SwitchBlueGreen<false>, kDeployment},
  };
}

}  // namespace sixfold::control
