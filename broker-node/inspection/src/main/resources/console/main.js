// Shows the page that the address names, and listens to keys and to the choice of colours.
import { currentUser, resumeSignIn, showAccount, signIn } from "./account.js";
import { el, heading, link, pill } from "./elements.js";
import { amount } from "./format.js";
import { MENU, OF_CLUSTER } from "./pages.js";
import { ask, repeat } from "./requests.js";
import { rememberViewer, seesCluster, withContact } from "./viewer.js";

const HEALTH_MS = 10_000;
/** The keys of the menu's entries, in the order of a keyboard. */
const KEYS = [..."1234567890"];
const main = document.getElementsByTagName("main")[0];
const account = /** @type {HTMLElement} */ (document.getElementById("account"));
const menu = Object.entries(MENU).map(([text, pages]) => ({
  text,
  pages: new Map(Object.entries(pages)),
  tab: el("a", { href: `#${Object.keys(pages)[0]}` }),
}));
/** The entries that this user can use. @type {typeof menu} */
let shownMenu = [];
let visit = new AbortController();
let isUnknown = false;

function show() {
  visit.abort();
  visit = new AbortController();
  document.querySelector("dialog")?.remove();
  const [name, query] = (location.hash.slice(1) || (seesCluster() ? "cluster" : "topics")).split("?");
  const entry = menu.find(({ pages }) => pages.has(name));
  const page = isUnknown ? signIn : pageOf(entry, name);
  main.replaceChildren(el("div", {}, ...page(Object.fromEntries(new URLSearchParams(query)), visit.signal)));
  main.focus({ preventScroll: true });
  document.title = `${main.querySelector("h1")?.textContent} · Lograft`;
  for (const { tab } of menu) tab.ariaCurrent = tab === entry?.tab ? "page" : null;
}

/** @param {(typeof menu)[number] | undefined} entry @param {string} name @returns {import("./requests.js").Page} */
function pageOf(entry, name) {
  if (entry && !isAllowed(entry)) {
    const denial = withContact("This page needs the right to describe the cluster");
    return () => [heading(entry.text), el("p", { class: "none" }, denial)];
  }
  return entry?.pages.get(name) ?? (() => [el("h1", {}, "No such page")]);
}

/** @param {(typeof menu)[number]} entry */
function isAllowed({ text }) {
  return seesCluster() || !OF_CLUSTER.includes(text);
}

/** Fits the menu to the user, whose rights can change while the console is open. @param {CurrentUser | null} who */
function adapt(who) {
  if (who) rememberViewer(who);
  const entries = menu.filter((entry) => !isUnknown && isAllowed(entry) && (entry.text !== "Your rights" || who?.user));
  if (entries.length === shownMenu.length) return false;
  shownMenu = entries;
  for (const [index, { text, tab }] of entries.entries()) {
    tab.replaceChildren(text, index < KEYS.length ? el("kbd", { "aria-hidden": "true" }, `key ${KEYS[index]}`) : "");
  }
  document.getElementsByTagName("nav")[0].replaceChildren(...entries.map(({ tab }) => tab));
  return true;
}

async function refresh() {
  const who = await currentUser();
  showAccount(account, who);
  if (who && adapt(who) && !document.querySelector("dialog")) show();
  if (seesCluster()) await showHealth();
  else document.getElementById("health")?.replaceChildren();
}

/** Keeps the brokers' health in sight, which says nothing of groups. A user who may not know it gets no mark. */
async function showHealth() {
  const mark = /** @type {HTMLElement} */ (document.getElementById("health"));
  const [text, look] = await ask("health").then(
    ({ troubles }) => (troubles.length === 0 ? ["Brokers OK", "good"] : [amount(troubles.length, "problem"), "bad"]),
    (failure) => (failure.status === 401 || failure.status === 403 ? ["", ""] : ["No answer", "bad"]),
  );
  mark.replaceChildren(...(text ? [link(pill(text, look), "cluster", {})] : []));
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector("dialog")) return;
  if (document.activeElement?.matches("input, select, textarea")) {
    if (event.key === "Escape") main.focus();
  } else if (event.key === "/") {
    event.preventDefault();
    main.querySelector("input")?.focus();
  } else {
    shownMenu[KEYS.indexOf(event.key)]?.tab.click();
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
  adapt(null);
  show();
  main.querySelector("input")?.focus();
}

document.documentElement.style.colorScheme = localStorage.getItem("colours") ?? "";
await resumeSignIn();
addEventListener("unknown-user", askWho, { once: true });
addEventListener("keydown", onKey);
document.getElementById("theme")?.addEventListener("click", changeColours);
const viewer = await currentUser();
adapt(viewer);
addEventListener("hashchange", show);
if (!isUnknown) show();
showAccount(account, viewer);
void repeat(refresh, HEALTH_MS, new AbortController().signal);
