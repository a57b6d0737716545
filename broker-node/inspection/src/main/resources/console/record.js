// One record: a line in the list, and all of it after a click.
import { DECODERS, read, readHeader, shortfall } from "./decoders.js";
import { button, choice, el, link } from "./elements.js";
import { copy, inFull, jsonLine } from "./export.js";
import { amount, bytes, count, time } from "./format.js";
import { OPTION_ENTRIES } from "./option-pages.js";
import { attempt } from "./requests.js";

/** @import { Reading } from "./decoders.js" */
/** @import { Params } from "./elements.js" */

export const COLUMNS = ["Time", "Partition", "Offset", "Key", "Value", "Headers"];
/** More are folded. */
const OPEN_HEADERS_MAX = 3;

/** @param {Reading} reading */
function inLine({ tag, line }) {
  return el("code", {}, tag ? el("span", { class: "tag" }, tag) : "", tag ? " " : "", line());
}

/** @param {ConsoleRecordView} record @param {Params} params the topic, and the decoders `keyAs` and `valueAs` */
export function recordRows(record, params) {
  const opener = el("button", { type: "button", "aria-expanded": "false" }, time(record.timestampMs));
  const summary = el(
    "tr",
    {},
    el("td", {}, opener),
    el("td", { class: "number" }, record.partition),
    el("td", { class: "number" }, record.offset),
    el("td", {}, inLine(read(record.key, params.keyAs))),
    el("td", {}, inLine(read(record.value, params.valueAs))),
    el("td", { class: "number faint" }, record.headerCount || ""),
  );
  const across = { colspan: String(COLUMNS.length) };
  const death = record.death ? el("tr", { class: "death" }, el("td", across, deathLine(record, record.death))) : "";
  const rows = el("tbody", {}, summary, death);
  summary.addEventListener("click", () => {
    if (getSelection()?.type === "Range" && summary.contains(getSelection()?.anchorNode ?? null)) return;
    const isOpen = opener.ariaExpanded === "true";
    opener.ariaExpanded = String(!isOpen);
    if (isOpen) rows.lastChild?.remove();
    else rows.append(el("tr", { class: "opened" }, el("td", across, opened(record, params))));
  });
  return rows;
}

/** @param {ConsoleRecordView} listed @param {Params} params */
function opened(listed, params) {
  const failure = el("div");
  const place = el("div");
  const { topic } = params;
  /** @param {ConsoleRecordView} record */
  const show = (record) =>
    place.replaceChildren(
      el(
        "div",
        { class: "parts" },
        section("Value", record.value, params.valueAs, failure),
        el("div", {}, section("Key", record.key, params.keyAs, failure), headers(record)),
      ),
      el(
        "div",
        { class: "actions" },
        link("Link to this record", "records", {
          topic,
          partition: String(record.partition),
          from: String(record.offset),
        }),
        button("Copy record", () => attempt(failure, async () => copy(await jsonLine(topic, record)))),
      ),
    );
  show(listed);
  void attempt(failure, async () => {
    const record = await inFull(topic, listed);
    if (record !== listed) show(record);
  });
  return el("div", {}, failure, place);
}

/** @param {string} label @param {string | undefined} chosen @param {(decoder: string) => void} use */
export function decoderChoice(label, chosen, use) {
  const element = choice(label, "", { "": chosen ?? "" }, DECODERS);
  element.className = "inline";
  element.addEventListener("change", ({ target }) => use(/** @type {HTMLSelectElement} */ (target).value));
  return element;
}

/** @param {string} name @param {Shown | null} shown @param {string} decoder @param {Element} failure */
function section(name, shown, decoder, failure) {
  const body = el("div", { class: "content" });
  const about = el("span", { class: "faint" });
  let text = "";
  /** @param {string} chosen */
  const use = (chosen) => {
    const reading = read(shown, chosen);
    const schema = chosen || /^int/.test(reading.tag) ? null : shown?.schema;
    const notes = [reading.tag, schema?.typeName, shortfall(shown) || (shown && bytes(shown.sizeBytes))];
    text = reading.text;
    about.replaceChildren(el("span", {}, notes.filter(Boolean).join(" · ")));
    body.replaceChildren(
      schema?.problem ? el("p", { class: "banner warn" }, schema.problem) : "",
      el("div", {}, reading.whole()),
    );
  };
  use(decoder);
  const copying = button("Copy", () => attempt(failure, () => copy(text)));
  copying.ariaLabel = `Copy ${name.toLowerCase()}`;
  const tools = shown?.sizeBytes ? [decoderChoice("Read as", decoder, use), copying] : [];
  return el("section", { "aria-label": name }, el("header", {}, el("h3", {}, name), about, ...tools), body);
}

/** @param {ConsoleRecordView} record */
function headers(record) {
  if (record.headerCount === 0) return "";
  const list = el("dl", { class: "content" });
  const more = record.headerCount - record.headers.length;
  /** @param {string} decoder */
  const use = (decoder) =>
    list.replaceChildren(
      ...record.headers.flatMap(({ key, value }) => {
        const reading = readHeader(key.text, value, decoder);
        const note = [reading.tag, shortfall(value)].filter(Boolean).join(", ");
        const text = reading.text || reading.line();
        return [
          el("dt", {}, key.text),
          el("dd", {}, text, note ? " " : "", note ? el("span", { class: "tag" }, note) : ""),
        ];
      }),
      more > 0 ? el("dt", {}, `${count(more)} more`) : "",
    );
  use("");
  const summary = el("summary", {}, amount(record.headerCount, "header"));
  const details = el("details", { class: "headers" }, summary, decoderChoice("Read as", "", use), list);
  details.open = record.headerCount <= OPEN_HEADERS_MAX;
  return details;
}

/** Why a dead letter's record failed. @param {ConsoleRecordView} letter @param {DeadLetterDetails} death */
function deathLine(letter, death) {
  const reason = el("span", { class: "reason", title: death.reason }, death.reason || "No reason was given.");
  return deadLetters()?.line(letter, death, reason) ?? el("div", {}, reason);
}

/** What an option offers for dead letters, if the broker has such an option. */
export const deadLetters = () => OPTION_ENTRIES.find((entry) => entry.deadLetters)?.deadLetters;
