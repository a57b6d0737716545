// Values as people read them.

/** @param {number | null} value */
export function count(value) {
  return value === null ? "–" : Math.round(value).toLocaleString("en");
}

/** @param {number | null} value below 0 where it is not known */
export function bytes(value) {
  if (value === null || value < 0) return "–";
  const units = ["B", "kB", "MB", "GB", "TB"];
  const step = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, value)) / 3));
  return `${Number((value / 1000 ** step).toFixed(step === 0 ? 0 : 1))} ${units[step]}`;
}

/** @param {number} value @param {string} noun in the singular */
export function amount(value, noun) {
  return `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/** @param {number} perSecond */
export function rate(perSecond) {
  return `${perSecond < 10 ? Number(perSecond.toFixed(1)) : count(perSecond)}/s`;
}

/** In the two largest units, such as "15 min 35 s". @param {number | null} ms */
export function duration(ms) {
  if (ms === null) return "–";
  if (ms === 0) return "0 s";
  if (ms < 1000) return `${Number(ms.toFixed(ms < 10 ? 1 : 0))} ms`;
  if (ms < 10_000) return `${Number((ms / 1000).toFixed(1))} s`;
  const seconds = Math.round(ms / 1000);
  const days = Math.floor(seconds / 86_400);
  const parts = [
    amount(days, "day"),
    `${Math.floor(seconds / 3600) % 24} h`,
    `${Math.floor(seconds / 60) % 60} min`,
    `${seconds % 60} s`,
  ];
  /** @param {string} part */
  const isSome = (part) => !part.startsWith("0");
  return parts.slice(parts.findIndex(isSome)).slice(0, 2).filter(isSome).join(" ");
}

/** A record may have any number for a timestamp. @param {number} ms */
export function time(ms) {
  const date = new Date(ms);
  return ms < 0 || Number.isNaN(date.getTime()) ? String(ms) : date.toISOString().replace("T", " ").slice(0, -1);
}

/** @param {string | undefined} field the value of a field for date and time, which means UTC */
export function millis(field, withinSecond = 0) {
  return field ? String(Date.parse(`${field}Z`) + withinSecond) : "";
}

/** Spells out characters that would be invisible, or turn the text around them. @param {string} text */
export function visible(text) {
  return text.replace(
    /(?![\n\t])[\p{Cc}\p{Bidi_Control}\u200b\ufeff]/gu,
    (hidden) => `\\u${hidden.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** The order in which records are listed. @param {ConsoleRecordView} one @param {ConsoleRecordView} other */
export function newestFirst(one, other) {
  return other.timestampMs - one.timestampMs || other.offset - one.offset;
}
