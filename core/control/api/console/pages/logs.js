// The end of one log file of the open cluster, which is followed while the page is shown.

import { call, hasRole, Polled, url } from "../shared/api.js";
import { $, download, element, setChoices, show } from "../shared/elements.js";
import { state, writerId } from "../shared/state.js";

const kTailBytes = 128 << 10;
const files = new Polled(() => call("GET", "/v1/logs"), { logs: [] });
const tail = new Polled(() => call("GET", url`/v1/logs/${$("log-file").value}?bytes=${kTailBytes}`), "");

function lineElement(line) {
  return element("div", { class: /^\S+ (\S+ )?error /.test(line) && "bad-text" }, line);
}

function showTail() {
  const view = $("log-text");
  const wanted = $("log-filter").value.toLowerCase();
  const lines = tail.value.split("\n").filter((line) => line !== "" && line.toLowerCase().includes(wanted));
  const atEnd = view.scrollTop + view.clientHeight >= view.scrollHeight - 4;
  show(view, ...(lines.length > 0 ? lines.map(lineElement) : [wanted ? "No line matches the filter." : "The log is empty."]));
  if (atEnd) view.scrollTop = view.scrollHeight;
}

export async function refreshLogs() {
  $("log-viewer").hidden = !hasRole("operator");
  if (!hasRole("operator")) return show($("log-problem"), "Logs can contain values from your tables, so they require the role operator.");
  await files.refresh();
  if (state.status === null) return;
  setChoices($("log-file"), [...new Set(files.value.logs.map(({ name }) => name))], `compute-${writerId()}.log`);
  if ($("log-file").value && ($("log-follow").checked || !tail.loaded) && (await tail.refresh())) showTail();
  show($("log-problem"), files.error || tail.error);
}

$("log-file").addEventListener("change", () => {
  tail.expire();
  Object.assign(tail, { value: "", loaded: false });
  $("log-text").replaceChildren();
  refreshLogs();
});
$("log-filter").addEventListener("input", showTail);
$("log-download").addEventListener("click", () => download($("log-file").value, tail.value));
