// The pages about the subjects of the schema registry.
import { actions } from "./actions.js";
import { difference } from "./difference.js";
import { choice, el, field, figures, heading, link, pager, pill, search, table } from "./elements.js";
import { indented } from "./json.js";
import { feed } from "./requests.js";
import { checkSchema, registerSchema } from "./schema-actions.js";
import { noneOf } from "./viewer.js";

/** @import { Page } from "./requests.js" */

const KINDS = { "": "live subjects", all: "also softly deleted ones" };

/** Schemas change seldom, and may be large. */
const REFRESH_MS = 30_000;

/** @type {Page} */
const subjects = (params, left) => {
  const { failure, part } = feed("subjects", params, left);
  return [
    heading(
      "Schemas",
      "",
      part(({ denial }) => [actions(registerSchema(denial, { type: "AVRO" }))]),
    ),
    search("subjects", {}, field("Subject", "filter", params), choice("Show", "show", params, KINDS)),
    failure,
    part((answer) => [
      table(
        answer.rows,
        {
          Subject: (one) => link(one.subject, "subject", { subject: one.subject }),
          Format: (one) => one.type,
          "#Latest version": (one) => one.version,
          "#Id": (one) => one.id,
          State: state,
        },
        params.filter ? "No subject matches." : noneOf("schemas", "No schema is registered."),
      ),
      pager(answer, "subjects", params),
    ]),
  ];
};

/** @type {Page} */
const subject = (params, left) => {
  const { failure, part } = feed("subject", params, left, REFRESH_MS);
  return [
    heading(
      params.subject ?? "",
      "",
      part((answer) => {
        const next = draftOf(params.subject, answer);
        return [actions(checkSchema(answer.checkDenial, next), registerSchema(answer.denial, next))];
      }),
    ),
    failure,
    part((answer) => [
      figures({ Compatibility: answer.compatibility, Mode: answer.mode }),
      versions(answer),
      pager(answer, "subject", params),
      el("h2", {}, title(answer)),
      difference(linesOf(answer.against), linesOf(answer.shown)),
    ]),
  ];
};

/** A new version begins as a copy of the shown one. @param {string} name @param {SubjectPage} page */
function draftOf(name, { rows, shown }) {
  const references = rows.find((one) => one.version === shown.version)?.references ?? [];
  return {
    subject: name,
    type: shown.type,
    schema: linesOf(shown).join("\n"),
    references: references.map((to) => `${to.name}=${to.subject}:${to.version}`).join("\n"),
  };
}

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

/** @type {import("./option-pages.js").MenuEntry} */
export default { text: "Schemas", before: "Your rights", pages: { subjects, subject } };
