// The routes of annotations: JSON objects that an API front end stores about things that have no
// configuration of their own, such as the tags of a snapshot. sixfoldd does not interpret them.
#include "core/base/json_text.h"
#include "core/control/api/api_exchange.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {
namespace {

/// The prefix keeps these routes away from the other records of the store, such as secrets.
std::string AnnotationKind(const Exchange& call) { return "annotation/" + call.name; }

void ListAnnotations(Exchange& call) {
  ResourceStore& store = *call.features.resources;
  store.Refresh([&store, kind = AnnotationKind(call), reply = call.reply](const Status& status) {
    if (!status.ok()) return SendError(reply, status);
    OrderedJson annotations = OrderedJson::object();
    for (const auto& [name, record] : store.List(kind))
      annotations[name] = TryParseJsonText<OrderedJson>(record);
    reply(200, Serialize({{"ok", true}, {"annotations", std::move(annotations)}}));
  });
}

void PutAnnotation(Exchange& call) {
  const std::string name = call.body.value("name", "");
  if (name.empty() || !call.body["value"].is_object())
    return SendError(call.reply, 400, R"(expected {"name": "<name>", "value": {...}})");
  const auto write =
      call.body.value("if_absent", false) ? &ResourceStore::Create : &ResourceStore::Put;
  (call.features.resources->*write)(AnnotationKind(call), name, Serialize(call.body["value"]),
                                    StatusReply(call));
}

void DeleteAnnotation(Exchange& call) {
  const auto name = QueryText(call, "name");
  if (!name) return SendError(call.reply, 400, "expected the query parameter \"name\"");
  call.features.resources->Delete(AnnotationKind(call), *name, StatusReply(call));
}

constexpr RouteHandler kAnnotationRoutes[] = {
    {{"GET", "/v1/annotations/*"}, ListAnnotations},
    {{"PUT", "/v1/annotations/*"}, PutAnnotation},
    {{"DELETE", "/v1/annotations/*"}, DeleteAnnotation},
};

}  // namespace

std::span<const RouteHandler> AnnotationRoutes() { return kAnnotationRoutes; }

}  // namespace sixfold::control
