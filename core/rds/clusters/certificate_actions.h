// The action that describes the CA which signs the server certificates of the clusters.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddCertificateActions(ActionTable& table);

}  // namespace sixfold::rds
