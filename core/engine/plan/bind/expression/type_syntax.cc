#include "core/engine/plan/bind/expression/type_syntax.h"

#include <absl/strings/ascii.h>

#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

types::DataType CastType(const sql::TypeSyntax& syntax, SessionContext& session) {
  using types::TypeId;
  types::DataType type;
  if (syntax.array) {
    throw MakeError(ErrorCode::kNotSupportedYet,
                    "Use of CAST( .. AS .. ARRAY) outside of functional index in "
                    "CREATE(non-SELECT)/ALTER TABLE or in general expressions");
  }
  switch (syntax.keyword) {
    case sql::TypeKeyword::kSigned:
    case sql::TypeKeyword::kUnsigned:
      type.id = TypeId::kBigInt;
      type.is_unsigned = syntax.keyword == sql::TypeKeyword::kUnsigned;
      type.length = 21;
      return type;
    case sql::TypeKeyword::kDecimal:
      type.id = TypeId::kDecimal;
      type.precision = static_cast<uint8_t>(syntax.length <= 0 ? 10 : syntax.length);
      type.scale = static_cast<uint8_t>(std::max(0, syntax.decimals));
      if (syntax.length > 65) throw MakeError(ErrorCode::kTooBigPrecision, syntax.length, "", 65);
      if (syntax.decimals > 30) throw MakeError(ErrorCode::kTooBigScale, syntax.decimals, "", 30);
      if (type.scale > type.precision) throw MakeError(ErrorCode::kMBiggerThanD, "");
      type.length = type.precision + 2u;
      return type;
    case sql::TypeKeyword::kFloat:
      type.id = syntax.length > 24 ? TypeId::kDouble : TypeId::kFloat;
      type.scale = 31;
      return type;
    case sql::TypeKeyword::kDouble:
      type.id = TypeId::kDouble;
      type.scale = 31;
      return type;
    case sql::TypeKeyword::kDate:
      type.id = TypeId::kDate;
      return type;
    case sql::TypeKeyword::kTime:
    case sql::TypeKeyword::kDateTime:
      type.id = syntax.keyword == sql::TypeKeyword::kTime ? TypeId::kTime : TypeId::kDatetime;
      type.scale = static_cast<uint8_t>(std::max<int64_t>(0, syntax.length));
      if (type.scale > 6) throw MakeError(ErrorCode::kTooBigPrecision, type.scale, "CAST", 6);
      return type;
    case sql::TypeKeyword::kYear:
      type.id = TypeId::kYear;
      type.is_unsigned = true;
      return type;
    case sql::TypeKeyword::kJson:
      type.id = TypeId::kJson;
      return type;
    case sql::TypeKeyword::kBinary:
    case sql::TypeKeyword::kVarBinary:
      type.id = TypeId::kVarbinary;
      type.collation = &types::kBinaryCollation;
      type.length = syntax.length < 0 ? UINT32_MAX : static_cast<uint32_t>(syntax.length);
      if (syntax.keyword == sql::TypeKeyword::kBinary && syntax.length >= 0)
        type.id = TypeId::kBinary;
      return type;
    case sql::TypeKeyword::kChar:
    case sql::TypeKeyword::kVarChar: {
      type.id = TypeId::kVarchar;
      type.length = syntax.length < 0 ? UINT32_MAX : static_cast<uint32_t>(syntax.length);
      type.collation = session.connection_collation();
      if (syntax.national) type.collation = &types::kUtf8mb3Collation;
      if (!syntax.charset.empty()) {
        const types::Charset* charset = types::FindCharset(syntax.charset);
        if (charset == nullptr)
          throw MakeError(ErrorCode::kUnknownCharacterSet, std::string(syntax.charset));
        type.collation = &types::DefaultCollation(*charset);
      }
      if (syntax.binary) type.collation = &types::BinCollation(*type.collation->charset);
      return type;
    }
    case sql::TypeKeyword::kPoint:
    case sql::TypeKeyword::kLineString:
    case sql::TypeKeyword::kPolygon:
    case sql::TypeKeyword::kMultiPoint:
    case sql::TypeKeyword::kMultiLineString:
    case sql::TypeKeyword::kMultiPolygon:
    case sql::TypeKeyword::kGeometryCollection:
      type.id = TypeId::kGeometry;
      type.collation = &types::kBinaryCollation;
      type.length = static_cast<uint32_t>(syntax.keyword) -
                    static_cast<uint32_t>(sql::TypeKeyword::kGeometry);
      return type;
    default:
      throw MakeError(ErrorCode::kNotSupportedYet, "CAST to this type");
  }
}

types::DataType ElementType(const sql::TypeSyntax& syntax, SessionContext& session) {
  using types::TypeId;
  constexpr uint32_t kMaxCharacters = 512;
  sql::TypeSyntax plain = syntax;
  plain.array = false;
  if (plain.charset.empty()) plain.charset = "utf8mb4";  // The connection has no influence.
  types::DataType type = CastType(plain, session);
  if (type.id == TypeId::kYear || type.id == TypeId::kFloat || type.id == TypeId::kDouble ||
      type.id == TypeId::kJson || type.id == TypeId::kGeometry) {
    throw MakeError(
        ErrorCode::kNotSupportedYet,
        "CAST-ing data to array of " + absl::AsciiStrToUpper(types::DataTypeName(type)));
  }
  if (!type.IsString()) return type;
  const bool bytes = type.collation->IsBinary();
  if (syntax.national || syntax.binary || (!syntax.charset.empty() && !bytes))
    throw MakeError(ErrorCode::kNotSupportedYet, "specifying charset for multi-valued index");
  if (type.length > kMaxCharacters)
    throw MakeError(ErrorCode::kNotSupportedYet, "CAST-ing data to array of char/binary BLOBs");
  type.id = bytes ? TypeId::kVarbinary : TypeId::kVarchar;
  if (!bytes) type.collation = types::FindCollation("utf8mb4_0900_bin");
  return type;
}

}  // namespace sixfold::plan
