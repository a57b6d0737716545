// The pages about the subjects of the schema registry.
import { difference } from "./difference.js";
import { choice, el, field, figures, heading, link, pager, pill, search, table } from "./elements.js";
import { indented } from "./json.js";
import { live } from "./requests.js";

/** @import { Page } from "./requests.js" */

const KINDS = { "": "live subjects", all: "also softly deleted ones" };

/** Schemas change seldom, and may be large. */
const REFRESH_MS = 30_000;

/** @type {Page} */
export const subjects = (params, left) => [
  heading("Schemas"),
  search("subjects", {}, field("Subject", "filter", params), choice("Show", "show", params, KINDS)),
  live("subjects", params, left, (answer) => [
    table(
      answer.rows,
      {
        Subject: (one) => link(one.subject, "subject", { subject: one.subject }),
        Format: (one) => one.type,
        "#Latest version": (one) => one.version,
        "#Id": (one) => one.id,
        State: state,
      },
      params.filter ? "No subject matches." : "No schema is registered.",
    ),
    pager(answer, "subjects", params),
  ]),
];

/** @type {Page} */
export const subject = (params, left) => [
  heading(params.subject ?? ""),
  live(
    "subject",
    params,
    left,
    (answer) => [
      figures({ Compatibility: answer.compatibility, Mode: answer.mode }),
      versions(answer),
      pager(answer, "subject", params),
      el("h2", {}, title(answer)),
      difference(linesOf(answer.against), linesOf(answer.shown)),
    ],
    REFRESH_MS,
  ),
];

/** @param {SubjectPage} page */
function versions({ rows, shown }) {
  return table(rows, {
    "#Version": (one) => link(one.version, "subject", { subject: one.subject, version: String(one.version) }),
    "#Id": (one) => one.id,
    Format: (one) => one.type,
    State: state,
    References: (one) => el("span", {}, ...one.references.flatMap(reference)),
    Difference: (one) =>
      one.version === shown.version
        ? "shown below"
        : link(`Compare with version ${shown.version}`, "subject", {
            subject: one.subject,
            version: String(shown.version),
            against: String(one.version),
          }),
  });
}

/** @param {SchemaRow} row */
function state(row) {
  return row.isDeleted ? pill("softly deleted", "warn") : pill("live", "good");
}

/** @param {SchemaLink} to */
function reference(to) {
  return [link(to.name, "subject", { subject: to.subject, version: String(to.version) }), " "];
}

/** @param {SubjectPage} page */
function title({ shown, against }) {
  const name = `Version ${shown.version}`;
  return shown.version === against.version ? name : `${name}, with its changes from version ${against.version}`;
}

/** Clients send JSON on one line, in which no change could be seen. @param {SchemaText} schema */
function linesOf({ type, text }) {
  return (type === "PROTOBUF" ? text.trimEnd() : indented(text)).split(/\r?\n/);
}
