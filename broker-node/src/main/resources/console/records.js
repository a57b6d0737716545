// The page that searches the records of a topic, and follows its end.
import { address, button, el, field, search } from "./elements.js";
import { download } from "./export.js";
import { count, millis } from "./format.js";
import { COLUMNS, decoderChoice, recordRows } from "./record.js";
import { ask, attempt, repeat } from "./requests.js";
import { topicFrame } from "./topic.js";

/** @import { Params } from "./elements.js" */
/** @import { Page } from "./requests.js" */

const ROWS_MAX = 500;
const HITS_WANTED = 100;
const REQUESTS_MAX = 10;
const TAIL_MS = 1000;
const FRAME_MS = 30_000;

/** What a search has found so far, the newest first. Each step goes on where the one before ended. */
class Scan {
  /** @type {ShownRecord[]} */
  #rows = [];
  #cursor = "";
  #read = 0;
  #hasSkipped = false;
  #asked;
  #failure = el("div");
  #view;
  #status;
  #head = el("thead", {}, el("tr", {}, ...COLUMNS.map((name) => el("th", {}, name))));
  #table = el("table", { class: "records" }, this.#head);
  #results = el("div");
  element = el("div", {}, this.#failure, this.#results);

  /** @param {Params} params of the search @param {Params} view the topic and the decoders, which may change @param {Element} status */
  constructor(params, view, status) {
    this.#view = view;
    this.#status = status;
    this.#asked = /** @type {Params} */ ({ ...params, since: millis(params.since), until: millis(params.until, 999) });
  }

  get rows() {
    return this.#rows;
  }

  /** After the choice of another decoder. */
  redraw() {
    this.#table.replaceChildren(this.#head, ...this.#rows.map((record) => recordRows(record, this.#view)));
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
    answer.records.sort((one, other) => other.timestampMs - one.timestampMs || other.offset - one.offset);
    this.#rows = [...answer.records, ...this.#rows].slice(0, ROWS_MAX);
    // Rows are only added, so that an opened record stays open.
    this.#head.after(...answer.records.map((record) => recordRows(record, this.#view)));
    while (this.#table.tBodies.length > ROWS_MAX) this.#table.lastChild?.remove();
    if (!this.#table.isConnected) {
      const isEmpty = this.#rows.length === 0;
      this.#results.replaceChildren(
        isEmpty ? el("p", { class: "none" }, "No records.") : el("div", { class: "table" }, this.#table),
      );
    }
    if (!this.element.isConnected) return;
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
  const status = el("p", { class: "pager faint", role: "status" });
  const failure = el("div");
  const place = el("div");
  /** @type {AbortController | null} */
  let following = null;
  /** @type {Params} */
  const kept = { topic: params.topic, keyAs: params.keyAs ?? "", valueAs: params.valueAs ?? "" };
  /** @param {Params} more */
  const begin = (more) => {
    const next = new Scan({ ...params, ...more }, kept, status);
    place.replaceChildren(next.element);
    return next;
  };
  let scan = begin({});
  void scan.step();
  const tail = button("Live tail", () => {
    following?.abort();
    following = following ? null : new AbortController();
    tail.ariaPressed = String(following !== null);
    if (following) {
      scan = begin({ from: "end" });
      void repeat(scan.step, TAIL_MS, AbortSignal.any([left, following.signal]));
    }
  });
  const showProduced = () => {
    if (following) return;
    scan = begin({});
    void scan.step();
  };
  addEventListener("produced", showProduced, { signal: left });
  /** @param {string} label @param {string} name */
  const decoder = (label, name) =>
    decoderChoice(label, kept[name], (chosen) => {
      kept[name] = chosen;
      history.replaceState(null, "", `#${address("records", { ...params, ...kept })}`);
      scan.redraw();
    });
  const filters = search(
    "records",
    kept,
    field("Text", "text", params),
    field("Whole key", "key", params),
    field("Header", "header", params, "search", "name[=value]"),
    field("Since", "since", params, "datetime-local"),
    field("Until", "until", params, "datetime-local"),
    field("Partition", "partition", params, "number"),
    field("From offset", "from", params, "number"),
  );
  filters.className = "filters";
  const exporting = button("Export", () => attempt(failure, () => download(params.topic, scan.rows)));
  return [
    topicFrame("records", params, left, FRAME_MS).top,
    filters,
    el(
      "div",
      { class: "toolbar" },
      status,
      decoder("Keys as", "keyAs"),
      decoder("Values as", "valueAs"),
      exporting,
      tail,
    ),
    failure,
    place,
  ];
};
