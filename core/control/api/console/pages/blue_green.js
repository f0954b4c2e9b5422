// The blue/green deployments, with the dialogs that create, switch and delete them.

import { callOwner, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, badge, definitionList, element, hint, show } from "../shared/elements.js";
import { state } from "../shared/state.js";

const kTones = { available: "good", running: "good", stopped: "bad" };
const listing = new Polled(() => callOwner("GET", "/v1/blue_green"), { deployments: [] });

function createDeployment() {
  const members = listing.value.deployments.flatMap(({ blue, green }) => [blue, green]);
  const free = state.clusters.filter(({ id }) => !members.includes(id)).map(({ id }) => [id, id]);
  showDialog({
    title: "Create a blue/green deployment", ok: "Create",
    text: "The green cluster begins as a clone of the blue one and follows it. The binary log of the blue cluster must be on.",
    fields: [{ name: "name", label: "Name", required: true }, { name: "source", label: "Blue cluster", choices: free },
      { name: "green_id", label: "ID of the green cluster", hint: "Default: the blue cluster's ID with a random suffix." },
      { name: "engine_version", label: "Engine version", choices: [["", "as the blue cluster"], ["8.4", "8.4"]] },
      { name: "parameter_group", label: "Parameter group", hint: "Default: that of the blue cluster." }],
    act: ({ name, source, green_id: greenId, ...config }) => callOwner("POST", "/v1/blue_green", { name, source, green_id: greenId, config }),
  });
}

/** Compares the schemas first, so that the dialog can say whether the switchover can be undone. */
async function switchOver({ name, production, blue, green }) {
  const { deployment } = await callOwner("GET", url`/v1/blue_green/${name}`).catch(() => ({ deployment: {} }));
  const irreversible = deployment.schema_differences?.irreversible ?? [];
  const [verb, target, action] = production === "blue" ? ["Switch over", green, "switchover"] : ["Switch back", blue, "switch_back"];
  const warning = irreversible.length > 0 ? ` Switching back might not be possible: ${irreversible.join("; ")}.` : "";
  showDialog({
    title: `${verb} to ${target}?`, ok: verb, danger: irreversible.length > 0,
    text: `Writes pause briefly, the connections are closed, and the clusters exchange their addresses. No commit is lost.${warning}`,
    act: () => callOwner("POST", url`/v1/blue_green/${name}/${action}`, { allow_irreversible: irreversible.length > 0 }),
  });
}

function deleteDeployment({ name, production, green }) {
  showDialog({
    title: `Delete blue/green deployment ${name}?`, ok: "Delete", danger: true,
    text: "Replication ends, and both clusters become writable. A switchover can then no longer be undone.",
    fields: production === "blue" ? [{ name: "green", label: `Also delete the green cluster ${green}`, checkbox: true }] : [],
    act: (values) => callOwner("DELETE", url`/v1/blue_green/${name}`, { delete_green: Boolean(values.green) }),
  });
}

function memberFact(deployment, color, label) {
  const id = deployment[color];
  return [label, element("span", {}, element("a", { href: url`/?cluster=${id}`, "data-key": id }, id), deployment.production === color ? " (production)" : " (standby)")];
}

function deploymentSection(deployment) {
  const { name, production, replication, problem, last_switchover: last } = deployment;
  const isAvailable = deployment.state === "available";
  const obstacle = !isAvailable ? `The deployment is in the state ${deployment.state}.` : replication.state === "stopped" && "Replication has stopped.";
  return element("section", { "aria-label": `Blue/green deployment ${name}` },
    element("h2", {}, name),
    element("div", { class: "facts" }, definitionList([["State", badge(deployment.state, kTones[deployment.state])],
      memberFact(deployment, "blue", "Blue cluster"), memberFact(deployment, "green", "Green cluster"),
      ["Replication", badge(replication.state, kTones[replication.state])], replication.lag_s !== null && ["Lag", `${replication.lag_s} s`],
      last && ["Last switchover", last.succeeded ? ["complete", ...last.warnings].join("; ") : `abandoned: ${last.error}`]])),
    Boolean(problem) && element("p", { class: isAvailable ? "bad-text" : "hint" }, problem),
    element("p", { class: "actions" },
      actionButton(production === "blue" ? "Switch over…" : "Switch back…", "admin", () => switchOver(deployment), { key: name, obstacle }),
      actionButton("Delete…", "admin", () => deleteDeployment(deployment), { key: name })));
}

export async function refreshBlueGreen() {
  show($("blue-green-actions"), actionButton("Create a blue/green deployment…", "admin", createDeployment, { primary: true }));
  await listing.refresh();
  const { deployments } = listing.value;
  show($("blue-green"), ...deployments.map(deploymentSection), listing.loaded && deployments.length === 0 &&
    hint("There are no blue/green deployments. With one, you prepare an upgrade or a schema change on a copy, and then switch to it."));
}
