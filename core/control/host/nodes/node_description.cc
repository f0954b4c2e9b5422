#include "core/control/host/nodes/node_description.h"

#include <functional>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

std::string NodesJson(const std::vector<NodeDescription>& nodes) {
  auto list = nlohmann::ordered_json::array();
  for (const NodeDescription& node : nodes) {
    list.push_back({{"name", node.name},
                    {"az", node.az},
                    {"host", node.host},
                    {"first", node.first},
                    {"mounts", node.mounts},
                    {"state", node.state},
                    {"reason", node.reason},
                    {"pid", node.pid},
                    {"rebalancing", node.rebalancing},
                    {"ranges", node.ranges},
                    {"groups", node.groups},
                    {"bytes", node.bytes},
                    {"available_bytes", node.available_bytes},
                    {"lag_bytes", node.lag_bytes},
                    {"shares_device_with", node.shares_device_with}});
  }
  return FormatJsonLossy(list);
}

void AddNodeMetrics(const std::vector<NodeDescription>& nodes, MetricsText* text) {
  const auto add = [&](std::string_view name, std::string_view help, const auto& value) {
    text->Begin(name, help);
    for (const NodeDescription& node : nodes)
      text->Add({{"az", node.az}, {"node", node.name}},
                static_cast<double>(std::invoke(value, node)));
  };
  add("sixfold_node_up", "0 if the storage node is unreachable or lost, otherwise 1.",
      [](const NodeDescription& node) {
        return node.state != "unreachable" && node.state != "lost";
      });
  add("sixfold_node_ranges", "Number of key ranges that the storage node owns.",
      &NodeDescription::ranges);
  add("sixfold_node_data_bytes", "Size of one copy of the storage node's rows.",
      &NodeDescription::bytes);
  add("sixfold_node_lag_bytes", "Durable log that the storage node has not received yet.",
      &NodeDescription::lag_bytes);
  add("sixfold_node_moved_bytes_total",
      "Bytes of rows that the storage node has copied from other nodes.",
      &NodeDescription::moved_bytes);
}

}  // namespace sixfold::control
