// The timeline of the backups page, and the times that it shows. All times are Unix time in microseconds, and appear in UTC.
// It is drawn as SVG, whose positions are attributes, because the content security policy forbids inline styles.

import { show } from "../shared/elements.js";

export const kSecondUs = 1e6;
const kMinuteUs = 60 * kSecondUs;
const kDayUs = 1440 * kMinuteUs;
const kTickStepsUs = [1 / 60, 1 / 12, 1 / 4, 1 / 2, 1, 2, 5, 15, 30, 60, 180, 360, 720, 1440, 2880, 10080, 43200]
  .map((minutes) => Math.round(minutes * kMinuteUs));
const kTickSpacingPx = 120;
const kLaneY = { backup: 20, window: 64, events: 108 };
const kLaneHeight = 18;
const kAxisY = 134;

// ---- times ----

/** Formats a time like "2026-03-01 14:30:00.250000". A fraction of zero is omitted. */
export function formatTime(us) {
  const fraction = us % kSecondUs;
  const seconds = new Date((us - fraction) / 1000).toISOString().slice(0, 19).replace("T", " ");
  return fraction === 0 ? seconds : `${seconds}.${String(fraction).padStart(6, "0")}`;
}

export function utcText(us) {
  return `${formatTime(us)} UTC`;
}

/** Formats a time for an API request. */
export function isoTime(us) {
  return `${formatTime(us).replace(" ", "T")}Z`;
}

/** Parses a time as sixfoldctl does: without a zone, it is in UTC. Returns null if the text is not a valid time. */
export function parseTime(text) {
  const found = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,6}))? ?(?:Z|UTC|([+-])([01]\d):([0-5]\d))?$/.exec(text.trim());
  if (!found) return null;
  const [, day, clock, fraction = "", sign, hours, minutes] = found;
  const wholeUs = Date.parse(`${day}T${clock}Z`) * 1000;
  // Date.parse() accepts February 30 as a day in March.
  if (!(wholeUs >= 0) || formatTime(wholeUs) !== `${day} ${clock}`) return null;
  const offsetUs = sign ? Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * kMinuteUs : 0;
  const us = wholeUs + Number(fraction.padEnd(6, "0")) - offsetUs;
  return us >= 0 && Number.isSafeInteger(us) ? us : null;
}

// ---- drawing ----

function shape(name, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children);
  return node;
}

/** A slider that shows the recovery options over time. It calls `onPick` with the time that the user clicks or moves to. */
export class Timeline {
  #container;
  #onPick;
  #view = null;

  constructor(container, onPick) {
    this.#container = container;
    this.#onPick = onPick;
    container.addEventListener("pointerdown", (event) => {
      if (event.button !== 0) return;
      container.setPointerCapture(event.pointerId);
      this.#pickAt(event);
    });
    container.addEventListener("pointermove", (event) => container.hasPointerCapture(event.pointerId) && this.#pickAt(event));
    container.addEventListener("keydown", (event) => this.#move(event));
  }

  /**
   * Draws the times from `view.from` to `view.to`. The other members of `view` are `periods` ([{from_us, to_us}]),
   * `windowFrom` and `selected` (a time or null), and `snapshots` and `backtracks` ([{time, label}]).
   */
  draw(view) {
    this.#view = view;
    const { periods, windowFrom, selected } = view;
    show(this.#container, shape("svg", { width: "100%", height: kAxisY + 24, "aria-hidden": true },
      ...this.#lane("backup", "Restorable from the backup"),
      ...this.#lane("window", "Backtrack window"),
      ...this.#lane("events", "Snapshots and backtracks"),
      ...periods.slice(1).flatMap((next, i) => this.#bar("backup", "gap", periods[i].to_us, next.from_us, "Gap")),
      ...periods.flatMap((period) => this.#bar("backup", "restorable", period.from_us, period.to_us, "Restorable")),
      ...(windowFrom === null ? [] : this.#bar("window", "window", windowFrom, view.to, "Backtrack window")),
      ...view.snapshots.flatMap((one) => this.#marker("snapshot", "M-7 0a7 7 0 1 0 14 0a7 7 0 1 0-14 0", one)),
      ...view.backtracks.flatMap((one) => this.#marker("backtrack", "M-8 0L6-8V8Z", one)),
      ...this.#ticks(),
      ...(this.#shows(selected) ? [shape("line", { class: "cursor", x1: this.#x(selected), x2: this.#x(selected), y1: 16, y2: kAxisY + 5 })] : [])));
    const values = { min: view.from, max: view.to, now: this.#clamp(selected ?? view.to) };
    for (const [name, us] of Object.entries(values)) this.#container.setAttribute(`aria-value${name}`, Math.floor(us / kSecondUs));
    this.#container.setAttribute("aria-valuetext", selected === null ? "No time is selected" : utcText(selected));
  }

  #clamp(us) {
    return Math.min(Math.max(us, this.#view.from), this.#view.to);
  }

  #shows(us) {
    return us !== null && us === this.#clamp(us);
  }

  #percent(us) {
    return (100 * (this.#clamp(us) - this.#view.from)) / (this.#view.to - this.#view.from);
  }

  #x(us) {
    return `${this.#percent(us).toFixed(2)}%`;
  }

  #lane(lane, label) {
    return [shape("text", { x: 0, y: kLaneY[lane] - 6 }, label),
      shape("rect", { class: "lane", x: 0, y: kLaneY[lane], width: "100%", height: kLaneHeight })];
  }

  /** Returns the bar of a period, if it is in view. Even the shortest period is wide enough to be seen. */
  #bar(lane, kind, from, to, label) {
    if (to < this.#view.from) return [];
    const width = Math.max(0.2, this.#percent(to) - this.#percent(from));
    return [shape("rect", { class: kind, x: this.#x(from), y: kLaneY[lane], width: `${width.toFixed(2)}%`, height: kLaneHeight },
      shape("title", {}, `${label}: ${utcText(from)} to ${utcText(to)}`))];
  }

  #marker(kind, outline, { time, label }) {
    if (!this.#shows(time)) return [];
    return [shape("svg", { x: this.#x(time), y: kLaneY.events + kLaneHeight / 2 },
      shape("path", { class: kind, d: outline }, shape("title", {}, label)))];
  }

  #ticks() {
    const { from, to } = this.#view;
    const widthPx = Math.max(this.#container.clientWidth, kTickSpacingPx);
    const step = kTickStepsUs.find((us) => (us / (to - from)) * widthPx >= kTickSpacingPx) ?? kTickStepsUs.at(-1);
    const [begin, end] = step < kMinuteUs ? [11, 19] : step >= kDayUs ? [0, 10] : to - from > kDayUs / 2 ? [5, 16] : [11, 16];
    const ticks = [];
    for (let us = Math.ceil(from / step) * step; us <= to; us += step) {
      const x = this.#x(us);
      const marginPx = (Math.min(this.#percent(us), 100 - this.#percent(us)) / 100) * widthPx;
      if (marginPx < kTickSpacingPx / 3) continue; // The label would not fit.
      ticks.push(shape("line", { class: "tick", x1: x, x2: x, y1: kAxisY - 6, y2: kAxisY + 2 }),
        shape("text", { x, y: kAxisY + 17, "text-anchor": "middle" }, `${formatTime(us).slice(begin, end)} UTC`));
    }
    return ticks;
  }

  #pickAt(event) {
    if (!this.#view) return;
    const { left, width } = this.#container.getBoundingClientRect();
    const us = this.#view.from + ((event.clientX - left) / width) * (this.#view.to - this.#view.from);
    this.#onPick(this.#clamp(Math.round(us / kSecondUs) * kSecondUs));
  }

  #move(event) {
    if (!this.#view || event.altKey || event.ctrlKey || event.metaKey) return;
    const small = event.shiftKey ? kMinuteUs : kSecondUs;
    const step = { ArrowLeft: -small, ArrowDown: -small, ArrowRight: small, ArrowUp: small,
      PageDown: -60 * kMinuteUs, PageUp: 60 * kMinuteUs, Home: -Infinity, End: Infinity }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const { selected, to } = this.#view;
    this.#onPick(this.#clamp((selected ?? to - (to % kSecondUs)) + step));
  }
}
