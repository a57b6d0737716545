// The pages about what a role may do, and what the user may do.
import { ACCESS_TABS } from "./access.js";
import { el, field, heading, link, pager, pill, search, table, tabs } from "./elements.js";
import { count } from "./format.js";
import { live } from "./requests.js";
import { withContact } from "./viewer.js";

/** @import { Content } from "./elements.js" */
/** @import { Page } from "./requests.js" */

const PRECEDENCE = "A denial overrides every ACL that allows. Read, write, delete and alter each include describe.";

/** @type {Page} */
export const roles = (params, left) => [
  heading("Access"),
  tabs(ACCESS_TABS, "roles", {}),
  search("roles", {}, field("Text", "filter", params)),
  live("roles", params, left, (answer) => [
    table(
      answer.rows,
      {
        Role: (one) => el("span", {}, link(one.role, "role", { role: one.role }), " ", builtIn(one)),
        "#Members": (one) => count(one.memberCount),
        "#ACLs": (one) => count(one.ruleCount),
      },
      "No role matches.",
    ),
    pager(answer, "roles", params),
  ]),
];

/** @type {Page} */
export const role = (params, left) => [
  heading(`Role ${params.role ?? ""}`),
  live("role", params, left, (answer) => [
    el("h2", {}, "What it may do ", builtIn(answer)),
    params.role === "operator" ? el("p", {}, "An operator may not change users, roles or ACLs.") : "",
    rightsTable(answer.rows, {}, "This role has no ACLs, so it gives no right."),
    pager(answer, "role", params),
    el("h2", {}, "Members"),
    table(answer.members, { "User or group": (member) => member }, "This role has no members."),
  ]),
];

/** @type {Page} */
export const rights = (params, left) => [
  heading("Your rights"),
  live("rights", params, left, (answer) => [
    el("p", {}, `Roles: ${answer.roles.join(", ") || "none"}`),
    el("p", {}, `Groups: ${answer.groups.join(", ") || "none"}`),
    answer.isSuperUser
      ? el("p", { class: "banner good" }, "You may do everything, whatever the ACLs say.")
      : rightsTable(answer.rows, { Through: through }, withContact("No ACL gives you a right yet")),
    pager(answer, "rights", params),
  ]),
];

/** @param {Right[]} all @param {Record<string, (right: Right) => Content>} more columns @param {string} none */
function rightsTable(all, more, none) {
  const columns = {
    Resource: (/** @type {Right} */ one) => el("code", {}, one.resource),
    Permission: (/** @type {Right} */ one) => pill(one.permission, one.permission === "allow" ? "good" : "bad"),
    Operations: (/** @type {Right} */ one) => one.operations.join(", "),
    Host: (/** @type {Right} */ one) => (one.host === "*" ? "any" : one.host),
    ...more,
  };
  return el("div", {}, table(all, columns, none), all.length > 0 ? el("p", { class: "faint" }, PRECEDENCE) : "");
}

/** @param {Right} right */
function through({ principal }) {
  if (principal.startsWith("Role:")) return `the role ${principal.slice("Role:".length)}`;
  return principal === "User:*" ? "an ACL for all users" : "your name";
}

/** @param {{ isBuiltIn: boolean }} one */
function builtIn({ isBuiltIn }) {
  return isBuiltIn ? pill("built in") : "";
}
