// A host's figures in the form of Aurora's Enhanced Monitoring (docs/openapi.yaml, OsMetrics): one
// JSON document of what happened between two samples.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::control {

struct CpuTicks;
struct OsSample;

struct OsDocumentOwner {
  std::string host;
  std::string cluster;
};

/// Of a disk, interface or process that came, or was counted anew, in between it says nothing yet.
std::string OsDocument(const OsDocumentOwner& owner, const OsSample& before, const OsSample& now);

/// How busy the processors were in between, all together, in percent.
double UsedCpuPercent(const CpuTicks& before, const CpuTicks& now);

}  // namespace sixfold::control
