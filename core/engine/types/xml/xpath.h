// Parses and evaluates the subset of XPath 1.0 that ExtractValue and UpdateXML support:
// - location paths over the axes ancestor, attribute, child, descendant, parent and self;
// - predicates and operators;
// - the functions boolean, ceiling, concat, contains, count, false, floor, last, not, number,
//   position, round, string-length, substring, sum and true.
//
// Any other XPath feature is a syntax error.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/xml/xml_nodes.h"

namespace sixfold::types {

struct Collation;

/// A node in the syntax tree of an XPath expression.
struct XPathExpression {
  enum class Kind : uint8_t {
    kRoot,
    kContext,    // The context node of a predicate.
    kStep,       // Moves from args[0] along `axis` to nodes named `text`; "*" matches any name.
    kTextNodes,  // The text nodes of args[0].
    kFilter,     // The nodes of args[0] that match args[1], which is a condition or a position.
    kUnion,
    kNumber,
    kText,
    kVariable,  // `text` is the name, which starts with '@' for a user variable.
    kOperator,  // `text` is one of: or, and, =, !=, <, <=, >, >=, +, -, *, div, mod.
    kCall,      // `text` is the function name.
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

  /// Frees the tree without recursion, because its depth grows with the number of steps in a path.
  ~XPathExpression();

  /// Returns true if the expression evaluates to a node set.
  bool IsNodes() const { return kind <= Kind::kUnion; }

  Kind kind = Kind::kRoot;
  Axis axis = Axis::kChild;
  std::string text;
  double number = 0;
  std::vector<std::unique_ptr<XPathExpression>> args;
};

/// Parses an XPath expression. `variables` lists the stored program variables that `$name` may
/// refer to. Throws ER_UNKNOWN_ERROR (1105) if the expression is invalid; the message quotes the
/// text from the position of the error.
std::unique_ptr<XPathExpression> ParseXPath(std::string_view text,
                                            std::span<const std::string_view> variables = {});
/// Returns the names that follow a `$` in `text`, except those of user variables. The result may
/// include names inside string literals.
std::vector<std::string_view> XPathVariableNames(std::string_view text);

/// The document and the callbacks needed to evaluate an expression.
struct XPathContext {
  const std::vector<XmlNode>* nodes;
  const Collation* collation;  // The utf8mb4 collation used to compare strings.
  /// Returns the value of the named variable as a string.
  std::function<std::string(std::string_view)> variable;
  /// Converts a string to a number, with the usual SQL warning if it is invalid. `whole` requests
  /// an integer, for use as a position or length.
  std::function<double(std::string_view, bool whole)> to_number;
};

/// Returns the indexes of the nodes that `expression` selects. Requires expression.IsNodes().
std::vector<uint32_t> FindXPath(const XPathExpression& expression, const XPathContext& context);
/// Returns the value of `expression` as a string. For a node set, this is the text directly inside
/// the nodes, joined with spaces.
std::string XPathText(const XPathExpression& expression, const XPathContext& context);

}  // namespace sixfold::types
