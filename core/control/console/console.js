// The console: looks at the API every two seconds and shows it; what it changes, it asks about first.
// Texts from the cluster only ever become text nodes.

const $ = (id) => document.getElementById(id);
const kLookMs = 2000;
const kLoadMs = 10000;
const kHistoryLooks = 450; // a quarter of an hour
const kPalette = ["#2f7d4f", "#c2571a", "#3567b5", "#8a4bb0", "#b08a1e", "#1f8a8a", "#b33a5e", "#6b7480"];

let token = sessionStorage.getItem("token") ?? "";
let status = null;
let counters = { at: 0, byInstance: {} };
let loadBy = "statement";
let loadOnly = null; // {by, name}: whose load alone is shown
let chart = null;
const looks = []; // {time, instances: {id: {sessions, perSecond, ms}}} of each look
const activityCharts = {};

// ---- the API ----

class Refused extends Error {}

async function call(method, path, body) {
  const answer = await fetch(path, {
    method,
    headers: { Authorization: `Bearer ${token}` },
    body: body === undefined ? undefined : JSON.stringify(body),
  });
  const text = await answer.text();
  if (answer.status === 401 || answer.status === 429) {
    showLogIn(JSON.parse(text).error);
    throw new Refused();
  }
  if (path === "/metrics" && answer.ok) return text;
  const json = JSON.parse(text);
  if (!answer.ok && json.missing === undefined) throw new Error(json.error ?? text);
  return json;
}

function showLogIn(problem) {
  sessionStorage.removeItem("token");
  token = "";
  document.querySelector("main").hidden = $("log-out").hidden = true;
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

function logIn(given) {
  token = given;
  sessionStorage.setItem("token", token);
  $("log-in").hidden = true;
  look().then(lookAtLoad).catch(ignoreRefusal);
}

function ignoreRefusal(error) {
  if (!(error instanceof Refused)) $("health").textContent = error.message;
}

// ---- building elements ----

function element(name, attributes = {}, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) made.addEventListener(key.slice(2), value);
    else if (value !== false && value !== undefined) made.setAttribute(key, value);
  }
  made.append(...children.filter((child) => child !== undefined));
  return made;
}

function facts(pairs) {
  return element("dl", {}, ...pairs.flatMap(([name, value]) => [element("dt", {}, name), element("dd", {}, String(value))]));
}

function table(columns, rows) {
  const head = element("tr", {}, ...columns.map((name, i) =>
    element("th", { scope: "col", class: typeof rows[0]?.[i] === "number" ? "number" : false }, name)));
  const body = rows.map((cells) => element("tr", {}, ...cells.map((cell) =>
    cell instanceof Node ? cell : element("td", { class: typeof cell === "number" ? "number" : "text" }, String(cell)))));
  return element("div", { class: "scroll" }, element("table", {}, element("thead", {}, head), element("tbody", {}, ...body)));
}

/** A cell that stays on one line. */
function short(...content) {
  return element("td", { class: "short" }, ...content);
}

/** Replaces what is shown, unless it is the same: the keyboard's place and a screen reader's stay. */
function show(place, ...content) {
  const fresh = element("div", {}, ...content);
  if (place.innerHTML === fresh.innerHTML) return;
  const focused = place.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
  place.replaceChildren(...fresh.childNodes);
  if (focused) place.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus();
}

function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; ++unit) count /= 1024;
  return `${count.toFixed(unit === 0 ? 0 : 1)} ${units[unit]}`;
}

// ---- the cluster ----

/** Statements a second and their time, by instance, from two looks at the counters. */
function readCounters(metrics) {
  const sums = {};
  for (const line of metrics.split("\n")) {
    const found = /^sixfold_(statements|statement_seconds)_total\{.*instance="([^"]+)".*\} (\S+)$/.exec(line);
    if (!found) continue;
    const sum = (sums[found[2]] ??= { statements: 0, statement_seconds: 0 });
    sum[found[1]] += Number(found[3]);
  }
  const now = performance.now() / 1000;
  const passed = now - counters.at;
  for (const [id, sum] of Object.entries(sums)) {
    const before = counters.byInstance[id];
    if (!before || sum.statements < before.statements) continue;
    const count = sum.statements - before.statements;
    sum.perSecond = count / passed;
    sum.ms = count === 0 ? 0 : ((sum.statement_seconds - before.statement_seconds) / count) * 1000;
  }
  counters = { at: now, byInstance: sums };
}

function instanceCard(instance) {
  const figures = counters.byInstance[instance.id] ?? {};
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
    facts([
      ["state", instance.state], ["sessions", instance.sessions],
      ...(instance.scaled ? [["made by", "auto scaling"]] : []),
      ...(writer ? [] : [["lag", `${instance.replica_lag_ms.toFixed(1)} ms`]]),
      ["statements", figures.perSecond === undefined ? "…" : `${figures.perSecond.toFixed(0)}/s, ${figures.ms.toFixed(2)} ms each`],
      ...(instance.pending_reboot.length ? [["new after a reboot", instance.pending_reboot.join(", ")]] : []),
    ]),
    element("div", { class: "actions" }, ...buttons));
}

function copyCard(copy, durable) {
  const behind = Math.max(0, durable - copy.durable_lsn);
  const inService = copy.state === "ok" || copy.state === "behind";
  return element("div", { class: inService && !copy.reason ? "card" : "card bad", title: copy.path },
    element("strong", {}, `copy ${copy.id}`),
    facts([["state", copy.state], ...(inService ? [["behind", bytes(behind)]] : []),
      ...(copy.corruptions_found ? [["damage", `${copy.corruptions_repaired} of ${copy.corruptions_found} mended`]] : [])]),
    ...(copy.reason ? [element("p", { class: "bad-text" }, copy.reason)] : []));
}

function showCluster() {
  $("cluster-name").textContent = status.cluster;
  const zones = [...new Set(status.copies.map((copy) => copy.az))];
  show($("zones"), ...zones.map((az) => element("section", { class: "zone", "aria-label": `AZ ${az}` },
    element("h3", {}, az),
    ...status.instances.filter((instance) => instance.az === az).map(instanceCard),
    element("div", { class: "copies" },
      ...status.copies.filter((copy) => copy.az === az).map((copy) => copyCard(copy, status.volume.vdl))))));
  const { volume } = status;
  $("volume").textContent = `Volume: ${bytes(volume.bytes)} per copy, ${volume.groups} protection ` +
    `group${volume.groups === 1 ? "" : "s"}, epoch ${volume.epoch}` +
    (status.maintenance_window ? `. Maintenance window: ${status.maintenance_window}, UTC` : "");
  const found = status.copies.reduce((sum, copy) => sum + (copy.corruptions_found ?? 0), 0);
  const mended = status.copies.reduce((sum, copy) => sum + (copy.corruptions_repaired ?? 0), 0);
  $("healing").textContent = found === 0 ? "The copies are checked against each other; none has lost anything since its daemon started."
    : `Disks have lost data in ${found} places since the daemons started; ${mended} of them are mended.`;
  show($("endpoints"), table(["Endpoint", "Type", "Address", "Leads to", "Actions"], status.endpoints.map((endpoint) => [
    short(endpoint.name), short(endpoint.role === "reader" ? "custom (readers)" : endpoint.type),
    short(element("code", {}, endpoint.address)), endpoint.targets.join(", ") || "nowhere",
    short(element("button", { class: "small", type: "button", "data-key": `change ${endpoint.name}`,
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

/** The newest figures of the host that serves this page. */
function showHost({ interval_s: interval, metrics: [newest] }) {
  if (!newest) {
    $("host-summary").textContent = interval === 0 ? "Not looked at (os_metrics_interval_s: 0)." : "The first figures are on their way.";
    return show($("host-processes"));
  }
  const { cpuUtilization: cpu, loadAverageMinute: load, memory } = newest;
  const fullest = newest.fileSys.reduce((most, one) => (one.usedPercent > (most?.usedPercent ?? -1) ? one : most), undefined);
  $("host-summary").textContent = `${newest.instanceID}: ${newest.numVCPUs} vCPUs ${cpu.total} % busy, load ${load.one}, ` +
    `${bytes(memory.total * 1024)} of memory, ${bytes((memory.free + memory.cached) * 1024)} of it free or cached` +
    (fullest ? `; ${fullest.mountPoint} is ${fullest.usedPercent} % full` : "");
  show($("host-processes"), table(["Process", "CPU %", "Memory"], newest.processList.map((process) =>
    [process.name, process.cpuUsedPc, element("td", { class: "number" }, bytes(process.rss * 1024))])));
}

// ---- charts ----

/** "22 Dec, 14:05" in seconds since 1970. */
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

function remember() {
  const instances = Object.fromEntries(status.instances.map((instance) =>
    [instance.id, { ...counters.byInstance[instance.id], sessions: instance.sessions }]));
  looks.push({ time: Date.now() / 1000, instances });
  if (looks.length > kHistoryLooks) looks.shift();
}

/** A line for each instance. */
function drawActivity(title, figure) {
  const ids = status.instances.map((instance) => instance.id);
  const data = [looks.map((look) => look.time),
    ...ids.map((id) => looks.map((look) => look.instances[id]?.[figure] ?? null))];
  const known = activityCharts[figure];
  if (known?.ids === ids.join()) return known.plot.setData(data);
  known?.plot.destroy();
  const place = known?.place ?? element("div", { role: "img", "aria-label": `${title}, by instance` });
  $("activity").append(place);
  const plot = new uPlot({
    title, width: place.clientWidth, height: 180, axes: axes(),
    scales: { y: { range: (_, least, most) => [0, Math.max(1, most * 1.05)] } },
    series: [{ label: "Time", value: (_, time) => (time === null ? "" : new Date(time * 1000).toLocaleTimeString("en-GB")) }, ...ids.map((id, i) => ({
      label: id, stroke: kPalette[i % kPalette.length], width: 2, points: { show: false },
      value: (_, value) => (value === null ? "" : value.toFixed(figure === "ms" ? 2 : 0)) }))],
  }, data, place);
  activityCharts[figure] = { ids: ids.join(), place, plot };
}


async function look() {
  const [seen, health, metrics, events, host] = await Promise.all([call("GET", "/v1/status"), call("GET", "/v1/health"),
    call("GET", "/metrics"), call("GET", "/v1/events"), call("GET", "/v1/os-metrics")]);
  status = seen;
  readCounters(metrics);
  document.querySelector("main").hidden = $("log-out").hidden = false;
  showCluster();
  showHealth(health);
  showHost(host);
  remember();
  drawActivity("Sessions", "sessions");
  drawActivity("Statements a second", "perSecond");
  drawActivity("Milliseconds a statement", "ms");
  show($("events"), table(["Time", "Level", "What happened"], events.events.slice(-30).reverse().map((event) =>
    [short(new Date(event.at_ms).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" })), short(event.level), event.text])));
  const choice = $("load-instance");
  const ids = status.instances.map((instance) => instance.id);
  if (ids.join() !== [...choice.options].map((option) => option.value).join()) {
    const chosen = choice.value || status.instances.find((instance) => instance.role === "writer")?.id;
    choice.replaceChildren(...ids.map((id) => element("option", { value: id, selected: id === chosen }, id)));
  }
}

// ---- load ----

function drawLoad(load) {
  const times = load.series[0]?.values.map((_, i) => load.from + i * load.step_s) ??
    [load.from, load.from + load.step_s];
  // Stacked: each area reaches from zero to the sum so far, and the smaller ones are painted over the larger.
  let sum = times.map(() => 0);
  const areas = load.series.map((one, i) => {
    sum = sum.map((below, at) => below + one.values[at]);
    return { label: one.name, color: kPalette[i % kPalette.length], sums: sum, own: one.values };
  }).reverse();
  chart?.destroy();
  chart = new uPlot({
    width: $("load-chart").clientWidth, height: 240, padding: [null, 24, null, null], axes: axes(),
    scales: { y: { range: (_, least, most) => [0, Math.max(1, most * 1.05)] } },
    series: [{ label: "Time", value: (_, time) => (time === null ? "" : dayAndTime(time)) }, ...areas.map((area) => ({
      label: area.label, stroke: area.color, fill: area.color, points: { show: false },
      value: (_, __, ___, at) => (at === null ? "" : area.own[at].toFixed(2)) }))],
  }, [times, ...areas.map((area) => area.sums)], $("load-chart"));
}

async function lookAtLoad() {
  if (!token || !$("load-instance").value) return;
  const query = `instance=${encodeURIComponent($("load-instance").value)}&minutes=${$("load-minutes").value}` +
    (loadOnly ? `&${loadOnly.by}=${encodeURIComponent(loadOnly.name)}` : "");
  const [byWait, top] = await Promise.all(
    [call("GET", `/v1/load?${query}&by=wait`), call("GET", `/v1/load?${query}&by=${loadBy}`)]);
  drawLoad(byWait);
  const most = Math.max(...top.series.map((one) => one.average), 1e-9);
  show($("load-top"), top.series.length === 0 ? element("p", { class: "hint" }, "Nobody was at work.") :
    table(["Sessions", "Share", document.querySelector("[role=tab][aria-selected=true]").textContent], top.series.map((one) =>
      [Number(one.average.toFixed(3)), element("td", {}, element("meter", { max: most, value: one.average }, one.average.toFixed(3))),
        one.name === "" ? "(none)" : element("td", { class: "text" }, element("button",
          { type: "button", class: "link", "data-key": one.name, onclick: () => lookAtLoadOf({ by: loadBy, name: one.name }) },
          one.name))])));
}

/** Of one statement, user … alone; null: everybody's. */
function lookAtLoadOf(only) {
  loadOnly = only;
  $("load-only").hidden = only === null;
  $("load-only-name").textContent = only?.name ?? "";
  lookAtLoad().catch(ignoreRefusal);
}
$("load-all").addEventListener("click", () => lookAtLoadOf(null));

for (const tab of document.querySelectorAll("[role=tab]")) {
  tab.addEventListener("click", () => {
    for (const other of document.querySelectorAll("[role=tab]")) {
      other.setAttribute("aria-selected", other === tab);
      other.tabIndex = other === tab ? 0 : -1;
    }
    loadBy = tab.dataset.by;
    lookAtLoad().catch(ignoreRefusal);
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
  choice.addEventListener("change", () => lookAtLoad().catch(ignoreRefusal));
addEventListener("resize", () => {
  chart?.setSize({ width: $("load-chart").clientWidth, height: 240 });
  for (const { place, plot } of Object.values(activityCharts)) plot.setSize({ width: place.clientWidth, height: 180 });
});

// ---- changes ----

/** Asks, then does it; a refusal is shown where it was asked. `fields`: {name, label, checkbox or choices or placeholder, type, value, required}. */
function ask({ title, text, ok, fields = [], act }) {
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
      await look();
    } catch (error) {
      if (error instanceof Refused) dialog.close();
      dialog.querySelector(".problem").textContent = error.message;
    }
    $("dialog-ok").disabled = false;
  };
  dialog.showModal();
}

function reboot(instance) {
  const hands = instance.role === "writer" && status.instances.length > 1;
  ask({
    title: `Reboot ${instance.id}?`, ok: "Reboot",
    text: (hands ? "It is the writer: a reader takes over first. " : "") +
      "Open transactions get 5 seconds to end. Idle clients go on elsewhere; those with TLS have to connect again.",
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
      session.id, short(session.user), short(session.host), session.time_s, session.state || session.command, session.statement,
      short(element("button", { class: "small", type: "button", "data-key": `kill ${session.id}`,
        onclick: () => killSession(instance, session) }, "Kill…"))])),
    hint(more ? "The list is truncated; sixfoldctl sessions shows all of it." : `As of ${new Date().toLocaleTimeString("en-GB")}.`));
  } catch (error) {
    show($("session-list"), hint(error.message));
  }
  $("sessions").hidden = false;
  $("sessions-title").focus();
}

function killSession(instance, session) {
  ask({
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
  ask({
    title: `Remove ${instance.id}?`, ok: "Remove",
    text: `Its ${instance.sessions} sessions are closed and it leaves the YAML. The data is not its own and stays.`,
    act: () => call("DELETE", `/v1/instances/${encodeURIComponent(instance.id)}`),
  });
}

function removeEndpoint(endpoint) {
  const last = endpoint.type === "cluster" && status.endpoints.filter(({ type }) => type === "cluster").length === 1;
  ask({
    title: `Remove endpoint ${endpoint.name}?`, ok: "Remove",
    text: `Nobody can connect to ${endpoint.address} any more. Who is connected stays.`,
    fields: last ? [{ name: "force", label: "Force: this is the last cluster endpoint, and no address will follow the writer", checkbox: true }] : [],
    act: ({ force }) => call("DELETE", `/v1/endpoints/${encodeURIComponent(endpoint.name)}`, { force: force !== undefined }),
  });
}

function namesIn(text) {
  return text.split(/[\s,]+/).filter(Boolean);
}

function changeEndpoint(endpoint) {
  const custom = endpoint.type === "custom";
  ask({
    title: `Change endpoint ${endpoint.name}`, ok: "Change",
    text: "New clients go by it from then on. Who is connected stays where he is.",
    fields: [
      { name: "listen", label: "Address", value: endpoint.address, required: true },
      ...(custom ? [
        { name: "instances", label: "Instances", value: (endpoint.exclude ?? endpoint.members).join(", "), required: true },
        { name: "which", label: "It leads to", choices: ["these", "all but these"], value: endpoint.exclude ? "all but these" : "these" },
        { name: "role", label: "Role they must have", choices: ["any", "reader"], value: endpoint.role },
      ] : []),
    ],
    act: ({ listen, instances, which, role }) => {
      const changes = listen === endpoint.address ? {} : { listen };
      const names = custom && namesIn(instances);
      if (custom) Object.assign(changes, { role }, which === "these" ? { members: names, exclude: null } : { members: null, exclude: names });
      return call("PUT", `/v1/endpoints/${encodeURIComponent(endpoint.name)}`, changes);
    },
  });
}

const actions = {
  failover: () => ask({
    title: "Fail over?", ok: "Fail over",
    text: "The writer hands over to a reader. Open transactions get 5 seconds to end. Idle clients go on at the new writer; " +
      "those with TLS have to connect again.",
    fields: [{ name: "to", label: "New writer", choices: ["the best reader",
      ...status.instances.filter((instance) => instance.role !== "writer").map((instance) => instance.id)] }],
    act: ({ to }) => call("POST", "/v1/failover", to === "the best reader" ? {} : { to }),
  }),
  "reset-password": () => ask({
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
  "add-instance": () => ask({
    title: "Add a reader", ok: "Add",
    text: "It reads the AZ's copies that are there, so it serves at once.",
    fields: [
      { name: "id", label: "Name", required: true, placeholder: `db-${status.instances.length + 1}` },
      { name: "az", label: "AZ", choices: [...new Set(status.copies.map((copy) => copy.az))] },
      { name: "tier", label: "Promotion tier: 0 is promoted first, 15 last", choices: [...Array(16).keys()].map(String), value: "1" },
    ],
    act: ({ id, az, tier }) => call("POST", "/v1/instances", { id, az, tier: Number(tier) }),
  }),
  "add-endpoint": () => ask({
    title: "Add an endpoint", ok: "Add",
    text: "An address for clients. A custom one leads to the instances you name.",
    fields: [
      { name: "name", label: "Name", required: true },
      { name: "type", label: "Type", choices: ["reader", "cluster", "custom", "instance"] },
      { name: "listen", label: "Address", required: true, placeholder: "127.0.0.1:3310" },
      { name: "instances", label: "Instances (custom, instance)", placeholder: "db-2, db-3" },
      { name: "role", label: "Role they must have (custom)", choices: ["any", "reader"] },
    ],
    act: ({ instances = "", role, ...endpoint }) => {
      const names = namesIn(instances);
      if (endpoint.type === "custom") Object.assign(endpoint, { members: names, role });
      if (endpoint.type === "instance") endpoint.instance = names[0] ?? "";
      return call("POST", "/v1/endpoints", endpoint);
    },
  }),
};
for (const button of document.querySelectorAll("[data-action]"))
  button.addEventListener("click", () => actions[button.dataset.action]());

// ---- begin ----

// A link of `sixfoldctl console` has the token behind its #, which no server ever sees.
if (location.hash.length > 1) {
  token = location.hash.slice(1);
  history.replaceState(null, "", location.pathname);
}
if (token) logIn(token);
else showLogIn();
setInterval(() => token && !document.hidden && look().catch(ignoreRefusal), kLookMs);
setInterval(() => token && !document.hidden && lookAtLoad().catch(ignoreRefusal), kLoadMs);
