// The upgrade of the open cluster's processes to the installed version.

import { call, callOwner, clusterId, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, badge, definitionList, element, nowrapCell, show, showList } from "../shared/elements.js";

const kPolicies = [["immediate", "as soon as a new version is installed"], ["maintenance_window", "in the maintenance window"], ["manual", "on request only"]];
const kStates = { current: ["up to date", "good"], pending: ["pending"], running: ["in progress"], failed: ["failed", "bad"] };
const upgrade = new Polled(() => call("GET", "/v1/upgrade"), null);

function startUpgrade() {
  showDialog({
    title: "Upgrade now?", ok: "Upgrade",
    text: "The processes are replaced one at a time. Sessions move between transactions; TLS clients must reconnect.",
    act: () => call("POST", "/v1/upgrade", {}),
  });
}

function changePolicy() {
  showDialog({
    title: "Upgrade policy", ok: "Save", text: "The policy decides when the processes are replaced after a newer package is installed.",
    fields: [{ name: "upgrade", label: "Upgrade", choices: kPolicies, value: upgrade.value.policy }],
    act: (config) => callOwner("PUT", url`/v1/clusters/${clusterId}`, { config }),
  });
}

export async function refreshUpgrade() {
  await upgrade.refresh();
  const outdated = upgrade.value?.processes.filter((process) => process.outdated) ?? [];
  showList($("upgrade-processes"), { error: upgrade.error }, ["Outdated process", "Version"], outdated.map(({ name, version }) => [nowrapCell(name), version]));
  if (!upgrade.loaded) return;
  const { state, installed, feature_level: level, policy, step, problem, done, total } = upgrade.value;
  show($("upgrade"), definitionList([
    ["State", badge(...(kStates[state] ?? [state]))],
    state === "running" && ["Progress", element("span", {}, element("progress", { max: total, value: done, "aria-label": "Progress" }), ` ${step}`)],
    problem && ["Problem", element("span", { class: "bad-text" }, problem)],
    ["Installed version", installed?.version ?? "unknown"], ["Feature level", level], ["Policy", new Map(kPolicies).get(policy) ?? policy],
  ]));
  const obstacle = { current: "Every process runs the installed version.", running: "The upgrade is in progress." }[state];
  show($("upgrade-actions"), actionButton("Upgrade now…", "admin", startUpgrade, { obstacle }), actionButton("Change the policy…", "admin", changePolicy));
}
