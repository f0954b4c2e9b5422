// MetricsText builds a document in the Prometheus text exposition format, version 0.0.4.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

namespace sixfold::control {

class MetricsText {
 public:
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  /// `cluster` becomes a label of every sample.
  explicit MetricsText(std::string cluster) : cluster_(std::move(cluster)) {}
  /// Starts a metric. All its samples must be added before the next call. A name that ends in
  /// _total is a counter, and any other is a gauge.
  void Begin(std::string_view name, std::string_view help);
  /// Adds a sample to the current metric.
  void Add(Labels labels, double value);
  const std::string& text() const { return text_; }

 private:
  const std::string cluster_;
  std::string name_;
  std::string text_;
};

}  // namespace sixfold::control
