// The settings of the open cluster: its maintenance window, its security options and its tags.

import { call, callOwner, clusterId, url } from "../shared/api.js";
import { newPassword, passwordFields, showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, definitionList, hint, show, table } from "../shared/elements.js";
import { state } from "../shared/state.js";

const kNewestVersion = "8.4";

function upgradeEngine() {
  showDialog({
    title: `Upgrade to MySQL ${kNewestVersion}`, ok: "Check and upgrade",
    text: "Nothing changes if the check finds an error. Otherwise all sessions are closed. An upgrade cannot be undone, so take a snapshot first.",
    fields: [],
    act: () => callOwner("PUT", url`/v1/clusters/${clusterId}`, { config: { engine_version: kNewestVersion } }),
  });
}

function changeWindow() {
  showDialog({
    title: "Maintenance window", ok: "Save", text: "Instances that have pending changes are restarted in this weekly window.",
    fields: [{ name: "window", label: "Start and end (UTC)", value: state.status.maintenance_window, placeholder: "sun:03:00-sun:04:00",
      hint: "Leave it empty to have no window." }],
    act: (values) => (values.window ? call("PUT", "/v1/maintenance_window", values) : call("DELETE", "/v1/maintenance_window")),
  });
}

function encryptionText({ enabled, master_key_id: masterKey, problem } = {}) {
  if (!enabled) return "off";
  return `on, with ${masterKey || "the key of the cluster in the configuration file"}${problem ? `; ${problem}` : ""}`;
}

function changeAccess() {
  const { config } = state.cluster;
  showDialog({
    title: "Access to the data", ok: "Save", text: "The changes apply to new connections and requests.",
    fields: [{ name: "iam", label: "Accept IAM authentication tokens", checkbox: true, value: config.iam_authentication },
      { name: "data", label: "Execute statements from the Data API", checkbox: true, value: config.data_api },
      { name: "local", label: "Forward writes from the readers to the writer", checkbox: true, value: config.local_write_forwarding },
      { name: "global", label: "Forward writes to the primary cluster of the global database", checkbox: true, value: config.global_write_forwarding },
      { name: "effects", label: "Run scheduled events, durable Lambda calls and event subscriptions", checkbox: true, value: config.side_effects }],
    act: ({ iam, data, local, global, effects }) => callOwner("PUT", url`/v1/clusters/${clusterId}`, {
      config: {
        iam_authentication: Boolean(iam), data_api: Boolean(data), side_effects: Boolean(effects),
        local_write_forwarding: Boolean(local), global_write_forwarding: Boolean(global),
      },
    }),
  });
}

function resetPassword() {
  showDialog({
    title: "Reset the master password", ok: "Reset", fields: passwordFields("New password"),
    text: "This also unlocks the master account, restores its privileges, and creates it if it was dropped.",
    act: async (values) => {
      const { pending } = await call("PUT", "/v1/master_password", { password: newPassword(values) });
      return { changes: [pending ? "The new password takes effect when the cluster has a writer." : "The master password was reset."] };
    },
  });
}

function setTag(name) {
  showDialog({
    title: name ? `Edit tag ${name}` : "Add a tag", ok: "Save", text: "Tags are labels for your own use.",
    fields: [!name && { name: "name", label: "Tag name", required: true },
      { name: "value", label: "Value", value: name && state.status.tags[name] }].filter(Boolean),
    act: (values) => call("PUT", "/v1/tags", { [name ?? values.name]: values.value ?? "" }),
  });
}

function removeTag(name) {
  showDialog({ title: `Remove tag ${name}?`, ok: "Remove", text: "", act: () => call("PUT", "/v1/tags", { [name]: null }) });
}

function showTags() {
  const rows = Object.entries(state.status.tags).map(([name, value]) => [name, value,
    actionsCell(actionButton("Edit…", "admin", () => setTag(name), { key: name }), actionButton("Remove…", "admin", () => removeTag(name), { key: name }))]);
  show($("tags"), rows.length > 0 ? table(["Tag", "Value", "Actions"], rows) : hint("The cluster has no tags."));
  show($("tag-actions"), actionButton("Add a tag…", "admin", () => setTag()));
}

export function showSettings() {
  const { config, deletion_protection: isProtected } = state.cluster;
  const onOrOff = (enabled) => (enabled ? "on" : "off");
  show($("maintenance"), state.status.maintenance_window ? `${state.status.maintenance_window}, UTC` : "The cluster has no maintenance window.");
  show($("maintenance-actions"), actionButton("Change the window…", "admin", changeWindow));
  show($("security"), definitionList([["Master user", config.master_user], ["IAM authentication", onOrOff(config.iam_authentication)],
    ["Data API", onOrOff(config.data_api)], ["Deletion protection", onOrOff(isProtected)],
    ["Local write forwarding", onOrOff(config.local_write_forwarding)], ["Global write forwarding", onOrOff(config.global_write_forwarding)],
    ["Side effects", config.side_effects ? "on" : "paused"],
    ["Engine", state.status.engine], ["Engine version", state.status.engine_version], ["Engine mode", config.engine_mode],
    ["Encryption at rest", encryptionText(state.status.encryption)]]));
  show($("security-actions"), actionButton("Reset the master password…", "admin", resetPassword), actionButton("Change the access…", "admin", changeAccess),
    ...(state.status.engine_version === "8.0" ? [actionButton(`Upgrade to ${kNewestVersion}…`, "admin", upgradeEngine)] : []));
  showTags();
}
