// The table and the dialogs for a set of parameters, which belongs to a cluster, an instance or a parameter group.

import { showDialog } from "../shared/dialog.js";
import { actionButton, actionsCell, code, element } from "../shared/elements.js";

const kEffectNote = "A dynamic variable changes at once, and a static one when the instance next starts.";

export function nameCell(name) {
  return element("td", { class: "text" }, code(name));
}

/**
 * Asks for a value, and for the name unless `current` has one. `scopes` are the places where it can be set, each with a
 * `label` and a function `save` that takes {name: value}.
 */
export function setParameter(scopes, current = {}) {
  showDialog({
    title: current.name ? `Set ${current.name}` : "Set a parameter", ok: "Set", text: kEffectNote,
    fields: [
      !current.name && { name: "name", label: "Parameter name", required: true, placeholder: "long_query_time" },
      { name: "value", label: "Value", value: current.value, hint: "Write it as in my.cnf." },
      scopes.length > 1 && { name: "scope", label: "Applies to", choices: scopes.map(({ label }, i) => [String(i), label]) },
    ].filter(Boolean),
    act: ({ name = current.name, value = "", scope = 0 }) => scopes[scope].save({ [name.trim()]: value }),
  });
}

function resetParameter(scope, name) {
  showDialog({
    title: `Reset ${name}?`, ok: "Reset", text: `It is no longer set for ${scope.label}. ${kEffectNote}`,
    act: () => scope.save({ [name]: null }),
  });
}

/** Returns the cell with the buttons that change and reset a parameter of `scope`. */
export function parameterActions(scope, name, value) {
  const key = `${scope.label} ${name}`;
  return actionsCell(actionButton("Edit…", "admin", () => setParameter([scope], { name, value }), { key }),
    actionButton("Reset…", "admin", () => resetParameter(scope, name), { key }));
}
