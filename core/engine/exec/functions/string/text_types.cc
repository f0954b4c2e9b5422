#include "core/engine/exec/functions/string/text_types.h"

#include <algorithm>
#include <optional>

#include "core/engine/types/convert.h"

namespace sixfold::exec {
namespace {

// Returns argument `i` as an integer, or nullopt if it is absent, NULL or unknown at bind time.
std::optional<int64_t> KnownInteger(const FunctionCall& call, size_t i) {
  if (i >= call.args().size()) return std::nullopt;
  Arena arena;
  const types::Value value = BindTimeValue(call.arg(i), &arena);
  if (value.is_null()) return std::nullopt;
  return types::ToInteger(value, call.arg(i).type(), {.arena = &arena}).bits;
}

uint64_t AtLeastZero(int64_t count) { return count < 0 ? 0 : static_cast<uint64_t>(count); }

uint64_t LongestOf(const FunctionCall& call, ArgMeasure length_of, size_t from, size_t to) {
  uint64_t longest = 0;
  for (size_t i = from; i < to; ++i) longest = std::max(longest, length_of(call, i));
  return longest;
}

}  // namespace

void BindLeftOrRight(FunctionCall& call, BindContext& context) {
  uint64_t length = ArgLength(call, 0);
  if (const auto count = KnownInteger(call, 1)) length = std::min(length, AtLeastZero(*count));
  BindSubstringType(call, context, 0, length);
}

void BindSubstring(FunctionCall& call, BindContext& context) {
  uint64_t length = ArgLength(call, 0);
  if (const auto start = KnownInteger(call, 1)) {
    const uint64_t skipped = *start > 0 ? AtLeastZero(*start - 1) : 0;
    length = *start == 0 ? 0 : length - std::min(length, skipped);
    if (*start < 0 && *start > -int64_t{UINT32_MAX})
      length = std::min(length, static_cast<uint64_t>(-*start));
  }
  if (const auto count = KnownInteger(call, 2)) length = std::min(length, AtLeastZero(*count));
  BindSubstringType(call, context, 0, length);
}

void BindRepeat(FunctionCall& call, BindContext& context) {
  const auto count = KnownInteger(call, 1);
  const uint64_t length =
      count ? ArgLength(call, 0) * std::min(AtLeastZero(*count), kUnboundedTextLength)
            : kUnboundedTextLength;
  BindTextLike(call, context, 0, length);
}

void BindSpace(FunctionCall& call, BindContext& context) {
  const auto count = KnownInteger(call, 0);
  BindPlainText(call, context,
                count ? std::min(AtLeastZero(*count), kUnboundedTextLength) : kUnboundedTextLength);
  SetTextNullability(call, context);
}

void BindPad(FunctionCall& call, BindContext& context) {
  const auto length = KnownInteger(call, 1);
  const uint64_t known = length && *length >= 0 ? AtLeastZero(*length) : UINT32_MAX;
  BindTextLike(call, context, 0, length ? known : kUnboundedTextLength);
}

void BindInsertText(FunctionCall& call, BindContext& context) {
  BindText(
      call, context,
      [](const FunctionCall& texts, ArgMeasure length_of) {
        return length_of(texts, 0) + length_of(texts, 3);
      },
      0, 1);
}

void BindReplace(FunctionCall& call, BindContext& context) {
  BindText(
      call, context,
      [](const FunctionCall& texts, ArgMeasure length_of) {
        // Use MySQL's estimate, which can be too small: each character becomes a string that is one
        // character shorter than the replacement.
        return length_of(texts, 0) * (std::max<uint64_t>(length_of(texts, 2), 2) - 1);
      },
      0, 1);
}

void BindElt(FunctionCall& call, BindContext& context) {
  BindText(
      call, context,
      [](const FunctionCall& texts, ArgMeasure length_of) {
        return LongestOf(texts, length_of, 1, texts.args().size());
      },
      1);
}

void BindMakeSet(FunctionCall& call, BindContext& context) {
  BindText(
      call, context,
      [](const FunctionCall& texts, ArgMeasure length_of) {
        uint64_t length = texts.args().size() - 2;  // One comma between each two strings.
        for (size_t i = 1; i < texts.args().size(); ++i) length += length_of(texts, i);
        return length;
      },
      1);
}

void BindExportSet(FunctionCall& call, BindContext& context) {
  BindText(
      call, context,
      [](const FunctionCall& texts, ArgMeasure length_of) {
        constexpr uint64_t kBits = 64;
        const uint64_t separator = texts.args().size() > 3 ? length_of(texts, 3) : 1;
        return LongestOf(texts, length_of, 1, 3) * kBits + separator * (kBits - 1);
      },
      1, std::min<size_t>(call.args().size(), 4));
}

}  // namespace sixfold::exec
