// Builds the elements of the pages. Strings are inserted only as text nodes and attribute values, never as HTML.

import { hasRole } from "./api.js";

export const $ = (id) => document.getElementById(id);

/** Creates an element. An attribute such as `onclick` adds a listener. Attributes and children that are false are left out. */
export function element(name, attributes = {}, ...children) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) node.addEventListener(key.slice(2), value);
    else if (value !== false && value !== undefined) node.setAttribute(key, value === true && !key.startsWith("aria-") ? "" : value);
  }
  node.append(...children.filter((child) => child !== undefined && child !== false));
  return node;
}

/** Replaces the content of `container` if it has changed, preserving keyboard focus, scrolling and a screen reader's position. */
export function show(container, ...content) {
  const fresh = element("div", {}, ...content);
  if (container.innerHTML === fresh.innerHTML) return;
  const focused = container.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
  const scrolled = container.querySelector(".scroll")?.scrollLeft;
  container.replaceChildren(...fresh.childNodes);
  if (scrolled) container.querySelector(".scroll")?.scrollTo(scrolled, 0);
  if (focused) container.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
}

export function hint(text) {
  return element("p", { class: "hint" }, text);
}

export function code(text) {
  return element("code", {}, text);
}

/** Returns a label for a state. `tone` is "good", "bad" or "quiet". */
export function badge(text, tone = "quiet") {
  return element("span", { class: `badge ${tone}` }, text);
}

/** Returns a list of names and values. Entries that are not pairs are left out. */
export function definitionList(pairs) {
  return element("dl", {}, ...pairs.filter(Array.isArray).flatMap(([name, value]) => [element("dt", {}, name), element("dd", {}, value)]));
}

/** Returns a table. Each cell of a row is a string, a number, a `td` or another element. */
export function table(columns, rows) {
  const isNumber = (cell) => typeof cell === "number" || cell?.className === "number";
  const head = element("tr", {}, ...columns.map((name, i) => element("th", { scope: "col", class: isNumber(rows[0]?.[i]) && "number" }, name)));
  const body = rows.map((cells) => element("tr", {}, ...cells.map((cell) =>
    (cell instanceof HTMLTableCellElement ? cell
      : element("td", { class: isNumber(cell) ? "number" : "text" }, cell instanceof Node ? cell : String(cell))))));
  return element("div", { class: "scroll" }, element("table", {}, element("thead", {}, head), element("tbody", {}, ...body)));
}

/** Returns a table cell whose content does not wrap. */
export function nowrapCell(...content) {
  return element("td", { class: "short" }, ...content);
}

/** Returns `content` indented as a node of a tree, whose roots have the depth 0. */
export function treeNode(depth, content) {
  return element("span", { class: "tree" }, depth > 0 && element("span", { "aria-hidden": true }, `${"    ".repeat(depth - 1)}└`), content);
}

export function numberCell(text) {
  return element("td", { class: "number" }, text);
}

export function actionsCell(...buttons) {
  return nowrapCell(...buttons.filter(Boolean).flatMap((button) => [button, " "]));
}

/** Shows the rows that were made from a Polled, or `empty` if there are none, after its error and any other `problems`. */
export function showList(container, { error, loaded }, columns, rows, empty, problems = []) {
  show(container, ...[error, ...problems].filter(Boolean).map((text) => element("p", { class: "bad-text" }, text)),
    rows.length > 0 ? table(columns, rows) : loaded && !error && hint(empty));
}

/**
 * Returns a button that is disabled if the token lacks `role`, or if `obstacle` gives another reason. It is the API that
 * enforces the roles. A button for one entry of a list has that entry's `key`.
 */
export function actionButton(label, role, onclick, { key, obstacle, primary } = {}) {
  const reason = hasRole(role) ? obstacle : `This action requires the role ${role}.`;
  return element("button", { type: "button", class: key ? "small" : primary && "primary", "data-key": `${label} ${key ?? ""}`,
    disabled: Boolean(reason), title: reason || false, onclick }, label);
}

/** Sets the choices of a `select`, and keeps the selected one if it remains. A choice is a value or [value, label]. */
export function setChoices(select, choices, preferred) {
  const pairs = choices.map((choice) => (Array.isArray(choice) ? choice : [choice, choice]));
  if (pairs.join() === [...select.options].map((option) => [option.value, option.text]).join()) return;
  const selected = pairs.some(([value]) => value === select.value) && select.options.length > 0 ? select.value : preferred;
  select.replaceChildren(...pairs.map(([value, label]) => element("option", { value, selected: value === selected }, label)));
}

/** Shows the outcome of an action until the next one, or until the user dismisses it or opens another page. */
export function showNotice(...lines) {
  $("notice-text").replaceChildren(...lines.map((line) => element("div", {}, line)));
  $("notice").classList.toggle("empty", lines.length === 0);
}

/** Returns `text` with a button that copies it. `what` names it for screen readers. */
export function copyable(text, what) {
  const shown = code(text);
  const copy = async ({ currentTarget: button }) => {
    try {
      await navigator.clipboard.writeText(text);
      button.textContent = "Copied";
      setTimeout(() => (button.textContent = "Copy"), 1500);
    } catch {
      getSelection().selectAllChildren(shown);
      showNotice("The browser does not allow copying. The text is selected, so that you can copy it yourself.");
    }
  };
  return element("span", { class: "copyable" }, shown,
    element("button", { type: "button", class: "small", "aria-label": `Copy ${what}`, "data-key": `copy ${what}`, onclick: copy }, "Copy"));
}

/** Lets the browser save `text` as a file. */
export function download(name, text) {
  const link = element("a", { href: URL.createObjectURL(new Blob([text])), download: name });
  link.click();
  URL.revokeObjectURL(link.href);
}
