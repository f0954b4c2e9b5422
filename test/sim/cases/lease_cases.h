// A scripted case for the writer's lease (storage/client/writer/epoch_lease.h).
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void UseWriterLease(ClusterOptions& options);

/// Cuts the writer off from one AZ, which leaves it a lease, and then from a second one, which ends
/// the lease. Promotes another writer after that, and heals the network.
void IsolateWriterWithLease(Harness& harness);

}  // namespace sixfold::sim
