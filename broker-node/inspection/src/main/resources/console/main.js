// Shows the page that the address names, and listens to keys and to the choice of colours.
import { currentUser, resumeSignIn, showAccount, signIn } from "./account.js";
import { el, link, pill } from "./elements.js";
import { amount } from "./format.js";
import { MENU } from "./pages.js";
import { ask, repeat } from "./requests.js";

const HEALTH_MS = 10_000;
/** The keys of the menu's entries, in the order of a keyboard. */
const KEYS = [..."1234567890"];
const main = document.getElementsByTagName("main")[0];
const menu = Object.entries(MENU).map(([text, pages], index) => ({
  pages: new Map(Object.entries(pages)),
  tab: el(
    "a",
    { href: `#${Object.keys(pages)[0]}` },
    text,
    index < KEYS.length ? el("kbd", { "aria-hidden": "true" }, `key ${KEYS[index]}`) : "",
  ),
}));
let visit = new AbortController();
let isUnknown = false;
let firstPage = "cluster";

function show() {
  visit.abort();
  visit = new AbortController();
  document.querySelector("dialog")?.remove();
  const [name, query] = (location.hash.slice(1) || firstPage).split("?");
  const entry = menu.find(({ pages }) => pages.has(name));
  const page = isUnknown ? signIn : (entry?.pages.get(name) ?? (() => [el("h1", {}, "No such page")]));
  main.replaceChildren(el("div", {}, ...page(Object.fromEntries(new URLSearchParams(query)), visit.signal)));
  main.focus({ preventScroll: true });
  document.title = `${main.querySelector("h1")?.textContent} · Lograft`;
  for (const { tab } of menu) tab.ariaCurrent = tab === entry?.tab ? "page" : null;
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
    menu[KEYS.indexOf(event.key)]?.tab.click();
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

document.documentElement.style.colorScheme = localStorage.getItem("colours") ?? "";
document.getElementsByTagName("nav")[0].append(...menu.map(({ tab }) => tab));
await resumeSignIn();
addEventListener("unknown-user", askWho, { once: true });
addEventListener("hashchange", show);
addEventListener("keydown", onKey);
document.getElementById("theme")?.addEventListener("click", changeColours);
const who = currentUser();
if (!location.hash && (await who)?.maySeeCluster === false) firstPage = "topics";
if (!isUnknown) show();
void who.then((user) => showAccount(/** @type {HTMLElement} */ (document.getElementById("account")), user));
void repeat(showHealth, HEALTH_MS, new AbortController().signal);
