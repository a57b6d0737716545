// The pages about the cluster as a whole, one broker, and events.
import { el, field, link, pager, search, settings, silence, state, table, trouble } from "./elements.js";
import { bytes, count, time } from "./format.js";
import { live } from "./requests.js";

/** @import { Page } from "./requests.js" */

/** @param {Record<string, string>} values */
function figures(values) {
  return el(
    "dl",
    {},
    ...Object.entries(values).map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, value))),
  );
}

/** @type {Page} */
export const cluster = (params, left) => [
  el("h1", {}, "Cluster"),
  live("cluster", params, left, (answer) => [
    ...(answer.troubles.length > 0 ? answer.troubles.map(trouble) : [el("p", { class: "banner good" }, "Healthy")]),
    silence(answer.silentBrokers),
    figures({
      Topics: count(answer.topicCount),
      Partitions: count(answer.partitionCount),
      "Size of one copy": bytes(answer.load.sizeBytes),
      "Records written": `${count(answer.load.producedRecordsRate)}/s`,
      Written: `${bytes(answer.load.producedBytesRate)}/s`,
      Read: `${bytes(answer.load.fetchedBytesRate)}/s`,
    }),
    el("h2", {}, "Brokers"),
    table(answer.brokers, {
      Broker: (one) => link(`Broker ${one.brokerId}`, "broker", { id: String(one.brokerId) }),
      Host: (one) => one.host,
      Port: (one) => one.port,
      Rack: (one) => one.rack ?? "–",
      State: (one) => state(one.state),
      Disks: (one) =>
        one.state === "fenced"
          ? "unknown"
          : state(one.offlineDirectories > 0 ? "offline" : one.fullDirectories > 0 ? "full" : "ok"),
      Metadata: (one) => (one.controller ? "controller" : one.voter ? "voter" : "–"),
      "#Replicas": (one) => count(one.replicaCount),
      "#Leaders": (one) => count(one.leaderCount),
    }),
    el(
      "p",
      { class: "faint" },
      `Cluster ${answer.clusterId}, metadata version ${answer.metadataVersion}, as broker ${answer.answeredBy} sees it.`,
    ),
  ]),
];

/** @type {Page} */
export const broker = (params, left) => [
  el("h1", {}, `Broker ${params.id}`),
  live("broker", params, left, (answer) => [
    el("h2", {}, "Disks"),
    table(answer.directories, {
      "Log directory": (one) => el("code", {}, one.path),
      State: (one) => state(one.state),
      "#Replicas": (one) => count(one.replicaCount),
      "#Logs": (one) => bytes(one.sizeBytes),
      "#Free": (one) => `${bytes(one.usableBytes)} of ${bytes(one.totalBytes)}`,
      Used: (one) =>
        one.totalBytes > 0 ? el("meter", { value: String(1 - one.usableBytes / one.totalBytes), high: "0.85" }) : "–",
    }),
    el("h2", {}, "Settings"),
    settings(answer.settings),
  ]),
];

/** @type {Page} */
export const events = (params, left) => [
  el("h1", {}, "Events"),
  search("events", {}, field("Text", "filter", params)),
  live("events", params, left, (answer) => [
    table(
      answer.rows,
      { Time: (one) => el("time", {}, time(one.timeMs)), About: (one) => one.kind, Event: (one) => one.text },
      "None since this broker started.",
    ),
    pager(answer, "events", params),
  ]),
];
