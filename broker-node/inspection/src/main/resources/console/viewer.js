// What is known about the user who looks at the console, so that a page can say what it leaves out, and whom to ask.

let contact = "an administrator";
let maySeeCluster = true;

/** @param {CurrentUser} who */
export function rememberViewer(who) {
  ({ contact, maySeeCluster } = who);
}

export function seesCluster() {
  return maySeeCluster;
}

/** Adds whom to ask to the text of a denial. @param {string} denial */
export function withContact(denial) {
  return `${denial}. To get this right, ask ${contact}.`;
}

/**
 * The text for an empty list, which may only be empty for this user.
 * @param {string} things such as "topics" @param {string} none for a user who sees the whole cluster
 */
export function noneOf(things, none) {
  return maySeeCluster ? none : `There are no ${things} that you may see. If you miss one, ask ${contact}.`;
}
