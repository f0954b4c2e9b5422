// The dialogs of the backups page. Each starts a long operation.

import { call, callOwner, clusterId, url } from "../shared/api.js";
import { showDestructiveDialog, showDialog } from "../shared/dialog.js";
import { $ } from "../shared/elements.js";
import { kNewClusterFields, newCluster } from "./cluster_actions.js";
import { isoTime, utcText } from "./timeline.js";

/** Starts an operation, and scrolls to the list that shows its progress. */
async function startOperation(method, path, body = {}, send = call) {
  await send(method, path, body);
  $("operations").scrollIntoView({ block: "nearest" });
}

export function createSnapshot() {
  showDialog({
    title: "Take a snapshot", ok: "Take the snapshot",
    text: "The snapshot contains every transaction that is committed now. It does not expire.",
    fields: [{ name: "name", label: "Snapshot name", required: true, placeholder: "before-upgrade" }],
    act: ({ name }) => startOperation("POST", "/v1/snapshots", { name }),
  });
}

export function copySnapshot(name) {
  showDialog({
    title: `Copy snapshot ${name}`, ok: "Copy",
    text: "A copy in another location is complete and independent of the original.",
    fields: [{ name: "new_name", label: "Name of the copy", required: true },
      { name: "to", label: "Location (default: that of the backup)", placeholder: "s3://bucket/prefix" }],
    act: (request) => startOperation("POST", url`/v1/snapshots/${name}/copy`, request),
  });
}

export function exportSnapshot(name) {
  showDialog({
    title: `Export snapshot ${name}`, ok: "Export",
    text: "The tables are written to S3 as CSV files with a manifest. This needs free space for one copy of the snapshot.",
    fields: [{ name: "to", label: "Destination", required: true, placeholder: "s3://bucket/prefix", hint: "The prefix must be empty." },
      { name: "only", label: "Databases and tables (default: all)", placeholder: "shop, crm.customers" },
      { name: "compression", label: "Compression", choices: ["none", "gzip", "zstd"], value: "none" }],
    act: ({ only = "", ...request }) => startOperation("POST", url`/v1/snapshots/${name}/export`,
      { ...request, only: only.split(",").map((each) => each.trim()).filter(Boolean) }),
  });
}

export function deleteSnapshot(name) {
  showDialog({
    title: `Delete snapshot ${name}?`, ok: "Delete", danger: true,
    text: "This cannot be undone. Clusters that were restored from the snapshot are not affected.",
    act: () => startOperation("DELETE", url`/v1/snapshots/${name}`),
  });
}

export function verifyBackup() {
  showDialog({
    title: "Verify the backup?", ok: "Verify",
    text: "The backup is restored into scratch space and compared with the volume. This needs free space for one copy of the volume.",
    act: () => startOperation("POST", "/v1/backup/verify"),
  });
}

export function claimBackup() {
  showDialog({
    title: "Claim the backup?", ok: "Claim", danger: true,
    text: "Do this only if this cluster replaces the one from which its files came. That cluster can then no longer write the backup.",
    act: () => startOperation("POST", "/v1/backup/claim"),
  });
}

export function restore(description, point) {
  showDialog({
    title: `Restore ${description}`, ok: "Restore", fields: kNewClusterFields,
    text: `This creates a new cluster with its own endpoints. Cluster ${clusterId} is not changed.`,
    act: (values) => startOperation("POST", "/v1/restore", { ...newCluster(values), ...point, source: clusterId }, callOwner),
  });
}

export function restoreTable(description, point) {
  showDialog({
    title: `Restore a table from ${description}`, ok: "Restore the table",
    text: `This copies a table or a database into cluster ${clusterId}, which keeps running. Nothing is replaced.`,
    fields: [{ name: "name", label: "Table or database", required: true, placeholder: "shop.orders" },
      { name: "new_name", label: "New name (default: the same)", placeholder: "shop.orders_old", hint: "The name must not be in use." },
      { name: "master_password", label: "Master password (default: the configured one)", type: "password" }],
    act: (values) => startOperation("POST", "/v1/restore_table", { ...values, ...point, cluster: clusterId }, callOwner),
  });
}

export function backtrack(us) {
  showDestructiveDialog(clusterId, {
    title: `Backtrack to ${utcText(us)}?`, ok: "Backtrack",
    text: "Every change since that time is undone, in all databases. All clients are disconnected until the backtrack has finished. " +
      "Another backtrack can go forward again.",
    act: () => startOperation("POST", "/v1/backtracks", { to: isoTime(us) }),
  });
}
