// The progress of the open cluster's exports to CloudWatch and of its event subscriptions.

import { call, Polled } from "../shared/api.js";
import { $, badge, element, nowrapCell, showList } from "../shared/elements.js";
import { localTime } from "../shared/format.js";

const kTones = { ok: "good", failing: "bad" };
const publishing = new Polled(() => call("GET", "/v1/publishing"), { channels: [] });

function channelRow(channel) {
  const problem = channel.state === "failing" ? channel.last_error : channel.last_gap;
  return [nowrapCell(channel.name), channel.destination, badge(channel.state, kTones[channel.state]), nowrapCell(`${channel.backlog} ${channel.backlog_unit}`),
    nowrapCell(channel.last_success_us ? localTime(channel.last_success_us / 1000) : "never"), element("span", { class: "bad-text" }, problem)];
}

export async function refreshPublishing() {
  await publishing.refresh();
  showList($("publishing"), publishing, ["Channel", "Destination", "State", "Backlog", "Last success", "Problem"], publishing.value.channels.map(channelRow),
    "No logs, metrics or events are published.");
}
