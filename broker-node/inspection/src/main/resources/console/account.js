// Signing in and out. The broker keeps the session, and the browser a cookie that no script can read.
import { button, el, field, form } from "./elements.js";
import { ask, attempt } from "./requests.js";
import {
  finishSignOn,
  forgetSignOn,
  issuerSettings,
  leaveForIssuer,
  mayLeaveUnasked,
  signOutEverywhere,
} from "./sign-on.js";

/** Why the last sign-in has failed. A return from the issuer can fail before there is a page to say so. */
const failure = el("div");

/** Completes a single sign-on that is under way. */
export function resumeSignIn() {
  return attempt(failure, finishSignOn);
}

/** The page that stands in place of any other until the broker knows who asks. */
export function signIn() {
  /** @param {string} authorization */
  const send = (authorization) =>
    attempt(failure, async () => {
      forgetSignOn();
      await ask("sign-in", {}, "POST", { authorization });
      location.reload();
    });
  return [
    el(
      "div",
      { class: "sign-in" },
      el("h1", {}, "Sign in"),
      failure,
      singleSignOn(),
      form(
        "Sign in",
        ({ user, password }) => send(`Basic ${base64(`${user}:${password}`)}`),
        field("User", "user", {}, "text"),
        field("Password", "password", {}, "password"),
      ),
      form("Use token", ({ token }) => send(`Bearer ${token}`), field("Or a token", "token", {}, "password")),
    ),
  ];
}

/** A place that gets a button if the broker has single sign-on. */
function singleSignOn() {
  const place = el("div");
  const settingsFailure = el("div");
  // A user who has been refused may have another account, which the issuer would not ask for.
  const leave = () => attempt(failure, () => leaveForIssuer(failure.hasChildNodes() ? { prompt: "login" } : {}));
  void attempt(settingsFailure, async () => {
    if (!(await issuerSettings())) return;
    place.append(form("Use single sign-on", leave));
    if (!failure.hasChildNodes() && mayLeaveUnasked()) await leave();
  });
  return el("div", {}, settingsFailure, place);
}

/** Asks who is signed in. The page itself asks too, and shows why the broker does not answer. */
export function currentUser() {
  return ask("access").catch(() => null);
}

/** Shows who is signed in, if anybody. @param {Element} place @param {CurrentUser | null} who */
export function showAccount(place, who) {
  if (!who?.user || place.hasChildNodes()) return;
  const signOutFailure = el("span");
  const signOut = () => attempt(signOutFailure, () => signOutEverywhere(() => ask("sign-out", {}, "POST")));
  place.append(button(`Sign out ${who.user}`, signOut), signOutFailure);
}

/** @param {string} text */
function base64(text) {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}
