// The backups page of the web console: the backup, the timeline, operations, snapshots, backtracks and clusters.
// It is refreshed after the rest of the console, and only while it is shown. Strings from the cluster are inserted only as
// text nodes, never as HTML. Buttons are disabled if the token's role is too low, but it is the API that enforces the roles.

import { $, bytes, call, definitionList, element, hasRole, nowrapCell, show, showDialog, showError, status, table } from "./console.js";
import { formatTime, isoTime, kSecondUs, parseTime, Timeline, utcText } from "./timeline.js";

const kSnapshotRefreshMs = 30000; // Each listing reads the backup location.
const kMaxFinishedOperations = 8;
const kMinSpanUs = 10 * kSecondUs;

// Each list keeps its last value, together with the error, if a request fails.
const lists = {
  operations: { path: "/v1/operations", value: { operations: [] } },
  snapshots: { path: "/v1/snapshots", value: { snapshots: [] } },
  backtracks: { path: "/v1/backtracks", value: { backtrack: {} } },
  clusters: { path: "/v1/clusters", value: { clusters: [] } },
};
let snapshotListing = { atMs: -Infinity, finishedOperations: "" };

// ---- building elements ----

function hint(text) {
  return element("p", { class: "hint" }, text);
}

/** Returns a button that is disabled if the token lacks `role`, or if `obstacle` gives another reason. */
function actionButton(label, role, onclick, { key, obstacle } = {}) {
  const reason = hasRole(role) ? obstacle : `This action requires the role ${role}.`;
  return element("button", { type: "button", class: key ? "small" : false, "data-key": `${label} ${key ?? ""}`,
    disabled: reason ? "" : false, title: reason || false, onclick }, label);
}

function actionsCell(...buttons) {
  return nowrapCell(...buttons.flatMap((button) => [button, " "]));
}

/** Shows a list as a table, or `empty` if it has no rows, after the error of the last request and any other `problems`. */
function showList(name, columns, rows, empty, problems = []) {
  const { error, loaded } = lists[name];
  show($(name), ...[error, ...problems].filter(Boolean).map((text) => element("p", { class: "bad-text" }, text)),
    rows.length > 0 ? table(columns, rows) : loaded && !error ? hint(empty) : undefined);
}

// ---- the backup ----

function backupWarnings(backup) {
  return [
    backup.state === "disabled" && "The cluster has no backup, because backup.enabled is false or backup.url is not set. Edit the configuration file, and run sixfoldctl apply.",
    backup.error && `The backup is not advancing: ${backup.error}`,
    backup.state === "lagging" && `The backup is ${Math.round(backup.lag_us / kSecondUs)} s behind.`,
    backup.ahead_us && `Commit times are ahead of the clock, so new commits cannot be restored by time until ${utcText(backup.latest_restorable_us)}.`,
    backup.gap_us && `The backup has a gap, which was detected at ${utcText(backup.gap_us)}. Times in the gap cannot be restored.`,
    backup.shortened && "The backup covers less than its retention period, because it has reached max_disk_percent.",
    backup.verification?.ok === false && `The verification of the backup failed: ${backup.verification.error}`,
    backup.shares_disk && "The backup shares a disk with the data and would be lost with it. Set backup.url to a location on another disk.",
  ].filter(Boolean);
}

function backupFacts(backup) {
  const { verification, retention_days: days, earliest_restorable_us: earliest, latest_restorable_us: latest } = backup;
  return definitionList([
    ["State", backup.state + (backup.exporting ? ", exporting" : "")],
    ["Location", backup.url],
    ["Size", `${bytes(backup.stored_bytes ?? 0)}, retained for ${days} day${days === 1 ? "" : "s"}`],
    ["Earliest restorable time", earliest ? utcText(earliest) : "none"],
    ["Latest restorable time", latest ? `${utcText(latest)} (${(backup.lag_us / kSecondUs).toFixed(1)} s ago)` : "none"],
    ["Last verification", verification ? `${verification.ok ? "passed" : "failed"} at ${utcText(verification.finished_us)}` : "never"],
  ]);
}

function showBackup() {
  const { backup } = status;
  const noBackup = backup.state === "disabled" && "The cluster has no backup.";
  const nothingYet = noBackup || (backup.intervals.length === 0 && "Nothing is restorable yet.");
  show($("backup-facts"), noBackup ? undefined : backupFacts(backup));
  show($("backup-warnings"), ...backupWarnings(backup).map((text) => element("li", { class: "bad-text" }, text)));
  show($("backup-actions"),
    actionButton("Take a snapshot…", "operator", createSnapshot, { obstacle: noBackup }),
    actionButton("Verify the backup…", "operator", verifyBackup, { obstacle: nothingYet }),
    actionButton("Restore the latest time…", "admin", () => restore("the latest restorable time", { latest: true }), { obstacle: nothingYet }));
  $("backup-role").textContent = hasRole("admin") ? "" : "Actions that the role of your token does not allow are disabled.";
}

// ---- the timeline ----

const timeline = new Timeline($("timeline"), (us) => {
  $("selected-time").value = formatTime(us);
  showTimeline();
});

/** Returns the present by the cluster's clock if the backup reveals it, because the browser's clock may differ. */
function nowUs() {
  const { latest_restorable_us: latest, lag_us: lag } = status.backup;
  return latest ? latest + lag : Date.now() * 1000;
}

function windowStart() {
  return parseTime(status.backtrack?.earliest_time ?? "");
}

function backtrackHistory() {
  return lists.backtracks.value.backtrack.history ?? [];
}

function restoreObstacle(us) {
  const periods = status.backup.intervals;
  if (periods.some((period) => period.from_us <= us && us <= period.to_us)) return false;
  if (periods.length === 0) return "Nothing is restorable.";
  if (us < periods[0].from_us) return "This time is before the earliest restorable time.";
  return us > periods.at(-1).to_us ? "This time is after the latest restorable time." : "This time is in a gap of the backup.";
}

function backtrackObstacle(us) {
  if (status.backtrack?.running) return "A backtrack is in progress.";
  if (windowStart() === null) return "No backtrack window is available.";
  if (us < windowStart()) return "This time is before the backtrack window.";
  return us > nowUs() && "This time is in the future.";
}

function showSelection(us) {
  const invalid = us === null && ($("selected-time").value.trim() === ""
    ? "Select a time on the timeline, or type it." : "Type a time such as 2026-03-01 14:30:00.25.");
  const [noRestore, noBacktrack] = [invalid || restoreObstacle(us), invalid || backtrackObstacle(us)];
  $("selected-time").setAttribute("aria-invalid", us === null && $("selected-time").value.trim() !== "");
  show($("selection"), invalid ||
    `${utcText(us)}: ${noRestore || "This time can be restored."} ${noBacktrack || "The cluster can be backtracked to it."}`);
  show($("selection-actions"),
    actionButton("Restore this time…", "admin", () => restore(utcText(selectedTime()), { time: isoTime(selectedTime()) }), { obstacle: noRestore }),
    actionButton("Backtrack to this time…", "admin", () => backtrack(selectedTime()), { obstacle: noBacktrack }));
}

function selectedTime() {
  return parseTime($("selected-time").value);
}

function showTimeline() {
  if (!status) return;
  const to = nowUs();
  const periods = status.backup.intervals;
  const minutes = Number($("timeline-minutes").value);
  const from = minutes ? to - minutes * 60 * kSecondUs : Math.min(periods[0]?.from_us ?? to, windowStart() ?? to, to - kMinSpanUs);
  timeline.draw({
    from, to, periods, windowFrom: windowStart(), selected: selectedTime(),
    snapshots: lists.snapshots.value.snapshots.filter((one) => one.cluster === status.cluster)
      .map((one) => ({ time: one.time_us, label: `Snapshot ${one.name}: ${utcText(one.time_us)}` })),
    backtracks: backtrackHistory().filter((one) => one.state === "succeeded")
      .map((one) => ({ time: parseTime(one.undo_time), label: `Backtrack to ${utcText(parseTime(one.to))}` })),
  });
  showSelection(selectedTime());
}
$("selected-time").addEventListener("input", showTimeline);
$("timeline-minutes").addEventListener("change", showTimeline);
addEventListener("resize", showTimeline);

// ---- lists ----

function isFinished(operation) {
  return operation.state !== "running" && operation.state !== "cancelling";
}

function operationName({ kind, parameters }) {
  return [kind.replace(/[-_]/g, " "), parameters.name ?? parameters.path].filter(Boolean).join(" ");
}

function progressCell(operation) {
  if (isFinished(operation))
    return element("td", { class: operation.state === "failed" ? "text bad-text" : "text" }, operation.error?.message ?? operation.result?.warning ?? "");
  const { phase = "", done, total } = operation.progress;
  return element("td", { class: "text" }, element("progress", { "aria-label": "Progress", max: total || false, value: total ? done : false }),
    ` ${phase}`, total ? `: ${Math.floor(100 * Math.min(1, done / total))} %` : undefined);
}

function showOperations() {
  const newestFirst = [...lists.operations.value.operations].reverse();
  const shown = [...newestFirst.filter((one) => !isFinished(one)), ...newestFirst.filter(isFinished).slice(0, kMaxFinishedOperations)];
  showList("operations", ["Operation", "Cluster", "Started (UTC)", "State", "Details", "Actions"], shown.map((operation) => [
    operationName(operation), nowrapCell(operation.cluster), nowrapCell(formatTime(operation.started_us).slice(0, 19)),
    nowrapCell(operation.state), progressCell(operation),
    actionsCell(...(operation.state === "running" ? [actionButton("Cancel…", "admin", () => cancelOperation(operation), { key: operation.id })] : [])),
  ]), "This host has no recent operations.");
}

function showSnapshots() {
  const { snapshots, damaged } = lists.snapshots.value;
  const newestFirst = [...snapshots].sort((a, b) => b.time_us - a.time_us);
  showList("snapshots", ["Snapshot", "Cluster", "Time (UTC)", "Size", "Actions"], newestFirst.map(({ name, ...snapshot }) => [
    name, nowrapCell(snapshot.cluster), nowrapCell(formatTime(snapshot.time_us)), nowrapCell(bytes(snapshot.bytes)),
    actionsCell(actionButton("Restore…", "admin", () => restore(`snapshot ${name}`, { snapshot: name }), { key: name }),
      actionButton("Copy…", "admin", () => copySnapshot(name), { key: name }),
      actionButton("Delete…", "admin", () => deleteSnapshot(name), { key: name })),
  ]), "The backup location has no snapshots.", damaged);
}

function showBacktracks() {
  const { window_s: seconds = 0, bytes: size = 0, shortened, error } = status.backtrack ?? {};
  $("backtrack-window").textContent = windowStart() !== null
    ? `The window of ${seconds} s begins at ${utcText(windowStart())} and takes ${bytes(size)} in each copy.`
    : seconds === 0 ? "The cluster has no backtrack window. To create one, set backtrack_window_s and reboot the instances." : "The writer has not reported the window.";
  showList("backtracks", ["Started (UTC)", "Target (UTC)", "State", "Changed keys", "Actions"], [...backtrackHistory()].reverse().map((one) => {
    const undoUs = parseTime(one.undo_time);
    const undo = actionButton("Undo…", "admin", () => backtrack(undoUs), { key: one.id, obstacle: backtrackObstacle(undoUs) });
    return [formatTime(undoUs), formatTime(parseTime(one.to)), nowrapCell(one.state), one.keys, actionsCell(...(one.state === "succeeded" ? [undo] : []))];
  }), "The cluster has not been backtracked.", [error, shortened && "The window was shortened for lack of space."]);
}

function clusterActions({ id, origin, state, deletion_protection: isProtected }) {
  const button = (label, act, obstacle) => actionButton(label, "admin", () => act(id), { key: id, obstacle });
  const clone = button("Clone…", cloneCluster, state !== "available" && "Only an available cluster can be cloned.");
  if (origin === "file") return [clone];
  const busy = (state === "creating" || state === "deleting") && `The cluster is in the state ${state}.`;
  return [clone, state === "stopped" ? button("Start…", startCluster) : button("Stop…", stopCluster, busy),
    button(isProtected ? "Unprotect…" : "Protect…", () => protectCluster(id, !isProtected), busy),
    button("Delete…", deleteCluster, busy || (isProtected && "The cluster has deletion protection."))];
}

function showClusters() {
  showList("clusters", ["Cluster", "Origin", "State", "Endpoints", "Protected", "Actions"], lists.clusters.value.clusters.map((cluster) => [
    nowrapCell(cluster.id), nowrapCell(cluster.origin === "file" ? "configuration file" : cluster.origin),
    element("td", {}, cluster.state, cluster.problem ? element("div", { class: "bad-text" }, cluster.problem) : undefined),
    element("td", { class: "endpoints" }, ...cluster.endpoints.map((endpoint) =>
      element("div", {}, element("code", {}, endpoint.address), ` ${endpoint.name} (${endpoint.type})`))),
    nowrapCell(cluster.deletion_protection ? "yes" : "no"), actionsCell(...clusterActions(cluster)),
  ]), "");
}

// ---- actions ----

const kNewClusterFields = [{ name: "id", label: "ID of the new cluster", required: true },
  { name: "protect", label: "Turn on deletion protection", checkbox: true }];

/** Returns the request members for a new cluster. Without the checkbox, the configuration file decides on the protection. */
function newCluster({ id, protect }) {
  return protect ? { id, deletion_protection: true } : { id };
}

/** Starts an operation, and scrolls to the list that shows its progress. */
async function startOperation(method, path, body = {}) {
  await call(method, path, body);
  $("operations").scrollIntoView({ block: "nearest" });
}

/** Shows a dialog that acts only if the user types the ID of the cluster that loses data. */
function showDestructiveDialog(cluster, { fields = [], act, ...dialog }) {
  showDialog({
    ...dialog, fields: [...fields, { name: "confirmation", label: `To confirm, enter the cluster's ID: ${cluster}`, required: true }],
    act: (values) => {
      if (values.confirmation !== cluster) throw new Error(`Nothing was changed. Enter ${cluster} to confirm.`);
      return act(values);
    },
  });
}

function createSnapshot() {
  showDialog({
    title: "Take a snapshot", ok: "Take the snapshot",
    text: "The snapshot contains every transaction that is committed now. It does not expire.",
    fields: [{ name: "name", label: "Snapshot name", required: true, placeholder: "before-upgrade" }],
    act: ({ name }) => startOperation("POST", "/v1/snapshots", { name }),
  });
}

function copySnapshot(name) {
  showDialog({
    title: `Copy snapshot ${name}`, ok: "Copy",
    text: "A copy in another location is complete and independent of the original.",
    fields: [{ name: "new_name", label: "Name of the copy", required: true },
      { name: "to", label: "Location (default: that of the backup)", placeholder: "s3://bucket/prefix" }],
    act: (request) => startOperation("POST", `/v1/snapshots/${encodeURIComponent(name)}/copy`, request),
  });
}

function deleteSnapshot(name) {
  showDialog({
    title: `Delete snapshot ${name}?`, ok: "Delete",
    text: "This cannot be undone. Clusters that were restored from the snapshot are not affected.",
    act: () => startOperation("DELETE", `/v1/snapshots/${encodeURIComponent(name)}`),
  });
}

function verifyBackup() {
  showDialog({
    title: "Verify the backup?", ok: "Verify",
    text: "The backup is restored into scratch space and compared with the volume. This needs free space for one copy of the volume.",
    act: () => startOperation("POST", "/v1/backup/verify"),
  });
}

function restore(description, point) {
  showDialog({
    title: `Restore ${description}`, ok: "Restore", fields: kNewClusterFields,
    text: `This creates a new cluster with its own endpoints. Cluster ${status.cluster} is not changed.`,
    act: (values) => startOperation("POST", "/v1/restore", { ...newCluster(values), ...point }),
  });
}

function backtrack(us) {
  showDestructiveDialog(status.cluster, {
    title: `Backtrack to ${utcText(us)}?`, ok: "Backtrack",
    text: "Every change since that time is undone, in all databases. All clients are disconnected until the backtrack has finished. " +
      "Another backtrack can go forward again.",
    act: () => startOperation("POST", "/v1/backtracks", { to: isoTime(us) }),
  });
}

function cloneCluster(source) {
  showDialog({
    title: `Clone ${source}`, ok: "Clone", fields: kNewClusterFields,
    text: "The clone starts with the current data and shares its files. From then on, neither cluster sees the changes of the other.",
    act: (values) => startOperation("POST", "/v1/clones", { ...newCluster(values), source }),
  });
}

function clusterPath(id) {
  return `/v1/clusters/${encodeURIComponent(id)}`;
}

function stopCluster(id) {
  showDialog({
    title: `Stop ${id}?`, ok: "Stop", text: "Its clients are disconnected. The cluster keeps its data and its addresses.",
    act: () => startOperation("POST", `${clusterPath(id)}/stop`),
  });
}

function startCluster(id) {
  showDialog({
    title: `Start ${id}?`, ok: "Start", text: "The cluster accepts connections at the same addresses as before.",
    act: () => startOperation("POST", `${clusterPath(id)}/start`),
  });
}

function protectCluster(id, enabled) {
  showDialog({
    title: `Turn ${enabled ? "on" : "off"} the deletion protection of ${id}?`, ok: enabled ? "Turn on" : "Turn off",
    text: "A cluster with deletion protection cannot be deleted.",
    act: () => call("PUT", clusterPath(id), { deletion_protection: enabled }),
  });
}

function deleteCluster(id) {
  showDestructiveDialog(id, {
    title: `Delete ${id}?`, ok: "Delete",
    text: "This removes the cluster's data and its continuous backup, and cannot be undone. Its snapshots remain.",
    fields: [{ name: "snapshot", label: "Name of the final snapshot", value: `${id}-final` },
      { name: "skip", label: "Skip the final snapshot", checkbox: true }],
    act: ({ snapshot, skip }) => {
      if (!skip && !snapshot) throw new Error("Name the final snapshot, or choose to skip it.");
      return startOperation("DELETE", clusterPath(id), skip ? { skip_final_snapshot: true } : { final_snapshot: snapshot });
    },
  });
}

function cancelOperation(operation) {
  showDialog({
    title: `Cancel the operation "${operationName(operation)}" of ${operation.cluster}?`, ok: "Cancel the operation",
    text: "The work that it has done so far is undone.",
    act: () => call("POST", `/v1/operations/${encodeURIComponent(operation.id)}/cancel`, {}),
  });
}

// ---- refreshing ----

function showPage() {
  for (const part of [showBackup, showTimeline, showOperations, showSnapshots, showBacktracks, showClusters]) part();
}

/** Requests one list and shows it. The lists are independent, so an unreachable bucket or writer delays only its own. */
async function load(list) {
  if (list.loading) return;
  list.loading = true;
  try {
    Object.assign(list, { value: await call("GET", list.path), error: "", loaded: true });
  } catch (error) {
    list.error = error.message;
  }
  list.loading = false;
  showPage();
}

/** Lists the snapshots if the last listing is old, or if an operation has finished since. */
async function loadSnapshots() {
  const finishedOperations = lists.operations.value.operations.filter(isFinished).map((one) => one.id).join();
  const current = finishedOperations === snapshotListing.finishedOperations && performance.now() - snapshotListing.atMs < kSnapshotRefreshMs;
  if (current || lists.snapshots.loading || !status.backup.url) return;
  snapshotListing = { atMs: performance.now(), finishedOperations };
  await load(lists.snapshots);
}

async function refreshPage() {
  if (!status || $("backups-page").hidden) return;
  showPage();
  await Promise.all([load(lists.operations).then(loadSnapshots), load(lists.backtracks), load(lists.clusters)]);
}

document.addEventListener("refreshed", () => refreshPage().catch(showError));
refreshPage().catch(showError);
