// The newest operating system metrics of the host that serves the console.

import { call, Polled } from "../shared/api.js";
import { $, numberCell, show, table } from "../shared/elements.js";
import { bytes } from "../shared/format.js";

const host = new Polled(() => call("GET", "/v1/os-metrics"), { metrics: [] });

function summary({ instanceID, numVCPUs, cpuUtilization: cpu, loadAverageMinute: load, memory, fileSys }) {
  const fullest = fileSys.reduce((max, one) => (one.usedPercent > (max?.usedPercent ?? -1) ? one : max), undefined);
  return `${instanceID}: ${numVCPUs} vCPUs ${cpu.total} % busy, load ${load.one}, ` +
    `${bytes(memory.total * 1024)} of memory, ${bytes((memory.free + memory.cached) * 1024)} of it free or cached` +
    (fullest ? `; ${fullest.mountPoint} is ${fullest.usedPercent} % full` : "");
}

export async function refreshHost() {
  await host.refresh();
  const { interval_s: interval, metrics: [newest] } = host.value;
  show($("host-summary"), host.error ||
    (newest ? summary(newest) : interval === 0 ? "OS metrics are disabled (os_metrics_interval_s: 0)." : "Waiting for the first sample."));
  show($("host-processes"), newest && table(["Process", "CPU %", "Memory"],
    newest.processList.map((process) => [process.name, process.cpuUsedPc, numberCell(bytes(process.rss * 1024))])));
}
