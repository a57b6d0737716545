// Times the console's pages in headless Chromium, for "make bench-console", which fills the cluster. Arguments: URL RUNS.
import { launch } from "./browser.js";

const [server, runs] = process.argv.slice(2);
const ADDRESSES = [
  "cluster",
  "topics",
  "topics?sort=size&page=100",
  "topic?topic=topic-7",
  "records?topic=topic-7",
  "groups",
  "group?group=group-7",
  "events",
];

/** Runs in the browser. Each call of rowsShown gives the page's time after the first frame that has rows. */
function watchRows() {
  window.rowsShown = () =>
    new Promise((resolve, reject) => {
      setTimeout(() => reject(new Error(`no rows at ${location}: ${document.body.textContent}`)), 30_000);
      new MutationObserver((_, observer) => {
        if (!document.querySelector("main tbody tr")) return;
        observer.disconnect();
        // A task that is queued from an animation frame runs after that frame's layout and paint.
        requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
      }).observe(document, { childList: true, subtree: true });
    });
  window.firstRowsShown = window.rowsShown();
}

/** From the start of the navigation, with the document, its styles and its scripts. */
async function load(page, address) {
  await page.goto("about:blank");
  await page.goto(`${server}/#${address}`);
  return page.evaluate(() => window.firstRowsShown);
}

/** From a change of the address in the open console, which is what its links do. */
async function follow(page, address) {
  await page.goto(`${server}/#nowhere`);
  await page.getByText("No such page").waitFor();
  return page.evaluate(async (hash) => {
    const shown = window.rowsShown();
    const start = performance.now();
    location.hash = hash;
    return (await shown) - start;
  }, address);
}

async function spread(measure) {
  const ms = [];
  while (ms.length < Number(runs)) ms.push(Math.round(await measure()));
  ms.sort((a, b) => a - b);
  return `${ms[Math.floor(ms.length / 2)]} (${ms[0]}–${ms.at(-1)})`;
}

const browser = await launch();
try {
  const page = await browser.newPage();
  await page.addInitScript(watchRows);
  console.log(`\n| Chromium ${browser.version()}, ms: median (min–max) | by a link | whole load |\n|---|---|---|`);
  for (const address of ADDRESSES) {
    const followed = await spread(() => follow(page, address));
    const loaded = await spread(() => load(page, address));
    console.log(`| \`#${address}\` | ${followed} | ${loaded} |`);
  }
} finally {
  await browser.close();
}
