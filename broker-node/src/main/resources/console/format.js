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
  return `${(value / 1000 ** step).toFixed(step === 0 ? 0 : 1)} ${units[step]}`;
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
