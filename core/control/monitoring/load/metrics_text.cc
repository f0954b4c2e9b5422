#include "core/control/monitoring/load/metrics_text.h"

#include <fmt/format.h>

namespace sixfold::control {
namespace {

std::string Quoted(std::string_view value) {
  std::string quoted = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') quoted += '\\';
    c == '\n' ? quoted += "\\n" : quoted += c;
  }
  return quoted += '"';
}

}  // namespace

void MetricsText::Begin(std::string_view name, std::string_view help) {
  name_ = name;
  text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help,
                       name.ends_with("_total") ? "counter" : "gauge");
}

void MetricsText::Add(const Labels& labels, std::optional<double> value) {
  if (!value) return;
  text_ += fmt::format("{}{{cluster={}", name_, Quoted(cluster_));
  for (const auto& [label, label_value] : labels)
    text_ += fmt::format(",{}={}", label, Quoted(label_value));
  text_ += fmt::format("}} {}\n", *value);
}

}  // namespace sixfold::control
