// The backups page: the continuous backup, the timeline, operations, snapshots and backtracks.

import { call, hasRole, Polled } from "../shared/api.js";
import { $, actionButton, actionsCell, definitionList, element, nowrapCell, show, showList } from "../shared/elements.js";
import { bytes } from "../shared/format.js";
import { state } from "../shared/state.js";
import { backtrack, claimBackup, copySnapshot, createSnapshot, deleteSnapshot, exportSnapshot, restore, restoreTable, verifyBackup } from "./backup_actions.js";
import { finishedOperations, refreshOperations } from "./operations.js";
import { formatTime, isoTime, kSecondUs, parseTime, Timeline, utcText } from "./timeline.js";

const kSnapshotRefreshMs = 30000; // Each listing reads the backup location.
const kMinSpanUs = 10 * kSecondUs;

const snapshots = new Polled(() => call("GET", "/v1/snapshots"), { snapshots: [] }, kSnapshotRefreshMs);
const backtracks = new Polled(() => call("GET", "/v1/backtracks"), { backtrack: {} });

// ---- the backup ----

export function backupWarnings(backup) {
  return [
    backup.state === "disabled" &&
      "The cluster has no backup, because backup.enabled is false or backup.url is not set. Change that with sixfoldctl config export and sixfoldctl apply.",
    backup.error && `The backup is not advancing: ${backup.error}`,
    backup.state === "lagging" && `The backup is ${Math.round(backup.lag_us / kSecondUs)} s behind.`,
    backup.repeats_us && `The writer's clock went back, so the commits of the next ${Math.ceil(backup.repeats_us / kSecondUs)} s cannot be restored by time.`,
    backup.host && !backup.repeats_us && (backup.ahead_us || backup.skew_us) && "The clocks of the hosts differ. Restorable times follow the writer's clock.",
    backup.gap_us && `The backup has a gap, which was detected at ${utcText(backup.gap_us)}. Times in the gap cannot be restored.`,
    backup.damage && `The backup is damaged: ${backup.damage}`,
    backup.exceeds_share && "The backup exceeds max_disk_percent, and keeps all its history only while the disk has room.",
    backup.low_on_space && "The disk of the backup is nearly full, so its history will be thinned out.",
    backup.shortened && "The backup has given up some times for lack of space.",
    backup.lost_old_point && "The backup has lost its oldest restorable time for lack of space, and cannot undo a change that is an hour old.",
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
  const { backup } = state.status;
  const noBackup = backup.state === "disabled" && "The cluster has no backup.";
  const nothingYet = noBackup || (backup.intervals.length === 0 && "Nothing is restorable yet.");
  show($("backup-facts"), noBackup ? undefined : backupFacts(backup));
  show($("backup-warnings"), ...backupWarnings(backup).map((text) => element("li", { class: "bad-text" }, text)));
  show($("backup-actions"),
    ...(backup.foreign ? [actionButton("Claim the backup…", "admin", claimBackup)] : []),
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
  const { latest_restorable_us: latest, lag_us: lag } = state.status.backup;
  return latest ? latest + lag : Date.now() * 1000;
}

function windowStart() {
  return parseTime(state.status.backtrack?.earliest_time ?? "");
}

function backtrackHistory() {
  return backtracks.value.backtrack.history ?? [];
}

function restoreObstacle(us) {
  const periods = state.status.backup.intervals;
  if (periods.some((period) => period.from_us <= us && us <= period.to_us)) return false;
  if (periods.length === 0) return "Nothing is restorable.";
  if (us < periods[0].from_us) return "This time is before the earliest restorable time.";
  return us > periods.at(-1).to_us ? "This time is after the latest restorable time." : "This time is in a gap of the backup.";
}

function backtrackObstacle(us) {
  if (state.status.backtrack?.running) return "A backtrack is in progress.";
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
    actionButton("Restore a table…", "admin", () => restoreTable(utcText(selectedTime()), { time: isoTime(selectedTime()) }),
      { obstacle: noBacktrack && noRestore }),
    actionButton("Backtrack to this time…", "admin", () => backtrack(selectedTime()), { obstacle: noBacktrack }));
}

function selectedTime() {
  return parseTime($("selected-time").value);
}

function showTimeline() {
  if (!state.status || $("backups-page").hidden) return;
  const to = nowUs();
  const periods = state.status.backup.intervals;
  const minutes = Number($("timeline-minutes").value);
  const from = minutes ? to - minutes * 60 * kSecondUs : Math.min(periods[0]?.from_us ?? to, windowStart() ?? to, to - kMinSpanUs);
  timeline.draw({
    from, to, periods, windowFrom: windowStart(), selected: selectedTime(),
    snapshots: snapshots.value.snapshots.filter((one) => one.cluster === state.status.cluster)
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

function showSnapshots() {
  const { damaged } = snapshots.value;
  const newestFirst = [...snapshots.value.snapshots].sort((a, b) => b.time_us - a.time_us);
  showList($("snapshots"), snapshots, ["Snapshot", "Cluster", "Time (UTC)", "Size", "Actions"], newestFirst.map(({ name, ...snapshot }) => [
    name, nowrapCell(snapshot.cluster), nowrapCell(formatTime(snapshot.time_us)), nowrapCell(bytes(snapshot.bytes)),
    actionsCell(actionButton("Restore…", "admin", () => restore(`snapshot ${name}`, { snapshot: name }), { key: name }),
      actionButton("Restore a table…", "admin", () => restoreTable(`snapshot ${name}`, { snapshot: name }), { key: name }),
      actionButton("Copy…", "admin", () => copySnapshot(name), { key: name }),
      actionButton("Export…", "admin", () => exportSnapshot(name), { key: name }),
      actionButton("Delete…", "admin", () => deleteSnapshot(name), { key: name })),
  ]), "The backup location has no snapshots.", damaged);
}

function showBacktracks() {
  const { window_s: seconds = 0, bytes: size = 0, shortened, error } = state.status.backtrack ?? {};
  $("backtrack-window").textContent = windowStart() !== null
    ? `The window of ${seconds} s begins at ${utcText(windowStart())} and takes ${bytes(size)} in each copy.`
    : seconds === 0 ? "The cluster has no backtrack window. To create one, set backtrack_window_s and reboot the instances."
      : "The writer has not reported the window.";
  showList($("backtracks"), backtracks, ["Started (UTC)", "Target (UTC)", "State", "Changed keys", "Actions"], [...backtrackHistory()].reverse().map((one) => {
    const undoUs = parseTime(one.undo_time);
    const undo = actionButton("Undo…", "admin", () => backtrack(undoUs), { key: one.id, obstacle: backtrackObstacle(undoUs) });
    return [formatTime(undoUs), formatTime(parseTime(one.to)), nowrapCell(one.state), one.keys, actionsCell(...(one.state === "succeeded" ? [undo] : []))];
  }), "The cluster has not been backtracked.", [error, shortened && "The window was shortened for lack of space."]);
}

// ---- refreshing ----

function showPage() {
  if (state.status === null) return;
  for (const part of [showBackup, showTimeline, showSnapshots, showBacktracks]) part();
}

/** Lists the snapshots if the last listing is old, or if an operation has finished since. */
async function refreshSnapshots() {
  const before = finishedOperations();
  await refreshOperations($("operations"));
  if (finishedOperations() !== before) snapshots.expire();
  if (state.status?.backup.url) await snapshots.refresh();
}

export async function refreshBackups() {
  showPage();
  // The lists are independent, so an unreachable bucket or writer delays only its own.
  await Promise.all([refreshSnapshots().then(showPage), backtracks.refresh().then(showPage)]);
}
