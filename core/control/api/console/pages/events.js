// The recorded events of the open cluster, and the recent messages of sixfoldd.

import { callOwner, clusterId, Polled, url } from "../shared/api.js";
import { $, element, nowrapCell, showList } from "../shared/elements.js";
import { localTime } from "../shared/format.js";

const kMaxRows = 200;
const events = new Polled(() => callOwner("GET", url`/v1/event_history?cluster_id=${clusterId}`), { events: [] });
const messages = new Polled(() => callOwner("GET", "/v1/events"), { events: [] });

function newestFirst(list) {
  return list.value.events.slice(-kMaxRows).reverse();
}

export async function refreshEvents() {
  await Promise.all([events.refresh(), $("messages-details").open && messages.refresh()]);
  showList($("events"), events, ["Time", "Source", "Category", "Message"], newestFirst(events).map((event) =>
    [nowrapCell(localTime(event.time_us / 1000)), nowrapCell(event.source_id), nowrapCell(event.category), event.message]), "There are no recent events.");
  showList($("messages"), messages, ["Time", "Level", "Message"], newestFirst(messages).map(({ at_ms: time, level, text }) =>
    [nowrapCell(localTime(time)), element("td", { class: level === "error" ? "short bad-text" : "short" }, level), text]), "There are no messages.");
}

$("messages-details").addEventListener("toggle", refreshEvents);
