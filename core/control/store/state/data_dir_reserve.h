// Disk space that sixfoldd sets aside in data_dir, so that it can still start, record its children
// and publish a new writer after the disk has filled up.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold::control {

class DataDirReserve {
 public:
  explicit DataDirReserve(std::string data_dir) : data_dir_(std::move(data_dir)) {}

  /// Releases a part of the file <data_dir>/reserve if the disk is full, and restores the file once
  /// there is ample space. Looks at the disk at most once a second. Failures are ignored: the
  /// writes that need the space report them.
  void Poll(uint64_t now_ms);

 private:
  const std::string data_dir_;
  uint64_t next_ms_ = 0;
};

}  // namespace sixfold::control
