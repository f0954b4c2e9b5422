// The charts of the metrics that sixfoldd has recorded, with a line for each instance.

import { callOwner, clusterId, Polled, url } from "../shared/api.js";
import { Chart, seriesStyle } from "../shared/chart.js";
import { $, element, show } from "../shared/elements.js";
import { bytes, decimal } from "../shared/format.js";
import { state } from "../shared/state.js";

const kRefreshMs = 10000;
const kMaxPoints = 180;
const kCharts = [
  { metric: "CPUUtilization", title: "CPU (%)" },
  { metric: "DatabaseConnections", title: "Connections" },
  { metric: "Queries", title: "Statements per second" },
  { metric: "ServerlessDatabaseCapacity", title: "Capacity (ACU)", when: () => Boolean(state.status.serverless) },
  { metric: "SelectLatency", title: "SELECT latency (ms)" },
  { metric: "CommitLatency", title: "Commit latency (ms)" },
  { metric: "AuroraReplicaLag", title: "Replica lag (ms)" },
  { metric: "FreeableMemory", title: "Free memory", format: bytes },
  { metric: "VolumeBytesUsed", title: "Volume size", format: bytes },
  { metric: "AuroraVolumeBytesLeftTotal", title: "Free space on the fullest disk", format: bytes },
];

const charts = kCharts.map((chart) => {
  const canvas = element("div", { class: "chart", role: "img", "aria-label": chart.title });
  const container = element("div", {}, element("h3", {}, chart.title), canvas);
  $("history").append(container);
  return { ...chart, container, chart: new Chart(canvas, 160, chart.format ?? decimal) };
});

function requestHistory() {
  const minutes = Number($("history-minutes").value);
  const from = Math.floor(Date.now() / 1000) - minutes * 60;
  const metrics = kCharts.map(({ metric }) => metric).join();
  return callOwner("GET", url`/v1/history?cluster_id=${clusterId}&metrics=${metrics}&by=instance&from=${from}&step_s=${60 * Math.ceil(minutes / kMaxPoints)}`);
}
const recorded = new Polled(requestHistory, null, kRefreshMs);

/** Returns the indexes of the points that have no neighbor, which a line would not show. */
function isolatedPoints(plot, series) {
  const values = plot.data[series];
  return [...values.keys()].filter((i) => values[i] !== null && (values[i - 1] ?? null) === null && (values[i + 1] ?? null) === null);
}

function drawHistory({ from, to, step_s: step, series }) {
  const first = Math.min(from - (from % step), ...series.map((one) => one.times[0] ?? from));
  const times = Array.from({ length: Math.floor((to - first) / step) + 1 }, (_, i) => first + i * step);
  // An instance has the same color in every chart.
  const instances = [...new Set(series.map((one) => one.instance).filter(Boolean))].sort();
  for (const { metric, when, container, chart } of charts) {
    const lines = series.filter((one) => one.metric === metric);
    container.hidden = when !== undefined && !when();
    chart.draw([from, to], times, lines.map((one) => {
      const values = times.map(() => null);
      one.times.forEach((time, i) => (values[Math.floor((time - first) / step)] = one.average[i]));
      const style = seriesStyle(Math.max(0, instances.indexOf(one.instance)));
      return { label: one.instance || clusterId, values, width: 2, ...style, points: { show: false, filter: isolatedPoints, fill: style.stroke } };
    }));
  }
}

export async function refreshHistory() {
  if (!(await recorded.refresh()) || state.status === null) return;
  show($("history-problem"), recorded.error);
  if (recorded.loaded) drawHistory(recorded.value);
}

$("history-minutes").addEventListener("change", () => {
  recorded.expire();
  refreshHistory();
});
