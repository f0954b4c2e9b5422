#include "core/control/cluster/failover/promote_reply.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

std::string PromoteRequest(Epoch newest) {
  return fmt::format(R"({{"cmd":"promote","after_epoch":{}}})", newest.value());
}

StatusOr<Epoch> PromotedEpoch(const StatusOr<std::string>& reply) {
  if (!reply.ok()) return reply.status();
  const auto json = TryParseJsonText(*reply);
  if (!json.is_object()) return Internal("malformed reply to the promote request: \"{}\"", *reply);
  if (!json.value("ok", false))
    return FailedPrecondition("{}", json.value("error", "no reason given"));
  if (!json.contains("epoch") || !json["epoch"].is_number_unsigned())
    return Internal("the reply to the promote request contains no epoch");
  return Epoch(json["epoch"].get<uint64_t>());
}

}  // namespace sixfold::control
