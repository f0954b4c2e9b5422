// The AZs of the open cluster, with their instances, copies, storage nodes and disks.

import { call, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, code, definitionList, element, hint, show } from "../shared/elements.js";
import { bytes, counted } from "../shared/format.js";
import { requestMetrics, samples } from "../shared/metrics.js";
import { isPaused, state, zoneNames } from "../shared/state.js";
import { instanceListActions, rebootInstance, removeInstance } from "./instance_actions.js";
import { showSessions } from "./sessions.js";

const disks = new Polled(() => call("GET", "/v1/disks"), { disks: [] });
const counters = new Polled(async () => statementCounters(await requestMetrics(), counters.value), { at: 0, byInstance: {} });

/** Reads each instance's counters, and computes its statement rate and average latency since the `previous` ones. */
function statementCounters(metrics, previous) {
  const sums = {};
  for (const name of ["statements", "statement_seconds"])
    for (const { instance, value } of samples(metrics, `sixfold_${name}_total`)) (sums[instance] ??= { statements: 0, statement_seconds: 0 })[name] += value;
  const at = performance.now() / 1000;
  for (const [id, sum] of Object.entries(sums)) {
    const before = previous.byInstance[id];
    if (!before || sum.statements < before.statements) continue;
    const count = sum.statements - before.statements;
    sum.perSecond = count / (at - previous.at);
    sum.ms = count === 0 ? 0 : ((sum.statement_seconds - before.statement_seconds) / count) * 1000;
  }
  return { at, byInstance: sums };
}

function cardClass(healthy) {
  return isPaused() ? "card idle" : healthy ? "card" : "card bad";
}

function instanceCard(instance) {
  const { id, role } = instance;
  const rates = counters.value.byInstance[id] ?? {};
  const obstacle = isPaused() && "The cluster is paused.";
  return element("div", { class: cardClass(instance.state === "ready") },
    element("strong", {}, id), element("span", { class: `role ${role}` }, role),
    ...(instance.coordinator && state.status.engine_mode === "multimaster" ? [element("span", { class: "role" }, "coordinator")] : []),
    definitionList([
      ["state", instance.state],
      instance.serverless ? ["capacity", `${instance.capacity_acu} ACU`] : instance.class && ["class", instance.class],
      ["sessions", instance.sessions],
      instance.storage_access === "remote" && ["storage", instance.read_server ? `remote, from ${instance.read_server}` : "remote"],
      instance.cache_misses > 0 && ["cache hits", `${(100 * instance.cache_hits / (instance.cache_hits + instance.cache_misses)).toFixed(1)}%`],
      instance.scaled && ["created by", "auto scaling"],
      role !== "writer" && !isPaused() && ["lag", `${instance.replica_lag_ms.toFixed(1)} ms`],
      !isPaused() && ["statements", rates.perSecond === undefined ? "…" : `${rates.perSecond.toFixed(0)}/s, ${rates.ms.toFixed(2)} ms each`],
      instance.pending_reboot.length > 0 && ["pending reboot", instance.pending_reboot.join(", ")],
    ]),
    element("div", { class: "actions" },
      actionButton("Reboot…", "operator", () => rebootInstance(id), { key: id, obstacle }),
      actionButton("Sessions", "operator", () => showSessions(id), { key: id, obstacle }),
      !instance.coordinator && !instance.scaled && actionButton("Remove…", "admin", () => removeInstance(id), { key: id })));
}

function switchCopy({ id, az }, attach) {
  showDialog({
    title: `${attach ? "Attach" : "Detach"} copy ${id}?`, ok: attach ? "Attach" : "Detach",
    text: attach ? "The copy catches up with the others, or is rebuilt if its directory is empty."
      : "The copy closes its files, so that its disk can be unmounted. This is refused if too few copies would remain to commit.",
    act: () => call("POST", url`/v1/storage/${az}`, { cmd: attach ? "attach" : "detach", copy: id }),
  });
}

function copyCard(copy) {
  const inService = copy.state === "ok" || copy.state === "behind";
  const detached = copy.state === "detached";
  return element("div", { class: cardClass(inService && !copy.reason), title: copy.path },
    element("strong", {}, copy.id === 0 ? "copy" : `copy ${copy.id}`),
    definitionList([["state", isPaused() ? "paused" : copy.state],
      copy.role === "log-only" && ["role", copy.role],
      inService && ["log lag", bytes(Math.max(0, state.status.volume.vdl - copy.durable_lsn))],
      copy.run_bytes > 0 && ["sorted runs", bytes(copy.run_bytes)],
      copy.corruptions_found > 0 && ["corruptions", `${copy.corruptions_repaired} of ${copy.corruptions_found} repaired`]]),
    Boolean(copy.reason) && element("p", { class: "bad-text" }, copy.reason),
    !isPaused() && (inService || detached) &&
      actionButton(detached ? "Attach…" : "Detach…", "operator", () => switchCopy(copy, detached), { key: `copy ${copy.id}` }));
}

function removeNode({ name, state }) {
  const lost = state === "unreachable" || state === "lost";
  showDialog({
    title: `Remove storage node ${name}?`, ok: "Remove",
    text: lost ? "The node is given up. Its ranges are rebuilt from the other AZs."
      : "Its ranges move to the other nodes of the AZ. The node then stops, and its files are deleted.",
    act: () => call("POST", "/v1/nodes/remove", { name, lost }),
  });
}

function nodeCard(node) {
  return element("div", { class: cardClass(!["unreachable", "lost"].includes(node.state) && !node.reason), title: node.mounts.join(", ") },
    element("strong", {}, `node ${node.name}`),
    definitionList([["state", node.state === "active" && node.rebalancing ? "rebalancing" : node.state],
      Boolean(node.host) && ["host", node.host],
      ["data", `${bytes(node.bytes)} in ${counted(node.ranges, "range")}`],
      node.shares_device_with.length > 0 && ["shares a device with", node.shares_device_with.join(", ")]]),
    Boolean(node.reason) && element("p", { class: "bad-text" }, node.reason),
    !node.first && actionButton("Remove…", "admin", () => removeNode(node), { key: `node ${node.name}` }));
}

function diskItem(disk) {
  const { total_bytes: total, available_bytes: free } = disk;
  const contents = [disk.groups > 0 && `${bytes(disk.bytes)} of data`, disk.holds_log && "a redo log"].filter(Boolean).join(" and ");
  return element("li", {}, code(disk.path),
    total > 0 && element("meter", { value: (1 - free / total).toFixed(2), high: 0.9, optimum: 0, "aria-label": "Used space" }),
    total > 0 && element("div", {}, `${bytes(free)} free of ${bytes(total)}`),
    contents && hint(`Holds ${contents}.`),
    disk.state !== "ok" && element("div", { class: disk.state.startsWith("drain") ? "hint" : "bad-text" }, `The disk is ${disk.state}.`),
    Boolean(disk.reason) && element("div", { class: "bad-text" }, disk.reason));
}

function volumeText({ volume, copies }) {
  const total = (key) => copies.reduce((sum, copy) => sum + copy[key], 0);
  return `Volume: ${bytes(volume.bytes)} per copy at the last checkpoint, ${counted(volume.groups, "protection group")}, epoch ${volume.epoch}. ` +
    (total("corruptions_found") === 0 ? "No corruption has been found since the storage daemons started."
      : `Corruptions since the storage daemons started: ${total("corruptions_found")} found, ${total("corruptions_repaired")} repaired.`);
}

function showZones() {
  const { status } = state;
  if (status === null) return;
  const inZone = (list, az) => list.filter((entry) => entry.az === az);
  show($("zones"), ...zoneNames().map((az) => element("section", { class: "zone", "aria-label": `AZ ${az}` },
    element("h3", {}, az),
    ...inZone(status.instances, az).map(instanceCard),
    element("div", { class: "copies" }, ...inZone(status.copies, az).map(copyCard)),
    ...inZone(status.nodes ?? [], az).map(nodeCard),
    !isPaused() && element("ul", { class: "disks", "aria-label": `Disks of ${az}` }, ...inZone(disks.value.disks, az).map(diskItem)))));
  show($("volume"), !isPaused() && volumeText(status));
  show($("zone-actions"), ...instanceListActions());
}

export async function refreshZones() {
  showZones();
  if (isPaused()) return;
  await Promise.all([disks.refresh(), counters.refresh()]);
  showZones();
}
