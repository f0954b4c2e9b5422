// The dialog through which the console makes every change, so that none happens without confirmation.

import { Unauthorized } from "./api.js";
import { $, element, setChoices, showNotice } from "./elements.js";

const dialog = $("dialog");
const form = dialog.querySelector("form");
const problem = dialog.querySelector(".problem");

function control({ name, checkbox, choices, value, hint, label, when, ...attributes }) {
  const common = { name, "aria-describedby": hint && `hint-${name}` };
  if (checkbox) return element("input", { ...common, type: "checkbox", checked: Boolean(value) });
  if (!choices) return element("input", { ...common, value, autocomplete: "off", spellcheck: "false", ...attributes });
  const select = element("select", common);
  setChoices(select, choices, value);
  return select;
}

function fieldElement(field) {
  return element("div", { class: field.half ? "field half" : "field" }, element("label", {}, field.label, control({ ...field, half: undefined })),
    field.hint && element("p", { class: "hint", id: `hint-${field.name}` }, field.hint));
}

/** Returns the values by field name. Empty, unchecked and hidden fields are left out. */
function readValues() {
  const filled = [...new FormData(form)].filter(([, value]) => value !== "");
  return Object.fromEntries(filled.map(([name, value]) => [name, form.elements.namedItem(name).type === "number" ? Number(value) : value]));
}

function hideUnusedFields(fields) {
  fields.forEach((field, i) => {
    const container = $("dialog-fields").children[i];
    container.hidden = container.querySelector("[name]").disabled = field.when !== undefined && !field.when(readValues());
  });
}

/** Returns the lines that describe the response to a change. */
function outcomeLines({ changes = [], pending = [], warnings = [] } = {}) {
  return [...changes, ...pending.map((line) => `Pending: ${line}`), ...warnings.map((line) => `Warning: ${line}`)];
}

/**
 * Shows a dialog, and calls `act` with the field values if the user confirms. Errors appear in the dialog. Afterwards the
 * changes that `act` returns are shown, and `then` is called with its result.
 *
 * A field has a `name` and a `label`. It may have `checkbox`, `choices`, a `value`, a `hint`, `half` for half the width,
 * `when`, a function of the values that says whether it applies, and any attribute of an `input`.
 */
export function showDialog({ title, text, ok, fields = [], danger = false, act, then }) {
  $("dialog-title").textContent = title;
  $("dialog-text").textContent = text;
  Object.assign($("dialog-ok"), { textContent: ok, className: danger ? "danger" : "primary" });
  problem.textContent = "";
  $("dialog-fields").replaceChildren(...fields.map(fieldElement));
  hideUnusedFields(fields);
  form.oninput = () => hideUnusedFields(fields);
  form.onsubmit = (event) => {
    if (event.submitter?.value !== "ok") return;
    event.preventDefault();
    submit(act, then);
  };
  dialog.showModal();
  if (danger && fields.length === 0) $("dialog-cancel").focus();
}

async function submit(act, then) {
  $("dialog-ok").disabled = true;
  try {
    const result = await act(readValues());
    dialog.close();
    showNotice(...outcomeLines(result));
    document.dispatchEvent(new Event("changed"));
    then?.(result);
  } catch (error) {
    if (error instanceof Unauthorized) dialog.close();
    problem.textContent = error.message;
    // The user may have closed the dialog while the request was in progress.
    if (!dialog.open && !(error instanceof Unauthorized)) showNotice(error.message);
  }
  $("dialog-ok").disabled = false;
}

/** Shows a dialog that acts only if the user types the ID of the cluster that loses data. */
export function showDestructiveDialog(cluster, { fields = [], act, ...rest }) {
  showDialog({
    ...rest, danger: true, fields: [...fields, { name: "confirmation", label: `To confirm, enter the cluster's ID: ${cluster}`, required: true }],
    act: (values) => {
      if (values.confirmation !== cluster) throw new Error(`Nothing was changed. Enter ${cluster} to confirm.`);
      return act(values);
    },
  });
}

/** The fields for a new password, which newPassword() checks. */
export function passwordFields(label) {
  const common = { type: "password", autocomplete: "new-password", required: true, half: true };
  return [{ name: "password", label, ...common }, { name: "repeated", label: "Repeat the password", ...common }];
}

export function newPassword({ password, repeated }) {
  if (password !== repeated) throw new Error("The two passwords differ.");
  return password;
}

// Passwords must not stay in the page.
dialog.addEventListener("close", () => dialog.open || $("dialog-fields").replaceChildren());
