// The pages about mirrors.
import { actions } from "./actions.js";
import { behind, el, field, figures, heading, link, pager, pill, search, table } from "./elements.js";
import { bytes, count, duration } from "./format.js";
import { mirrorActions } from "./mirror-actions.js";
import { feed, live } from "./requests.js";

/** @import { Page } from "./requests.js" */

/** @type {Record<string, string>} */
const LOOKS = { running: "good", mirroring: "good", paused: "warn", waiting: "warn", unknown: "warn", failed: "bad" };

/** @param {string} text */
const mirrorState = (text) => pill(text, LOOKS[text] ?? "");

/** @param {{ lagMs: number | null }} one */
const lagTime = ({ lagMs }) => behind(lagMs === null ? null : Math.floor(lagMs / 1000));

/** @type {Page} */
const mirrors = (params, left) => [
  heading("Mirrors"),
  live("mirrors", params, left, (answer) => [
    table(
      answer.rows,
      {
        Mirror: (one) => link(one.name, "mirror", { mirror: one.name }),
        Source: (one) => one.source,
        State: (one) => mirrorState(one.state),
        "#Topics": (one) => count(one.topicCount),
        "#Failed partitions": (one) => count(one.failedPartitionCount),
        "#Lag": (one) => count(one.lagRecords),
        "#Behind by": lagTime,
      },
      "No mirrors. To copy another cluster, run: lograft mirror create NAME --from HOST:PORT",
      (one) => (one.failedPartitionCount > 0 ? "bad" : ""),
    ),
    pager(answer, "mirrors", params),
  ]),
];

/** @type {Page} */
const mirror = (params, left) => {
  const { failure, part } = feed("mirror", params, left);
  return [
    heading(
      `Mirror ${params.mirror}`,
      part((answer) => [mirrorState(answer.state)]),
      part((answer) => [actions(...mirrorActions(answer))]),
    ),
    failure,
    part((answer) => [
      answer.notes.length === 0
        ? ""
        : el("ul", { class: "banner warn" }, ...answer.notes.map((note) => el("li", {}, note))),
      figures({
        Source: answer.source,
        Topics: count(answer.topicCount),
        Groups: count(answer.groupCount),
        "Age of their offsets": duration(answer.offsetsAgeMs),
        Throttle: answer.throttleBytesPerSecond > 0 ? `${bytes(answer.throttleBytesPerSecond)}/s` : "none",
        "Copied access": answer.access,
      }),
    ]),
    search("mirror", { mirror: params.mirror }, field("Topic", "filter", params)),
    part((answer) => [partitions(answer.rows), pager(answer, "mirror", params)]),
  ];
};

/** @param {MirrorCopy[]} rows */
function partitions(rows) {
  return table(
    rows,
    {
      Partition: (one) => link(`${one.topic}-${one.partition}`, "topic", { topic: one.topic }),
      State: (one) => mirrorState(one.state),
      "#End": (one) => count(one.endOffset),
      "#End at the source": (one) => count(one.sourceEndOffset),
      "#Lag": (one) => count(one.lagRecords),
      "#Behind by": lagTime,
    },
    "No partitions.",
    (one) => (one.state === "failed" ? "bad" : ""),
    (one) => one.note,
  );
}

/** @type {import("./option-pages.js").MenuEntry} */
export default { text: "Mirrors", before: "Schemas", pages: { mirrors, mirror }, ofCluster: true };
