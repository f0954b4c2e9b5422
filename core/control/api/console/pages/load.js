// The database load of one instance in average active sessions, like Aurora's Performance Insights.

import { call, Polled, url } from "../shared/api.js";
import { Chart, seriesStyle } from "../shared/chart.js";
import { $, element, setChoices, show, showList } from "../shared/elements.js";
import { decimal } from "../shared/format.js";
import { state, writerId } from "../shared/state.js";

const kRefreshMs = 10000;
const tabs = [...$("load-tabs").children];
const chart = new Chart($("load-chart"), 240, decimal);
let selectedTab = tabs[0];
let filter = null; // {by, name}, or null to show all load

function requestLoad() {
  const query = url`instance=${$("load-instance").value}&minutes=${$("load-minutes").value}` + (filter ? url`&${filter.by}=${filter.name}` : "");
  return Promise.all(["wait", selectedTab.dataset.by].map((by) => call("GET", `/v1/load?${query}&by=${by}`)));
}
const load = new Polled(requestLoad, [{ series: [] }, { series: [] }], kRefreshMs);

function drawLoad({ from, step_s: step, series }) {
  const times = series[0]?.values.map((_, i) => from + i * step) ?? [];
  // To stack the series, each area extends from zero to the running sum, and smaller areas are painted over larger ones.
  let sums = times.map(() => 0);
  const areas = series.map(({ name }, i) => {
    const { stroke } = seriesStyle(i);
    sums = sums.map((below, at) => below + series[i].values[at]);
    return { label: name, values: sums, stroke, fill: stroke, points: { show: false },
      value: (_, __, ___, at) => (at === null ? "" : load.value[0].series[i].values[at].toFixed(2)) };
  });
  chart.draw([from, times.at(-1) ?? from + $("load-minutes").value * 60], times, areas.reverse());
}

function showTop({ by, series }) {
  const highest = Math.max(...series.map((one) => one.average), 1e-9);
  const nameCell = (name) => (name === "" ? "(none)" : element("td", { class: "text" },
    element("button", { type: "button", class: "link", "data-key": name, onclick: () => filterLoad({ by, name }) }, name)));
  showList($("load-top"), load, ["Sessions", "Share", selectedTab.textContent], series.map(({ name, average }) => [
    Number(average.toFixed(3)), element("td", {}, element("meter", { max: highest, value: average }, average.toFixed(3))), nameCell(name),
  ]), "No sessions were active in this period.");
}

export async function refreshLoad() {
  if (state.status === null) return;
  setChoices($("load-instance"), state.status.instances.map(({ id }) => id), writerId());
  if (!$("load-instance").value || !(await load.refresh())) return;
  if (load.loaded) drawLoad(load.value[0]);
  showTop(load.value[1]);
}

function reloadLoad() {
  load.expire();
  refreshLoad();
}

/** Restricts the load to one statement, user, host, database or wait. Null removes the filter. */
function filterLoad(only) {
  filter = only;
  $("load-only").hidden = only === null;
  show($("load-only-name"), only?.name);
  reloadLoad();
}

function selectTab(tab) {
  selectedTab = tab;
  for (const other of tabs) {
    other.setAttribute("aria-selected", other === tab);
    other.tabIndex = other === tab ? 0 : -1;
  }
  tab.focus();
  reloadLoad();
}

for (const tab of tabs) tab.addEventListener("click", () => selectTab(tab));
$("load-tabs").addEventListener("keydown", (event) => {
  const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
  if (step) selectTab(tabs[(tabs.indexOf(event.target) + step + tabs.length) % tabs.length]);
});
$("load-all").addEventListener("click", () => filterLoad(null));
for (const choice of [$("load-instance"), $("load-minutes")]) choice.addEventListener("change", reloadLoad);
