// The pages about topics, their partitions, and moves of partitions.
import { choice, el, field, link, pager, search, settings, silence, state, table } from "./elements.js";
import { bytes, count } from "./format.js";
import { live } from "./requests.js";
import { openTransaction } from "./transactions.js";

/** @import { Page } from "./requests.js" */

const ORDERS = { "": "name", size: "size", written: "bytes written", read: "bytes read", trouble: "problems first" };

/** @type {Page} */
export const topics = (params, left) => [
  el("h1", {}, "Topics"),
  search("topics", {}, field("Name", "filter", params), choice("Order", "sort", params, ORDERS)),
  live("topics", params, left, (answer) => [
    silence(answer.silentBrokers),
    table(
      answer.rows,
      {
        Topic: (one) => link(one.name, "topic", { topic: one.name }),
        State: (one) => state(one.state),
        "#Partitions": (one) => count(one.partitionCount),
        "#Replicas": (one) => one.replicationFactor,
        "#Size": (one) => bytes(one.load.sizeBytes),
        "#Records/s": (one) => count(one.load.producedRecordsRate),
        "#Written/s": (one) => bytes(one.load.producedBytesRate),
        "#Read/s": (one) => bytes(one.load.fetchedBytesRate),
        Browse: (one) => link("Records", "records", { topic: one.name }),
      },
      params.filter ? "No topic matches the filter." : "No topics yet. Create one: lograft topic create orders",
    ),
    pager(answer, "topics", params),
  ]),
];

/** @type {Page} */
export const topic = (params, left) => [
  el("h1", {}, `Topic ${params.topic}`),
  el("p", {}, link("Records", "records", { topic: params.topic })),
  live("topic", params, left, (answer) => [
    table(answer.rows, {
      Partition: (one) => link(one.partition, "records", { topic: params.topic, partition: String(one.partition) }),
      State: (one) => state(one.state),
      Leader: (one) => (one.leader < 0 ? "–" : one.leader),
      Replicas: (one) => one.replicas.join(", "),
      "In sync": (one) => one.isr.join(", "),
      "#Log start": (one) => count(one.logStart),
      "#High watermark": (one) => count(one.highWatermark),
      "#Size": (one) => bytes(one.sizeBytes),
      "Open transaction": openTransaction,
    }),
    pager(answer, "topic", params),
    el("h2", {}, "Settings"),
    settings(answer.settings),
  ]),
];

/** @param {Joining} replica */
function progress(replica) {
  const bar = el("progress", { value: String(replica.percent ?? 0), max: "100" });
  return el("div", {}, bar, ` broker ${replica.brokerId} lacks ${bytes(replica.bytesLeft)}`);
}

/** @type {Page} */
export const moves = (params, left) => [
  el("h1", {}, "Moves"),
  live("moves", params, left, (answer) => [
    table(
      answer.rows,
      {
        Partition: (one) => link(`${one.topic}-${one.partition}`, "topic", { topic: one.topic }),
        From: (one) => one.formerReplicas.join(", "),
        To: (one) => one.targetReplicas.join(", "),
        Progress: (one) => el("div", {}, ...one.joining.map(progress)),
        "#Limit": (one) => (one.throttleBytesPerSecond > 0 ? `${bytes(one.throttleBytesPerSecond)}/s` : "none"),
      },
      "No partition is moving.",
    ),
    pager(answer, "moves", params),
  ]),
];
