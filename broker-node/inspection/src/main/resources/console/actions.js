// Buttons that change something: each opens a dialog, asks the broker, and shows the outcome.
import { button, el, field, valuesOf } from "./elements.js";
import { attempt } from "./requests.js";
import { withContact } from "./viewer.js";

/** @import { Content, Params } from "./elements.js" */

const NOTICE_MS = 6000;

/**
 * @typedef {object} Action
 * @property {string} label of the button
 * @property {string} [confirm] of the button in the dialog, if it is not the same
 * @property {string} title of the dialog, which names what is changed
 * @property {string | null} [denial] why this user cannot do it
 * @property {boolean} [isMain] the action that a page is for
 * @property {() => Content[]} [fields]
 * @property {string} [warning] what is lost, or cannot be undone
 * @property {string} [typed] a name that the user has to type first
 * @property {(values: Params) => Promise<string | Action>} run makes the change and says what was done, or returns the
 *     next step
 */

/** @param {Action} what */
export function action(what) {
  const element = button(what.label, () =>
    what.denial ? notify(`${what.title}: ${explained(what.denial)}`, "bad") : open(what),
  );
  element.ariaLabel = what.title;
  element.className = what.isMain ? "main" : what.warning ? "danger" : "";
  // A disabled button could not be reached by the keyboard, and so could not say why it is disabled.
  if (what.denial) Object.assign(element, { ariaDisabled: "true", title: what.denial });
  return element;
}

/** No right helps if the console takes no changes from this browser. @param {string} denial */
function explained(denial) {
  return denial.startsWith("you need the right") ? withContact(denial) : `${denial}.`;
}

/** A row of buttons. @param {Action[]} all */
export function actions(...all) {
  return el("div", { class: "actions" }, ...all.map(action));
}

/** @param {Action} what */
function open(what) {
  const failure = el("div");
  const confirm = el("button", { type: "submit", class: what.warning ? "danger" : "" }, what.confirm ?? what.label);
  const cancel = button("Cancel", () => dialog.close());
  const form = el(
    "form",
    {},
    el("h2", {}, what.title),
    what.warning ? el("p", { class: "banner warn" }, what.warning) : "",
    ...(what.fields?.() ?? []),
    what.typed ? field(`Type ${what.typed} to confirm`, "typed", {}, "text") : "",
    failure,
    el("div", { class: "actions" }, cancel, confirm),
  );
  const dialog = el("dialog", { "aria-label": what.title }, form);
  const judge = () => {
    confirm.disabled = what.typed !== undefined && valuesOf(form).typed !== what.typed;
  };
  const submit = async () => {
    const { typed: _, ...values } = valuesOf(form);
    const outcome = await what.run(values);
    dialog.close();
    if (typeof outcome !== "string") return open(outcome);
    notify(outcome);
    dispatchEvent(new Event("changed"));
  };
  form.addEventListener("input", judge);
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (form.ariaBusy) return;
    form.ariaBusy = "true";
    await attempt(failure, submit);
    form.ariaBusy = null;
    // The user has closed the dialog while the broker was working.
    if (!dialog.open && failure.textContent) notify(`${what.title}: ${failure.textContent}`, "bad");
  });
  dialog.addEventListener("close", () => dialog.remove());
  judge();
  document.body.append(dialog);
  dialog.showModal();
}

/** Says for a few seconds what has happened. @param {string} text */
export function notify(text, look = "good") {
  const notice = el("p", { class: `banner ${look}` }, text);
  document.getElementById("notices")?.replaceChildren(notice);
  setTimeout(() => notice.remove(), NOTICE_MS);
}
