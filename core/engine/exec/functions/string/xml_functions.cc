// Implements ExtractValue and UpdateXML. They work in utf8mb4, regardless of the character set of
// their arguments.
//
// In a stored program, an XPath expression can refer to a local variable as `$name`. The parser
// then calls the variant "... with variables", whose trailing arguments are pairs of a name and a
// value.
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/xml/xpath.h"

namespace sixfold::exec {
namespace {

using types::Value;

types::DataType TextType() {
  return {.id = types::TypeId::kVarchar, .collation = &types::kUtf8mb4Collation};
}

/// The variables that an XPath expression can refer to, and the argument positions of their values.
struct Variables {
  explicit Variables(const FunctionCall& call, size_t begin) {
    Arena arena;
    for (size_t i = begin; i + 1 < call.args().size(); i += 2) {
      texts.emplace_back(BindTimeValue(call.arg(i), &arena).bytes());
      values.push_back(i + 1);
    }
    names.assign(texts.begin(), texts.end());
  }

  std::vector<std::string> texts;
  std::vector<std::string_view> names;
  std::vector<size_t> values;
};

constexpr size_t kExtractArgs = 2;
constexpr size_t kUpdateArgs = 3;

// Binds an XML function. A literal XPath expression is validated at bind time.
template <size_t args>
void BindXml(FunctionCall& call, BindContext& context) {
  BindText(
      call, context, [](const FunctionCall&, ArgMeasure) { return kUnboundedTextLength; }, 0, args);
  SetNullable(call);
  Arena arena;
  const Value path = BindTimeValue(call.arg(1), &arena);
  if (path.is_string() && types::IsAscii(path.bytes()))
    types::ParseXPath(path.bytes(), Variables(call, args).names);
}

const types::Collation& ComparisonCollation(const FunctionCall& call) {
  const types::Collation& own = *call.type().collation;
  if (own.ComparesBytes()) return types::kUtf8mb4Bin;
  return own.charset->kind == types::CharsetKind::kUtf8mb4 ? own : types::kUtf8mb4Collation;
}

types::XPathContext ContextOf(const FunctionCall& call, const std::vector<types::XmlNode>& nodes,
                              const Variables& variables, EvalContext& context) {
  const auto variable = [&](std::string_view name) {
    types::DataType type;
    Value value;
    if (name.starts_with('@')) {
      value = context.session().UserVariable(name.substr(1), &type);
    } else {
      size_t i = 0;
      // The parser checked that the name exists.
      while (!EqualNames(variables.names[i], name)) i++;
      type = call.arg(variables.values[i]).type();
      value = call.EvalArg(variables.values[i], context);
    }
    if (value.is_null()) return std::string();
    return std::string(types::ToTextIn(value, type, types::kUtf8mb4Charset, ConversionOf(context)));
  };
  const auto to_number = [&context](std::string_view text, bool whole) {
    const Value value = Value::String(text);
    return whole ? types::ToInteger(value, TextType(), ConversionOf(context)).ToDouble()
                 : types::ToDouble(value, TextType(), ConversionOf(context));
  };
  return {&nodes, &ComparisonCollation(call), variable, to_number};
}

bool XmlArg(const FunctionCall& call, EvalContext& context, std::string_view* xml,
            std::vector<types::XmlNode>* nodes) {
  if (!Utf8Arg(call, 0, context, xml)) return false;
  std::string error;
  if (types::ParseXml(*xml, nodes, &error)) return true;
  context.diagnostics->Warn(ErrorCode::kWrongValue, "XML", error);
  return false;
}

Value ToResultCharset(const FunctionCall& call, EvalContext& context, std::string_view text) {
  return Value::String(types::ToTextIn(Value::String(context.arena->Copy(text)), TextType(),
                                       CharsetOf(call), ConversionOf(context)));
}

Value EvalExtractValue(const FunctionCall& call, EvalContext& context) {
  std::string_view xml, path;
  std::vector<types::XmlNode> nodes;
  if (!Utf8Arg(call, 1, context, &path)) return Value::Null();
  const Variables variables(call, kExtractArgs);
  const auto expression = types::ParseXPath(path, variables.names);
  if (!XmlArg(call, context, &xml, &nodes)) return Value::Null();
  return ToResultCharset(call, context,
                         XPathText(*expression, ContextOf(call, nodes, variables, context)));
}

Value EvalUpdateXml(const FunctionCall& call, EvalContext& context) {
  std::string_view xml, path, replacement;
  std::vector<types::XmlNode> nodes;
  if (!Utf8Arg(call, 1, context, &path)) return Value::Null();
  const Variables variables(call, kUpdateArgs);
  const auto expression = types::ParseXPath(path, variables.names);
  if (!XmlArg(call, context, &xml, &nodes) || !Utf8Arg(call, 2, context, &replacement) ||
      !expression->IsNodes())
    return Value::Null();
  const std::vector<uint32_t> found =
      FindXPath(*expression, ContextOf(call, nodes, variables, context));
  if (found.size() != 1) return ToResultCharset(call, context, xml);
  if (found[0] == 0) return ToResultCharset(call, context, replacement);
  std::string text(xml.substr(0, nodes[found[0]].begin));
  text += replacement;
  text += xml.substr(nodes[found[0]].end);
  return ToResultCharset(call, context, text);
}

constexpr FunctionDef kXmlTable[] = {
    {"extractvalue", 2, 2, BindXml<kExtractArgs>, EvalExtractValue},
    {"extractvalue with variables", 4, -1, BindXml<kExtractArgs>, EvalExtractValue},
    {"updatexml", 3, 3, BindXml<kUpdateArgs>, EvalUpdateXml},
    {"updatexml with variables", 5, -1, BindXml<kUpdateArgs>, EvalUpdateXml},
};

}  // namespace

FunctionTable XmlFunctions() { return kXmlTable; }

}  // namespace sixfold::exec
