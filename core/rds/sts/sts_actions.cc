#include "core/rds/sts/sts_actions.h"

#include "core/rds/action/action.h"

namespace sixfold::rds {
namespace {

Json GetCallerIdentity(const Call& call) {
  return {{"UserId", call.key.access_key},
          {"Account", call.account.id},
          {"Arn", fmt::format("arn:aws:iam::{}:user/{}", call.account.id, call.key.access_key)}};
}

}  // namespace

void AddStsActions(ActionTable& table) {
  table.Add(Service::kSts, {{"GetCallerIdentity", ApiRole::kViewer, {}, GetCallerIdentity}});
}

}  // namespace sixfold::rds
