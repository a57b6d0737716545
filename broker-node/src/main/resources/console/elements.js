// The parts that pages are made of. A string becomes a text node here and nowhere else, so users' bytes stay text.
import { count, visible } from "./format.js";

/** @typedef {Node | string | number} Content */
/** @typedef {Record<string, string>} Params */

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

/** @param {string} text */
export function state(text) {
  return el("span", { class: /^(ok|live|online)\b/.test(text) ? "good" : "bad" }, text);
}

/**
 * @template Row
 * @param {Row[]} rows
 * @param {Record<string, (row: Row) => Content>} columns by heading, which begins with # for numbers
 * @param {string} none what stands in place of an empty table
 */
export function table(rows, columns, none = "None.") {
  if (rows.length === 0) return el("p", { class: "faint" }, none);
  const all = Object.entries(columns).map(([name, cell]) => ({
    name: name.replace(/^#/, ""),
    look: { class: name.startsWith("#") ? "number" : "" },
    cell,
  }));
  const head = el("tr", {}, ...all.map(({ name, look }) => el("th", look, name)));
  const body = rows.map((row) => el("tr", {}, ...all.map(({ look, cell }) => el("td", look, cell(row)))));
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

/** @param {string} label @param {string} name @param {Params} params */
export function field(label, name, params, type = "search") {
  return el("label", {}, label, el("input", { name, type, value: params[name] ?? "", step: "1" }));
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
    submit(Object.fromEntries([...new FormData(element)].map(([name, value]) => [name, String(value)])));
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

/** @param {Setting[]} all */
export function settings(all) {
  return table(all, {
    Setting: (one) => one.name,
    Value: (one) => el("code", {}, one.value || "–"),
    Source: (one) => one.source,
  });
}

/** @param {number[]} brokers */
export function silence(brokers) {
  return brokers.length === 0
    ? ""
    : trouble(`Sizes and rates do not include broker ${brokers.join(", ")}, which did not answer.`);
}
