// The parts that pages are made of. A string becomes a text node here and nowhere else, so users' bytes stay text.
import { count, duration, visible } from "./format.js";

/** @typedef {Node | string | number} Content */
/** @typedef {Record<string, string>} Params */

/** A consumer that is further behind is marked. */
const LATE_SECONDS = 60;

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Params} attributes
 * @param {Content[]} children
 */
export function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.map((child) => (child instanceof Node ? child : visible(String(child)))));
  return element;
}

/** @param {string} page @param {Params} params */
export function address(page, params) {
  return `${page}?${new URLSearchParams(Object.entries(params).filter(([, value]) => value !== ""))}`;
}

/** @param {Content} text @param {string} page @param {Params} params */
export function link(text, page, params) {
  return el("a", { href: `#${address(page, params)}` }, text);
}

/** @param {string} text */
export function trouble(text) {
  return el("p", { class: "banner bad", role: "alert" }, text);
}

/** The top of a page. @param {string} title @param {Content} status beside the title @param {Content} end the page's buttons */
export function heading(title, status = "", end = "") {
  return el("div", { class: "heading" }, el("h1", {}, title), status, el("div", { class: "end" }, end));
}

/** @param {Params} texts by page @param {string} current @param {Params} params */
export function tabs(texts, current, params) {
  const all = Object.entries(texts).map(([page, text]) =>
    Object.assign(link(text, page, params), { ariaCurrent: page === current ? "page" : null }),
  );
  return el("nav", { class: "tabs", "aria-label": "Tabs" }, ...all);
}

/** @param {string} text @param {string} look good, warn, bad, or empty for neither */
export function pill(text, look = "") {
  return el("span", { class: `pill ${look}` }, text);
}

/** @param {string} text */
export function state(text) {
  if (/^(ok|live|online)\b/.test(text)) return pill(text, "good");
  return pill(text, /^(under-replicated|draining|on probation)\b/.test(text) ? "warn" : "bad");
}

/** @param {number | null} seconds of lag */
export function behind(seconds) {
  if (seconds === null) return "–";
  return seconds < LATE_SECONDS ? duration(seconds * 1000) : pill(duration(seconds * 1000), "warn");
}

/** @param {Params} values by label */
export function figures(values) {
  const all = Object.entries(values).map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, value)));
  return el("dl", { class: "figures" }, ...all);
}

/** What `explain` finds, and what to do about it. @param {string} subject @param {Advice[]} all */
export function findings(subject, all) {
  const items = all.map(({ what, next }) =>
    el("li", {}, `${subject} ${what}.`, next ? el("div", { class: "next" }, `→ ${next}`) : ""),
  );
  return all.length === 0 ? "" : el("ul", { class: "banner warn" }, ...items);
}

/**
 * @template Row
 * @param {Row[]} rows
 * @param {Record<string, (row: Row) => Content>} columns by heading, which begins with # to align right
 * @param {string} none what stands in place of an empty table
 * @param {(row: Row) => string} tone warn or bad for a row to be marked
 * @param {(row: Row) => Content} below a note across all columns
 */
export function table(rows, columns, none = "None.", tone = () => "", below = () => "") {
  if (rows.length === 0) return el("p", { class: "none" }, none);
  const all = Object.entries(columns).map(([name, cell]) => ({
    name: name.replace(/^#/, ""),
    look: { class: name.startsWith("#") ? "number" : "" },
    cell,
  }));
  const head = el("tr", {}, ...all.map(({ name, look }) => el("th", look, name)));
  const body = rows.flatMap((one) => {
    const note = below(one);
    return [
      el("tr", { class: tone(one) }, ...all.map(({ look, cell }) => el("td", look, cell(one)))),
      note ? el("tr", { class: "below" }, el("td", { colspan: String(all.length) }, note)) : "",
    ];
  });
  return el("div", { class: "table" }, el("table", {}, el("thead", {}, head), el("tbody", {}, ...body)));
}

/** @param {Paged<unknown>} list @param {string} page @param {Params} params */
export function pager(list, page, params) {
  if (list.pages === 1) return "";
  /** @param {string} text @param {number} number */
  const to = (text, number) =>
    number < 1 || number > list.pages ? "" : link(text, page, { ...params, page: String(number) });
  return el(
    "p",
    { class: "pager" },
    to("Previous", list.page - 1),
    `Page ${list.page} of ${list.pages}, ${count(list.total)} in all`,
    to("Next", list.page + 1),
  );
}

/** @param {string} label @param {string} name @param {Params} params @param {string} type of an input, or new-password */
export function field(label, name, params, type = "search", placeholder = "") {
  const input = el("input", { name, type, placeholder, value: params[name] ?? "", step: "1", spellcheck: "false" });
  // The browser would otherwise fill in the password of the user who is signed in.
  if (type === "new-password") Object.assign(input, { type: "password", autocomplete: type });
  return el("label", {}, label, input);
}

/** A field for several lines. @param {string} label @param {string} name @param {string} placeholder */
export function lines(label, name, placeholder, height = 3, value = "") {
  const area = el("textarea", { name, placeholder, rows: String(height), spellcheck: "false" });
  return el("label", {}, label, Object.assign(area, { value }));
}

/** Fields side by side. @param {Content[]} fields */
export function row(...fields) {
  return el("div", { class: "row" }, ...fields);
}

/** @param {HTMLFormElement} element @returns {Params} */
export function valuesOf(element) {
  return Object.fromEntries([...new FormData(element)].map(([name, value]) => [name, String(value)]));
}

/** @param {string} label @param {string} name @param {Params} params @param {Params} options texts by value */
export function choice(label, name, params, options) {
  const all = Object.entries(options).map(([value, text]) => new Option(text, value, false, value === params[name]));
  return el("label", {}, label, el("select", { name }, ...all));
}

/** @param {string} text @param {() => unknown} press */
export function button(text, press) {
  const element = el("button", { type: "button" }, text);
  element.addEventListener("click", press);
  return element;
}

/** @param {string} action @param {(values: Params) => unknown} submit @param {Content[]} fields */
export function form(action, submit, ...fields) {
  const element = el("form", {}, ...fields, el("button", { type: "submit" }, action));
  element.addEventListener("submit", (event) => {
    event.preventDefault();
    submit(valuesOf(element));
  });
  return element;
}

/** A form whose values are in the page's address, so that a search can be kept and sent on.
 * @param {string} page @param {Params} kept @param {Content[]} fields */
export function search(page, kept, ...fields) {
  /** @param {Params} values */
  const go = (values) => {
    history.pushState(null, "", `#${address(page, { ...kept, ...values })}`);
    dispatchEvent(new Event("hashchange"));
  };
  return form("Search", go, ...fields);
}

/** @param {number[]} brokers */
export function silence(brokers) {
  return brokers.length === 0
    ? ""
    : trouble(`Sizes and rates do not include broker ${brokers.join(", ")}, which did not answer.`);
}
