#include "storage/log/lineage.h"

#include <algorithm>

namespace sixfold::storage {

void Lineage::EncodeTo(std::string* out) const {
  out->append(parent.view());
  PutFixed(out, fork_lsn.value());
  PutFixed(out, fork_epoch.value());
  PutFixed(out, fork_time_us);
}

Lineage Lineage::Decode(ByteReader& in) {
  Lineage lineage;
  std::ranges::copy(in.Bytes(lineage.parent.bytes.size()), lineage.parent.bytes.begin());
  lineage.fork_lsn = Lsn(in.Fixed<uint64_t>());
  lineage.fork_epoch = Epoch(in.Fixed<uint64_t>());
  lineage.fork_time_us = in.Fixed<int64_t>();
  return lineage;
}

}  // namespace sixfold::storage
