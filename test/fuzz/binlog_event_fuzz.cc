// Fuzzes the decoder of an external source's binary log. The input is a file of such a log without
// its first four bytes. The corpus was written by MySQL and MariaDB with checksums turned off.
#include <algorithm>

#include "core/engine/binlog/decode/json_column.h"
#include "core/engine/binlog/decode/transaction_decoder.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_view.h"

namespace sixfold::binlog {
namespace {

constexpr size_t kFuzzedTransactionBytes = 1 << 20;

/// Reads the JSON values of an event, and applies its partial updates.
void ReadFuzzedJson(const RowsEvent& rows) {
  for (size_t i = 0; i < rows.after.size(); ++i) {
    const bool is_json =
        rows.table->columns[i % rows.table->columns.size()].type == SourceType::kJson;
    if (!is_json || rows.after[i].is_null()) continue;
    const bool has_old = i < rows.before.size() && !rows.before[i].is_null();
    types::Json document =
        has_old ? types::JsonView(rows.before[i].bytes()).ToTree() : types::Json();
    if (rows.after[i].is_string()) ApplyJsonDiffs(rows.after[i].bytes(), &document);
    types::EncodeJson(document);
  }
}

void DecodeFuzzedEvents(std::string_view events) {
  TransactionDecoder decoder(
      {.checksums = false, .max_transaction_bytes = kFuzzedTransactionBytes});
  while (!events.empty()) {
    const auto header = EventHeader::Parse(events);
    const size_t bytes = std::min<size_t>(header ? header->event_bytes : SIZE_MAX, events.size());
    // The copy lets AddressSanitizer detect a read beyond the event.
    auto transaction = decoder.Add(std::string(events.substr(0, bytes)));
    events.remove_prefix(bytes);
    if (transaction == nullptr) continue;
    if (transaction->kind == SourceTransaction::Kind::kXaPrepare) {
      transaction =
          TransactionDecoder::DecodePrepared(transaction->prepared_events, kFuzzedTransactionBytes);
    }
    for (const SourceChange& change : transaction->changes) {
      const auto* rows = std::get_if<RowsEvent>(&change.event);
      if (rows == nullptr) continue;
      ReadFuzzedJson(*rows);
      DecodeColumnDetails(*rows->table);
    }
  }
}

}  // namespace
}  // namespace sixfold::binlog

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  try {
    sixfold::binlog::DecodeFuzzedEvents({reinterpret_cast<const char*>(data), size});
  } catch (const sixfold::SqlError&) {
    // Any error is a correct answer to malformed input.
  }
  return 0;
}
