// Draws time series with uPlot, in the colors of the page and at the width of their container.

import { bytes } from "./format.js";

const kPalette = ["#3b82d6", "#d9682a", "#2f9e62", "#a05fd0", "#b8941f", "#1f9e9e", "#d4507c", "#7f8896"];
const kDashes = [undefined, [7, 4]]; // With the palette, these distinguish 16 instances.
const darkScheme = matchMedia("(prefers-color-scheme: dark)");

export function seriesStyle(index) {
  return { stroke: kPalette[index % kPalette.length], dash: kDashes[Math.floor(index / kPalette.length) % kDashes.length] };
}

/** Formats a Unix time like "22 Dec, 14:05". */
function dayAndTime(time) {
  return new Date(time * 1000).toLocaleString("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });
}

function axes(format) {
  const incrs = format === bytes ? Array.from({ length: 50 }, (_, i) => 2 ** i) : undefined;
  const lines = { stroke: "rgb(128 128 128 / 22%)", width: 1 };
  const axis = { stroke: () => getComputedStyle(document.body).color, grid: lines, ticks: lines };
  const times = (_, splits, __, ___, step) => splits.map((time) => (step >= 21600 ? dayAndTime(time)
    : new Date(time * 1000).toLocaleTimeString("en-GB", { timeStyle: step < 60 ? "medium" : "short" })));
  return [{ ...axis, values: times, space: 90, size: 32 }, { ...axis, ...(incrs && { incrs }), size: 72, values: (_, splits) => splits.map(format) }];
}

export class Chart {
  #container;
  #height;
  #format;
  #plot = null;
  #labels = "";
  #period = [0, 1];

  /** `format` converts a value to text. */
  constructor(container, height, format) {
    this.#container = container;
    this.#height = height;
    this.#format = format;
    new ResizeObserver(() => container.clientWidth > 0 && this.#plot?.setSize({ width: container.clientWidth, height })).observe(container);
    darkScheme.addEventListener("change", () => this.#plot?.redraw(false, true));
  }

  /** Draws `series`, which are uPlot's options with the `values` at `times`, over the Unix times in `period`. */
  draw(period, times, series) {
    const data = [times, ...series.map((one) => one.values)];
    const labels = series.map((one) => `${one.label} ${one.stroke}`).join();
    this.#period = period;
    if (this.#plot && labels === this.#labels) return this.#plot.setData(data);
    this.#plot?.destroy();
    this.#labels = labels;
    const value = (_, number) => (number === null ? "" : this.#format(number));
    this.#plot = new uPlot({
      width: this.#container.clientWidth, height: this.#height, padding: [10, 24, null, null], axes: axes(this.#format),
      cursor: { drag: { x: false, y: false } },
      scales: { x: { range: () => this.#period }, y: { range: (_, min, max) => [0, max > 0 ? max * 1.1 : 1] } },
      series: [{ label: "Time", value: (_, time) => (time === null ? "" : dayAndTime(time)) },
        ...series.map(({ values, ...options }) => ({ value, ...options }))],
    }, data, this.#container);
  }
}
