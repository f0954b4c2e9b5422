// Shows the output of EXPLAIN FORMAT=TREE and of EXPLAIN ANALYZE as a table with a row for each step.

import { element, numberCell, table, treeNode } from "../shared/elements.js";
import { decimal } from "../shared/format.js";

const kIndent = 4;
const kStep = new RegExp(String.raw`^(?<indent> *)(?:-> )?(?<name>.*?)(?:  \(cost=(?<cost>\S+) rows=(?<estimate>[^\s)]+)\))?` +
  String.raw`(?: \(actual time=\S+\.\.(?<ms>\S+) rows=(?<rows>\S+) loops=(?<loops>\d+)\)| \((?<skipped>never executed)\))?$`, "s");

/** Returns the steps. The server reports averages for one loop, and `totalMs` is the time of all loops. */
function parsePlan(text) {
  return text.trimEnd().split(/\n(?= *-> )/).map((line) => {
    const step = kStep.exec(line).groups;
    return { ...step, depth: Math.floor(step.indent.length / kIndent), loops: step.skipped ? 0 : step.loops, totalMs: step.ms && step.ms * step.loops };
  });
}

export function planTable(text) {
  const steps = parsePlan(text);
  const measured = steps.some(({ loops }) => loops !== undefined);
  const columns = measured ? { estimate: "Estimated rows", rows: "Rows per loop", loops: "Loops", totalMs: "Total time (ms)" }
    : { estimate: "Estimated rows", cost: "Cost" };
  const weight = measured ? "totalMs" : "cost";
  const max = Math.max(...steps.map((step) => step[weight] ?? 0));
  return table(["Step", ...Object.values(columns), "Share"], steps.map((step) => [
    element("td", { class: "step" }, treeNode(step.depth, step.name)),
    ...Object.keys(columns).map((key) => numberCell(step[key] === undefined ? "" : decimal(Number(step[key])))),
    element("td", { class: "short" }, step[weight] !== undefined && element("meter", { max, value: step[weight], "aria-label": columns[weight] })),
  ]));
}
