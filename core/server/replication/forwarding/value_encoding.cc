#include "core/server/replication/forwarding/value_encoding.h"

#include <array>

namespace sixfold::server::forwarding {
namespace {

using plan::ResultColumn;

constexpr std::array kColumnFlags = {&ResultColumn::is_materialized, &ResultColumn::primary_key,
                                     &ResultColumn::unique_key,      &ResultColumn::multiple_key,
                                     &ResultColumn::auto_increment,  &ResultColumn::no_default,
                                     &ResultColumn::set_to_now,      &ResultColumn::now_on_update};
constexpr std::array kColumnNames = {&ResultColumn::schema,         &ResultColumn::table,
                                     &ResultColumn::original_table, &ResultColumn::name,
                                     &ResultColumn::original_name,  &ResultColumn::view,
                                     &ResultColumn::name_in_from};

}  // namespace

void PutColumn(std::string* out, const ResultColumn& column) {
  for (const auto name : kColumnNames) PutLengthPrefixed(out, column.*name);
  PutFixed(out, column.source);
  types::PutFlagBits(out, column, kColumnFlags);
  PutType(out, column.type);
}

StatusOr<ResultColumn> ReadColumn(ByteReader& in) {
  ResultColumn column;
  for (const auto name : kColumnNames) column.*name = in.LengthPrefixed();
  column.source = in.Fixed<plan::ColumnSource>();
  if (column.source > plan::ColumnSource::kWindow) return InvalidArgument("a column is malformed");
  types::ReadFlagBits(in, column, kColumnFlags);
  ASSIGN_OR_RETURN(column.type, ReadType(in));
  return column;
}

}  // namespace sixfold::server::forwarding
