// Formats a host's metrics like Aurora's Enhanced Monitoring (OsMetrics in docs/openapi.yaml). One
// JSON document describes the interval between two samples.
#pragma once

#include <string>

namespace sixfold::control {

struct CpuTicks;
struct OsSample;

/// Identifies the host and the cluster that a document describes.
struct OsDocumentOwner {
  std::string host;
  std::string cluster;
};

/// Returns the document for the interval between two samples. It omits disks, interfaces and
/// processes that appeared, or whose counters were reset, during the interval.
std::string OsDocument(const OsDocumentOwner& owner, const OsSample& before, const OsSample& now);

/// Returns the utilization of all CPUs together between two samples, in percent.
double UsedCpuPercent(const CpuTicks& before, const CpuTicks& now);

}  // namespace sixfold::control
