// The largest tables of the cluster.

import { call, Polled } from "../shared/api.js";
import { $, numberCell, showList } from "../shared/elements.js";
import { bytes } from "../shared/format.js";

const kRefreshMs = 30000;

const largest = new Polled(() => call("GET", "/v1/tables"), { tables: [] }, kRefreshMs);

function tableRow({ database, table, rows, data_bytes: data, index_bytes: indexes }) {
  return [database, table, numberCell(rows.toLocaleString("en")), ...[data, indexes, data + indexes].map((size) => numberCell(bytes(size)))];
}

export async function refreshTables() {
  await largest.refresh();
  showList($("largest-tables"), largest, ["Database", "Table", "Rows", "Data", "Indexes", "Total"], largest.value.tables.map(tableRow),
    "The cluster has no tables.");
}
