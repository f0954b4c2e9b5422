// The capacity of the open cluster: its instances and their classes, its serverless range, and the auto scaling of readers.

import { call } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, definitionList, element, hint, nowrapCell, show, table } from "../shared/elements.js";
import { bytes, capacityRange } from "../shared/format.js";
import { isPaused, state } from "../shared/state.js";
import { capacityFields } from "./create_database.js";
import { classField, instanceListActions, modifyInstance, removeInstance } from "./instance_actions.js";

const kMetrics = [["cpu", "CPU (%)"], ["connections", "Connections"]];

// ---- instances ----

function capacityCell(instance) {
  if (!instance.serverless) return nowrapCell(`${instance.workers} workers, ${bytes(instance.memory_bytes)}`);
  const max = state.status.serverless?.max_acu;
  return nowrapCell(element("meter", { max, value: instance.capacity_acu, "aria-label": "Capacity" }), ` ${instance.capacity_acu} ACU`);
}

function instanceRow(instance) {
  const { id } = instance;
  const obstacle = instance.scaled && "Auto scaling manages this reader.";
  return [nowrapCell(id), instance.scaled ? "reader (auto scaling)" : nowrapCell(instance.role), nowrapCell(instance.state), nowrapCell(instance.az),
    instance.class || (instance.serverless ? "db.serverless" : "default"), capacityCell(instance), instance.tier,
    actionsCell(actionButton("Modify…", "admin", () => modifyInstance(id), { key: id, obstacle }),
      !instance.coordinator && actionButton("Remove…", "admin", () => removeInstance(id), { key: id, obstacle }))];
}

// ---- serverless ----

function changeRange() {
  showDialog({
    title: "Serverless capacity", ok: "Save",
    text: "The range applies to instances of the class db.serverless and to those without a class. Sessions are not disturbed.",
    fields: capacityFields(state.status.serverless ?? { min_acu: 0.5, max_acu: 8, pause_after_s: 300 }),
    act: (range) => call("PUT", "/v1/serverless", range),
  });
}

function removeRange() {
  showDialog({
    title: "Turn off serverless capacity?", ok: "Turn off", text: "Instances without a class return to the limits in the cluster's settings.",
    act: () => call("DELETE", "/v1/serverless"),
  });
}

function pauseNow() {
  showDialog({
    title: "Pause now?", ok: "Pause", text: "The cluster stops its processes until the next connection. This is refused if it is in use.",
    act: () => call("POST", "/v1/pause", {}),
  });
}

function resume() {
  showDialog({
    title: "Resume now?", ok: "Resume", text: "The cluster starts its processes, and pauses again if it stays idle.",
    act: () => call("POST", "/v1/resume", {}),
  });
}

function showServerless() {
  const { serverless, instances, pause } = state.status;
  show($("serverless"), !serverless ? hint("The cluster has no capacity range. With one, the capacity of an instance follows its load.") : definitionList([
    ["Range", `${capacityRange(serverless)} for each serverless instance`],
    ["Current capacity", `${instances.reduce((sum, instance) => sum + instance.capacity_acu, 0)} ACU in total`],
    ["Pausing", serverless.min_acu === 0 ? `after ${serverless.pause_after_s} s without connections` : "never, because the minimum is above 0"],
    ["State", pause.state],
    pause.enabled && !isPaused() && pause.obstacle && ["Not pausing", pause.obstacle],
  ]));
  show($("serverless-actions"), actionButton(serverless ? "Change the range…" : "Set a range…", "admin", changeRange),
    (pause.enabled || isPaused()) && actionButton(isPaused() ? "Resume…" : "Pause now…", "operator", isPaused() ? resume : pauseNow),
    Boolean(serverless) && actionButton("Turn off…", "admin", removeRange));
}

// ---- auto scaling ----

async function changePolicy() {
  const policy = state.status.auto_scaling ?? { min: 1, max: 4, metric: "cpu", target: 70, scale_out_cooldown_s: 300, scale_in_cooldown_s: 300 };
  const number = (name, label) => ({ name, label, type: "number", min: 0, value: policy[name], required: true, half: true });
  showDialog({
    title: "Auto scaling", ok: "Save", text: "Readers are added and removed to keep the average of the metric near the target.",
    fields: [number("min", "Minimum readers"), number("max", "Maximum readers"),
      { name: "metric", label: "Metric", choices: kMetrics, value: policy.metric, half: true }, number("target", "Target per reader"),
      number("scale_out_cooldown_s", "Scale-out cooldown (s)"), number("scale_in_cooldown_s", "Scale-in cooldown (s)"),
      await classField("Class of added readers", policy.class)],
    act: (values) => call("PUT", "/v1/auto_scaling", { class: null, ...values }),
  });
}

function removePolicy() {
  showDialog({
    title: "Turn off auto scaling?", ok: "Turn off", text: "The readers that it has added are removed.",
    act: () => call("DELETE", "/v1/auto_scaling"),
  });
}

function showAutoScaling() {
  const policy = state.status.auto_scaling;
  const unit = policy?.metric === "cpu" ? "% CPU" : "connections";
  show($("auto-scaling"), !policy ? hint("Auto scaling is off. With it, the number of readers follows their load.") : definitionList([
    ["Readers", `${policy.min} to ${policy.max}`], ["Target", `${policy.target} ${unit} per reader`], ["Current average", `${policy.average} ${unit}`],
    ["Cooldowns", `${policy.scale_out_cooldown_s} s to scale out, ${policy.scale_in_cooldown_s} s to scale in`], policy.class && ["Class", policy.class],
  ]));
  show($("auto-scaling-actions"), actionButton(policy ? "Change the policy…" : "Set a policy…", "admin", changePolicy),
    Boolean(policy) && actionButton("Turn off…", "admin", removePolicy));
}

export function refreshScaling() {
  const rows = state.status.instances.map(instanceRow);
  show($("instances"), rows.length === 0 ? hint("The cluster has no instances.")
    : table(["Instance", "Role", "State", "AZ", "Class", "Capacity", "Tier", "Actions"], rows));
  show($("instance-actions"), ...instanceListActions());
  showServerless();
  showAutoScaling();
}
