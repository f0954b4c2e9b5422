#include <algorithm>
#include <array>
#include <charconv>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/xml/xpath.h"

namespace sixfold::types {
namespace {

using std::string_view;
using Expression = XPathExpression;
using ExpressionPtr = std::unique_ptr<Expression>;
using Kind = Expression::Kind;
using Axis = Expression::Axis;

struct AxisName {
  string_view name;
  Axis axis;
};
constexpr AxisName kAxes[] = {
    {"ancestor", Axis::kAncestor},     {"ancestor-or-self", Axis::kAncestorOrSelf},
    {"attribute", Axis::kAttribute},   {"child", Axis::kChild},
    {"descendant", Axis::kDescendant}, {"descendant-or-self", Axis::kDescendantOrSelf},
    {"parent", Axis::kParent},         {"self", Axis::kSelf},
};

struct Function {
  string_view name;
  size_t min_args, max_args;
};
constexpr size_t kAny = SIZE_MAX;
constexpr Function kFunctions[] = {
    {"boolean", 1, 1}, {"ceiling", 1, 1},   {"concat", 2, kAny}, {"contains", 2, 2},
    {"count", 1, 1},   {"false", 0, 0},     {"floor", 1, 1},     {"last", 0, 0},
    {"not", 1, 1},     {"number", 0, 1},    {"position", 0, 0},  {"round", 1, 1},
    {"sum", 1, 1},     {"substring", 2, 3}, {"true", 0, 0},      {"string-length", 0, 1},
};

// The binary operators, from lowest to highest precedence.
constexpr std::array<std::array<string_view, 4>, 6> kOperators = {{
    {"or"},
    {"and"},
    {"=", "!="},
    {"<=", "<", ">=", ">"},
    {"+", "-"},
    {"*", "div", "mod"},
}};

bool IsNameByte(char c, bool first) {
  const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
                         static_cast<unsigned char>(c) >= 0x80;
  return is_letter || (!first && ((c >= '0' && c <= '9') || c == '-' || c == '.'));
}

size_t EndOfName(string_view text, size_t begin) {
  size_t end = begin;
  while (end < text.size() && IsNameByte(text[end], end == begin)) end++;
  return end;
}

ExpressionPtr New(Kind kind, std::string text = {}) {
  auto expression = std::make_unique<Expression>();
  expression->kind = kind;
  expression->text = std::move(text);
  return expression;
}

ExpressionPtr Step(ExpressionPtr from, Axis axis, std::string name) {
  ExpressionPtr step = New(Kind::kStep, std::move(name));
  step->axis = axis;
  step->args.push_back(std::move(from));
  return step;
}

class XPathParser {
 public:
  XPathParser(string_view text, std::span<const string_view> variables)
      : text_(text), variables_(variables) {}

  ExpressionPtr Parse() {
    ExpressionPtr expression = ParseOperators(0);
    if (!AtEnd()) FailHere();
    return expression;
  }

 private:
  // The maximum number of bytes of the expression that an error message quotes.
  static constexpr size_t kMaxQuotedBytes = 32;

  [[noreturn]] void Fail(string_view what, size_t at) const {
    throw SqlError(ErrorCode::kUnknownError, "HY000",
                   fmt::format("{}: '{}'", what, text_.substr(at, kMaxQuotedBytes)));
  }
  [[noreturn]] void FailHere() {
    SkipSpaces();
    Fail("XPATH syntax error", at_);
  }

  void SkipSpaces() { at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size()); }
  bool AtEnd() {
    SkipSpaces();
    return at_ == text_.size();
  }
  bool LookingAt(string_view mark) {
    SkipSpaces();
    return text_.substr(at_).starts_with(mark);
  }
  bool Take(string_view mark) {
    if (!LookingAt(mark)) return false;
    if (IsNameByte(mark[0], true)) {
      const size_t end = at_ + mark.size();
      if (end < text_.size() && IsNameByte(text_[end], false)) return false;
    }
    at_ += mark.size();
    return true;
  }
  void Expect(string_view mark) {
    if (!Take(mark)) FailHere();
  }

  // Consumes and returns a name with its namespace prefix. Returns an empty string if there is no
  // name.
  string_view TakeName() {
    SkipSpaces();
    size_t end = EndOfName(text_, at_);
    if (end > at_ && end + 1 < text_.size() && text_[end] == ':' && text_[end + 1] != ':') {
      const size_t local_end = EndOfName(text_, end + 1);
      if (local_end > end + 1) end = local_end;
    }
    const string_view name = text_.substr(at_, end - at_);
    at_ = end;
    return name;
  }

  ExpressionPtr ParseOperators(size_t level) {
    RequireStack();
    if (level == kOperators.size()) return ParseUnary();
    ExpressionPtr left = ParseOperators(level + 1);
    while (true) {
      SkipSpaces();
      const size_t begin = at_;
      const string_view taken = TakeOperator(level);
      if (taken.empty()) return left;
      ExpressionPtr both = New(Kind::kOperator, std::string(taken));
      both->args.push_back(std::move(left));
      both->args.push_back(ParseOperators(level + 1));
      const bool compares = level == 2 || level == 3;
      if (compares && both->args[0]->IsNodes() && both->args[1]->IsNodes())
        Fail("XPATH error: comparison of two nodesets is not supported", begin);
      left = std::move(both);
    }
  }

  string_view TakeOperator(size_t level) {
    for (const string_view mark : kOperators[level]) {
      if (!mark.empty() && Take(mark)) return mark;
    }
    return {};
  }

  ExpressionPtr ParseUnary() {
    if (!Take("-")) return ParseUnion();
    RequireStack();
    ExpressionPtr minus = New(Kind::kOperator, "-");
    minus->args.push_back(New(Kind::kNumber));
    minus->args.push_back(ParseUnary());
    return minus;
  }

  ExpressionPtr ParseUnion() {
    ExpressionPtr left = ParsePath();
    while (LookingAt("|")) {
      if (!left->IsNodes()) FailHere();
      Take("|");
      ExpressionPtr both = New(Kind::kUnion);
      both->args.push_back(std::move(left));
      both->args.push_back(ParsePath());
      if (!both->args[1]->IsNodes()) FailHere();
      left = std::move(both);
    }
    return left;
  }

  ExpressionPtr ParsePath() {
    if (LookingAt("/")) return ParseAbsolute();
    ExpressionPtr primary = ParsePrimary();
    if (primary == nullptr) return ParseSteps(New(in_predicate_ ? Kind::kContext : Kind::kRoot));
    if (!primary->IsNodes()) return primary;
    return ParseFurtherSteps(ParsePredicates(std::move(primary)));
  }

  ExpressionPtr ParseAbsolute() {
    ExpressionPtr root = New(Kind::kRoot);
    if (LookingAt("//")) return ParseFurtherSteps(std::move(root));
    Take("/");
    return BeginsStep() ? ParseSteps(std::move(root)) : std::move(root);
  }

  bool BeginsStep() {
    if (AtEnd()) return false;
    const char c = text_[at_];
    return IsNameByte(c, true) || c == '*' || c == '@' || c == '.';
  }

  ExpressionPtr ParseSteps(ExpressionPtr from) {
    return ParseFurtherSteps(ParseStep(std::move(from)));
  }

  ExpressionPtr ParseFurtherSteps(ExpressionPtr from) {
    while (LookingAt("/")) {
      if (Take("//"))
        from = Step(std::move(from), Axis::kDescendantOrSelf, "*");
      else
        Take("/");
      from = ParseStep(std::move(from));
    }
    return from;
  }

  ExpressionPtr ParseStep(ExpressionPtr from) {
    if (Take("..")) return Step(std::move(from), Axis::kParent, "*");
    if (Take(".")) return from;
    Axis axis = Take("@") ? Axis::kAttribute : Axis::kChild;
    if (Take("*")) return ParsePredicates(Step(std::move(from), axis, "*"));
    const size_t begin = at_;
    string_view name = TakeName();
    if (name.empty()) FailHere();
    if (LookingAt("::")) {
      if (!FindAxis(name, &axis)) Fail("XPATH syntax error", begin);
      Take("::");
      name = Take("*") ? "*" : TakeName();
      if (name.empty()) FailHere();
    }
    if ((name == "text" || name == "node") && Take("(")) {
      Expect(")");
      if (name == "node") return ParsePredicates(Step(std::move(from), axis, "*"));
      ExpressionPtr text_nodes = New(Kind::kTextNodes);
      text_nodes->args.push_back(std::move(from));
      return ParsePredicates(std::move(text_nodes));
    }
    return ParsePredicates(Step(std::move(from), axis, std::string(name)));
  }

  static bool FindAxis(string_view name, Axis* axis) {
    for (const AxisName& known : kAxes) {
      if (known.name != name) continue;
      *axis = known.axis;
      return true;
    }
    return false;
  }

  ExpressionPtr ParsePredicates(ExpressionPtr nodes) {
    while (Take("[")) {
      const bool outer = std::exchange(in_predicate_, true);
      ExpressionPtr filter = New(Kind::kFilter);
      filter->args.push_back(std::move(nodes));
      filter->args.push_back(ParseOperators(0));
      in_predicate_ = outer;
      Expect("]");
      nodes = std::move(filter);
    }
    return nodes;
  }

  // Returns null if a location path starts here.
  ExpressionPtr ParsePrimary() {
    if (AtEnd()) FailHere();
    const char c = text_[at_];
    if (Take("(")) {
      ExpressionPtr inner = ParseOperators(0);
      Expect(")");
      return inner;
    }
    if (c == '"' || c == '\'') return ParseText(c);
    if (c >= '0' && c <= '9') return ParseNumber();
    if (c == '$') return ParseVariable();
    return IsNameByte(c, true) ? ParseCall() : nullptr;
  }

  ExpressionPtr ParseText(char quote) {
    const size_t end = text_.find(quote, at_ + 1);
    if (end == string_view::npos) FailHere();
    ExpressionPtr text = New(Kind::kText, std::string(text_.substr(at_ + 1, end - at_ - 1)));
    at_ = end + 1;
    return text;
  }

  ExpressionPtr ParseNumber() {
    ExpressionPtr number = New(Kind::kNumber);
    const char* const end = text_.data() + text_.size();
    const auto read =
        std::from_chars(text_.data() + at_, end, number->number, std::chars_format::fixed);
    at_ = static_cast<size_t>(read.ptr - text_.data());
    return number;
  }

  ExpressionPtr ParseVariable() {
    const size_t begin = at_++;
    const bool of_user = Take("@");
    const string_view name = TakeName();
    if (name.empty()) FailHere();
    if (of_user) return New(Kind::kVariable, "@" + std::string(name));
    const auto is_this = [name](string_view known) { return EqualNames(known, name); };
    if (std::none_of(variables_.begin(), variables_.end(), is_this))
      Fail("Unknown XPATH variable at", begin);
    return New(Kind::kVariable, std::string(name));
  }

  ExpressionPtr ParseCall() {
    const size_t begin = at_;
    const string_view name = TakeName();
    const Function* function = nullptr;
    for (const Function& known : kFunctions) {
      if (known.name == name) function = &known;
    }
    if (function == nullptr || !Take("(")) {
      at_ = begin;
      return nullptr;
    }
    ExpressionPtr call = New(Kind::kCall, std::string(name));
    while (!Take(")")) {
      if (!call->args.empty()) Expect(",");
      call->args.push_back(ParseOperators(0));
    }
    const size_t count = call->args.size();
    if (count < function->min_args || count > function->max_args) FailHere();
    // These functions refer to the context node, so they are valid only in a predicate.
    const bool needs_context =
        function->max_args == 0 ? name == "last" || name == "position" : count == 0;
    if (needs_context && !in_predicate_) FailHere();
    const bool needs_nodes = name == "count" || name == "sum";
    if (needs_nodes && !call->args[0]->IsNodes()) FailHere();
    return call;
  }

  string_view text_;
  std::span<const string_view> variables_;
  size_t at_ = 0;
  bool in_predicate_ = false;
};

}  // namespace

XPathExpression::~XPathExpression() {
  while (!args.empty()) {
    const ExpressionPtr last = std::move(args.back());
    args.pop_back();
    for (ExpressionPtr& below : last->args) args.push_back(std::move(below));
    last->args.clear();
  }
}

ExpressionPtr ParseXPath(string_view text, std::span<const string_view> variables) {
  return XPathParser(text, variables).Parse();
}

std::vector<string_view> XPathVariableNames(string_view text) {
  std::vector<string_view> names;
  for (size_t at = 0; (at = text.find('$', at)) != string_view::npos;) {
    const size_t end = EndOfName(text, ++at);
    if (end > at) names.push_back(text.substr(at, end - at));
  }
  return names;
}

}  // namespace sixfold::types
