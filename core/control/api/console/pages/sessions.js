// The sessions of one instance, and the tree of those that block each other.

import { call, hasRole, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, element, hint, nowrapCell, setChoices, show, showList, treeNode } from "../shared/elements.js";
import { duration } from "../shared/format.js";
import { state, writerId } from "../shared/state.js";

const kMaxRows = 500;
const kColumns = ["Session", "Client", "State", "Transaction age", "Statement", "Actions"];

/** Requests all pages, because a blocker may be on any of them. */
async function requestSessions() {
  const instance = $("session-instance").value;
  const sessions = [];
  for (let more = instance !== ""; more;) {
    const page = await call("GET", url`/v1/sessions?instance=${instance}&after=${sessions.at(-1)?.id ?? 0}`);
    sessions.push(...page.sessions);
    more = page.more;
  }
  return { instance, sessions };
}
const listing = new Polled(requestSessions, { sessions: [] });

function killSession(instance, id) {
  showDialog({
    title: `Kill session ${id} on ${instance}?`, ok: "Kill", danger: true,
    text: "Killing the connection rolls back its open transaction.",
    fields: [{ name: "scope", label: "Scope", choices: ["connection", "statement"] }],
    act: ({ scope }) => call("POST", url`/v1/sessions/${id}/kill`, { instance, query_only: scope === "statement" }),
  });
}

/** Returns the sessions that wait or block, each with its `depth`. A session appears once, below one of its blockers. */
function lockTree(sessions) {
  const waiters = new Map(sessions.map(({ id }) => [id, []]));
  for (const session of sessions) for (const blocker of session.lock_wait?.blocked_by ?? []) waiters.get(blocker)?.push(session);
  const tree = new Map();
  const visit = (session, depth) => {
    if (tree.has(session.id)) return;
    tree.set(session.id, { ...session, depth });
    for (const waiter of waiters.get(session.id)) visit(waiter, depth + 1);
  };
  const involved = sessions.filter((session) => session.lock_wait || waiters.get(session.id).length > 0);
  const roots = involved.filter((session) => !session.lock_wait?.blocked_by.some((id) => waiters.has(id)));
  // No root leads to sessions that wait in a cycle.
  for (const session of [...roots, ...involved]) visit(session, 0);
  return [...tree.values()];
}

function activityText({ lock_wait: wait, command, state: activity, time_s: seconds }) {
  if (wait) return `Blocked by ${wait.blocked_by.join(", ") || "an unknown owner"} for ${duration(wait.time_s)} (${wait.lock} lock)`;
  return `${command === "Sleep" ? "Idle" : activity || command} for ${duration(seconds)}`;
}

function sessionRow(session) {
  const { id, depth = 0, transaction_s: transaction } = session;
  const { instance } = listing.value;
  return [nowrapCell(treeNode(depth, String(id))), nowrapCell(`${session.user}@${session.host}`),
    element("td", { class: session.lock_wait ? "text bad-text" : "text" }, activityText(session)),
    nowrapCell(transaction === null ? "" : duration(transaction)), session.statement,
    actionsCell(actionButton("Kill…", "operator", () => killSession(instance, id), { key: `${instance} ${id}` }))];
}

function showSessionList(container, sessions, empty) {
  showList(container, listing, kColumns, sessions.slice(0, kMaxRows).map(sessionRow), empty,
    [sessions.length > kMaxRows && `Only ${kMaxRows} of ${sessions.length} sessions are shown. sixfoldctl session list shows all of them.`]);
}

function showLists() {
  // The rows of another instance must not remain, because its sessions have the same IDs.
  if (listing.value.instance !== $("session-instance").value) Object.assign(listing, { value: { sessions: [] }, loaded: false });
  showSessionList($("lock-waits"), lockTree(listing.value.sessions), "No session is waiting for a lock.");
  showSessionList($("session-list"), listing.value.sessions, "The instance has no sessions.");
}

function listInstances() {
  setChoices($("session-instance"), state.status.instances.map(({ id }) => id), writerId());
}

export async function refreshSessions() {
  if (state.status === null) return;
  listInstances();
  if (!hasRole("operator")) return ["lock-waits", "session-list"].forEach((id) => show($(id), hint("This list requires the role operator.")));
  showLists();
  if (await listing.refresh()) showLists();
}

/** Opens the page with the sessions of `instance`. */
export function showSessions(instance) {
  listInstances();
  $("session-instance").value = instance;
  location.hash = "#/sessions";
}

$("session-instance").addEventListener("change", () => {
  listing.expire();
  refreshSessions();
});
