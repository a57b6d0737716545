// The pages about queues.
import { action, actions } from "./actions.js";
import { deathLine, newestLetters, redriveLetters } from "./dead-letters.js";
import { behind, el, field, figures, findings, heading, link, pager, search, table } from "./elements.js";
import { amount, count } from "./format.js";
import { by, lagRecords, lagTime, lastHour } from "./history.js";
import { changeSetting, createQueue, queueActions, retryKey } from "./queue-actions.js";
import { feed, live } from "./requests.js";
import { settingText } from "./settings.js";
import { noneOf } from "./viewer.js";

/** @import { Chart } from "./history.js" */
/** @import { Page } from "./requests.js" */

const OF_TOPIC_MS = 10_000;
const NONE_IN_QUEUE = "None while the queue was in use in the last hour.";

/** @param {Series} series */
const topicOf = (series) => series.topic;

/** @type {Chart[]} */
const OF_QUEUE = [
  { ...lagRecords(topicOf), title: "Unfinished records", none: NONE_IN_QUEUE },
  { ...lagTime(topicOf), title: "Age of the oldest", none: NONE_IN_QUEUE },
  { title: "Dead records in all", lines: by("dead_records", topicOf), unit: count, none: NONE_IN_QUEUE },
];

/** @param {QueueCounts} counts */
const oldest = ({ oldestAgeMs }) => behind(oldestAgeMs ? Math.round(oldestAgeMs / 1000) : null);

/** @param {string} text @param {{ topic: string, partition: number }} place @param {number | null} offset */
const toRecord = (text, { topic, partition }, offset) =>
  link(text, "records", { topic, partition: String(partition), from: String(offset ?? "") });

/** @type {Page} */
export const queues = (params, left) => {
  const { failure, part } = feed("queues", params, left);
  return [
    heading(
      "Queues",
      "",
      part((answer) => [actions(createQueue(answer.denial))]),
    ),
    search("queues", {}, field("Name", "filter", params)),
    failure,
    part((answer) => [
      table(
        answer.rows,
        {
          Queue: (one) => link(one.queue, "queue", { queue: one.queue }),
          Topics: (one) => one.topics.join(", ") || "–",
          "#Workers": (one) => count(one.workerCount),
          "#Unfinished": (one) => count(one.lag),
          "#Dead": (one) => count(one.dead),
          "#Expired": (one) => count(one.expired),
          "#Oldest": oldest,
        },
        params.filter ? "No queue matches the filter." : noneOf("queues", "No queues yet."),
        (one) => (one.lag === null ? "warn" : ""),
        (one) => one.failure ?? "",
      ),
      pager(answer, "queues", params),
    ]),
  ];
};

/** @type {Page} */
export const queue = (params, left) => {
  const { failure, part } = feed("queue", params, left);
  const letters = el("div");
  let shownTopic = "";
  let lettersLeft = new AbortController();
  /** The letters have a feed of their own, as they are read from their topic. @param {Answers["queue"]} answer */
  const followLetters = ({ deadLetterTopic, mayReadLetters }) => {
    const topic = (mayReadLetters && deadLetterTopic) || "";
    if (topic === shownTopic) return;
    shownTopic = topic;
    lettersLeft.abort();
    lettersLeft = new AbortController();
    const signal = AbortSignal.any([left, lettersLeft.signal]);
    letters.replaceChildren(...(topic ? newestLetters(params.queue, topic, signal) : []));
  };
  return [
    heading(
      `Queue ${params.queue}`,
      "",
      part((answer) => [actions(...queueActions(params.queue, answer))]),
    ),
    failure,
    part((answer) => [
      el("p", { class: "faint" }, answer.rules),
      findings("The queue", answer.findings),
      figures({
        Ready: count(answer.ready),
        "With workers": count(answer.leased),
        "Waiting for a retry": count(answer.waiting),
        Delayed: count(answer.delayed),
        "Behind their key": count(answer.behind),
        Dead: count(answer.dead),
      }),
    ]),
    lastHour({ group: params.queue }, left, ...OF_QUEUE),
    part((answer) => {
      followLetters(answer);
      return answer.holdups.length === 0 ? [] : [el("h2", {}, "Unfinished records"), holdups(params.queue, answer)];
    }),
    letters,
    part((answer) => [
      el("h2", {}, "Partitions"),
      partitions(answer.rows),
      pager(answer, "queue", params),
      el("h2", {}, "Workers"),
      table(answer.workers, {
        Worker: (one) => el("code", {}, one.memberId),
        "Client id": (one) => one.clientId || "–",
        Host: (one) => one.host,
        Topics: (one) => one.topics.join(", "),
      }),
      el("h2", {}, "Settings"),
      table(Object.entries(answer.settings), {
        Setting: ([name]) => el("code", { class: "setting" }, name),
        Value: ([name, value]) => el("span", { title: value }, settingText({ name, value })),
        "#": ([name, value]) => action(changeSetting(params.queue, name, value, answer.denials.configure)),
      }),
    ]),
  ];
};

/** @param {string} name @param {Answers["queue"]} answer */
function holdups(name, answer) {
  return table(
    answer.holdups,
    {
      Record: (one) => toRecord(`${one.topic}-${one.partition}@${one.offset}`, one, one.offset),
      Key: (one) => one.shownKey ?? "–",
      "#Failed attempts": (one) => count(one.failedAttempts),
      "#Behind it": (one) => count(one.behind),
      State: (one) => one.waitsFor,
      "#": (one) =>
        one.state === "waiting" && one.keyBase64 !== null ? action(retryKey(name, one, answer.denials.read)) : "",
    },
    "",
    (one) => (one.failedAttempts > 0 ? "warn" : ""),
    (one) => one.reason ?? "",
  );
}

/** @param {QueuePartition[]} rows */
function partitions(rows) {
  return table(
    rows,
    {
      Partition: (one) => toRecord(`${one.topic}-${one.partition}`, one, one.startOffset),
      "#Ready": (one) => count(one.ready),
      "#Leased": (one) => count(one.leased),
      "#Waiting": (one) => count(one.waiting),
      "#Delayed": (one) => count(one.delayed),
      "#Behind": (one) => count(one.behind),
      "#Dying": (one) => count(one.dying),
      "#Dead": (one) => count(one.dead),
      "#Expired": (one) => count(one.expired),
      "#Oldest": oldest,
    },
    "The queue has no topics yet.",
    (one) => (one.lag === null ? "warn" : ""),
  );
}

/** @param {Answers["topic-queues"]} answer */
function ofTopic({ rows, unknownCount }) {
  return [
    rows.length === 0
      ? ""
      : table(rows, {
          Queue: (one) => link(one.queue, "queue", { queue: one.queue }),
          "#Workers": (one) => count(one.workerCount),
          "#Unfinished": (one) => count(one.lag),
          "#Dead": (one) => count(one.dead),
          "#Oldest": oldest,
        }),
    unknownCount > 0
      ? el("p", { class: "faint" }, `The topics of ${amount(unknownCount, "more queue")} are not known here.`)
      : "",
  ];
}

/** @type {import("./option-pages.js").MenuEntry} */
export default {
  text: "Queues",
  before: "Access",
  pages: { queues, queue },
  readersOf: (topic, left) => [live("topic-queues", { topic }, left, ofTopic, OF_TOPIC_MS)],
  deadLetters: { line: deathLine, action: redriveLetters },
};
