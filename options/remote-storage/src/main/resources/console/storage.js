// The page about remote storage: the brokers' access to it, the topics that use it, and deleted ones.
import { actions } from "./actions.js";
import { behind, el, field, heading, link, pager, pill, search, silence, table } from "./elements.js";
import { amount, bytes, count, duration, time } from "./format.js";
import { ask, feed } from "./requests.js";

/** @import { Action } from "./actions.js" */
/** @import { Page } from "./requests.js" */

/** @param {number | null} ms */
const moment = (ms) => (ms === null ? "–" : el("time", {}, time(ms).replace(/\.\d+$/, "")));

/** @param {{ behindMs: number }} one */
const uploadLag = ({ behindMs }) => behind(Math.floor(behindMs / 1000));

/** @param {{ brokerId: number }} one */
const brokerLink = ({ brokerId }) => link(`Broker ${brokerId}`, "broker", { id: String(brokerId) });

/** @param {{ lastFailure: StoreFailure | null }} one */
const lastFailure = ({ lastFailure: last }) =>
  last === null ? "" : el("span", { class: "faint" }, "Last failure at ", moment(last.timeMs), `: ${last.message}`);

/** @type {Page} */
const storage = (params, left) => {
  const { failure, part } = feed("storage", params, left);
  const checked = el("div");
  return [
    heading(
      "Remote storage",
      part((answer) => [overall(answer)]),
      part((answer) => [actions(check(answer.denial, checked))]),
    ),
    failure,
    part((answer) => [
      answer.troubles.length > 0
        ? el("ul", { class: "banner bad", role: "alert" }, ...answer.troubles.map((text) => el("li", {}, text)))
        : "",
      silence(answer.silentBrokers),
      brokers(answer.brokers),
    ]),
    checked,
    el("h2", {}, "Topics"),
    search("storage", {}, field("Topic", "filter", params)),
    part((answer) => [
      topics(answer.rows, params.filter),
      pager(answer, "storage", params),
      ...deletedTopics(answer.deletedTopics),
    ]),
  ];
};

/** @param {Answers["storage"]} answer */
function overall({ troubles, brokers: all }) {
  if (troubles.length > 0) return pill("Needs attention", "bad");
  return all.some((one) => one.url !== null) ? pill("Healthy", "good") : pill("Not set up");
}

/** @param {BrokerStore[]} all */
function brokers(all) {
  /** @param {BrokerStore} one */
  const isFailing = (one) => one.url !== null && one.failingSinceMs !== null;
  return table(
    all,
    {
      Broker: brokerLink,
      Store: (one) => (one.url === null ? "remote.storage.url is not set" : el("code", {}, one.url)),
      State: (one) =>
        one.url === null ? pill("no store") : isFailing(one) ? pill("failing", "bad") : pill("ok", "good"),
      "#Uploads behind by": uploadLag,
    },
    "No broker is live.",
    (one) => (isFailing(one) ? "bad" : ""),
    lastFailure,
  );
}

/** @param {StoredTopic[]} rows @param {string | undefined} filter */
function topics(rows, filter) {
  return table(
    rows,
    {
      Topic: (one) => link(one.topic, "topic", { topic: one.topic }),
      Use: (one) =>
        pill(`${one.backup ? "backup" : "tiered"}${one.uploading ? "" : ", paused"}`, one.uploading ? "" : "warn"),
      "#Partitions": (one) => count(one.partitionCount),
      "#In the store": (one) => bytes(one.remoteBytes),
      "#On the leaders": (one) => bytes(one.localBytes),
      "#Records to upload": (one) => count(one.waitingRecords),
      "#Behind by": uploadLag,
      "Last upload": (one) => moment(one.lastUploadMs),
    },
    filter ? "No such topic uses remote storage." : "No topic has remote.storage.enable=true.",
    () => "",
    lastFailure,
  );
}

/** @param {DeletedTopic[]} all */
function deletedTopics(all) {
  if (all.length === 0) return [];
  return [
    el("h2", {}, "Deleted topics"),
    table(all, {
      Topic: (one) => one.topic,
      "#Partitions": (one) => count(one.partitionCount),
      "#In the store": (one) => bytes(one.remoteBytes),
      Deleted: (one) => moment(one.deletedMs),
      "Can be restored until": (one) =>
        one.restorableUntilMs === null ? pill("too late", "warn") : moment(one.restorableUntilMs),
      "Logs on the brokers": (one) =>
        one.brokersWithLogs.length === 0 ? "–" : pill("waiting for the last upload", "warn"),
    }),
  ];
}

/** @param {string | null} denial @param {HTMLElement} place for the result @returns {Action} */
function check(denial, place) {
  return {
    label: "Check",
    title: "Check remote storage",
    denial,
    isMain: true,
    fields: () => [
      el("p", {}, "Each live broker writes, reads, lists and deletes a small object. This can take a minute."),
    ],
    async run() {
      const result = await ask("check-storage", {}, "POST");
      place.replaceChildren(...checkResult(result));
      const failed = result.brokers.find((one) => one.failure !== null);
      if (!result.passed)
        throw new Error(failed ? `Broker ${failed.brokerId}: ${failed.failure}` : "No broker is live.");
      return `The check passed at ${amount(result.brokers.length, "broker")}.`;
    },
  };
}

/** @param {Answers["check-storage"]} result */
function checkResult({ brokers: all, downBrokers }) {
  return [
    el("h2", {}, "Check at ", moment(Date.now())),
    table(
      all,
      {
        Broker: brokerLink,
        Result: (one) => (one.failure === null ? pill("passed", "good") : pill("failed", "bad")),
        "#Write": (one) => duration(one.writeMs),
        "#Read": (one) => duration(one.readMs),
        "#List": (one) => duration(one.listMs),
        "#Delete": (one) => duration(one.deleteMs),
      },
      "No broker is live.",
      (one) => (one.failure === null ? "" : "bad"),
      (one) => one.failure ?? "",
    ),
    downBrokers.length === 0
      ? ""
      : el("p", { class: "banner warn" }, `Broker ${downBrokers.join(", ")} is down, and was not checked.`),
  ];
}

/** @type {import("./option-pages.js").MenuEntry} */
export default { text: "Storage", before: "Schemas", pages: { storage }, ofCluster: true };
