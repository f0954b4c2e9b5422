// The list of clusters, and the header of the open cluster with its state and its health.

import { clusterId, url } from "../shared/api.js";
import { $, actionButton, actionsCell, badge, copyable, element, nowrapCell, show, table } from "../shared/elements.js";
import { capacityRange, counted } from "../shared/format.js";
import { isPaused, state } from "../shared/state.js";
import { clusterActions } from "./cluster_actions.js";
import { createDatabase } from "./create_database.js";
import { failOverButton } from "./instance_actions.js";

const kStateTexts = {
  creating: "The cluster is being created. This page continues when it is available.",
  starting: "The cluster is starting. This page continues when it is available.",
  stopping: "The cluster is stopping.",
  stopped: "The cluster is stopped. It keeps its data and its addresses, and accepts no connections.",
  deleting: "The cluster is being deleted.",
};

/** The member `state` is the state that was requested. This returns the one that the cluster is in. */
function currentState({ state: wanted, state_reached: reached, paused }) {
  if (!reached) return { available: "starting", stopped: "stopping" }[wanted] ?? wanted;
  return wanted === "available" && paused ? "paused" : wanted;
}

function stateBadge(cluster) {
  const name = currentState(cluster);
  if (cluster.start_failed) return badge("not ready", "bad");
  if (name !== "available") return badge(name);
  return cluster.problem ? badge("not ready", "bad") : badge(name, "good");
}

function capacityText({ instances, config }) {
  if (instances.length === 0) return "no instances";
  const sizeOf = (instance) => ((instance.class || "db.serverless") === "db.serverless" && config.serverless
    ? `serverless, ${capacityRange(config.serverless)}` : instance.class);
  const sizes = [...new Set(instances.map(sizeOf))].filter(Boolean);
  return [counted(instances.length, "instance"), ...sizes].join(", ");
}

function clusterRow(cluster) {
  const endpoint = cluster.endpoints.find(({ type }) => type === "cluster");
  return [
    nowrapCell(element("a", { href: url`/?cluster=${cluster.id}`, "data-key": cluster.id }, cluster.id)),
    element("td", {}, stateBadge(cluster), Boolean(cluster.problem) && element("div", { class: "bad-text" }, cluster.problem)),
    capacityText(cluster),
    nowrapCell(endpoint ? copyable(endpoint.address, `the endpoint of ${cluster.id}`) : "none"),
    nowrapCell({ file: "configuration file", empty: "created" }[cluster.origin] ?? cluster.origin),
    actionsCell(...clusterActions(cluster, cluster.id)),
  ];
}

export function refreshClusters() {
  show($("create-database"), actionButton("Create database…", "admin", createDatabase, { primary: true }));
  show($("clusters"), table(["Cluster", "State", "Capacity", "Writer endpoint", "Origin", "Actions"], state.clusters.map(clusterRow)));
}

function healthBadge() {
  if (state.status === null) return stateBadge(state.cluster);
  const { health, pause } = state.status;
  if (isPaused()) return badge({ pausing: "Pausing", paused: "Paused", resuming: "Resuming" }[pause.state]);
  if (health.secondary) return health.ok ? badge("Healthy secondary", "good") : badge("Degraded secondary", "bad");
  if (health.standby && health.ok) return badge("Healthy standby", "good");
  return health.ok ? badge("Healthy", "good") : badge(health.writable ? "Degraded" : "Degraded: not writable", "bad");
}

function stateText() {
  if (state.cluster === null) return `Cluster ${clusterId} does not exist.`;
  if (isPaused()) return "The cluster has paused because it was idle. The next connection resumes it; looking at it here does not.";
  return state.status === null && (kStateTexts[currentState(state.cluster)] ?? `The cluster is in the state ${state.cluster.state}.`);
}

export function showClusterHeader() {
  const { cluster, status } = state;
  const { reasons, warnings } = status?.health ?? { reasons: [cluster?.problem].filter(Boolean), warnings: [] };
  $("cluster-header").hidden = false;
  $("cluster-name").textContent = clusterId;
  $("cluster-pages").hidden = status === null;
  show($("health"), cluster !== null && healthBadge());
  show($("cluster-actions"), status !== null && failOverButton(), ...(cluster === null ? [] : clusterActions(cluster)));
  show($("cluster-state"), stateText());
  show($("health-reasons"), ...reasons.map((reason) => element("li", { class: "bad-text" }, reason)),
    ...warnings.map((warning) => element("li", {}, `Warning: ${warning}`)));
}
