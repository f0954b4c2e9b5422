// The parameter groups, which clusters and instances share.

import { callOwner, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, definitionList, element, hint, show, table } from "../shared/elements.js";
import { nameCell, parameterActions, setParameter } from "./parameter_dialogs.js";

const groups = new Polled(() => callOwner("GET", "/v1/parameter_groups"), { groups: [] });

function groupPath({ name, type }) {
  return url`/v1/parameter_groups/${name}?type=${type}`;
}

function createGroup() {
  // A new group is a copy of a default group. The list has those of PostgreSQL once a cluster has that engine.
  const families = [...new Set(groups.value.groups.filter(({ engine }) => engine !== "aurora-mysql").map((one) => one.engine + one.engine_version))];
  showDialog({
    title: "Create a parameter group", ok: "Create", text: "The group starts without parameters. Choose it on the Parameters page of a cluster.",
    fields: [{ name: "name", label: "Group name", required: true },
      { name: "type", label: "Type", choices: [["cluster", "for clusters"], ["instance", "for single instances"]] },
      { name: "source", label: "Engine", choices: [["", "MySQL"], ...families.map((family) => [`default.${family}`, family])], when: () => families.length > 0 },
      { name: "description", label: "Description (optional)" }],
    act: (group) => callOwner("POST", "/v1/parameter_groups", group),
  });
}

function deleteGroup(group) {
  showDialog({
    title: `Delete parameter group ${group.name}?`, ok: "Delete", danger: true, text: "This cannot be undone.",
    act: () => callOwner("DELETE", groupPath(group)),
  });
}

function groupSection(group) {
  const { name, type, description, used_by: users } = group;
  const scope = { label: `${type} group ${name}`, save: (parameters) => callOwner("PUT", groupPath(group), { parameters }) };
  const rows = Object.entries(group.parameters).map(([parameter, value]) => [nameCell(parameter), value, parameterActions(scope, parameter, value)]);
  const key = scope.label;
  return element("section", { "aria-label": scope.label },
    element("h2", {}, name),
    element("div", { class: "facts" },
      definitionList([["Type", type], description && ["Description", description], ["Used by", users.join(", ") || "nothing"]])),
    rows.length > 0 && table(["Parameter", "Value", "Actions"], rows),
    name.startsWith("default.") ? hint("A default group cannot be changed.") : element("p", { class: "actions" },
      actionButton("Set a parameter…", "admin", () => setParameter([scope]), { key }),
      actionButton("Delete…", "admin", () => deleteGroup(group), { key, obstacle: users.length > 0 && "The group is in use." })));
}

export async function refreshParameterGroups() {
  show($("group-actions"), actionButton("Create a group…", "admin", createGroup, { primary: true }));
  await groups.refresh();
  show($("parameter-groups"), Boolean(groups.error) && element("p", { class: "bad-text" }, groups.error), ...groups.value.groups.map(groupSection),
    groups.loaded && groups.value.groups.length === 0 && hint("There are no parameter groups. A group lets several clusters share their parameters."));
}
