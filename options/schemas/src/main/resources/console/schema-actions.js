// The dialogs that check a schema, and register it.
import { choice, el, field, lines, row } from "./elements.js";
import { ask } from "./requests.js";

/** @import { Action } from "./actions.js" */
/** @import { Params } from "./elements.js" */

const FORMATS = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

/** @param {Params} draft */
function fields(draft) {
  return [
    row(field("Subject", "subject", draft, "text", "orders-value"), choice("Format", "type", draft, FORMATS)),
    lines("Schema", "schema", "", 14, draft.schema),
    lines("References, one on each line", "references", "NAME=SUBJECT or NAME=SUBJECT:VERSION", 2, draft.references),
  ];
}

/** Returns the warnings about a compatible schema, and throws for any other. @param {Params} values */
async function warningsAbout(values) {
  const { reasons, warnings } = await ask("check-schema", values, "POST");
  if (reasons.length > 0) throw new Error(`The schema is not compatible: ${reasons.join("; ")}`);
  return warnings;
}

/** @param {string | null} denial @param {Params} draft @returns {Action} */
export const checkSchema = (denial, draft) => ({
  label: "Check schema",
  confirm: "Check",
  title: "Check a schema",
  denial,
  fields: () => fields(draft),
  run: async (values) => {
    const warnings = await warningsAbout(values);
    const verdict = ["The schema is compatible. It is not registered yet.", ...warnings].join(" ");
    const banner = el("p", { class: `banner ${warnings.length > 0 ? "warn" : "good"}` }, verdict);
    return { ...checkSchema(denial, values), fields: () => [banner, ...fields(values)] };
  },
});

/** @param {string | null} denial @param {Params} draft @returns {Action} */
export const registerSchema = (denial, draft) => ({
  label: "Register schema",
  confirm: "Register",
  title: "Register a schema",
  denial,
  isMain: true,
  fields: () => fields(draft),
  run: async (values) => {
    const { version, id } = await ask("register-schema", values, "POST");
    return `The schema is version ${version} of ${values.subject}, and has the id ${id}.`;
  },
});
