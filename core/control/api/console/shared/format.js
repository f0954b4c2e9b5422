// Converts values to text for the user, and text to values.

export function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; ++unit) count /= 1024;
  return `${count.toFixed(unit === 0 ? 0 : 1)} ${units[unit]}`;
}

/** Formats a number with at most three significant digits after the decimal point. */
export function decimal(number) {
  return number.toLocaleString("en-US", Math.abs(number) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 });
}

/** Returns text such as "1 group" or "2 groups". */
export function counted(count, noun) {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Formats seconds in the largest unit of which there are at least two, such as "90 minutes" or "3 days". */
export function duration(seconds) {
  const [unit, size] = [["day", 86400], ["hour", 3600], ["minute", 60]].find(([, length]) => seconds >= 2 * length) ?? ["second", 1];
  return counted(Math.round(seconds / size), unit);
}

/** Formats a Unix time in milliseconds, in the browser's time zone. */
export function localTime(ms) {
  return new Date(ms).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" });
}

/** Describes a range of capacity, such as "0 to 8 ACU". */
export function capacityRange({ min_acu: min, max_acu: max }) {
  return `${min} to ${max} ACU`;
}

/** Splits a list whose entries are separated by commas or spaces. */
export function splitList(text) {
  return text.split(/[\s,]+/).filter(Boolean);
}
