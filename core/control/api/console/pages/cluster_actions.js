// The buttons and dialogs that clone, stop, start, rename, protect and delete clusters.

import { callOwner, clusterId, url } from "../shared/api.js";
import { showDestructiveDialog, showDialog } from "../shared/dialog.js";
import { actionButton, showNotice } from "../shared/elements.js";

export const kNewClusterFields = [{ name: "id", label: "ID of the new cluster", required: true },
  { name: "protect", label: "Turn on deletion protection", checkbox: true }];

/** Returns the request members for a new cluster. Without the checkbox, the configuration file decides on the protection. */
export function newCluster({ id, protect }) {
  return protect ? { id, deletion_protection: true } : { id };
}

function cloneCluster(source) {
  showDialog({
    title: `Clone ${source}`, ok: "Clone", fields: kNewClusterFields,
    text: "The clone starts with the current data and shares its files. From then on, neither cluster sees the changes of the other.",
    act: (values) => callOwner("POST", "/v1/clones", { ...newCluster(values), source }),
    then: ({ operation }) => showNotice(`Cluster ${operation.cluster} is being created. It appears under Databases.`),
  });
}

function stopCluster(id) {
  showDialog({
    title: `Stop ${id}?`, ok: "Stop", danger: true, text: "Its clients are disconnected. The cluster keeps its data and its addresses.",
    act: () => callOwner("POST", url`/v1/clusters/${id}/stop`),
  });
}

function startCluster(id) {
  showDialog({
    title: `Start ${id}?`, ok: "Start", text: "The cluster accepts connections at the same addresses as before.",
    act: () => callOwner("POST", url`/v1/clusters/${id}/start`),
  });
}

function renameCluster(id) {
  showDialog({
    title: `Rename ${id}`, ok: "Rename", fields: [{ name: "new_id", label: "New ID", required: true }],
    text: "A running cluster restarts, which disconnects its clients. It keeps its addresses and its backup.",
    act: (values) => callOwner("POST", url`/v1/clusters/${id}/rename`, values),
    then: () => clusterId !== null && location.assign("/"),
  });
}

function protectCluster(id, enabled) {
  showDialog({
    title: `Turn ${enabled ? "on" : "off"} the deletion protection of ${id}?`, ok: enabled ? "Turn on" : "Turn off",
    text: "A cluster with deletion protection cannot be deleted.",
    act: () => callOwner("PUT", url`/v1/clusters/${id}`, { deletion_protection: enabled }),
  });
}

function resumeSideEffects(id) {
  showDialog({
    title: `Resume the side effects of ${id}?`, ok: "Resume",
    text: "Scheduled events, durable Lambda calls and event subscriptions are paused. When you resume them, each overdue event runs immediately.",
    act: () => callOwner("PUT", url`/v1/clusters/${id}`, { config: { side_effects: true } }),
  });
}

function deleteCluster(id) {
  showDestructiveDialog(id, {
    title: `Delete ${id}?`, ok: "Delete",
    text: "This removes the cluster's data and its continuous backup, and cannot be undone. Its snapshots remain.",
    fields: [{ name: "snapshot", label: "Name of the final snapshot", value: `${id}-final`, when: ({ skip }) => !skip },
      { name: "skip", label: "Skip the final snapshot", checkbox: true }],
    act: ({ snapshot, skip }) => {
      if (!skip && !snapshot) throw new Error("Name the final snapshot, or choose to skip it.");
      return callOwner("DELETE", url`/v1/clusters/${id}`, skip ? { skip_final_snapshot: true } : { final_snapshot: snapshot });
    },
    then: () => clusterId !== null && location.assign("/"),
  });
}

/** Returns the buttons for an entry of GET /v1/clusters. `key` is given if they are part of a list. */
export function clusterActions({ id, state, config, deletion_protection: isProtected }, key) {
  const button = (label, act, obstacle) => actionButton(label, "admin", () => act(id), { key, obstacle });
  const clone = button("Clone…", cloneCluster, state !== "available" && "Only an available cluster can be cloned.");
  const resume = state === "available" && config?.side_effects === false ? [button("Resume side effects…", resumeSideEffects)] : [];
  const busy = (state === "creating" || state === "deleting") && `The cluster is in the state ${state}.`;
  return [...resume, clone, state === "stopped" ? button("Start…", startCluster) : button("Stop…", stopCluster, busy),
    button("Rename…", renameCluster, busy),
    button(isProtected ? "Unprotect…" : "Protect…", () => protectCluster(id, !isProtected), busy),
    button("Delete…", deleteCluster, busy || (isProtected && "The cluster has deletion protection."))];
}
