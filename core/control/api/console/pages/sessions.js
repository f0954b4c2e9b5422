// The sessions of one instance. They are loaded on request, because that needs the operator role.

import { call, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, hint, nowrapCell, show, table } from "../shared/elements.js";

function killSession(instance, id) {
  showDialog({
    title: `Kill session ${id} on ${instance}?`, ok: "Kill", danger: true,
    text: "Killing the connection rolls back its open transaction.",
    fields: [{ name: "scope", label: "Scope", choices: ["connection", "statement"] }],
    act: ({ scope }) => call("POST", url`/v1/sessions/${id}/kill`, { instance, query_only: scope === "statement" }),
    then: () => showSessions(instance),
  });
}

/** Lists the first page of an instance's sessions, and moves the focus to the list. */
export async function showSessions(instance) {
  $("sessions-title").textContent = `Sessions of ${instance}`;
  try {
    const { sessions, more } = await call("GET", url`/v1/sessions?instance=${instance}`);
    const rows = sessions.map((session) => [
      session.id, nowrapCell(session.user), nowrapCell(session.host), session.time_s, session.state || session.command, session.statement ?? "",
      actionsCell(actionButton("Kill…", "operator", () => killSession(instance, session.id), { key: session.id }))]);
    show($("session-list"), rows.length > 0 ? table(["ID", "User", "Host", "Seconds", "State", "Statement", "Actions"], rows) : hint("No sessions."),
      hint(more ? "The list is truncated; sixfoldctl session list shows all of it." : `As of ${new Date().toLocaleTimeString("en-GB")}.`));
  } catch (error) {
    show($("session-list"), hint(error.message));
  }
  $("sessions").hidden = false;
  $("sessions-title").focus();
}
