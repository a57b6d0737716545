// Prints the mean ms until a page of the console has rows in headless Chromium, for "make bench-wide". Argument: URL.
import { launch } from "./browser.js";

const server = process.argv[2];
const ADDRESSES = [
  "cluster",
  "topics",
  "topics?sort=size",
  "topic?topic=topic-7",
  "records?topic=topic-7",
  "groups",
  "group?group=group-7",
  "events",
];

/** Runs in the browser. firstRowsShown gives the page's time after the first frame that has rows. */
function watchRows() {
  window.firstRowsShown = new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`no rows at ${location}: ${document.body.textContent}`)), 30_000);
    new MutationObserver((_, observer) => {
      if (!document.querySelector("main tbody tr")) return;
      observer.disconnect();
      // A task that is queued from an animation frame runs after that frame's layout and paint.
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
    }).observe(document, { childList: true, subtree: true });
  });
}

/** From the start of the navigation, with the document, its styles and its scripts. */
async function load(page, address) {
  await page.goto("about:blank");
  await page.goto(`${server}/#${address}`);
  return page.evaluate(() => window.firstRowsShown);
}

const browser = await launch();
try {
  const page = await browser.newPage();
  await page.addInitScript(watchRows);
  // The first load also starts the browser's renderer.
  await load(page, ADDRESSES[0]);
  let ms = 0;
  for (const address of ADDRESSES) ms += await load(page, address);
  console.log(ms / ADDRESSES.length);
} finally {
  await browser.close();
}
