// The answers at the top of the overview: who blocks whom, whether the backup is current, and when a disk will be full.
// They need only the role viewer.

import { callOwner, clusterId, Polled, url } from "../shared/api.js";
import { $, element, hint, show } from "../shared/elements.js";
import { bytes, counted, duration } from "../shared/format.js";
import { requestMetrics, samples } from "../shared/metrics.js";
import { isPaused, state } from "../shared/state.js";
import { backupWarnings } from "./backups.js";

const kHourS = 3600;
const kDayS = 24 * kHourS;
const kTrendPeriodsS = [kHourS, 6 * kHourS]; // The short period notices a sudden change. The Grafana dashboard uses the same two.
const kMinTrendMinutes = 10;
const kMaxSampleAgeS = 300;
const kLowSpaceBytes = 2 ** 30;

const metrics = new Polled(requestMetrics, "");
const freeSpace = new Polled(() => callOwner("GET",
  url`/v1/history?cluster_id=${clusterId}&metrics=AuroraVolumeBytesLeftTotal&step_s=60&from=${Math.floor(Date.now() / 1000) - kTrendPeriodsS.at(-1)}`),
null, 10000);

/** Returns the elements of an answer. `tone` is "good", "bad-text" or "". */
function answer(text, tone, ...details) {
  return [element("p", { class: `answer ${tone}` }, text), ...details.filter(Boolean).map(hint)];
}

/** Returns the answer that `describe` makes of the value of a Polled, provided that the value is current. */
function polledAnswer({ error, loaded, value }, describe) {
  if (isPaused()) return answer("Paused", "");
  return error ? answer("Unknown", "", error) : loaded ? describe(value) : answer("…", "");
}

// ---- locks ----

function waitText({ instance, session, blocked_by: blockers, value }) {
  if (blockers === "unknown") return `Session ${session} on ${instance} has waited for ${duration(value)}.`;
  const subject = blockers.includes(",") ? `Sessions ${blockers.replaceAll(",", ", ")} block` : `Session ${blockers} blocks`;
  return `${subject} session ${session} on ${instance}, which has waited for ${duration(value)}.`;
}

function lockAnswer(text) {
  const counts = samples(text, "sixfold_blocked_sessions");
  const blocked = counts.reduce((sum, { value }) => sum + value, 0);
  const silent = state.status.instances.map(({ id }) => id).filter((id) => !counts.some(({ instance }) => instance === id));
  const caveat = silent.length > 0 && `There is no answer from ${silent.join(", ")}.`;
  if (blocked === 0) return caveat ? answer("Unknown", "", caveat) : answer("No blocked sessions", "good");
  const [longest] = samples(text, "sixfold_lock_wait_seconds").sort((a, b) => b.value - a.value);
  return answer(counted(blocked, "blocked session"), longest ? "bad-text" : "", longest ? waitText(longest) : "All waits are short.", caveat);
}

// ---- the backup ----

function backupAnswer(backup) {
  const damaged = Boolean(backup.damage) || backup.verification?.ok === false;
  const text = { disabled: "No backup", starting: "Not restorable yet", failing: "Failing", lagging: "Behind" }[backup.state] ??
    (backup.damage ? "Damaged" : damaged ? "Verification failed" : "Current");
  const warnings = backupWarnings(backup).length;
  return answer(text, backup.state === "ok" && !damaged ? "good" : "bad-text",
    backup.latest_restorable_us && `Restorable up to ${duration(backup.lag_us / 1e6)} ago.`,
    warnings > 0 && `The page Backups shows ${counted(warnings, "warning")}.`);
}

// ---- disk space ----

/** Returns the slope of the least-squares line through `points`, which are pairs of x and y. */
function slope(points) {
  const mean = (term) => points.reduce((sum, point) => sum + term(point), 0) / points.length;
  const [meanX, meanY] = [mean(([x]) => x), mean(([, y]) => y)];
  return mean(([x, y]) => (x - meanX) * (y - meanY)) / mean(([x]) => (x - meanX) ** 2);
}

/** Returns the trend in which the free space falls fastest, or undefined if the history is too short. */
function fastestTrend(points, now) {
  return kTrendPeriodsS.map((period) => points.filter(([time]) => time >= now - period))
    .filter((recent) => recent.length >= kMinTrendMinutes)
    .map((recent) => ({ bytesPerS: -slope(recent), period: duration(now - recent[0][0]) }))
    .sort((a, b) => b.bytesPerS - a.bytesPerS)[0];
}

function diskAnswer({ to: now, series: [history] }) {
  const points = history?.times.map((time, i) => [time, history.average[i]]) ?? [];
  const [measured, free] = points.at(-1) ?? [0];
  if (now - measured > kMaxSampleAgeS) return answer("Unknown", "", "The free space has not been measured recently.");
  const fact = `The fullest disk has ${bytes(free)} free.`;
  if (free < kLowSpaceBytes) return answer("Nearly full", "bad-text", fact);
  const trend = fastestTrend(points, now);
  if (!trend) return answer("No forecast yet", "", fact, `A forecast needs ${kMinTrendMinutes} minutes of history.`);
  if (trend.bytesPerS <= 0) return answer("Not filling up", "good", fact, `That has not decreased in the last ${trend.period}.`);
  const seconds = free / trend.bytesPerS;
  return answer(seconds > 365 * kDayS ? "Full in more than a year" : `Full in about ${duration(seconds)}`, seconds < 7 * kDayS ? "bad-text" : "good",
    fact, `It lost ${bytes(trend.bytesPerS * kHourS)} per hour in the last ${trend.period}.`);
}

// ---- refreshing ----

function showSummary() {
  if (state.status === null) return;
  show($("lock-summary"), ...polledAnswer(metrics, lockAnswer));
  show($("backup-summary"), ...backupAnswer(state.status.backup));
  show($("disk-summary"), ...polledAnswer(freeSpace, diskAnswer));
}

export async function refreshSummary() {
  showSummary();
  if (!isPaused()) await Promise.all([metrics, freeSpace].map((polled) => polled.refresh().then(showSummary)));
}
