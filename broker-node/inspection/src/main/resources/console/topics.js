// The list of topics, and the moves of partitions.
import { action, actions } from "./actions.js";
import { cancelMove } from "./broker-actions.js";
import { choice, el, field, heading, link, pager, search, silence, state, table } from "./elements.js";
import { bytes, count, rate, time } from "./format.js";
import { feed, live } from "./requests.js";
import { createTopic, purgeTopic, restoreTopic } from "./topic-actions.js";
import { noneOf } from "./viewer.js";

/** @import { Page } from "./requests.js" */

const ORDERS = {
  "": "name",
  size: "size",
  records: "records",
  written: "bytes written",
  read: "bytes read",
  trouble: "problems first",
};

/** @type {Page} */
export const topics = (params, left) => {
  const { failure, part } = feed("topics", params, left);
  return [
    heading(
      "Topics",
      "",
      part(({ denial }) => [actions(createTopic(denial))]),
    ),
    search("topics", {}, field("Name", "filter", params), choice("Order", "sort", params, ORDERS)),
    failure,
    part((answer) => [
      silence(answer.silentBrokers),
      table(
        answer.rows,
        {
          Topic: (one) => link(one.name, "topic", { topic: one.name }),
          State: (one) => state(one.state),
          "#Partitions": (one) => count(one.partitionCount),
          "#Replicas": (one) => one.replicationFactor,
          "#Size": (one) => bytes(one.load.sizeBytes),
          "#Records": (one) => (one.state === "offline" ? "–" : count(one.load.recordCount)),
          "#Write rate": (one) => rate(one.load.producedRecordsRate),
          "#Written": (one) => `${bytes(one.load.producedBytesRate)}/s`,
          "#Read": (one) => `${bytes(one.load.fetchedBytesRate)}/s`,
          "#": (one) => link("Browse", "records", { topic: one.name }),
        },
        params.filter ? "No topic matches the filter." : noneOf("topics", "No topics yet."),
      ),
      pager(answer, "topics", params),
      ...deletedTopics(answer),
    ]),
  ];
};

/** @param {Answers["topics"]} answer */
function deletedTopics({ deleted, restoreDenial }) {
  if (deleted.length === 0) return [];
  return [
    el("h2", {}, "Deleted topics in remote storage"),
    table(deleted, {
      Topic: (one) => one.name,
      "#Partitions": (one) => count(one.partitionCount),
      Deleted: (one) => (one.deletedMs === null ? "just now" : time(one.deletedMs)),
      "#": (one) =>
        actions(restoreTopic(one.name, one.id, restoreDenial), purgeTopic(one.name, one.id, one.purgeDenial)),
    }),
  ];
}

/** @param {JoiningState} replica */
function progress(replica) {
  const bar = el("progress", { value: String(replica.percent ?? 0), max: "100" });
  return el("div", {}, bar, ` broker ${replica.brokerId} lacks ${bytes(replica.bytesLeft)}`);
}

/** @type {Page} */
export const moves = (params, left) => [
  heading("Moves"),
  live("moves", params, left, (answer) => [
    table(
      answer.rows,
      {
        Partition: (one) => link(`${one.topic}-${one.partition}`, "topic", { topic: one.topic }),
        From: (one) => one.formerReplicas.join(", "),
        To: (one) => one.targetReplicas.join(", "),
        Progress: (one) => el("div", {}, ...one.joining.map(progress)),
        "#Limit": (one) => (one.throttleBytesPerSecond > 0 ? `${bytes(one.throttleBytesPerSecond)}/s` : "none"),
        "#": (one) => action(cancelMove(one, answer.denial)),
      },
      "No partition is moving.",
    ),
    pager(answer, "moves", params),
  ]),
];
