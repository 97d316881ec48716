// Words and figures, as all pages write them.

const NUMBER = new Intl.NumberFormat("en");

export const count = (number) => NUMBER.format(Math.round(number ?? 0));

export const plural = (number, one, many = one + "s") => `${count(number)} ${number === 1 ? one : many}`;

export const percent = (value) => `${value}%`;

/** Microseconds as milliseconds: `0.9`, `4.8`, `120`. */
export const millis = (micros) =>
  !micros ? "" : micros < 99_500 ? (micros / 1000).toFixed(1) : count(micros / 1000);

export function size(bytes) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${value < 10 && unit > 0 ? value.toFixed(1) : Math.round(value)} ${units[unit]}`;
}

/** A length of time, in its greatest unit: `38 s`, `4 min`, `3 h`, `12 days`. */
export function length(time) {
  const seconds = Math.max(0, Math.round(time / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}

export const since = (instant) => length(Date.now() - new Date(instant));

export const clock = (instant) => new Date(instant).toLocaleTimeString("en-GB");

/** The time of day, with the date unless it is today. */
export const when = (instant) =>
  new Date(instant).toDateString() === new Date().toDateString()
    ? clock(instant)
    : new Date(instant).toLocaleString("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });

/** When an item was written: versions begin with a time. */
export const writtenAt = (version) => new Date(Number(BigInt("0x" + version.split("-", 1)[0]) >> 16n));

/** @param names that keep their letters */
export const sentence = (text, names = []) => {
  const isName = names.includes(text.split(/[ ,:]/, 1)[0]);
  return (isName ? text : text.charAt(0).toUpperCase() + text.slice(1)) + (/[.!?]$/.test(text) ? "" : ".");
};

export const list = (words) =>
  words.length < 2 ? words.join("") : words.slice(0, -1).join(", ") + " and " + words.at(-1);

/** The value of an item as a page of items has it, as text. */
export function valueText(item, isPretty = false) {
  if ("document" in item) return JSON.stringify(item.document, null, isPretty ? 2 : undefined);
  if ("text" in item) return item.text;
  return "base64" in item ? item.base64 : "";
}

/** As a shell takes it for one word. */
export const quoted = (word) => (/^[\w.-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
