// The global clusters with their members, and the other regions.

import { callOwner, Polled, url } from "../shared/api.js";
import { showDestructiveDialog, showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, badge, copyable, definitionList, element, hint, nowrapCell, numberCell, show, showList, table } from "../shared/elements.js";
import { localTime } from "../shared/format.js";
import { state } from "../shared/state.js";

const kTones = { available: "good", writable: "good", streaming: "good", unreachable: "bad", disconnected: "bad", "no-primary": "bad", "no-writer": "bad" };
const listing = new Polled(() => callOwner("GET", "/v1/global_clusters"), { region: "", regions: [], global_clusters: [] });

function milliseconds(value) {
  return numberCell(value === null ? "" : `${value.toFixed(1)} ms`);
}

function createGlobalCluster() {
  const free = state.clusters.filter((cluster) => !cluster.global_cluster).map(({ id }) => [id, id]);
  showDialog({
    title: "Create a global cluster", ok: "Create", text: "The primary cluster keeps running. Add secondaries in the consoles of their regions.",
    fields: [{ name: "id", label: "ID", required: true }, { name: "source", label: "Primary cluster", choices: [...free, ["", "none yet"]] }],
    act: (values) => callOwner("POST", "/v1/global_clusters", values),
  });
}

function addMember(global) {
  showDialog({
    title: `Add a cluster to ${global.id}`, ok: "Add",
    text: `A new cluster is created in region ${listing.value.region}. It becomes ${global.members.length === 0 ? "the primary" : "a secondary"}.`,
    fields: [{ name: "id", label: "Cluster ID", required: true },
      { name: "count", label: "Instances", type: "number", min: 0, max: 16, value: 1, required: true, hint: "A secondary replicates without instances too." }],
    act: ({ id, count }) => callOwner("POST", url`/v1/global_clusters/${global.id}/members`,
      { id, config: { instances: Array.from({ length: count }, (_, i) => ({ id: `${id}-${i + 1}`, endpoint: true })) } }),
  });
}

function deleteGlobalCluster(global) {
  showDialog({
    title: `Delete global cluster ${global.id}?`, ok: "Delete", danger: true, text: "Its global writer endpoints close in all regions.",
    act: () => callOwner("DELETE", url`/v1/global_clusters/${global.id}`),
  });
}

function memberActions(global, { cluster, region, role }) {
  const send = (action) => () => callOwner("POST", url`/v1/global_clusters/${global.id}/${action}`, { cluster, region });
  const key = `${global.id}/${region}/${cluster}`;
  const switchover = () => showDialog({
    title: `Switch over to ${cluster}?`, ok: "Switch over", act: send("switchover"),
    text: "The connections to the current writer are closed, and writes pause briefly. No commit is lost.",
  });
  const failover = () => showDestructiveDialog(cluster, {
    title: `Fail over to ${cluster}?`, ok: "Fail over", act: send("failover"),
    text: "Do this only if the primary is down. The commits that this cluster has not received are lost. An old primary that is merely cut off keeps accepting writes.",
  });
  const detach = () => showDialog({
    title: `Detach ${cluster}?`, ok: "Detach", danger: true, act: send("detach"), text: "It becomes a standalone, writable cluster, and stops replicating.",
  });
  const secondary = role === "secondary";
  return actionsCell(secondary && actionButton("Switch over…", "operator", switchover, { key }), secondary && actionButton("Fail over…", "admin", failover, { key }),
    actionButton("Detach…", "admin", detach, { key, obstacle: !secondary && global.members.length > 1 && "Detach the secondaries first." }));
}

function memberRow(global, member) {
  const { cluster, divergent, problem } = member;
  return [nowrapCell(member.region), nowrapCell(member.local ? element("a", { href: url`/?cluster=${cluster}`, "data-key": cluster }, cluster) : cluster), member.role,
    element("td", {}, badge(member.state, kTones[member.state]), Boolean(problem) && element("div", { class: "bad-text" }, problem),
      divergent !== null && element("div", {}, `${divergent.commits ?? "Its"} lost commits are in snapshot ${divergent.snapshot}.`)),
    milliseconds(member.lag_ms), memberActions(global, member)];
}

function lastChangeText({ kind, from, to, time_us: time, fork_time_us: fork }) {
  const loss = kind === "failover" && fork > 0 ? `; it has the commits up to ${localTime(fork / 1000)}` : "";
  return `${kind} from ${from} to ${to} at ${localTime(time / 1000)}${loss}`;
}

function globalSection(global) {
  const { id, endpoint, endpoint_problem: problem, members, last_change: change } = global;
  return element("section", { "aria-label": `Global cluster ${id}` },
    element("h2", {}, id),
    element("div", { class: "facts" }, definitionList([["State", badge(global.state, kTones[global.state])],
      endpoint && ["Global writer endpoint", problem || copyable(endpoint, `the endpoint of ${id}`)], change && ["Last change", lastChangeText(change)]])),
    members.length > 0 && table(["Region", "Cluster", "Role", "State", "Lag", "Actions"], members.map((member) => memberRow(global, member))),
    element("p", { class: "actions" }, actionButton("Add a cluster…", "admin", () => addMember(global), { key: id }),
      actionButton("Delete…", "admin", () => deleteGlobalCluster(global), { key: id, obstacle: members.length > 0 && "Detach its members first." })));
}

function regionRow({ name, reachable, round_trip_ms: roundTrip, problem }) {
  return [nowrapCell(name), reachable ? badge("reachable", "good") : badge("unreachable", "bad"), milliseconds(reachable ? roundTrip : null), problem];
}

export async function refreshGlobalClusters() {
  show($("global-actions"), actionButton("Create a global cluster…", "admin", createGlobalCluster, { primary: true }));
  await listing.refresh();
  const { global_clusters: globals, regions } = listing.value;
  show($("global-clusters"), ...globals.map(globalSection),
    listing.loaded && globals.length === 0 && hint("There are no global clusters. A global cluster replicates a cluster to other regions."));
  showList($("regions"), listing, ["Region", "State", "Round trip", "Problem"], regions.map(regionRow), "The configuration file lists no other regions.");
}
