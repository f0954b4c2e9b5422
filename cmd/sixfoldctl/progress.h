// What sixfoldd notes while a command waits for it, on standard error. To be called now and then.
#pragma once

#include <cstdint>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class Progress {
 public:
  explicit Progress(const ClusterConfig& cluster);

  void operator()();

 private:
  const ClusterConfig& cluster_;
  int64_t told_ms_;  // what is older was told, or happened before
};

}  // namespace sixfold::control
