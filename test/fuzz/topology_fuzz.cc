// Fuzzes the topology record and the configuration that it carries. The input is the record's text.
#include "core/base/check.h"
#include "core/cluster/topology/topology.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold::topology;
  const std::string text(reinterpret_cast<const char*>(data), size);
  auto topology = ParseTopology(text);
  if (!topology.ok()) return 0;
  auto again = ParseTopology(EncodeTopology(*topology));
  CHECK(again.ok() && *again == *topology);
  return 0;
}
