// Shows a text with the lines that another version of it lacks or adds.
import { el } from "./elements.js";

/** @typedef {{ sign: " " | "+" | "-", text: string }} ChangedLine */

/** With more pairs of lines to compare, the whole changed part is shown as removed and added. */
const PAIRS_MAX = 16_000_000;
const LINES_MAX = 20_000;
const TAGS = /** @type {const} */ ({ " ": "span", "+": "ins", "-": "del" });

/** @param {string[]} before @param {string[]} after */
export function difference(before, after) {
  const all = changes(before, after);
  const shown = all.slice(0, LINES_MAX).map(({ sign, text }) => el(TAGS[sign], {}, `${sign} ${text}`));
  const rest = all.length > LINES_MAX ? `${all.length - LINES_MAX} more lines are not shown.` : "";
  return el("pre", { class: "difference" }, ...shown, rest);
}

/** @param {string[]} before @param {string[]} after */
function changes(before, after) {
  const most = Math.min(before.length, after.length);
  let head = 0;
  while (head < most && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < most && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const [removed, added] = [before, after].map((lines) => lines.slice(head, lines.length - tail));
  const middle =
    removed.length * added.length > PAIRS_MAX
      ? signed("-", removed).concat(signed("+", added))
      : aligned(removed, added);
  return signed(" ", after.slice(0, head)).concat(middle, signed(" ", after.slice(after.length - tail)));
}

/** @param {ChangedLine["sign"]} sign @param {string[]} lines @returns {ChangedLine[]} */
function signed(sign, lines) {
  return lines.map((text) => ({ sign, text }));
}

/** Keeps the longest common subsequence. @param {string[]} before @param {string[]} after */
function aligned(before, after) {
  const common = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
  for (let b = before.length - 1; b >= 0; b--) {
    for (let a = after.length - 1; a >= 0; a--) {
      common[b][a] = before[b] === after[a] ? common[b + 1][a + 1] + 1 : Math.max(common[b + 1][a], common[b][a + 1]);
    }
  }
  /** @type {ChangedLine[]} */
  const lines = [];
  let b = 0;
  let a = 0;
  while (b < before.length && a < after.length) {
    if (before[b] === after[a]) {
      lines.push({ sign: " ", text: after[a++] });
      b++;
    } else if (common[b + 1][a] >= common[b][a + 1]) {
      lines.push({ sign: "-", text: before[b++] });
    } else {
      lines.push({ sign: "+", text: after[a++] });
    }
  }
  return lines.concat(signed("-", before.slice(b)), signed("+", after.slice(a)));
}
