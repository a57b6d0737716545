// JSON as a coloured line, as lines and as a tree. Numbers stay as they were written: JSON.parse would round those above 2^53.
import { el } from "./elements.js";
import { amount } from "./format.js";

/** @typedef {{ name: string, start: number, end: number, children: Value[] | null }} Value `name` is quoted, or empty in an array */
/** @typedef {{ text: string, root: Value }} Json */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:,]|[^\s{}[\]:,"]+/g;
const INDENT_MAX = 40;
const OPEN_DEPTH_MAX = 4;
const OPEN_CHILDREN_MAX = 40;
const CHILDREN_AT_A_TIME = 200;

/** Null if the text is no JSON object or array. @param {string} text @returns {Json | null} */
export function parse(text) {
  if (!/^\s*[{[]/.test(text) || !isJson(text)) return null;
  /** @type {Value} */
  const top = { name: "", start: 0, end: 0, children: [] };
  const open = [top];
  let name = "";
  for (const { 0: token, index: start } of text.matchAll(TOKEN)) {
    const parent = open[open.length - 1];
    if (token === "}" || token === "]") {
      parent.end = start + 1;
      open.pop();
    } else if (token === ":") {
      const key = /** @type {Value} */ (parent.children?.pop());
      name = text.slice(key.start, key.end);
    } else if (token !== ",") {
      const value = { name, start, end: start + token.length, children: token === "{" || token === "[" ? [] : null };
      parent.children?.push(value);
      if (value.children) open.push(value);
      name = "";
    }
  }
  return { text, root: /** @type {Value[]} */ (top.children)[0] };
}

/** @param {string} text */
function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Kafka Connect wraps each record with its schema, which says nothing about that record. @param {Value} root */
function envelope(root) {
  const [schema, payload] = ['"schema"', '"payload"'].map((name) => root.children?.find((one) => one.name === name));
  return root.children?.length === 2 && schema && payload ? { schema, payload } : null;
}

/** The start of the JSON, without white space. @param {Json} json @param {number} charsMax */
export function line({ text, root }, charsMax) {
  const { start, end } = envelope(root)?.payload ?? root;
  const shown = el("span");
  const tokens = text.slice(start, end).matchAll(TOKEN);
  let left = charsMax;
  for (const { 0: token, index, input } of tokens) {
    const isName = /^\s*:/.test(input.slice(index + token.length, index + token.length + 20));
    const part = token.slice(0, left);
    if (isName) shown.append(el("span", { class: "name" }, part.slice(1, -1)));
    else shown.append(/^[{}[\]:,]$/.test(token) ? `${token}${token === "," || token === ":" ? " " : ""}` : leaf(part));
    left -= token.length;
    if (left <= 0) break;
  }
  return shown;
}

/** With each value on a line of its own. @param {string} text */
export function indented(text) {
  if (!isJson(text)) return text;
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, INDENT_MAX))}`;
  const tokens = text.match(TOKEN) ?? [];
  const parts = tokens.map((token, index) => {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    const opens = /^[{[]$/.test(token);
    const nextCloses = /^[}\]]$/.test(tokens[index + 1]);
    if (token === ":") return ": ";
    if (token === "," || (opens && !nextCloses)) return token + newLine();
    return /^[}\]]$/.test(token) && !/^[{[]$/.test(tokens[index - 1]) ? newLine() + token : token;
  });
  return parts.join("");
}

/** @param {string} token */
function leaf(token) {
  return el("span", { class: token[0] === '"' ? "string" : /^[-\d]/.test(token) ? "numeral" : "literal" }, token);
}

/** Children are drawn when their parent opens, so a deep or long document costs nothing until then. @param {Json} json */
export function tree({ text, root }) {
  const folded = envelope(root)?.schema;
  /** @param {Value} value @param {number} depth @returns {HTMLElement} */
  const branch = (value, depth) => {
    const label = value.name ? [el("span", { class: "name" }, value.name.slice(1, -1)), ": "] : [];
    const children = value.children;
    if (children === null) return el("div", {}, ...label, leaf(text.slice(value.start, value.end)));
    const isArray = text[value.start] === "[";
    if (children.length === 0) return el("div", {}, ...label, isArray ? "[]" : "{}");
    const size = isArray ? `[${amount(children.length, "item")}]` : `{${amount(children.length, "field")}}`;
    const details = el("details", {}, el("summary", {}, ...label, el("span", { class: "faint" }, size)));
    /** @param {number} from */
    const fill = (from) => {
      const to = from + CHILDREN_AT_A_TIME;
      details.append(...children.slice(from, to).map((child) => branch(child, depth + 1)));
      if (to >= children.length) return;
      const more = el("button", { type: "button" }, `Show more of ${children.length - to}`);
      more.addEventListener("click", () => {
        more.remove();
        fill(to);
      });
      details.append(more);
    };
    details.open = depth === 0 || (depth < OPEN_DEPTH_MAX && value !== folded && children.length <= OPEN_CHILDREN_MAX);
    if (details.open) fill(0);
    else details.addEventListener("toggle", () => fill(0), { once: true });
    return details;
  };
  return el("div", { class: "tree" }, branch(root, 0));
}
