// The web console. It polls the API every two seconds and asks for confirmation before every change.
// Strings from the cluster are inserted only as text nodes, never as HTML.
// This file has the overview page and the parts that it shares with the backups page (backups.js).

export const $ = (id) => document.getElementById(id);
const kRefreshMs = 2000;
const kLoadRefreshMs = 10000;
const kMaxSamples = 450; // 15 minutes
const kRoles = ["viewer", "operator", "admin"];
const kPalette = ["#2f7d4f", "#c2571a", "#3567b5", "#8a4bb0", "#b08a1e", "#1f8a8a", "#b33a5e", "#6b7480"];

let token = sessionStorage.getItem("token") ?? "";
export let status = null;
let disks = [];
let counters = { at: 0, byInstance: {} };
let loadBy = "statement";
let loadFilter = null; // {by, name}, or null to show all load
let chart = null;
const samples = []; // One {time, instances: {id: {sessions, perSecond, ms}}} per refresh
const activityCharts = {};

// ---- API requests ----

class Unauthorized extends Error {}

export async function call(method, path, body) {
  const response = await fetch(path, {
    method,
    headers: { Authorization: `Bearer ${token}` },
    body: body === undefined ? undefined : JSON.stringify(body),
  });
  const text = await response.text();
  if (response.status === 401 || response.status === 429) {
    showLogIn(JSON.parse(text).error);
    throw new Unauthorized();
  }
  if (path === "/metrics" && response.ok) return text;
  const json = JSON.parse(text);
  if (!response.ok && json.missing === undefined) throw new Error(json.error ?? text);
  return json;
}

/** Returns true if the token, which has the form sixfold-ROLE-..., has at least the given role. */
export function hasRole(role) {
  return kRoles.indexOf(token.split("-")[1]) >= kRoles.indexOf(role);
}

function showLogIn(problem) {
  sessionStorage.removeItem("token");
  token = "";
  document.querySelector("main").hidden = $("pages").hidden = $("log-out").hidden = true;
  $("log-in").hidden = false;
  $("log-in").querySelector(".problem").textContent = problem ?? "";
  $("health").textContent = "";
  $("token").focus();
}

$("log-in").addEventListener("submit", (event) => {
  event.preventDefault();
  logIn($("token").value.trim());
  $("token").value = "";
});
$("log-out").addEventListener("click", () => showLogIn());

function logIn(newToken) {
  token = newToken;
  sessionStorage.setItem("token", token);
  $("log-in").hidden = true;
  refresh().then(refreshLoad).catch(showError);
}

export function showError(error) {
  if (!(error instanceof Unauthorized)) $("health").textContent = error.message;
}

// ---- building elements ----

export function element(name, attributes = {}, ...children) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) node.addEventListener(key.slice(2), value);
    else if (value !== false && value !== undefined) node.setAttribute(key, value);
  }
  node.append(...children.filter((child) => child !== undefined));
  return node;
}

export function definitionList(pairs) {
  return element("dl", {}, ...pairs.flatMap(([name, value]) => [element("dt", {}, name), element("dd", {}, String(value))]));
}

export function table(columns, rows) {
  const head = element("tr", {}, ...columns.map((name, i) =>
    element("th", { scope: "col", class: typeof rows[0]?.[i] === "number" ? "number" : false }, name)));
  const body = rows.map((cells) => element("tr", {}, ...cells.map((cell) =>
    cell instanceof Node ? cell : element("td", { class: typeof cell === "number" ? "number" : "text" }, String(cell)))));
  return element("div", { class: "scroll" }, element("table", {}, element("thead", {}, head), element("tbody", {}, ...body)));
}

/** Returns a table cell whose content does not wrap. */
export function nowrapCell(...content) {
  return element("td", { class: "short" }, ...content);
}

/** Replaces the content of `container` if it has changed, preserving keyboard focus and a screen reader's position. */
export function show(container, ...content) {
  const fresh = element("div", {}, ...content);
  if (container.innerHTML === fresh.innerHTML) return;
  const focused = container.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
  container.replaceChildren(...fresh.childNodes);
  if (focused) container.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus();
}

export function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; ++unit) count /= 1024;
  return `${count.toFixed(unit === 0 ? 0 : 1)} ${units[unit]}`;
}

// ---- cluster status ----

/** Computes each instance's statement rate and average latency from the current and the previous counters. */
function readCounters(metrics) {
  const sums = {};
  for (const line of metrics.split("\n")) {
    const found = /^sixfold_(statements|statement_seconds)_total\{.*instance="([^"]+)".*\} (\S+)$/.exec(line);
    if (!found) continue;
    const sum = (sums[found[2]] ??= { statements: 0, statement_seconds: 0 });
    sum[found[1]] += Number(found[3]);
  }
  const now = performance.now() / 1000;
  const elapsed = now - counters.at;
  for (const [id, sum] of Object.entries(sums)) {
    const before = counters.byInstance[id];
    if (!before || sum.statements < before.statements) continue;
    const count = sum.statements - before.statements;
    sum.perSecond = count / elapsed;
    sum.ms = count === 0 ? 0 : ((sum.statement_seconds - before.statement_seconds) / count) * 1000;
  }
  counters = { at: now, byInstance: sums };
}

function instanceCard(instance) {
  const rates = counters.byInstance[instance.id] ?? {};
  const writer = instance.role === "writer";
  const buttons = [element("button", { class: "small", type: "button", "data-key": `reboot ${instance.id}`,
    onclick: () => reboot(instance) }, "Reboot…"),
    element("button", { class: "small", type: "button", "data-key": `sessions ${instance.id}`,
      onclick: () => showSessions(instance.id) }, "Sessions")];
  if (!writer && !instance.scaled)
    buttons.push(element("button", { class: "small", type: "button", "data-key": `remove ${instance.id}`,
      onclick: () => removeInstance(instance) }, "Remove…"));
  return element("div", { class: instance.state === "ready" ? "card" : "card bad" },
    element("strong", {}, instance.id), element("span", { class: `role ${instance.role}` }, instance.role),
    definitionList([
      ["state", instance.state], ["sessions", instance.sessions],
      ...(instance.scaled ? [["created by", "auto scaling"]] : []),
      ...(writer ? [] : [["lag", `${instance.replica_lag_ms.toFixed(1)} ms`]]),
      ["statements", rates.perSecond === undefined ? "…" : `${rates.perSecond.toFixed(0)}/s, ${rates.ms.toFixed(2)} ms each`],
      ...(instance.pending_reboot.length ? [["pending reboot", instance.pending_reboot.join(", ")]] : []),
    ]),
    element("div", { class: "actions" }, ...buttons));
}

function copyCard(copy, durable) {
  const behind = Math.max(0, durable - copy.durable_lsn);
  const inService = copy.state === "ok" || copy.state === "behind";
  return element("div", { class: inService && !copy.reason ? "card" : "card bad", title: copy.path },
    element("strong", {}, `copy ${copy.id}`),
    definitionList([["state", copy.state], ...(inService ? [["lag", bytes(behind)]] : []),
      ...(copy.corruptions_found ? [["corruptions", `${copy.corruptions_repaired} of ${copy.corruptions_found} repaired`]] : [])]),
    ...(copy.reason ? [element("p", { class: "bad-text" }, copy.reason)] : []));
}

function diskItem(disk) {
  const usage = disk.total_bytes ? `, ${bytes(disk.available_bytes)} of ${bytes(disk.total_bytes)} free` : "";
  const groups = disk.groups ? `, ${disk.groups} group${disk.groups === 1 ? "" : "s"} (${bytes(disk.bytes)})` : "";
  return element("li", {}, element("code", {}, disk.path),
    element("div", { class: ["ok", "draining", "drained"].includes(disk.state) ? "hint" : "bad-text" },
      `${disk.state}${disk.holds_log ? ", log" : ""}${groups}${usage}`),
    disk.reason ? element("div", { class: "bad-text" }, disk.reason) : undefined);
}

function showCluster() {
  $("cluster-name").textContent = status.cluster;
  const zones = [...new Set(status.copies.map((copy) => copy.az))];
  show($("zones"), ...zones.map((az) => element("section", { class: "zone", "aria-label": `AZ ${az}` },
    element("h3", {}, az),
    ...status.instances.filter((instance) => instance.az === az).map(instanceCard),
    element("div", { class: "copies" },
      ...status.copies.filter((copy) => copy.az === az).map((copy) => copyCard(copy, status.volume.vdl))),
    element("ul", { class: "disks", "aria-label": `Disks of ${az}` }, ...disks.filter((disk) => disk.az === az).map(diskItem)))));
  const { volume } = status;
  $("volume").textContent = `Volume: ${bytes(volume.bytes)} per copy, ${volume.groups} protection ` +
    `group${volume.groups === 1 ? "" : "s"}, epoch ${volume.epoch}` +
    (status.maintenance_window ? `. Maintenance window: ${status.maintenance_window}, UTC` : "");
  const found = status.copies.reduce((sum, copy) => sum + (copy.corruptions_found ?? 0), 0);
  const repaired = status.copies.reduce((sum, copy) => sum + (copy.corruptions_repaired ?? 0), 0);
  $("repairs").textContent = found === 0 ? "No corruption has been found since the storage daemons started."
    : `Corruptions since the storage daemons started: ${found} found, ${repaired} repaired.`;
  show($("endpoints"), table(["Endpoint", "Type", "Address", "Targets", "Actions"], status.endpoints.map((endpoint) => [
    nowrapCell(endpoint.name), nowrapCell(endpoint.role === "reader" ? "custom (readers)" : endpoint.type),
    nowrapCell(element("code", {}, endpoint.address)), endpoint.targets.join(", ") || "none",
    nowrapCell(element("button", { class: "small", type: "button", "data-key": `change ${endpoint.name}`,
      onclick: () => changeEndpoint(endpoint) }, "Change…"), " ",
      element("button", { class: "small", type: "button", "data-key": `endpoint ${endpoint.name}`,
        onclick: () => removeEndpoint(endpoint) }, "Remove…"))])));
}

function showHealth(health) {
  $("health").className = health.ok ? "good" : "bad-text";
  $("health").textContent = health.ok ? "Healthy" : health.writable ? "Degraded" : "Degraded: not writable";
  $("health-details").hidden = health.reasons.length + health.warnings.length === 0;
  show($("health-reasons"), ...health.reasons.map((reason) => element("li", { class: "bad-text" }, reason)),
    ...health.warnings.map((warning) => element("li", {}, `Warning: ${warning}`)));
}

/** Shows the newest OS metrics of the host that serves this page. */
function showHost({ interval_s: interval, metrics: [newest] }) {
  if (!newest) {
    $("host-summary").textContent = interval === 0 ? "OS metrics are disabled (os_metrics_interval_s: 0)." : "Waiting for the first sample.";
    return show($("host-processes"));
  }
  const { cpuUtilization: cpu, loadAverageMinute: load, memory } = newest;
  const fullest = newest.fileSys.reduce((max, one) => (one.usedPercent > (max?.usedPercent ?? -1) ? one : max), undefined);
  $("host-summary").textContent = `${newest.instanceID}: ${newest.numVCPUs} vCPUs ${cpu.total} % busy, load ${load.one}, ` +
    `${bytes(memory.total * 1024)} of memory, ${bytes((memory.free + memory.cached) * 1024)} of it free or cached` +
    (fullest ? `; ${fullest.mountPoint} is ${fullest.usedPercent} % full` : "");
  show($("host-processes"), table(["Process", "CPU %", "Memory"], newest.processList.map((process) =>
    [process.name, process.cpuUsedPc, element("td", { class: "number" }, bytes(process.rss * 1024))])));
}

// ---- charts ----

/** Formats a Unix time like "22 Dec, 14:05". */
function dayAndTime(time) {
  return new Date(time * 1000).toLocaleString("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });
}

function axes() {
  const lines = { stroke: "rgb(128 128 128 / 25%)", width: 1 };
  const axis = { stroke: getComputedStyle(document.body).color, grid: lines, ticks: lines };
  const times = (_, splits, __, ___, step) => splits.map((time) => (step >= 21600 ? dayAndTime(time)
    : new Date(time * 1000).toLocaleTimeString("en-GB", { timeStyle: step < 60 ? "medium" : "short" })));
  return [{ ...axis, values: times, space: 90 }, axis];
}

function recordSample() {
  const instances = Object.fromEntries(status.instances.map((instance) =>
    [instance.id, { ...counters.byInstance[instance.id], sessions: instance.sessions }]));
  samples.push({ time: Date.now() / 1000, instances });
  if (samples.length > kMaxSamples) samples.shift();
}

/** Draws the chart of one metric, with a line for each instance. */
function drawActivity(title, metric) {
  const ids = status.instances.map((instance) => instance.id);
  const data = [samples.map((sample) => sample.time),
    ...ids.map((id) => samples.map((sample) => sample.instances[id]?.[metric] ?? null))];
  const existing = activityCharts[metric];
  if (existing?.ids === ids.join()) return existing.plot.setData(data);
  existing?.plot.destroy();
  const container = existing?.container ?? element("div", { role: "img", "aria-label": `${title}, by instance` });
  $("activity").append(container);
  const plot = new uPlot({
    title, width: container.clientWidth, height: 180, axes: axes(),
    scales: { y: { range: (_, min, max) => [0, Math.max(1, max * 1.05)] } },
    series: [{ label: "Time", value: (_, time) => (time === null ? "" : new Date(time * 1000).toLocaleTimeString("en-GB")) }, ...ids.map((id, i) => ({
      label: id, stroke: kPalette[i % kPalette.length], width: 2, points: { show: false },
      value: (_, value) => (value === null ? "" : value.toFixed(metric === "ms" ? 2 : 0)) }))],
  }, data, container);
  activityCharts[metric] = { ids: ids.join(), container, plot };
}

async function refresh() {
  const [newStatus, health, metrics, events, host, mounts] = await Promise.all([call("GET", "/v1/status"), call("GET", "/v1/health"),
    call("GET", "/metrics"), call("GET", "/v1/events"), call("GET", "/v1/os-metrics"),
    call("GET", "/v1/disks").catch(() => ({ disks: [] }))]);
  status = newStatus;
  disks = mounts.disks;
  readCounters(metrics);
  document.querySelector("main").hidden = $("pages").hidden = $("log-out").hidden = false;
  showCluster();
  showHealth(health);
  showHost(host);
  recordSample();
  drawActivity("Sessions", "sessions");
  drawActivity("Statements per second", "perSecond");
  drawActivity("Statement latency (ms)", "ms");
  show($("events"), table(["Time", "Level", "Message"], events.events.slice(-30).reverse().map((event) =>
    [nowrapCell(new Date(event.at_ms).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" })), nowrapCell(event.level), event.text])));
  const choice = $("load-instance");
  const ids = status.instances.map((instance) => instance.id);
  if (ids.join() !== [...choice.options].map((option) => option.value).join()) {
    const chosen = choice.value || status.instances.find((instance) => instance.role === "writer")?.id;
    choice.replaceChildren(...ids.map((id) => element("option", { value: id, selected: id === chosen }, id)));
  }
  document.dispatchEvent(new Event("refreshed"));
}

// ---- load ----

function drawLoad(load) {
  const times = load.series[0]?.values.map((_, i) => load.from + i * load.step_s) ??
    [load.from, load.from + load.step_s];
  // To stack the series, each area extends from zero to the running sum, and smaller areas are painted over larger ones.
  let sum = times.map(() => 0);
  const areas = load.series.map((one, i) => {
    sum = sum.map((below, at) => below + one.values[at]);
    return { label: one.name, color: kPalette[i % kPalette.length], sums: sum, own: one.values };
  }).reverse();
  chart?.destroy();
  chart = new uPlot({
    width: $("load-chart").clientWidth, height: 240, padding: [null, 24, null, null], axes: axes(),
    scales: { y: { range: (_, min, max) => [0, Math.max(1, max * 1.05)] } },
    series: [{ label: "Time", value: (_, time) => (time === null ? "" : dayAndTime(time)) }, ...areas.map((area) => ({
      label: area.label, stroke: area.color, fill: area.color, points: { show: false },
      value: (_, __, ___, at) => (at === null ? "" : area.own[at].toFixed(2)) }))],
  }, [times, ...areas.map((area) => area.sums)], $("load-chart"));
}

async function refreshLoad() {
  if (!token || !$("load-instance").value) return;
  const query = `instance=${encodeURIComponent($("load-instance").value)}&minutes=${$("load-minutes").value}` +
    (loadFilter ? `&${loadFilter.by}=${encodeURIComponent(loadFilter.name)}` : "");
  const [byWait, top] = await Promise.all(
    [call("GET", `/v1/load?${query}&by=wait`), call("GET", `/v1/load?${query}&by=${loadBy}`)]);
  drawLoad(byWait);
  const highest = Math.max(...top.series.map((one) => one.average), 1e-9);
  show($("load-top"), top.series.length === 0 ? element("p", { class: "hint" }, "No sessions were active in this period.") :
    table(["Sessions", "Share", document.querySelector("[role=tab][aria-selected=true]").textContent], top.series.map((one) =>
      [Number(one.average.toFixed(3)), element("td", {}, element("meter", { max: highest, value: one.average }, one.average.toFixed(3))),
        one.name === "" ? "(none)" : element("td", { class: "text" }, element("button",
          { type: "button", class: "link", "data-key": one.name, onclick: () => filterLoad({ by: loadBy, name: one.name }) },
          one.name))])));
}

/** Restricts the load to one statement, user, host, database or wait. Null removes the filter. */
function filterLoad(only) {
  loadFilter = only;
  $("load-only").hidden = only === null;
  $("load-only-name").textContent = only?.name ?? "";
  refreshLoad().catch(showError);
}
$("load-all").addEventListener("click", () => filterLoad(null));

for (const tab of document.querySelectorAll("[role=tab]")) {
  tab.addEventListener("click", () => {
    for (const other of document.querySelectorAll("[role=tab]")) {
      other.setAttribute("aria-selected", other === tab);
      other.tabIndex = other === tab ? 0 : -1;
    }
    loadBy = tab.dataset.by;
    refreshLoad().catch(showError);
  });
}
$("load-tabs").addEventListener("keydown", (event) => {
  const tabs = [...document.querySelectorAll("[role=tab]")];
  const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
  if (!step) return;
  const next = tabs[(tabs.indexOf(event.target) + step + tabs.length) % tabs.length];
  next.focus();
  next.click();
});
for (const choice of [$("load-instance"), $("load-minutes")])
  choice.addEventListener("change", () => refreshLoad().catch(showError));
addEventListener("resize", () => {
  chart?.setSize({ width: $("load-chart").clientWidth, height: 240 });
  for (const { container, plot } of Object.values(activityCharts)) plot.setSize({ width: container.clientWidth, height: 180 });
});

// ---- changes ----

/**
 * Shows a confirmation dialog, and calls `act` with the field values if the user confirms. Errors appear in the dialog.
 * Each of `fields` is {name, label, checkbox or choices or placeholder, type, value, required}.
 */
export function showDialog({ title, text, ok, fields = [], act }) {
  const dialog = $("dialog");
  $("dialog-title").textContent = title;
  $("dialog-text").textContent = text;
  $("dialog-ok").textContent = ok;
  dialog.querySelector(".problem").textContent = "";
  $("dialog-fields").replaceChildren(...fields.map((field) => element("label", {}, field.label,
    field.checkbox ? element("input", { name: field.name, type: "checkbox" }) : field.choices
      ? element("select", { name: field.name }, ...field.choices.map((choice) => element("option", { selected: choice === field.value }, choice)))
      : element("input", { name: field.name, type: field.type, value: field.value, required: field.required ? "" : false, placeholder: field.placeholder }))));
  dialog.querySelector("form").onsubmit = async (event) => {
    if (event.submitter?.value !== "ok") return;
    event.preventDefault();
    const values = Object.fromEntries([...new FormData(event.target)].filter(([, value]) => value !== ""));
    $("dialog-ok").disabled = true;
    try {
      await act(values);
      dialog.close();
      await refresh();
    } catch (error) {
      if (error instanceof Unauthorized) dialog.close();
      dialog.querySelector(".problem").textContent = error.message;
    }
    $("dialog-ok").disabled = false;
  };
  dialog.showModal();
}

function reboot(instance) {
  const failsOver = instance.role === "writer" && status.instances.length > 1;
  showDialog({
    title: `Reboot ${instance.id}?`, ok: "Reboot",
    text: (failsOver ? "This instance is the writer, so the cluster fails over to a reader first. " : "") +
      "Open transactions have 5 seconds to finish. Idle sessions move to another instance; TLS clients must reconnect.",
    act: () => call("POST", `/v1/instances/${encodeURIComponent(instance.id)}/reboot`, {}),
  });
}

/** Lists the first page of an instance's sessions. It is loaded on request, because it needs the operator role. */
async function showSessions(instance) {
  const hint = (text) => element("p", { class: "hint" }, text);
  $("sessions-title").textContent = `Sessions of ${instance}`;
  try {
    const { sessions, more } = await call("GET", `/v1/sessions?instance=${encodeURIComponent(instance)}`);
    show($("session-list"), table(["ID", "User", "Host", "Seconds", "State", "Statement", "Actions"], sessions.map((session) => [
      session.id, nowrapCell(session.user), nowrapCell(session.host), session.time_s, session.state || session.command, session.statement,
      nowrapCell(element("button", { class: "small", type: "button", "data-key": `kill ${session.id}`,
        onclick: () => killSession(instance, session) }, "Kill…"))])),
    hint(more ? "The list is truncated; sixfoldctl sessions shows all of it." : `As of ${new Date().toLocaleTimeString("en-GB")}.`));
  } catch (error) {
    show($("session-list"), hint(error.message));
  }
  $("sessions").hidden = false;
  $("sessions-title").focus();
}

function killSession(instance, session) {
  showDialog({
    title: `Kill session ${session.id} on ${instance}?`, ok: "Kill",
    text: "Killing the connection rolls back its open transaction.",
    fields: [{ name: "scope", label: "Scope", choices: ["connection", "statement"] }],
    act: async ({ scope }) => {
      await call("POST", `/v1/sessions/${session.id}/kill`, { instance, query_only: scope === "statement" });
      await showSessions(instance);
    },
  });
}

function removeInstance(instance) {
  showDialog({
    title: `Remove ${instance.id}?`, ok: "Remove",
    text: `This closes its ${instance.sessions} sessions and removes it from the configuration file. The cluster's data is not affected.`,
    act: () => call("DELETE", `/v1/instances/${encodeURIComponent(instance.id)}`),
  });
}

function removeEndpoint(endpoint) {
  const last = endpoint.type === "cluster" && status.endpoints.filter(({ type }) => type === "cluster").length === 1;
  showDialog({
    title: `Remove endpoint ${endpoint.name}?`, ok: "Remove",
    text: `${endpoint.address} will no longer accept connections. Existing connections stay open.`,
    fields: last ? [{ name: "force", label: "Force: this is the last cluster endpoint, and no address will follow the writer", checkbox: true }] : [],
    act: ({ force }) => call("DELETE", `/v1/endpoints/${encodeURIComponent(endpoint.name)}`, { force: force !== undefined }),
  });
}

function splitNames(text) {
  return text.split(/[\s,]+/).filter(Boolean);
}

function changeEndpoint(endpoint) {
  const custom = endpoint.type === "custom";
  showDialog({
    title: `Change endpoint ${endpoint.name}`, ok: "Change",
    text: "The change applies to new connections. Existing connections are not affected.",
    fields: [
      { name: "listen", label: "Address", value: endpoint.address, required: true },
      ...(custom ? [
        { name: "instances", label: "Instances", value: (endpoint.exclude ?? endpoint.members).join(", "), required: true },
        { name: "mode", label: "List mode", choices: ["include", "exclude"], value: endpoint.exclude ? "exclude" : "include" },
        { name: "role", label: "Required role", choices: ["any", "reader"], value: endpoint.role },
      ] : []),
    ],
    act: ({ listen, instances, mode, role }) => {
      const changes = listen === endpoint.address ? {} : { listen };
      const names = custom && splitNames(instances);
      if (custom) Object.assign(changes, { role }, mode === "include" ? { members: names, exclude: null } : { members: null, exclude: names });
      return call("PUT", `/v1/endpoints/${encodeURIComponent(endpoint.name)}`, changes);
    },
  });
}

const actions = {
  failover: () => showDialog({
    title: "Fail over?", ok: "Fail over",
    text: "A reader is promoted to writer. Open transactions have 5 seconds to finish. Idle sessions move to the new writer; " +
      "TLS clients must reconnect.",
    fields: [{ name: "to", label: "New writer", choices: ["the best reader",
      ...status.instances.filter((instance) => instance.role !== "writer").map((instance) => instance.id)] }],
    act: ({ to }) => call("POST", "/v1/failover", to === "the best reader" ? {} : { to }),
  }),
  "reset-password": () => showDialog({
    title: "Reset the master password", ok: "Reset",
    text: "This also unlocks the master account, restores its privileges, and creates it if it was dropped.",
    fields: [{ name: "password", label: "New password", type: "password", required: true },
      { name: "repeated", label: "Repeat the password", type: "password", required: true }],
    act: async ({ password, repeated }) => {
      if (password !== repeated) throw new Error("The two passwords differ.");
      await call("PUT", "/v1/master_password", { password });
      $("dialog-fields").replaceChildren();
    },
  }),
  "add-instance": () => showDialog({
    title: "Add a reader", ok: "Add",
    text: "The reader uses the existing copies in its AZ, so no data needs to be copied.",
    fields: [
      { name: "id", label: "Name", required: true, placeholder: `db-${status.instances.length + 1}` },
      { name: "az", label: "AZ", choices: [...new Set(status.copies.map((copy) => copy.az))] },
      { name: "tier", label: "Promotion tier: 0 is promoted first, 15 last", choices: [...Array(16).keys()].map(String), value: "1" },
    ],
    act: ({ id, az, tier }) => call("POST", "/v1/instances", { id, az, tier: Number(tier) }),
  }),
  "add-endpoint": () => showDialog({
    title: "Add an endpoint", ok: "Add",
    text: "An endpoint is an address that clients connect to. A custom endpoint routes to the instances that you list.",
    fields: [
      { name: "name", label: "Name", required: true },
      { name: "type", label: "Type", choices: ["reader", "cluster", "custom", "instance"] },
      { name: "listen", label: "Address", required: true, placeholder: "127.0.0.1:3310" },
      { name: "instances", label: "Instances (custom, instance)", placeholder: "db-2, db-3" },
      { name: "role", label: "Required role (custom)", choices: ["any", "reader"] },
    ],
    act: ({ instances = "", role, ...endpoint }) => {
      const names = splitNames(instances);
      if (endpoint.type === "custom") Object.assign(endpoint, { members: names, role });
      if (endpoint.type === "instance") endpoint.instance = names[0] ?? "";
      return call("POST", "/v1/endpoints", endpoint);
    },
  }),
};
for (const button of document.querySelectorAll("[data-action]"))
  button.addEventListener("click", () => actions[button.dataset.action]());

// ---- pages ----

function selectPage(page) {
  sessionStorage.setItem("page", page);
  for (const button of $("pages").children) {
    $(button.dataset.page).hidden = button.dataset.page !== page;
    button.setAttribute("aria-current", button.dataset.page === page && "page");
  }
  dispatchEvent(new Event("resize")); // A chart that was drawn while its page was hidden has no width.
  document.dispatchEvent(new Event("refreshed"));
}
for (const button of $("pages").children) button.addEventListener("click", () => selectPage(button.dataset.page));

// ---- startup ----

selectPage(sessionStorage.getItem("page") ?? "overview-page");

// A link from `sixfoldctl console` carries the token in its fragment, which browsers do not send to the server.
if (location.hash.length > 1) {
  token = location.hash.slice(1);
  history.replaceState(null, "", location.pathname);
}
if (token) logIn(token);
else showLogIn();
setInterval(() => token && !document.hidden && refresh().catch(showError), kRefreshMs);
setInterval(() => token && !document.hidden && refreshLoad().catch(showError), kLoadRefreshMs);
