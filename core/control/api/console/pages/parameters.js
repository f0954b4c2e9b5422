// The parameters of the open cluster: those that are configured, its parameter groups, and the values in effect on an instance.

import { call, callOwner, clusterId, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, definitionList, element, hint, nowrapCell, setChoices, show, showList, table } from "../shared/elements.js";
import { isPaused, state, writerId } from "../shared/state.js";
import { nameCell, parameterActions, setParameter } from "./parameter_dialogs.js";

const kMaxRows = 100;
// This request resumes a paused cluster and keeps a running one from pausing, so it is repeated only after a change.
const inEffect = new Polled(() => call("GET", url`/v1/instances/${$("parameter-instance").value}/parameters`), { parameters: [] }, Infinity);

/** Returns the places where parameters and groups are configured: the cluster, and then each instance. */
function scopes() {
  const { config, instances } = state.cluster;
  return [
    { label: "all instances", type: "cluster", parameters: config.parameters, group: config.parameter_group,
      save: (values) => call("PUT", "/v1/parameters", values),
      attach: (name) => callOwner("PUT", url`/v1/clusters/${clusterId}`, { config: { parameter_group: name } }) },
    ...instances.filter(({ scaled }) => !scaled).map(({ id, parameters, parameter_group: group }) => ({
      label: id, type: "instance", parameters, group,
      save: (values) => call("PUT", url`/v1/instances/${id}/parameters`, values),
      attach: (name) => call("PUT", url`/v1/instances/${id}`, { parameter_group: name }),
    })),
  ];
}

async function chooseGroup() {
  const { groups } = await callOwner("GET", "/v1/parameter_groups");
  const places = scopes();
  const groupField = ({ type, group }, i) => ({
    name: `group${i}`, label: "Parameter group", value: group, when: ({ scope }) => Number(scope) === i,
    choices: [["", "the default group"], ...groups.filter((one) => one.type === type && one.engine === state.status.engine && !one.name.startsWith("default."))
      .map(({ name }) => name)],
  });
  showDialog({
    title: "Choose a parameter group", ok: "Use the group", text: "The group's values apply now, and whenever the group is changed.",
    fields: [{ name: "scope", label: "Applies to", choices: places.map(({ label }, i) => [String(i), label]) }, ...places.map(groupField)],
    act: (values) => places[values.scope].attach(values[`group${values.scope}`] ?? null),
  });
}

function showConfigured() {
  const rows = scopes().flatMap((scope) => Object.entries(scope.parameters).map(([name, value]) =>
    [nameCell(name), value, nowrapCell(scope.label), parameterActions(scope, name, value)]));
  const groups = scopes().filter(({ group }) => group).map(({ label, group }) => [`Group of ${label}`, element("a", { href: "/#/parameter-groups" }, group)]);
  show($("parameter-group"), groups.length > 0 && definitionList(groups));
  show($("configured-parameters"), rows.length > 0 ? table(["Parameter", "Value", "Applies to", "Actions"], rows) : hint("No parameters are configured."));
  show($("parameter-actions"), actionButton("Set a parameter…", "admin", () => setParameter(scopes())),
    actionButton("Choose a parameter group…", "admin", chooseGroup));
}

function effectiveRow({ name, value, source, pending, has_effect: hasEffect }) {
  return [nameCell(name), value, nowrapCell(source), nowrapCell(pending ? "restart required" : hasEffect ? "" : "no effect"),
    actionsCell(actionButton("Set…", "admin", () => setParameter(scopes(), { name, value }), { key: name }))];
}

function showInEffect() {
  const wanted = $("parameter-filter").value.trim().toLowerCase();
  const rows = inEffect.value.parameters.filter(({ name, source, pending }) =>
    (wanted ? name.includes(wanted) : $("parameter-defaults").checked || pending || source !== "default"));
  showList($("effective-parameters"), inEffect, ["Parameter", "Value", "Source", "Note", "Actions"], rows.slice(0, kMaxRows).map(effectiveRow),
    wanted ? "No parameter has this text in its name." : "Every parameter has its default value.");
  show($("effective-note"), !inEffect.loaded && isPaused() ? "The cluster is paused, so it has no instance to ask."
    : rows.length > kMaxRows && `These are the first ${kMaxRows} of ${rows.length} parameters. Search to find the others.`);
}

export async function refreshParameters() {
  showConfigured();
  setChoices($("parameter-instance"), state.status.instances.map(({ id }) => id), writerId());
  if (inEffect.error) inEffect.expire();
  if (!isPaused() && $("parameter-instance").value) await inEffect.refresh();
  showInEffect();
}

$("parameter-instance").addEventListener("change", () => {
  inEffect.expire();
  Object.assign(inEffect, { value: { parameters: [] }, loaded: false });
  refreshParameters();
});
for (const control of [$("parameter-filter"), $("parameter-defaults")]) control.addEventListener("input", showInEffect);
addEventListener("hashchange", () => inEffect.expire());
