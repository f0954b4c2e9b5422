#include "core/engine/exec/functions/string/well_formed_text.h"

#include "core/base/bytes.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {

bool TruncateToWellFormed(const types::Charset& charset, EvalContext& context,
                          std::string_view* text) {
  constexpr size_t kReportedBytes = 3;
  if (charset.IsSingleByte()) return true;
  const size_t good = types::WellFormedBytes(charset, *text);
  if (good == text->size()) return true;
  context.diagnostics->Warn(ErrorCode::kInvalidCharacterString, charset.name,
                            ToUpperHex(text->substr(good, kReportedBytes)));
  *text = text->substr(0, good);
  return (ConversionOf(context).sql_mode & types::kSqlModeStrict) == 0;
}

}  // namespace sixfold::exec
