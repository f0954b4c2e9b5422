// Determines the common collation of several string operands, following "Collation Coercibility in
// Expressions" in the MySQL manual.
//
// Each operand has a coercibility, from 0 (an explicit COLLATE clause) to 6 (NULL), and the lower
// value takes precedence. An operand that contains only ASCII can be converted to any character
// set. If the coercibilities are equal, Unicode takes precedence over other character sets, a
// binary string over a nonbinary string, and a _bin collation over the other collations of its
// character set.
#include <algorithm>
#include <array>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using types::Collation;
using types::TypeId;

constexpr uint8_t kExplicit = 0;
constexpr uint8_t kNone = 1;
constexpr uint8_t kImplicit = 2;
constexpr uint8_t kSystemConstant = 3;
constexpr uint8_t kCoercible = 4;
constexpr uint8_t kNumeric = 5;
constexpr uint8_t kIgnorable = 6;

constexpr std::array<const char*, 7> kCoercibilityNames = {
    "EXPLICIT", "NONE", "IMPLICIT", "SYSCONST", "COERCIBLE", "NUMERIC", "IGNORABLE"};

struct Operand {
  const Collation* collation = nullptr;
  uint8_t strength = kIgnorable;
  bool ascii = true;  // True if the operand contains only ASCII characters.
};

bool IsUnicode(const Collation& collation) {
  return collation.charset->kind >= types::CharsetKind::kUtf8mb3;
}

// Returns true for the character sets to which MySQL converts the other Unicode character sets.
bool IsPreferredUnicode(const Collation& collation) {
  return collation.charset->kind == types::CharsetKind::kUtf8mb4 ||
         collation.charset->kind == types::CharsetKind::kUtf32;
}

// Returns true if `expression` is treated as pure ASCII at bind time. This covers ASCII literals,
// numbers, parameters, columns in the ascii character set, and calls on such arguments.
bool IsAsciiOnly(const Expression& expression) {
  const types::DataType& type = expression.type();
  if (type.collation == nullptr) return type.id != TypeId::kJson;
  if (type.collation->charset->kind == types::CharsetKind::kAscii) return true;
  if (const auto* literal = dynamic_cast<const LiteralExpr*>(&expression)) {
    const types::Value& value = literal->value();
    if (!value.is_string()) return true;
    if (type.collation->charset->IsAsciiBased()) return types::IsAscii(value.bytes());
    std::string text;
    types::ConvertCharset(value.bytes(), *type.collation->charset, types::kUtf8mb4Charset, &text);
    return types::IsAscii(text);
  }
  if (const auto* constant = dynamic_cast<const plan::ConstantExpr*>(&expression))
    return IsAsciiOnly(*constant->inner());
  if (dynamic_cast<const plan::ParameterExpr*>(&expression) != nullptr) return true;
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  if (call == nullptr || call->def().name == "char") return false;
  return std::all_of(call->args().begin(), call->args().end(),
                     [](const Expression* arg) { return IsAsciiOnly(*arg); });
}

// Returns true if `expression` is a literal with characters that `charset` cannot represent.
// Converting it would change its value.
bool IsUnrepresentableLiteral(const Expression& expression, const types::Charset& charset) {
  if (const auto* constant = dynamic_cast<const plan::ConstantExpr*>(&expression))
    return IsUnrepresentableLiteral(*constant->inner(), charset);
  const auto* literal = dynamic_cast<const LiteralExpr*>(&expression);
  if (literal == nullptr || !literal->value().is_string()) return false;
  const Collation* own = literal->type().collation;
  if (own == nullptr || own->charset == &charset || own->IsBinary()) return false;
  std::string converted;
  return types::ConvertCharset(literal->value().bytes(), *own->charset, charset, &converted) > 0;
}

const plan::ParameterExpr* ParameterIn(const Expression& expression) {
  if (const auto* constant = dynamic_cast<const plan::ConstantExpr*>(&expression))
    return ParameterIn(*constant->inner());
  return dynamic_cast<const plan::ParameterExpr*>(&expression);
}

Operand OperandOf(const Expression& expression, BindContext& context) {
  const types::DataType& type = expression.type();
  if (type.id == TypeId::kNull) return {};
  if (type.id == TypeId::kJson) return {&types::kUtf8mb4Bin, kImplicit, false};
  if (type.id == TypeId::kBit) return {&types::kBinaryCollation, kImplicit, false};
  // Numbers and dates become ASCII strings in the connection's collation, and are highly coercible.
  if (type.collation == nullptr) return {ConnectionCollation(context), kNumeric, true};
  // Look the collation up by ID, because a column may use an older version of it.
  return {types::FindCollation(type.collation->id), std::min(expression.coercibility(), kIgnorable),
          IsAsciiOnly(expression)};
}

// Returns true if `a` takes precedence over `b` and its character set can represent all of `b`.
bool Covers(const Operand& a, const Operand& b) {
  if (a.strength > b.strength) return false;
  const bool stronger = a.strength < b.strength;
  const bool wider = !IsUnicode(*b.collation) || IsPreferredUnicode(*a.collation);
  if (IsUnicode(*a.collation) && (stronger || wider)) return true;
  return b.ascii && (stronger || !a.ascii);
}

// Merges `next` into `*all` when their character sets differ. Returns false if neither can be
// converted to the other.
bool JoinCharsets(const Operand& next, Operand* all) {
  if (all->collation->IsBinary()) {
    if (next.strength < all->strength) *all = next;
  } else if (next.collation->IsBinary()) {
    if (next.strength <= all->strength) *all = next;
  } else if (Covers(*all, next)) {
    return true;
  } else if (Covers(next, *all)) {
    *all = next;
  } else if (all->strength < next.strength && next.strength >= kSystemConstant) {
    return true;
  } else if (next.strength < all->strength && all->strength >= kSystemConstant) {
    *all = next;
  } else {
    return false;
  }
  return true;
}

// Merges `next` into `*all` when they have the same character set. Returns false if they have
// different explicit collations.
bool JoinCollations(const Operand& next, Operand* all) {
  if (all->strength < next.strength) return true;
  if (next.strength < all->strength) {
    *all = next;
    return true;
  }
  if (all->collation == next.collation) return true;
  if (all->strength == kExplicit) return false;
  if (all->collation->ComparesBytes()) return true;
  if (!next.collation->ComparesBytes()) {
    all->strength = kNone;
    all->collation = &types::BinCollation(*all->collation->charset);
  } else {
    *all = next;
  }
  return true;
}

bool Join(const Operand& next, Operand* all) {
  const bool ascii = all->ascii && next.ascii;
  const bool agree = all->collation->charset == next.collation->charset ? JoinCollations(next, all)
                                                                        : JoinCharsets(next, all);
  all->ascii = ascii;
  return agree;
}

SqlError IllegalMix(const std::vector<Operand>& operands, std::string_view name) {
  if (name == "in") name = " IN ";  // MySQL spells it this way in the message.
  auto collation = [&](size_t i) {  // A NULL operand has no collation.
    const Collation* own = operands[i].collation;
    return own != nullptr ? own->name : types::kBinaryCollation.name;
  };
  auto strength = [&](size_t i) { return kCoercibilityNames[operands[i].strength]; };
  if (operands.size() == 2) {
    return MakeError(ErrorCode::kCantAggregate2collations, collation(0), strength(0), collation(1),
                     strength(1), name);
  }
  if (operands.size() == 3) {
    return MakeError(ErrorCode::kCantAggregate3collations, collation(0), strength(0), collation(1),
                     strength(1), collation(2), strength(2), name);
  }
  return MakeError(ErrorCode::kCantAggregateNcollations, name);
}

}  // namespace

const Collation* ConnectionCollation(BindContext& context) {
  // A table definition means the same in every session.
  if (context.in_table_definition) return &types::kUtf8mb4Collation;
  const Collation* collation =
      context.environment != nullptr ? context.environment->connection_collation() : nullptr;
  return collation != nullptr ? collation : &types::kUtf8mb4Collation;
}

const Collation* AggregateCollations(const FunctionCall& call, size_t from, size_t to,
                                     BindContext& context, uint8_t* coercibility,
                                     CollationUse use) {
  Operand all;
  std::vector<Operand> operands;
  bool agree = true;
  bool charsets_conflict = false;  // A later explicit collation can still resolve the conflict.
  for (size_t i = from; i < std::min(to, call.args().size()); ++i) {
    const Operand next = OperandOf(call.arg(i), context);
    operands.push_back(next);
    if (next.collation == nullptr) continue;
    if (all.collation == nullptr) {
      all = next;
    } else if (!Join(next, &all)) {
      agree = agree && all.collation->charset != next.collation->charset;
      charsets_conflict = true;
      all.collation = &types::kBinaryCollation;
      all.strength = kNone;
    }
  }
  agree = agree && (!charsets_conflict || all.strength == kExplicit);
  if (agree && all.collation != nullptr && !all.collation->IsBinary()) {
    const types::Charset& charset = *all.collation->charset;
    for (size_t i = 0; i < operands.size(); ++i) {
      const Expression& arg = call.arg(from + i);
      agree = agree && (operands[i].ascii || !IsUnrepresentableLiteral(arg, charset));
      const auto* parameter = ParameterIn(arg);
      const bool other = parameter != nullptr && operands[i].collation != nullptr &&
                         operands[i].collation->charset != &charset;
      if (other && context.memory != nullptr) {
        // A literal that the plan cache has replaced fails with the same error as other literals.
        context.memory->narrow_parameters.push_back(
            {parameter->ordinal(), &charset,
             parameter->example() != nullptr
                 ? IllegalMix(operands, call.def().name)
                 : MakeError(ErrorCode::kImpossibleStringConversion, operands[i].collation->name,
                             all.collation->name, "parameter")});
      }
    }
  }
  if (!agree || (use == CollationUse::kComparison && all.strength == kNone))
    throw IllegalMix(operands, call.def().name);
  if (all.collation == nullptr) {
    *coercibility = kIgnorable;
    return use == CollationUse::kResult ? &types::kBinaryCollation : ConnectionCollation(context);
  }
  // If all operands are numbers, the result is a coercible string in the connection's collation.
  *coercibility = all.strength == kNumeric ? kCoercible : all.strength;
  // If a column uses an older version of the collation, return that version, so that comparisons
  // agree with the order of the column's indexes.
  for (size_t i = 0; i < operands.size(); ++i) {
    const Collation* own = call.arg(from + i).type().collation;
    if (own != nullptr && own->id == all.collation->id && operands[i].strength == all.strength &&
        own != all.collation)
      return own;
  }
  return all.collation;
}

}  // namespace sixfold::exec
