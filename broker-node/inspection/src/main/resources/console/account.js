// Signing in and out. The broker keeps the session, and the browser a cookie that no script can read.
import { button, el, field, form } from "./elements.js";
import { ask, attempt } from "./requests.js";

/** The page that stands in place of any other until the broker knows who asks. */
export function signIn() {
  const failure = el("div");
  /** @param {string} authorization */
  const send = (authorization) =>
    attempt(failure, async () => {
      await ask("sign-in", {}, "POST", { authorization });
      location.reload();
    });
  return [
    el(
      "div",
      { class: "sign-in" },
      el("h1", {}, "Sign in"),
      failure,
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

/** Shows who is signed in, if anybody. @param {Element} place */
export async function showAccount(place) {
  // The page itself asks too, and shows why the broker does not answer.
  const { user } = await ask("access").catch(() => ({ user: "" }));
  const failure = el("span");
  const signOut = () => attempt(failure, () => ask("sign-out", {}, "POST").then(() => location.reload()));
  if (user) place.append(button(`Sign out ${user}`, signOut), failure);
}

/** @param {string} text */
function base64(text) {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}
