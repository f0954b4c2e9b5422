#include "core/rds/all_actions.h"

#include "core/rds/blue_green/blue_green_actions.h"
#include "core/rds/clusters/certificate_actions.h"
#include "core/rds/clusters/cluster_actions.h"
#include "core/rds/clusters/creation_actions.h"
#include "core/rds/clusters/endpoint_actions.h"
#include "core/rds/clusters/engine_actions.h"
#include "core/rds/clusters/global_cluster_actions.h"
#include "core/rds/clusters/instance_actions.h"
#include "core/rds/clusters/role_actions.h"
#include "core/rds/clusters/tag_actions.h"
#include "core/rds/data_api/data_api_actions.h"
#include "core/rds/events/event_actions.h"
#include "core/rds/groups/group_actions.h"
#include "core/rds/maintenance/maintenance_actions.h"
#include "core/rds/metrics/cloudwatch_actions.h"
#include "core/rds/metrics/insights_actions.h"
#include "core/rds/secrets/secret_actions.h"
#include "core/rds/snapshots/backtrack_actions.h"
#include "core/rds/snapshots/export_actions.h"
#include "core/rds/snapshots/snapshot_actions.h"
#include "core/rds/sts/sts_actions.h"

namespace sixfold::rds {

ActionTable AllActions() {
  ActionTable table;
  AddClusterCreationActions(table);
  AddClusterActions(table);
  AddGlobalClusterActions(table);
  AddBlueGreenActions(table);
  AddInstanceActions(table);
  AddEndpointActions(table);
  AddTagActions(table);
  AddRoleActions(table);
  AddCertificateActions(table);
  AddEngineActions(table);
  AddSnapshotActions(table);
  AddExportActions(table);
  AddBacktrackActions(table);
  AddMaintenanceActions(table);
  AddCloudWatchActions(table);
  AddParameterGroupActions(table);
  AddParameterActions(table);
  AddSubnetGroupActions(table);
  AddEventActions(table);
  AddSubscriptionActions(table);
  AddLogFileActions(table);
  AddPerformanceInsightsActions(table);
  AddDataApiActions(table);
  AddSecretChangeActions(table);
  AddSecretReadActions(table);
  AddStsActions(table);
  return table;
}

}  // namespace sixfold::rds
