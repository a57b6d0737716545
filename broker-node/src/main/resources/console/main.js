// Shows the page that the address names, and listens to keys and to the choice of colours.
import { showAccount, signIn } from "./account.js";
import { broker, cluster, events } from "./cluster.js";
import { el } from "./elements.js";
import { group, groups } from "./groups.js";
import { records } from "./records.js";
import { moves, topic, topics } from "./topics.js";
import { transactions } from "./transactions.js";

const PAGES = new Map(
  Object.entries({ cluster, broker, topics, topic, records, groups, group, moves, events, transactions }),
);
const PARENTS = new Map(Object.entries({ broker: "cluster", topic: "topics", records: "topics", group: "groups" }));
const main = document.getElementsByTagName("main")[0];
const tabs = [...document.getElementsByTagName("nav")[0].querySelectorAll("a")];
let visit = new AbortController();
let isUnknown = false;

function show() {
  visit.abort();
  visit = new AbortController();
  const [name, query] = (location.hash.slice(1) || "cluster").split("?");
  const page = isUnknown ? signIn : (PAGES.get(name) ?? (() => [el("h1", {}, "No such page")]));
  main.replaceChildren(el("div", {}, ...page(Object.fromEntries(new URLSearchParams(query)), visit.signal)));
  main.focus({ preventScroll: true });
  document.title = `${main.querySelector("h1")?.textContent} · Lograft`;
  for (const tab of tabs) tab.ariaCurrent = tab.hash === `#${PARENTS.get(name) ?? name}` ? "page" : null;
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (document.activeElement?.matches("input, select")) {
    if (event.key === "Escape") main.focus();
  } else if (event.key === "/") {
    event.preventDefault();
    main.querySelector("input")?.focus();
  } else {
    tabs[Number(event.key) - 1]?.click();
  }
}

function changeColours() {
  const style = document.documentElement.style;
  const isDark = style.colorScheme ? style.colorScheme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  style.colorScheme = isDark ? "light" : "dark";
  localStorage.setItem("colours", style.colorScheme);
}

function askWho() {
  isUnknown = true;
  show();
  main.querySelector("input")?.focus();
}

addEventListener("unknown-user", askWho, { once: true });
addEventListener("hashchange", show);
addEventListener("keydown", onKey);
document.getElementById("theme")?.addEventListener("click", changeColours);
show();
void showAccount(document.getElementsByTagName("header")[0]);
document.documentElement.style.colorScheme = localStorage.getItem("colours") ?? "";
