// One page of records: searches in steps until it is full, shows how far it is, and leads to the pages beside it.
import { button, el, link } from "./elements.js";
import { amount, bytes, count, millis, newestFirst } from "./format.js";
import { COLUMNS, recordRows } from "./record.js";
import { ask, attempt } from "./requests.js";

/** @import { Params } from "./elements.js" */

const PAGE_ROWS = 100;
const TAIL_ROWS_MAX = 500;
/** A search that has not filled its page by then waits for the user. */
const SEARCH_MS_MAX = 30_000;
const SEARCH_BYTES_MAX = 1e9;

export class Scan {
  /** @type {{ record: ConsoleRecordView, element: HTMLElement }[]} the newest first */
  #rows = [];
  /** @type {Answers["records"] | null} */
  #first = null;
  /** @type {Answers["records"] | null} */
  #last = null;
  #sums = { read: 0, bytes: 0, unsearched: 0 };
  #obstacle = "";
  #hasSkipped = false;
  #isRunning = false;
  #isStopped = false;
  #params;
  #view;
  #isTail;
  #failure = el("div");
  #notes = el("div");
  #head = el("thead", {}, el("tr", {}, ...COLUMNS.map((name) => el("th", {}, name))));
  #table = el("table", { class: "records" }, this.#head);
  #results = el("div");
  #below = el("p", { class: "pager" });
  #stop = button("Stop", () => {
    this.#isStopped = true;
    this.#stop.disabled = true;
  });
  #progress = el("progress", { "aria-label": "Part of the topic that is searched" });
  #words = el("span");
  /** They come before the words, so that "Stop" does not move while the figures grow. */
  #controls = el("span", { class: "pager" });
  status = el("p", { class: "pager faint", role: "status" }, this.#controls, this.#words);
  element = el("div", {}, this.#failure, this.#notes, this.#results, this.#below);

  /** @param {Params} params of the search @param {Params} view the topic and the decoders, which may change */
  constructor(params, view) {
    this.#params = params;
    this.#view = view;
    this.#isTail = params.from === "end";
  }

  get rows() {
    return this.#rows.map(({ record }) => record);
  }

  /** The dead letters that the user has ticked. */
  get chosen() {
    return this.#rows.filter(({ element }) => element.querySelector(".death :checked")).map(({ record }) => record);
  }

  /** After the choice of another decoder. */
  redraw() {
    this.#rows = this.rows.map((record) => ({ record, element: recordRows(record, this.#view) }));
    this.#table.replaceChildren(this.#head, ...this.#rows.map(({ element }) => element));
    this.#show();
  }

  /** Goes on where the last step ended. A tail takes one step each time. */
  run = async () => {
    const untilMs = Date.now() + SEARCH_MS_MAX;
    const untilBytes = this.#sums.bytes + SEARCH_BYTES_MAX;
    const mayGoOn = () =>
      !this.#isTail &&
      !this.#isStopped &&
      this.element.isConnected &&
      Date.now() < untilMs &&
      this.#sums.bytes < untilBytes;
    this.#isRunning = true;
    this.#isStopped = this.#stop.disabled = false;
    this.#show();
    await attempt(this.#failure, async () => {
      do {
        this.#take(await ask("records", this.#question()));
        this.#show();
      } while (this.#isUnfinished() && mayGoOn());
    });
    this.#isRunning = false;
    this.#show();
  };

  #isUnfinished() {
    return this.#rows.length < PAGE_ROWS && (this.#last?.recordsLeft ?? 0) > 0;
  }

  #question() {
    const { since, until } = this.#params;
    return {
      ...this.#params,
      since: millis(since),
      until: millis(until, 999),
      cursor: this.#last?.cursor ?? this.#params.cursor ?? "",
      span: String(this.#last?.span ?? ""),
      wanted: String(this.#isTail ? PAGE_ROWS : PAGE_ROWS - this.#rows.length),
    };
  }

  /** @param {Answers["records"]} answer */
  #take(answer) {
    // A tail that kept every record of a busy topic would fall behind for ever.
    const skips = this.#isTail && answer.recordsLeft > TAIL_ROWS_MAX;
    this.#hasSkipped ||= skips;
    this.#first ??= answer;
    this.#last = skips ? { ...answer, cursor: "" } : answer;
    this.#sums.read += answer.recordsRead;
    this.#sums.bytes += answer.bytesRead;
    this.#sums.unsearched += answer.unsearchedCount;
    this.#obstacle = answer.obstacle || this.#obstacle;
    // Rows are only inserted, so that an opened record stays open.
    for (const record of answer.records.toSorted(newestFirst).reverse()) {
      const at = this.#isTail ? 0 : this.#rows.findLastIndex((row) => newestFirst(row.record, record) < 0) + 1;
      const element = recordRows(record, this.#view);
      (this.#rows[at - 1]?.element ?? this.#head).after(element);
      this.#rows.splice(at, 0, { record, element });
    }
    for (const { element } of this.#rows.splice(TAIL_ROWS_MAX)) element.remove();
  }

  #show() {
    const isSearching = this.#isRunning && !this.#isTail;
    const { read, bytes: size } = this.#sums;
    const all = read + (this.#last?.recordsLeft ?? 0);
    const isPaused = !this.#isTail && !isSearching && this.#isUnfinished();
    const verb = this.#isTail ? "Following" : isSearching ? "Searching" : isPaused ? "Stopped" : "Searched";
    const part = isSearching || isPaused ? ` That is ${bytes(size)}, and ${count(all - read)} records are left.` : "";
    const figures = `${verb}: ${count(read)} read, ${count(this.#rows.length)} shown.${part}`;
    this.#words.textContent = this.#last ? figures : this.#isRunning ? `${verb}…` : "";
    if (all > 0) Object.assign(this.#progress, { max: all, value: read });
    if (!isSearching) {
      this.#controls.replaceChildren(isPaused ? button("Continue", this.run) : "", ...this.#neighbours());
    } else if (!this.#stop.isConnected) {
      this.#controls.replaceChildren(this.#progress, this.#stop);
    }
    this.#below.replaceChildren(...(isSearching || this.#rows.length === 0 ? [] : this.#neighbours()));
    this.#notes.replaceChildren(...this.#warnings().map((text) => el("p", { class: "banner warn" }, text)));
    if (this.#table.isConnected) return;
    const none =
      this.#last && !isSearching ? el("p", { class: "none" }, isPaused ? "No records so far." : "No records.") : "";
    this.#results.replaceChildren(this.#rows.length > 0 ? el("div", { class: "table" }, this.#table) : none);
  }

  #warnings() {
    const silent = this.#last?.silentPartitions ?? [];
    const { unsearched } = this.#sums;
    return [
      this.#hasSkipped ? "Records came too fast, and some were skipped." : "",
      silent.length > 0 ? `No leader answered for partition ${silent.join(", ")}.` : "",
      unsearched > 0
        ? `The fields of ${amount(unsearched, "record")} could not be searched. In the last one, ${this.#obstacle}.`
        : "",
    ].filter((text) => text !== "");
  }

  /** The links to the pages on both sides. Their addresses have the places where this page ends. */
  #neighbours() {
    const [first, last] = [this.#first, this.#last];
    if (this.#isTail || !first || !last) return [];
    const ahead = { cursor: last.cursor, size: last.recordsLeft };
    const behind = { cursor: first.origin, size: first.recordsBehind };
    const [older, newer] = first.toward === "older" ? [ahead, behind] : [behind, ahead];
    /** @param {string} text @param {string} toward @param {typeof ahead} side */
    const to = (text, toward, { cursor, size }) =>
      size > 0 ? [link(text, "records", { ...this.#params, ...this.#view, toward, cursor })] : [];
    return [...to("Newer", "newer", newer), ...to("Older", "older", older)];
  }
}
