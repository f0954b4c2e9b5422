// MemberClusters is the BlueGreenClusters of sixfoldd. All methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/control/fleet/blue_green/blue_green_reconciler.h"
#include "core/control/fleet/blue_green/schema_comparison.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {

class MemberClusters final : public BlueGreenClusters {
 public:
  /// `clusters` must outlive the object.
  explicit MemberClusters(RuntimeClusters& clusters) : clusters_(clusters) {}

  /// Returns the record of a cluster, or null if it does not exist.
  const ClusterRecord* Find(const BlueGreenMember& member) const;
  /// Returns the cluster's ID, or its storage ID if it does not exist.
  std::string IdOf(const BlueGreenMember& member) const;
  /// Returns the reason why an existing cluster cannot take part in a deployment, or OK.
  Status CheckCanTakePart(const ClusterRecord& cluster) const;
  /// Adds the change that pauses the side effects of a cluster, if it exists.
  Status PauseSideEffects(const BlueGreenMember& member, StoreTransaction& transaction) const;
  /// Reads the tables of both clusters and compares them. A definition that the standby's engine
  /// version cannot run is a blocking difference.
  void CompareSchemas(const BlueGreenRecord& record, const ResultCallback<SchemaComparison>& done);

  // BlueGreenClusters
  bool Exists(const BlueGreenMember& member) const override;
  void Send(const BlueGreenMember& member, const messages::BlueGreenCommand& command,
            ResultCallback<BlueGreenSideStatus> done) override;
  StatusOr<Warnings> MoveEndpoints(const BlueGreenRecord& record,
                                   StoreTransaction& transaction) override;
  void AwaitEndpoints(const BlueGreenRecord& record,
                      std::function<void(const Warnings& warnings)> done) override;
  void Disconnect(const BlueGreenMember& member, const messages::DisconnectClientsCommand& command,
                  std::function<void()> done) override;
  void ReportStoppedReplication(const BlueGreenRecord& record, const std::string& error) override;

 private:
  using Tables = std::vector<messages::TableLayout>;

  /// Sends a request to the cluster's writer. An error names the cluster.
  void SendToWriter(const BlueGreenMember& member, const std::string& request, Call::Done done);
  /// Adds the pages of tables that follow `tables`.
  void ReadTables(const BlueGreenMember& member, Tables tables, const ResultCallback<Tables>& done);
  void AddVersionErrors(const BlueGreenRecord& record, SchemaComparison comparison,
                        const ResultCallback<SchemaComparison>& done);

  RuntimeClusters& clusters_;
};

}  // namespace sixfold::control
