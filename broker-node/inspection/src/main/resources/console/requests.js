// Asks the broker, once or for as long as a page is open.
import { address, el, trouble } from "./elements.js";
import { renewIfDue, renewIfLost } from "./sign-on.js";
import { withContact } from "./viewer.js";

/** @import { Content, Params } from "./elements.js" */
/** @typedef {(params: Params, left: AbortSignal) => Content[]} Page */

const REFRESH_MS = 3000;
/** The broker's limit for the body of a request. */
const BODY_BYTES_MAX = 64 << 10;

/**
 * A POST has its parameters in its body, because proxies log addresses.
 * @template {keyof Answers} Path
 * @param {Path} path
 * @param {Params} params
 * @param {Record<string, string>} headers
 * @returns {Promise<Answers[Path]>}
 */
export async function ask(path, params = {}, method = "GET", headers = {}) {
  const body = method === "GET" ? null : new URLSearchParams(params);
  if (String(body).length > BODY_BYTES_MAX) {
    throw new Error("This is more than the 64 KiB that the console sends at once. Use the command line.");
  }
  const send = () =>
    fetch(address(`api/${path}`, body ? {} : params), { method, headers, body }).catch((cause) => {
      throw new Error("The broker does not answer.", { cause });
    });
  await renewIfDue();
  const sentMs = Date.now();
  let answer = await send();
  // The broker has done nothing for an unknown user, so even a change can be repeated.
  if (answer.status === 401 && (await renewIfLost(sentMs))) answer = await send();
  if (answer.status === 401) dispatchEvent(new Event("unknown-user"));
  if (!answer.ok) throw Object.assign(new Error(explained(await answer.text())), { status: answer.status });
  return answer.json();
}

/** Puts a denial into the user's terms. Any other failure stays as it is. @param {string} failure */
function explained(failure) {
  const denial = /_AUTHORIZATION_FAILED\b.* (may not .*?)(?:: no ACL allows it)?\s*$/s.exec(failure);
  return denial ? withContact(`You ${denial[1]}`) : failure;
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

/**
 * Pauses while nobody looks. A change, or the user's return to the page, ends a pause early.
 * @param {() => Promise<void>} work @param {number} pauseMs @param {AbortSignal} left
 */
export async function repeat(work, pauseMs, left) {
  for (let isFirst = true; !left.aborted; isFirst = false) {
    const round = new AbortController();
    const woken = new Promise((resume) => {
      for (const name of ["changed", "visibilitychange"]) addEventListener(name, resume, { signal: round.signal });
    });
    if (isFirst || !document.hidden) await work();
    await Promise.race([woken, new Promise((resume) => setTimeout(resume, pauseMs))]);
    round.abort();
  }
}

/**
 * An answer that is kept up to date, for one or more parts of a page. After a failure the parts keep the last answer,
 * and `failure` shows the cause.
 * @template {keyof Answers} Path
 * @param {Path} path
 * @param {Params} params
 * @param {AbortSignal} left
 */
export function feed(path, params, left, pauseMs = REFRESH_MS) {
  const failure = el("div");
  /** @type {{ place: HTMLElement, show: (answer: Answers[Path]) => Content[] }[]} */
  const parts = [];
  const refresh = async () => {
    const answer = await ask(path, params);
    for (const { place, show } of parts) update(place, el("div", {}, ...show(answer)));
  };
  void repeat(() => attempt(failure, refresh), pauseMs, left);
  return {
    failure,
    /** @param {(answer: Answers[Path]) => Content[]} show */
    part(show) {
      const place = el("div");
      parts.push({ place, show });
      return place;
    },
  };
}

/**
 * A feed with one part, below the cause of its failure.
 * @template {keyof Answers} Path
 * @param {Path} path
 * @param {Params} params
 * @param {AbortSignal} left
 * @param {(answer: Answers[Path]) => Content[]} show
 */
export function live(path, params, left, show, pauseMs = REFRESH_MS) {
  const { failure, part } = feed(path, params, left, pauseMs);
  return el("div", {}, failure, part(show));
}

/** Leaves alone what the user is selecting or pressing, and keeps the focus. @param {Element} place @param {Element} fresh */
function update(place, fresh) {
  const selection = getSelection();
  const isInUse = (selection?.type === "Range" && place.contains(selection.anchorNode)) || place.matches(":active");
  if (isInUse) return;
  /** @param {Element | null} control */
  const name = (control) => control?.getAttribute("href") ?? control?.ariaLabel ?? control?.textContent;
  const focused = name(place.querySelector(":focus"));
  const scrolled = [...place.querySelectorAll(".table")].map((table) => table.scrollLeft);
  // Even an unchanged part is replaced, as its buttons hold values of the answer that they do not show.
  place.replaceChildren(...fresh.childNodes);
  for (const [index, table] of place.querySelectorAll(".table").entries()) table.scrollLeft = scrolled[index] ?? 0;
  const controls = /** @type {NodeListOf<HTMLElement>} */ (place.querySelectorAll("a, button"));
  if (focused) [...controls].find((control) => name(control) === focused)?.focus({ preventScroll: true });
}
