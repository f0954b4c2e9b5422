// MetricsText builds a document in the Prometheus text exposition format, version 0.0.4.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sixfold::control {

class MetricsText {
 public:
  using Labels = std::vector<std::pair<const char*, std::string>>;

  /// `cluster` becomes a label of every sample.
  explicit MetricsText(std::string cluster) : cluster_(std::move(cluster)) {}
  /// Starts a metric. All its samples must be added before the next call. A name that ends in
  /// _total is a counter, and any other is a gauge.
  void Begin(std::string_view name, std::string_view help);
  /// Adds a sample to the current metric, unless its value is unknown.
  void Add(const Labels& labels, std::optional<double> value);
  /// Adds a metric with one sample, or with none if `known` is false.
  void Set(std::string_view name, std::string_view help, std::optional<double> value,
           bool known = true) {
    Begin(name, help);
    if (known) Add({}, value);
  }
  /// Returns a function that adds a metric with a sample for each item. It takes the name, the help
  /// text, and the member or function that yields an item's value. `items` must outlive it.
  auto ForEach(const auto& items, auto labels_of) {
    return [this, &items, labels_of](std::string_view name, std::string_view help, auto value_of) {
      Begin(name, help);
      for (const auto& item : items) Add(labels_of(item), std::invoke(value_of, item));
    };
  }
  const std::string& text() const { return text_; }

 private:
  const std::string cluster_;
  std::string name_;
  std::string text_;
};

}  // namespace sixfold::control
