// The pages about the cluster as a whole, and events.
import { balance } from "./balance.js";
import { addressOf, brokerState, isDown, sickOr } from "./broker.js";
import { el, field, figures, heading, link, pager, pill, search, silence, state, table } from "./elements.js";
import { bytes, count, rate, time } from "./format.js";
import { LATENCY, lagTime, lastHour, THROUGHPUT } from "./history.js";
import { feed, live } from "./requests.js";

/** @import { Page } from "./requests.js" */

/** @type {Page} */
export const cluster = (params, left) => {
  const { failure, part } = feed("cluster", params, left);
  return [
    heading(
      "Cluster",
      part(({ troubles }) => [troubles.length > 0 ? pill("Needs attention", "bad") : pill("Healthy", "good")]),
    ),
    failure,
    part((answer) => [
      answer.troubles.length > 0
        ? el("ul", { class: "banner bad", role: "alert" }, ...answer.troubles.map((text) => el("li", {}, text)))
        : "",
      silence(answer.silentBrokers),
      figures({
        "Live brokers": `${answer.brokers.filter((one) => !isDown(one)).length} of ${answer.brokers.length}`,
        Topics: count(answer.topicCount),
        Partitions: count(answer.partitionCount),
        "Size of one copy": bytes(answer.load.sizeBytes),
        "Write rate": rate(answer.load.producedRecordsRate),
        Written: `${bytes(answer.load.producedBytesRate)}/s`,
        Read: `${bytes(answer.load.fetchedBytesRate)}/s`,
      }),
    ]),
    lastHour(
      {},
      left,
      THROUGHPUT,
      LATENCY,
      lagTime((series) => series.group),
    ),
    part((answer) => [
      el("h2", {}, "Brokers"),
      brokers(answer.brokers),
      el(
        "p",
        { class: "faint" },
        `Cluster ${answer.clusterId}, metadata version ${answer.metadataVersion}, as broker ${answer.answeredBy} sees it.`,
      ),
    ]),
    ...balance({}, left),
  ];
};

/** @param {Broker[]} all */
function brokers(all) {
  return table(
    all,
    {
      Broker: (one) => link(`Broker ${one.brokerId}`, "broker", { id: String(one.brokerId) }),
      Address: (one) => el("code", {}, addressOf(one)),
      Rack: (one) => one.rack ?? "–",
      State: brokerState,
      Disks: diskState,
      Metadata: (one) => (one.controller ? "controller" : one.voter ? "voter" : "–"),
      "#Replicas": (one) => count(one.replicaCount),
      "#Leaders": (one) => count(one.leaderCount),
    },
    "None.",
    (one) => (isDown(one) ? "bad" : ""),
  );
}

/** @type {Page} */
export const events = (params, left) => [
  heading("Events"),
  search("events", {}, field("Text", "filter", params)),
  live("events", params, left, (answer) => [
    table(
      answer.rows,
      { Time: (one) => el("time", {}, time(one.timeMs)), About: (one) => pill(one.kind), Event: (one) => one.text },
      "None since this broker started.",
    ),
    pager(answer, "events", params),
  ]),
];

/** @param {Broker} one */
function diskState(one) {
  if (isDown(one)) return pill("unknown");
  const sick = one.sicknesses.filter((each) => each.directoryId !== null);
  return state(one.offlineDirectories > 0 ? "offline" : sickOr(sick, one.fullDirectories > 0 ? "full" : "ok"));
}
