// The pages about users, ACLs and quotas.
import { actions } from "./actions.js";
import { choice, el, field, heading, link, pager, pill, row, search, table, tabs } from "./elements.js";
import { bytes, count, rate } from "./format.js";
import { ask, feed } from "./requests.js";

/** @import { Action } from "./actions.js" */
/** @import { Content, Params } from "./elements.js" */
/** @import { Page } from "./requests.js" */

export const ACCESS_TABS = { users: "Users", roles: "Roles", acls: "ACLs", quotas: "Quotas" };
const OPERATIONS = [
  "read",
  "write",
  "create",
  "delete",
  "alter",
  "describe",
  "describe-configs",
  "alter-configs",
  "all",
];
const QUOTAS = {
  producer_byte_rate: "bytes written a second",
  consumer_byte_rate: "bytes read a second",
  request_percentage: "percent of a network thread",
  controller_mutation_rate: "changes of metadata a second",
};

/**
 * @template {"users" | "acls" | "quotas"} Name
 * @param {Name} name
 * @param {(denial: string | null) => Action} add
 * @param {(answer: Answers[Name]) => Content} list
 * @param {Action[]} more further buttons at the top
 * @returns {Page}
 */
function accessPage(name, add, list, ...more) {
  return (params, left) => {
    const { failure, part } = feed(name, params, left);
    return [
      heading(
        "Access",
        "",
        part(({ denial }) => [actions({ ...add(denial), isMain: true }, ...more.map((what) => ({ ...what, denial })))]),
      ),
      tabs(ACCESS_TABS, name, {}),
      search(name, {}, field("Text", "filter", params)),
      failure,
      part((answer) => [
        answer.isEnforced || name === "quotas"
          ? ""
          : el(
              "p",
              { class: "banner warn" },
              "This broker lets every client in. ACLs take effect with security.mode=required.",
            ),
        list(answer),
        pager(answer, name, params),
      ]),
    ];
  };
}

/** @param {keyof Answers} path @param {Params} fixed @param {string} done @returns {Action["run"]} */
const change = (path, fixed, done) => async (values) => {
  const answer = await ask(path, { ...values, ...fixed }, "POST");
  const warnings = "warnings" in answer ? answer.warnings : [];
  return [done, ...warnings.map((warning) => `But ${warning}.`)].join(" ");
};

const password = () => field("Password", "password", {}, "new-password");

/** @param {string[]} roles */
const rolesField = (roles) =>
  field("Roles, with commas", "roles", { roles: roles.join(", ") }, "text", "admin, operator, viewer");

export const users = accessPage(
  "users",
  (denial) => ({
    label: "Create user",
    title: "Create user",
    denial,
    fields: () => [field("Name", "user", {}, "text"), password()],
    run: change("create-user", {}, "The user is created. Give them a role or an ACL next."),
  }),
  ({ rows, denial }) =>
    table(
      rows,
      {
        User: (one) => el("span", {}, one.user, " ", one.blocked ? pill("blocked", "bad") : ""),
        Password: (one) => (one.mechanisms.length > 0 ? "set" : "none"),
        Roles: (one) => el("span", {}, ...one.roles.flatMap((role) => [link(pill(role), "role", { role }), " "])),
        "#ACLs of its roles": (one) => count(one.roleRuleCount),
        "#Own ACLs": (one) =>
          one.user.startsWith("Group:") ? "–" : link(count(one.ruleCount), "acls", { filter: `User:${one.user} ` }),
        "#": (one) => actions(...userActions(one).map((what) => ({ ...what, denial }))),
      },
      "No users.",
    ),
  {
    label: "Add group",
    title: "Give roles to a group",
    fields: () => [field("Group, as the tokens spell it", "group", {}, "text", "/billing"), rolesField([])],
    run: change("add-group", {}, "The group has the roles."),
  },
);

/** @param {UserRow} one @returns {Action[]} */
function userActions({ user, roles, blocked }) {
  const setRoles = {
    label: "Set roles",
    title: `Set the roles of ${user}`,
    fields: () => [rolesField(roles)],
    run: change("set-roles", { user }, "The roles are set."),
  };
  if (user.startsWith("Group:")) return [setRoles];
  return [
    {
      label: "Set password",
      title: `Set the password of ${user}`,
      fields: () => [
        el("p", { class: "banner warn" }, "Clients that use the former password are signed out."),
        password(),
      ],
      run: change("set-password", { user }, "The password is set."),
    },
    setRoles,
    blocked
      ? { label: "Unblock", title: `Unblock ${user}`, run: change("unblock-user", { user }, `${user} is unblocked.`) }
      : {
          label: "Block",
          title: `Block ${user}`,
          warning: "The user is shut out at once, whatever password, certificate or token they have.",
          run: change("block-user", { user }, `${user} is blocked.`),
        },
    {
      label: "Delete",
      title: `Delete user ${user}`,
      warning:
        "The password, roles, quotas and the ACLs that allow are deleted. This cannot be undone. The user is also blocked, so that no certificate or token of theirs works.",
      run: change("delete-user", { user }, `User ${user} is deleted and blocked.`),
    },
  ];
}

export const acls = accessPage(
  "acls",
  (denial) => ({
    label: "Create ACL",
    title: "Create ACL",
    denial,
    fields: () => [
      field("User", "principal", {}, "text", "a name, Role:NAME, or * for all"),
      row(
        choice("Permission", "permission", {}, { allow: "allow", deny: "deny" }),
        choice("Operation", "operation", {}, Object.fromEntries(OPERATIONS.map((word) => [word, word]))),
      ),
      field(
        "Resource",
        "resource",
        {},
        "text",
        "topic:orders, group:shop-*, subject:NAME, transactional-id:NAME or cluster",
      ),
      field("Only from this IP address or subnet", "host", {}, "text", "any"),
    ],
    run: change("create-acl", {}, "The ACL is created."),
  }),
  ({ rows, denial }) =>
    table(
      rows,
      {
        Principal: (one) => one.principal,
        Permission: (one) => pill(one.permission, one.permission === "allow" ? "good" : "bad"),
        Operation: (one) => one.operation,
        Resource: (one) => el("code", {}, one.resource),
        Host: (one) => (one.host === "*" ? "any" : one.host),
        "#": (one) =>
          actions({
            label: "Delete",
            title: `Delete ACL: ${one.permission} ${one.principal} to ${one.operation} ${one.resource}`,
            denial,
            warning: "This applies to connected clients within a second.",
            run: change("delete-acl", { id: one.id }, "The ACL is deleted."),
          }),
      },
      "No ACLs.",
    ),
);

/** @param {string | null} denial @param {Params} given @returns {Action} */
export const setQuota = (denial, given = {}) => ({
  label: "Set quota",
  title: "Set quota",
  denial,
  fields: () => [
    row(
      field("User", "user", given, "text", "a name, or * for each"),
      field("Client id", "clientId", given, "text", "a name, or * for each"),
    ),
    row(choice("Quota", "quota", given, QUOTAS), field("Limit on each broker", "limit", given, "text")),
  ],
  run: change("set-quota", {}, "The quota is set."),
});

/** @param {string} part */
const owner = (part) => (part === "<default>" ? "each" : part || "–");

export const quotas = accessPage("quotas", setQuota, ({ rows, denial }) =>
  table(
    rows,
    {
      User: (one) => owner(one.user),
      "Client id": (one) => owner(one.clientId),
      Quota: (one) => el("code", {}, one.quota),
      "#Limit on each broker": ({ quota, value }) =>
        quota.endsWith("byte_rate") ? `${bytes(value)}/s` : quota === "request_percentage" ? `${value} %` : rate(value),
      "#": (one) =>
        actions({
          label: "Delete",
          title: `Delete quota ${one.quota} of ${[one.user, one.clientId].filter(Boolean).map(owner).join(", ")}`,
          denial,
          warning: "These clients are no longer slowed down by it.",
          run: change("delete-quota", { id: one.id }, "The quota is deleted."),
        }),
    },
    "No quotas.",
  ),
);
