// The metered usage of each cluster over a period, including clusters that have been deleted since.

import { callOwner, Polled, url } from "../shared/api.js";
import { $, element, nowrapCell, numberCell, showList } from "../shared/elements.js";
import { bytes, decimal } from "../shared/format.js";

const kRefreshMs = 10000;
const kDayS = 86400;

/** Both days of the period are included, and they are days in UTC. */
async function requestUsage() {
  const [from, to] = [$("usage-from"), $("usage-to")].map((input) => input.valueAsNumber / 1000);
  if (!(from <= to)) throw new Error("Choose a first day that is not after the last day.");
  return callOwner("GET", url`/v1/usage?from=${from}&to=${to + kDayS}`);
}
const usage = new Polled(requestUsage, { clusters: [] }, kRefreshMs);

function usageRow(cluster) {
  const hours = Object.entries(cluster.instance_seconds).map(([name, seconds]) => element("div", {}, `${decimal(seconds / 3600)} ${name}`));
  return [nowrapCell(cluster.id), nowrapCell(cluster.state), numberCell(decimal(cluster.acu_seconds / 3600)),
    element("td", { class: "number" }, ...(hours.length > 0 ? hours : ["0"])),
    ...[cluster.storage_bytes_average, cluster.backup_bytes_average, cluster.written_bytes, cluster.read_bytes].map((size) => numberCell(bytes(size)))];
}

export async function refreshUsage() {
  await usage.refresh();
  showList($("usage"), usage, ["Cluster", "State", "ACU-hours", "Instance-hours", "Average storage", "Average backup", "Written", "Read"],
    usage.error ? [] : usage.value.clusters.map(usageRow), "No usage was recorded in this period.");
}

$("usage-to").value = new Date().toISOString().slice(0, 10);
$("usage-from").value = `${$("usage-to").value.slice(0, 8)}01`;
for (const input of [$("usage-from"), $("usage-to")]) {
  input.addEventListener("change", () => {
    usage.expire();
    refreshUsage();
  });
}
