// Implements the RDS Data API, which runs SQL statements on a cluster's writer over HTTP.
//
// A request without a transaction ID has a connection of its own, so no session state passes from
// one request to the next, and an idle client does not keep a serverless cluster from pausing.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddDataApiActions(ActionTable& table);

}  // namespace sixfold::rds
