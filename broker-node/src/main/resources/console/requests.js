// Asks the broker, once or for as long as a page is open.
import { address, el, trouble } from "./elements.js";

/** @import { Content, Params } from "./elements.js" */
/** @typedef {(params: Params, left: AbortSignal) => Content[]} Page */

const REFRESH_MS = 3000;

/**
 * @template {keyof Answers} Path
 * @param {Path} path
 * @param {Params} params
 * @param {Record<string, string>} headers
 * @returns {Promise<Answers[Path]>}
 */
export async function ask(path, params = {}, method = "GET", headers = {}) {
  const answer = await fetch(address(`api/${path}`, params), { method, headers }).catch((cause) => {
    throw new Error("The broker does not answer.", { cause });
  });
  if (answer.status === 401) dispatchEvent(new Event("unknown-user"));
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}

/** Does some work, and shows in a place why it failed. @param {Element} place @param {() => Promise<void>} work */
export async function attempt(place, work) {
  try {
    await work();
    place.replaceChildren();
  } catch (failure) {
    place.replaceChildren(trouble(failure instanceof Error ? failure.message : String(failure)));
  }
}

/** Pauses while nobody looks. @param {() => Promise<void>} work @param {number} pauseMs @param {AbortSignal} left */
export async function repeat(work, pauseMs, left) {
  for (let isFirst = true; !left.aborted; isFirst = false) {
    if (isFirst || !document.hidden) await work();
    await new Promise((resume) => setTimeout(resume, pauseMs));
  }
}

/**
 * A part of a page that keeps itself up to date. After a failure it shows the cause above the last answer.
 * @template {keyof Answers} Path
 * @param {Path} path
 * @param {Params} params
 * @param {AbortSignal} left
 * @param {(answer: Answers[Path]) => Content[]} show
 */
export function live(path, params, left, show) {
  const failure = el("div");
  let shown = el("div");
  const refresh = async () => {
    const fresh = el("div", {}, ...show(await ask(path, params)));
    const selection = getSelection();
    const isBeingCopied = selection?.type === "Range" && shown.contains(selection.anchorNode);
    if (fresh.isEqualNode(shown) || isBeingCopied) return;
    const focused = shown.querySelector("a:focus")?.getAttribute("href");
    shown.replaceWith(fresh);
    shown = fresh;
    [...fresh.querySelectorAll("a")]
      .find((anchor) => anchor.getAttribute("href") === focused)
      ?.focus({ preventScroll: true });
  };
  void repeat(() => attempt(failure, refresh), REFRESH_MS, left);
  return el("div", {}, failure, shown);
}
