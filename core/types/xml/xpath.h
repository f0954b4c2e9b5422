// The XPath of ExtractValue and UpdateXML: location paths over the axes ancestor, attribute, child,
// descendant, parent and self, predicates, operators, and the functions boolean, ceiling, concat,
// contains, count, false, floor, last, not, number, position, round, string-length, substring, sum
// and true. What else XPath 1.0 has is a syntax error.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/types/xml/xml_nodes.h"

namespace sixfold::types {

struct Collation;

struct XPathExpression {
  enum class Kind : uint8_t {
    kRoot,
    kContext,  // the node a predicate is about
    kStep,     // args[0]: from where; axis, text: the name, "*" for every one
    kTexts,    // args[0]: of which nodes the texts
    kFilter,   // args[0]: nodes, args[1]: what must hold, or the number of the node
    kUnion,
    kNumber,
    kText,
    kVariable,  // text: the name; of a user variable with its @
    kOperator,  // text: "or", "and", "=", "!=", "<", "<=", ">", ">=", "+", "-", "*", "div", "mod"
    kCall,      // text: the function
  };
  enum class Axis : uint8_t {
    kAncestor,
    kAncestorOrSelf,
    kAttribute,
    kChild,
    kDescendant,
    kDescendantOrSelf,
    kParent,
    kSelf,
  };

  /// Frees the tree without recursion: a path is as deep as it has steps.
  ~XPathExpression();

  bool IsNodes() const { return kind <= Kind::kUnion; }

  Kind kind = Kind::kRoot;
  Axis axis = Axis::kChild;
  std::string text;
  double number = 0;
  std::vector<std::unique_ptr<XPathExpression>> args;
};

/// `variables`: of the stored program around, which `$name` may name. Throws 1105 with the text
/// from the mistake on.
std::unique_ptr<XPathExpression> ParseXPath(std::string_view text,
                                            std::span<const std::string_view> variables = {});
/// What stands behind a `$` in the text, but for user variables; maybe inside a string.
std::vector<std::string_view> NamesOfXPathVariables(std::string_view text);

/// The surroundings of an evaluation.
struct XPathContext {
  const std::vector<XmlNode>* nodes;
  const Collation* collation;  // of utf8mb4: how texts compare
  std::function<std::string(std::string_view)> variable;
  /// Of a text, with its warning; whole: of a place or a length.
  std::function<double(std::string_view, bool whole)> to_number;
};

/// The nodes an expression names, by their numbers; it must be one that IsNodes().
std::vector<uint32_t> FindXPath(const XPathExpression& expression, const XPathContext& context);
/// Its value as text: of nodes their own texts, with spaces between.
std::string XPathText(const XPathExpression& expression, const XPathContext& context);

}  // namespace sixfold::types
