#include "core/engine/exec/ddl/alter/row_converter.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/dml/pipeline/row_pipeline.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

uint64_t CopyRows(SessionContext& session, const catalog::TablePtr& from,
                  const catalog::TablePtr& to, const CopyOptions& options) {
  RowConverter converter(session, from, to, options.by_name);
  if (options.uses_copy_rules) converter.UseCopyRules();
  txn::Transaction& transaction = session.transaction();
  const auto reader = transaction.NewReader(from);
  RowPipeline pipeline(session, to, nullptr,
                       {.steps = kRebuildWriteSteps,
                        .on_duplicate = OnDuplicate::kReport,
                        .stores = options.to_stores});
  if (!options.from_stores.empty()) reader->SelectStores(options.from_stores);

  std::vector<uint32_t> columns;
  for (uint32_t i = 0; i < from->columns.size(); ++i) columns.push_back(i);
  txn::ScanRequest request;
  request.columns = columns;
  request.lock = txn::LockMode::kShared;
  reader->Open(request);

  types::RowBatch batch(static_cast<uint32_t>(columns.size()), types::kMaxBatchRows);
  std::vector<types::Value> row(columns.size());
  uint64_t copied = 0;
  for (batch.Reset(); reader->Next(&batch); batch.Reset()) {
    session.CheckInterrupted();
    for (uint32_t r = 0; r < batch.rows(); ++r, ++copied) {
      for (const uint32_t c : columns) row[c] = batch.at(c, r);
      const std::span<const types::Value> converted = converter.Convert(row, batch.arena());
      if (pipeline.InsertPrepared(converted, batch.arena()) == RowOutcome::kDuplicate)
        converter.ThrowDuplicate(pipeline.conflict().duplicate_index);
    }
  }
  return copied;
}

}  // namespace sixfold::exec
