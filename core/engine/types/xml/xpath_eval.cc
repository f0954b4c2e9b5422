#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/base/work_monitor.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/xml/xpath.h"

namespace sixfold::types {
namespace {

using std::string_view;
using Expression = XPathExpression;
using Kind = Expression::Kind;
using Axis = Expression::Axis;

// A member of a node set. `position` is its zero-based position among the nodes reached from the
// same node. Inside a predicate, `size` is the size of the set that is being filtered.
struct NodeSetEntry {
  uint32_t node = 0;
  uint32_t position = 0;
  uint32_t size = 0;
};
using NodeSet = std::vector<NodeSetEntry>;

std::string NumberText(double number) {
  constexpr double kExact = 1e15;
  const bool is_whole = number == std::floor(number) && std::fabs(number) < kExact;
  return is_whole ? fmt::format("{:.0f}", number + 0.0) : fmt::format("{}", number);
}

bool IsCondition(const Expression& e) {
  if (e.kind == Kind::kCall) {
    return e.text == "boolean" || e.text == "contains" || e.text == "false" || e.text == "not" ||
           e.text == "true";
  }
  return e.kind == Kind::kOperator && (e.text == "or" || e.text == "and" || e.text[0] == '=' ||
                                       e.text[0] == '!' || e.text[0] == '<' || e.text[0] == '>');
}

class XPathEvaluator {
 public:
  explicit XPathEvaluator(const XPathContext& context)
      : nodes_(*context.nodes), context_(context) {}

  NodeSet Nodes(const Expression& e) {
    RequireStack();
    CountWork(nodes_.size() / 64 + 1);  // Most steps clear one bit per node.
    switch (e.kind) {
      case Kind::kRoot:
        return {NodeSetEntry{}};
      case Kind::kContext:
        return {current_};
      case Kind::kStep:
        return Walk(Nodes(*e.args[0]), e.axis, e.text);
      case Kind::kTextNodes:
        return TextNodesOf(Nodes(*e.args[0]));
      case Kind::kUnion:
        return Unite(Nodes(*e.args[0]), Nodes(*e.args[1]));
      default:
        return Filter(Nodes(*e.args[0]), *e.args[1]);
    }
  }

  std::string Text(const Expression& e) {
    RequireStack();
    CountWork();
    if (e.IsNodes()) return TextOf(Nodes(e));
    if (e.kind == Kind::kText) return e.text;
    if (e.kind == Kind::kVariable) return context_.variable(e.text);
    if (IsCondition(e)) return EvaluateBoolean(e) ? "1" : "0";
    if (e.kind == Kind::kCall && e.text == "concat") {
      std::string text;
      for (const auto& arg : e.args) text += Text(*arg);
      return text;
    }
    if (e.kind == Kind::kCall && e.text == "substring") return Substring(e);
    return NumberText(Number(e));
  }

 private:
  NodeSet Walk(const NodeSet& from, Axis axis, string_view name) const {
    const bool upwards =
        axis == Axis::kParent || axis == Axis::kAncestor || axis == Axis::kAncestorOrSelf;
    return upwards ? WalkUp(from, axis, name) : WalkDown(from, axis, name);
  }

  bool IsNamed(uint32_t node, string_view name) const {
    return name == "*" || nodes_[node].text == name;
  }

  NodeSet WalkUp(const NodeSet& from, Axis axis, string_view name) const {
    std::vector<bool> found(nodes_.size());
    for (const NodeSetEntry& selected : from) {
      uint32_t node = selected.node;
      if (axis == Axis::kAncestorOrSelf) found[node] = true;
      while (node != 0) {
        CountWork();
        node = nodes_[node].parent;
        found[node] = true;
        if (axis == Axis::kParent) break;
      }
    }
    NodeSet result;
    for (uint32_t node = 0; node < found.size(); ++node) {
      if (found[node] && IsNamed(node, name))
        result.push_back({node, static_cast<uint32_t>(result.size()), 0});
    }
    return result;
  }

  NodeSet WalkDown(const NodeSet& from, Axis axis, string_view name) const {
    const XmlNode::Kind kind =
        axis == Axis::kAttribute ? XmlNode::Kind::kAttribute : XmlNode::Kind::kElement;
    const bool self_too = axis == Axis::kSelf || axis == Axis::kDescendantOrSelf;
    const bool deep = axis == Axis::kDescendant || axis == Axis::kDescendantOrSelf;
    std::vector<bool> seen(nodes_.size());
    NodeSet result;
    for (const NodeSetEntry& selected : from) {
      uint32_t position = 0;
      const auto add = [&](uint32_t node) {
        if (!IsNamed(node, name)) return;
        if (!seen[node]) result.push_back({node, position, 0});
        seen[node] = true;
        position++;
      };
      if (self_too) add(selected.node);
      if (axis == Axis::kSelf) continue;
      // The descendants of a node directly follow it in the list.
      for (uint32_t node = selected.node + 1;
           node < nodes_.size() && nodes_[node].parent >= selected.node; ++node) {
        CountWork();
        if (nodes_[node].kind == kind && (deep || nodes_[node].parent == selected.node)) add(node);
      }
    }
    return result;
  }

  NodeSet TextNodesOf(const NodeSet& from) const {
    NodeSet result;
    for (const NodeSetEntry& selected : from) {
      uint32_t position = 0;
      ForEachText(selected.node, [&](uint32_t node) { result.push_back({node, position++, 0}); });
    }
    return result;
  }

  template <typename Visit>
  void ForEachText(uint32_t of, const Visit& visit) const {
    if (nodes_[of].kind == XmlNode::Kind::kText) return visit(of);
    for (uint32_t node = of + 1; node < nodes_.size() && nodes_[node].parent >= of; ++node) {
      CountWork();
      if (nodes_[node].kind == XmlNode::Kind::kText && nodes_[node].parent == of) visit(node);
    }
  }

  NodeSet Unite(const NodeSet& a, const NodeSet& b) const {
    std::vector<bool> found(nodes_.size());
    for (const NodeSetEntry& selected : a) found[selected.node] = true;
    for (const NodeSetEntry& selected : b) found[selected.node] = true;
    NodeSet result;
    for (uint32_t node = 0; node < found.size(); ++node) {
      if (found[node]) result.push_back({node, static_cast<uint32_t>(result.size()), 0});
    }
    return result;
  }

  NodeSet Filter(const NodeSet& from, const Expression& predicate) {
    const NodeSetEntry outer = current_;
    const auto size = static_cast<uint32_t>(from.size());
    const bool by_number = !predicate.IsNodes() && !IsCondition(predicate);
    NodeSet result;
    for (const NodeSetEntry& selected : from) {
      current_ = {selected.node, selected.position, size};
      const bool taken = by_number ? EvaluateInteger(predicate) == selected.position + 1.0
                                   : EvaluateBoolean(predicate);
      if (taken) result.push_back({selected.node, static_cast<uint32_t>(result.size()), 0});
    }
    current_ = outer;
    return result;
  }

  std::string TextOf(const NodeSet& set) const {
    std::vector<bool> found(nodes_.size());
    for (const NodeSetEntry& selected : set)
      ForEachText(selected.node, [&](uint32_t node) { found[node] = true; });
    std::string text;
    for (uint32_t node = 0; node < found.size(); ++node) {
      if (!found[node]) continue;
      if (!text.empty()) text += ' ';
      text += nodes_[node].text;
    }
    return text;
  }

  bool IsNumber(const Expression& e) const {
    if (e.kind == Kind::kCall) return e.text != "concat" && e.text != "substring";
    return e.kind == Kind::kNumber || e.kind == Kind::kOperator;
  }

  bool EvaluateBoolean(const Expression& e) {
    RequireStack();
    if (e.IsNodes()) return !Nodes(e).empty();
    if (!IsCondition(e)) return Number(e) != 0;
    if (e.kind == Kind::kOperator) {
      if (e.text == "or") return EvaluateBoolean(*e.args[0]) || EvaluateBoolean(*e.args[1]);
      if (e.text == "and") return EvaluateBoolean(*e.args[0]) && EvaluateBoolean(*e.args[1]);
      return Compare(e);
    }
    if (e.text == "boolean") return EvaluateBoolean(*e.args[0]);
    if (e.text == "not") return !EvaluateBoolean(*e.args[0]);
    if (e.text == "contains") return FindIn(Text(*e.args[0]), Text(*e.args[1]));
    return e.text == "true";
  }

  bool FindIn(string_view text, string_view wanted) const {
    const size_t chars = CharLength(kUtf8mb4Charset, wanted);
    while (true) {
      const string_view here = text.substr(0, PrefixBytes(kUtf8mb4Charset, text, chars));
      CountWork(here.size());
      if (context_.collation->Equal(here, wanted)) return true;
      if (text.empty()) return false;
      text.remove_prefix(PrefixBytes(kUtf8mb4Charset, text, 1));
    }
  }

  // Evaluates a comparison. A comparison with a node set is true if it holds for any node.
  bool Compare(const Expression& e) {
    for (const size_t side : {0, 1}) {
      if (!e.args[side]->IsNodes()) continue;
      const Expression& other = *e.args[1 - side];
      const bool as_numbers = IsNumber(other);
      const double number = as_numbers ? Number(other) : 0;
      const std::string text = as_numbers ? std::string() : Text(other);
      bool any = false;
      for (const NodeSetEntry& selected : Nodes(*e.args[side])) {
        ForEachText(selected.node, [&](uint32_t node) {
          const string_view own = nodes_[node].text;
          const int order = as_numbers ? OrderOf(context_.to_number(own, false), number)
                                       : context_.collation->Compare(own, text);
          any = any || SatisfiesOperator(side == 0 ? order : -order, e.text);
        });
      }
      return any;
    }
    const bool as_numbers = IsNumber(*e.args[0]) || IsNumber(*e.args[1]);
    const int order = as_numbers ? OrderOf(Number(*e.args[0]), Number(*e.args[1]))
                                 : context_.collation->Compare(Text(*e.args[0]), Text(*e.args[1]));
    return SatisfiesOperator(order, e.text);
  }

  static int OrderOf(double a, double b) { return a < b ? -1 : a > b ? 1 : 0; }
  static bool SatisfiesOperator(int order, string_view sign) {
    if (sign == "=") return order == 0;
    if (sign == "!=") return order != 0;
    return sign[0] == '<' ? order < (sign.size() > 1 ? 1 : 0) : order > (sign.size() > 1 ? -1 : 0);
  }

  double Number(const Expression& e) {
    RequireStack();
    CountWork();
    if (e.kind == Kind::kNumber) return e.number;
    if (IsCondition(e)) return EvaluateBoolean(e) ? 1 : 0;
    if (e.kind == Kind::kOperator) return Calculate(e);
    if (e.kind == Kind::kCall && IsNumber(e)) return Call(e);
    return context_.to_number(Text(e), false);
  }

  double EvaluateInteger(const Expression& e) {
    const bool is_number = IsNumber(e) || IsCondition(e);
    return is_number ? std::round(Number(e)) : context_.to_number(Text(e), true);
  }

  double Calculate(const Expression& e) {
    const double a = Number(*e.args[0]), b = Number(*e.args[1]);
    if (e.text == "+") return a + b;
    if (e.text == "-") return a - b;
    if (e.text == "*") return a * b;
    if (b == 0) return 0;
    return e.text == "div" ? std::trunc(a / b) : std::fmod(a, b);
  }

  double Call(const Expression& e) {
    if (e.text == "position") return current_.position + 1.0;
    if (e.text == "last") return current_.size;
    if (e.text == "count") return Count(Nodes(*e.args[0]));
    if (e.text == "sum") return Sum(Nodes(*e.args[0]));
    if (e.text == "string-length") {
      const std::string text = e.args.empty() ? TextOf({current_}) : Text(*e.args[0]);
      return static_cast<double>(CharLength(kUtf8mb4Charset, text));
    }
    const double number =
        e.args.empty() ? context_.to_number(TextOf({current_}), false) : Number(*e.args[0]);
    if (e.text == "ceiling") return std::ceil(number);
    if (e.text == "floor") return std::floor(number);
    return e.text == "round" ? std::round(number) : number;
  }

  // As in MySQL, count() of a predicate's context node returns the size of the set that is being
  // filtered.
  static double Count(const NodeSet& set) {
    if (set.size() == 1 && set[0].size > 0) return set[0].size;
    return static_cast<double>(set.size());
  }

  double Sum(const NodeSet& set) const {
    double sum = 0;
    for (const NodeSetEntry& selected : set) {
      ForEachText(selected.node,
                  [&](uint32_t node) { sum += context_.to_number(nodes_[node].text, false); });
    }
    return sum;
  }

  std::string Substring(const Expression& e) {
    const std::string text = Text(*e.args[0]);
    const double begin = EvaluateInteger(*e.args[1]);
    const auto chars = static_cast<double>(CharLength(kUtf8mb4Charset, text));
    const double count = e.args.size() > 2 ? EvaluateInteger(*e.args[2]) : chars;
    // As in SUBSTRING, position 0 gives an empty result, and negative positions count from the end.
    const double first = begin > 0 ? begin - 1 : chars + begin;
    if (begin == 0 || first < 0 || first >= chars || count < 1) return {};
    const size_t at = PrefixBytes(kUtf8mb4Charset, text, static_cast<size_t>(first));
    const string_view rest = string_view(text).substr(at);
    const auto taken = static_cast<size_t>(std::min(count, chars));
    return std::string(rest.substr(0, PrefixBytes(kUtf8mb4Charset, rest, taken)));
  }

  const std::vector<XmlNode>& nodes_;
  const XPathContext& context_;
  NodeSetEntry current_;
};

}  // namespace

std::vector<uint32_t> FindXPath(const Expression& expression, const XPathContext& context) {
  std::vector<uint32_t> found;
  for (const NodeSetEntry& selected : XPathEvaluator(context).Nodes(expression))
    found.push_back(selected.node);
  return found;
}

std::string XPathText(const Expression& expression, const XPathContext& context) {
  return XPathEvaluator(context).Text(expression);
}

}  // namespace sixfold::types
