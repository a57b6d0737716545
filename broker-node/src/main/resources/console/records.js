// The page that searches the records of a topic, and follows its end.
import { button, el, field, link, search, table } from "./elements.js";
import { bytes, count, millis, time } from "./format.js";
import { ask, attempt, repeat } from "./requests.js";

/** @import { Params } from "./elements.js" */
/** @import { Page } from "./requests.js" */

const ROWS_MAX = 500;
const LINE_CHARS_MAX = 200;
const HITS_WANTED = 100;
const REQUESTS_MAX = 10;
const TAIL_MS = 1000;

/** @param {Shown | null} shown */
function content(shown) {
  if (shown === null || shown.sizeBytes === 0) return el("i", { class: "faint" }, shown === null ? "null" : "empty");
  const note = el(
    "i",
    { class: "faint" },
    shown.isBinary ? " binary" : "",
    shown.isCut ? ` cut, ${bytes(shown.sizeBytes)} in all` : "",
  );
  const whole = el("code", {}, shown.text);
  if (shown.text.length <= LINE_CHARS_MAX) return el("span", {}, whole, note);
  return el("details", {}, el("summary", {}, el("code", {}, `${shown.text.slice(0, LINE_CHARS_MAX)}…`), note), whole);
}

/** @param {ShownRecord} record */
function headers(record) {
  const more = record.headerCount - record.headers.length;
  const lines = record.headers.map((header) => el("div", {}, content(header.key), "=", content(header.value)));
  return el("div", {}, ...lines, more > 0 ? `${count(more)} more` : "");
}

/** @param {ShownRecord[]} rows */
function recordTable(rows) {
  return table(
    rows,
    {
      Time: (one) => el("time", {}, time(one.timestampMs)),
      "#Partition": (one) => one.partition,
      "#Offset": (one) => one.offset,
      Key: (one) => content(one.key),
      Value: (one) => content(one.value),
      Headers: headers,
    },
    "No records.",
  );
}

/** What a search has found so far, the newest first. Each step goes on where the one before ended. */
class Scan {
  /** @type {ShownRecord[]} */
  #rows = [];
  #cursor = "";
  #read = 0;
  #hasSkipped = false;
  #asked;
  #failure = el("div");
  #status = el("p", { class: "pager", role: "status" });
  #results = el("div");
  element = el("div", {}, this.#failure, this.#status, this.#results);

  /** @param {Params} params */
  constructor(params) {
    this.#asked = /** @type {Params} */ ({ ...params, since: millis(params.since), until: millis(params.until, 999) });
  }

  step = () =>
    attempt(this.#failure, async () => {
      let hits = 0;
      for (let requests = 1; ; requests++) {
        const answer = await ask("records", { ...this.#asked, cursor: this.#cursor });
        hits += answer.records.length;
        const isLast =
          answer.recordsLeft === 0 || hits >= HITS_WANTED || requests === REQUESTS_MAX || !this.element.isConnected;
        this.#take(answer, isLast);
        if (isLast) return;
      }
    });

  /** @param {Answers["records"]} answer @param {boolean} isLast of this step */
  #take(answer, isLast) {
    const isTail = this.#asked.from === "end";
    // A tail that kept every record of a busy topic would fall behind for ever.
    const skips = isTail && answer.recordsLeft > ROWS_MAX;
    this.#hasSkipped ||= skips;
    this.#cursor = skips ? "" : answer.cursor;
    this.#read += answer.recordsRead;
    if (answer.records.length > 0 || this.#rows.length === 0) {
      answer.records.sort((one, other) => other.timestampMs - one.timestampMs || other.offset - one.offset);
      this.#rows = [...answer.records, ...this.#rows].slice(0, ROWS_MAX);
      this.#results.replaceChildren(recordTable(this.#rows));
    }
    const more = button(`Load more (${count(answer.recordsLeft)} records left)`, async () => {
      more.disabled = true;
      await this.step();
      more.disabled = false;
      this.#status.querySelector("button")?.focus();
    });
    this.#status.replaceChildren(
      `${isTail ? "Following" : isLast ? "Searched" : "Searching"}: ${count(this.#read)} read, ${count(this.#rows.length)} shown.`,
      this.#hasSkipped ? " Records came too fast, and some were skipped." : "",
      answer.silentPartitions.length > 0
        ? ` No leader answered for partition ${answer.silentPartitions.join(", ")}.`
        : "",
      !isTail && isLast && answer.recordsLeft > 0 ? more : "",
    );
  }
}

/** @type {Page} */
export const records = (params, left) => {
  const first = new Scan(params);
  void first.step();
  const place = el("div", {}, first.element);
  /** @type {AbortController | null} */
  let following = null;
  const tail = button("Live tail", () => {
    following?.abort();
    following = following ? null : new AbortController();
    tail.ariaPressed = String(following !== null);
    if (following) {
      const scan = new Scan({ ...params, from: "end" });
      place.replaceChildren(scan.element);
      void repeat(scan.step, TAIL_MS, AbortSignal.any([left, following.signal]));
    }
  });
  const fields = search(
    "records",
    { topic: params.topic },
    field("Text", "text", params),
    field("Whole key", "key", params),
    field("Header, or header=value", "header", params),
    field("Since", "since", params, "datetime-local"),
    field("Until", "until", params, "datetime-local"),
    field("Partition", "partition", params, "number"),
    field("From offset", "from", params, "number"),
  );
  fields.append(tail);
  return [el("h1", {}, "Records of ", link(params.topic, "topic", { topic: params.topic })), fields, place];
};
