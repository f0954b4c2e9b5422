// The list of long operations, which the pages for databases and for backups both show.

import { call, callOwner, clusterId, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { actionButton, actionsCell, element, nowrapCell, showList } from "../shared/elements.js";
import { formatTime } from "./timeline.js";

const kMaxFinishedOperations = 8;

const send = clusterId === null ? callOwner : call;
const operations = new Polled(async () => (await send("GET", "/v1/operations")).operations, []);

function isFinished(operation) {
  return operation.state !== "running" && operation.state !== "cancelling";
}

/** Returns text that changes whenever an operation finishes. */
export function finishedOperations() {
  return operations.value.filter(isFinished).map((one) => one.id).join();
}

function operationName({ kind, parameters }) {
  return [kind.replace(/[-_]/g, " "), parameters.name ?? parameters.path].filter(Boolean).join(" ");
}

function resultText({ kind, parameters, result }) {
  return [kind === "restore-table" && `Restored ${result.rows} rows into ${parameters.new_name}.`, result?.warning,
    ...(result?.warnings ?? []).map((warning) => `Warning: ${warning}.`)].filter(Boolean).join(" ");
}

function progressCell(operation) {
  if (isFinished(operation))
    return element("td", { class: operation.state === "failed" ? "text bad-text" : "text" }, operation.error?.message ?? resultText(operation));
  const { phase = "", done, total } = operation.progress;
  return element("td", { class: "text" }, element("progress", { "aria-label": "Progress", max: total || false, value: total ? done : false }),
    ` ${phase}`, total ? `: ${Math.floor(100 * Math.min(1, done / total))} %` : undefined);
}

function cancelOperation(operation) {
  showDialog({
    title: `Cancel the operation "${operationName(operation)}" of ${operation.cluster}?`, ok: "Cancel the operation",
    text: "The work that it has done so far is undone.",
    act: () => send("POST", url`/v1/operations/${operation.id}/cancel`, {}),
  });
}

export async function refreshOperations(container) {
  await operations.refresh();
  const newestFirst = [...operations.value].reverse();
  const shown = [...newestFirst.filter((one) => !isFinished(one)), ...newestFirst.filter(isFinished).slice(0, kMaxFinishedOperations)];
  showList(container, operations, ["Operation", "Cluster", "Started (UTC)", "State", "Details", "Actions"], shown.map((operation) => [
    operationName(operation), nowrapCell(operation.cluster), nowrapCell(formatTime(operation.started_us).slice(0, 19)),
    nowrapCell(operation.state), progressCell(operation),
    actionsCell(operation.state === "running" && actionButton("Cancel…", "admin", () => cancelOperation(operation), { key: operation.id })),
  ]), "This host has no recent operations.");
}
