// The query editor. It sends the password of a MySQL account with each statement, and keeps it only in its input field.

import { call, hasRole } from "../shared/api.js";
import { $, actionButton, element, hint, show, table } from "../shared/elements.js";
import { counted, decimal } from "../shared/format.js";
import { state } from "../shared/state.js";
import { planTable } from "./query_plan.js";

const kMaxRequestBytes = 64 * 1024;
const kNumericType = /^(\w*INT(EGER)?|DECIMAL|FLOAT|DOUBLE)\b/;
const editor = $("query-text");
let running = false;

function resultTable({ columns, rows }) {
  if (columns[0].name === "EXPLAIN" && rows.length === 1 && rows[0][0]?.startsWith("-> ")) return planTable(rows[0][0]);
  const cell = (value, i) => element("td", { class: kNumericType.test(columns[i].type) ? "number" : "value" },
    value ?? element("span", { class: "null" }, "NULL"));
  return table(columns.map(({ name }) => name), rows.map((row) => row.map(cell)));
}

function problem(text) {
  return element("p", { class: "bad-text" }, text);
}

function showResult(result) {
  const { columns, rows, truncated, matched_rows: matched, elapsed_ms: ms, warnings } = result;
  const outcome = columns.length === 0 ? `${counted(matched, "row")} matched` : columns[0].name === "EXPLAIN" ? "Explained" : counted(rows.length, "row");
  show($("query-status"),
    truncated ? problem(`The result is too large, so the session was ended after ${counted(rows.length, "row")}. Select fewer rows or columns.`)
      : hint(`${outcome} in ${decimal(ms)} ms.`),
    ...warnings.map((warning) => element("p", {}, warning)));
  show($("query-result"), columns.length > 0 && resultTable(result));
}

/** Returns the request for the selected text, or for all text if none is selected. */
function queryRequest({ prefix = "", readOnly = false }) {
  const sql = (editor.value.slice(editor.selectionStart, editor.selectionEnd) || editor.value).trim();
  const request = { user: $("query-user").value, password: $("query-password").value, database: $("query-database").value,
    sql: prefix + sql, read_only: readOnly };
  if (sql === "" || request.user === "") throw new Error("Enter a MySQL user and a statement.");
  if (new Blob([JSON.stringify(request)]).size > kMaxRequestBytes) throw new Error("The statement is longer than 64 KiB. Run it with a MySQL client.");
  return request;
}

/** The buttons stay enabled while a statement runs, because a disabled button would lose the keyboard focus. */
async function run(mode = {}) {
  if (running || !hasRole("admin")) return;
  running = true;
  show($("query-status"), hint("The statement is running. To stop it, kill it on the page Sessions."));
  show($("query-result"));
  try {
    showResult(await call("POST", "/v1/query", queryRequest(mode)));
  } catch (error) {
    show($("query-status"), problem(error.message));
  }
  running = false;
}

export function showQueryEditor() {
  // A default value has no effect on a field that the user has edited.
  $("query-user").defaultValue ||= state.cluster.config.master_user;
  $("query-database").defaultValue ||= state.cluster.config.database_name;
  show($("query-actions"),
    actionButton("Run", "admin", () => run(), { primary: true }),
    actionButton("Explain", "admin", () => run({ prefix: "EXPLAIN FORMAT=TREE " })),
    actionButton("Analyze", "admin", () => run({ prefix: "EXPLAIN ANALYZE ", readOnly: true })),
    !hasRole("admin") && "The query editor requires the role admin.");
}

editor.addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  if (!event.repeat) run();
});
// The next user of the page must find neither the password nor the data.
document.addEventListener("unauthorized", () => {
  editor.value = $("query-password").value = "";
  for (const id of ["query-status", "query-result"]) show($(id));
});
