// The page that searches the records of a topic, and follows its end.
import { action } from "./actions.js";
import { address, button, choice, el, field, search } from "./elements.js";
import { download } from "./export.js";
import { deadLetters, decoderChoice } from "./record.js";
import { attempt, repeat } from "./requests.js";
import { Scan } from "./scan.js";
import { topicFrame } from "./topic.js";

/** @import { Params } from "./elements.js" */
/** @import { Page } from "./requests.js" */

const TAIL_MS = 1000;
const FRAME_MS = 30_000;
const DIRECTIONS = { "": "automatic", older: "newest first", newer: "oldest first" };
const EXAMPLE = 'customer.city = "Bern" and total > 100';

/** @param {Params} params @param {Params} kept */
function filters(params, kept) {
  const fields = field("Fields of JSON, Avro or Protobuf", "where", params, "search", EXAMPLE);
  fields.className = "wide";
  fields.title =
    "Compare with = != < <= > >= or ~ (contains). Join with and, or. For the key's fields, write key.name.";
  const element = search(
    "records",
    kept,
    fields,
    field("Text", "text", params),
    field("Whole key", "key", params),
    field("Header", "header", params, "search", "name[=value]"),
    el("div", { class: "break" }),
    field("Since", "since", params, "datetime-local"),
    field("Until", "until", params, "datetime-local"),
    field("Partition", "partition", params, "number"),
    field("From offset", "from", params, "number"),
    // On a later page the direction is that of the link which led there.
    choice("Direction", "toward", params.cursor ? {} : params, DIRECTIONS),
  );
  element.className = "filters";
  return element;
}

/** @type {Page} */
export const records = (params, left) => {
  const status = el("div");
  const redriving = el("div");
  const failure = el("div");
  const place = el("div");
  /** @type {AbortController | null} */
  let following = null;
  /** @type {Params} */
  const kept = { topic: params.topic, keyAs: params.keyAs ?? "", valueAs: params.valueAs ?? "" };
  /** @param {Params} more */
  const begin = (more) => {
    const next = new Scan({ ...params, ...more }, kept);
    status.replaceChildren(next.status);
    place.replaceChildren(next.element);
    redriving.replaceChildren();
    return next;
  };
  let scan = begin({});
  void scan.run();
  const showChoice = () => {
    const offered = scan.chosen.length > 0 ? deadLetters()?.action(params.topic, scan.chosen) : undefined;
    redriving.replaceChildren(offered ? action(offered) : "");
  };
  place.addEventListener("change", showChoice);
  const tail = button("Live tail", () => {
    following?.abort();
    following = following ? null : new AbortController();
    tail.ariaPressed = String(following !== null);
    if (following) {
      scan = begin({ from: "end", toward: "newer", cursor: "" });
      void repeat(scan.run, TAIL_MS, AbortSignal.any([left, following.signal]));
    }
  });
  const showProduced = () => {
    if (following) return;
    scan = begin({});
    void scan.run();
  };
  addEventListener("produced", showProduced, { signal: left });
  /** @param {string} label @param {string} name */
  const decoder = (label, name) =>
    decoderChoice(label, kept[name], (chosen) => {
      kept[name] = chosen;
      history.replaceState(null, "", `#${address("records", { ...params, ...kept })}`);
      scan.redraw();
      showChoice();
    });
  const exporting = button("Export", () => attempt(failure, () => download(params.topic, scan.rows)));
  const decoders = [decoder("Keys as", "keyAs"), decoder("Values as", "valueAs")];
  return [
    topicFrame("records", params, left, FRAME_MS).top,
    filters(params, kept),
    el("div", { class: "toolbar" }, status, redriving, ...decoders, exporting, tail),
    failure,
    place,
  ];
};
