// The pages about one topic: its traffic, consumers and partitions, and its settings.

import { actions } from "./actions.js";
import { behind, el, findings, heading, link, pager, state, table, tabs } from "./elements.js";
import { bytes, count } from "./format.js";
import { lagTime, lastHour, RECORDS, THROUGHPUT } from "./history.js";
import { OPTION_ENTRIES } from "./option-pages.js";
import { feed, live } from "./requests.js";
import { settings, settingText } from "./settings.js";
import { tiers } from "./tiers.js";
import { settingActions, topicActions } from "./topic-actions.js";
import { openTransaction } from "./transactions.js";
import { noneOf } from "./viewer.js";

/** @import { Params } from "./elements.js" */
/** @import { Page } from "./requests.js" */

const TABS = { topic: "Overview", records: "Records", "topic-settings": "Settings" };

/**
 * The name, buttons and tabs that all pages of a topic begin with.
 * @param {keyof typeof TABS} page @param {Params} params @param {AbortSignal} left @param {number} [pauseMs]
 */
export function topicFrame(page, params, left, pauseMs) {
  const { failure, part } = feed("topic", { topic: params.topic, page: params.page ?? "" }, left, pauseMs);
  const top = el(
    "div",
    {},
    heading(
      `Topic ${params.topic}`,
      part((answer) => [state(answer.state)]),
      part((answer) => [actions(...topicActions(params.topic, answer))]),
    ),
    tabs(TABS, page, { topic: params.topic }),
    failure,
  );
  return { top, part };
}

/** @type {Page} */
export const topic = (params, left) => {
  const { top, part } = topicFrame("topic", params, left);
  return [
    top,
    part((answer) => [summary(answer)]),
    lastHour(
      { topic: params.topic },
      left,
      THROUGHPUT,
      RECORDS,
      lagTime((series) => series.group),
    ),
    el("h2", {}, "Consumers"),
    live("consumers", { topic: params.topic }, left, consumers),
    ...OPTION_ENTRIES.flatMap(({ readersOf }) => readersOf?.(params.topic, left) ?? []),
    part((answer) => [
      el("h2", {}, "Partitions"),
      partitions(params.topic, answer.rows),
      ...tiers(answer.rows),
      pager(answer, "topic", params),
    ]),
  ];
};

/** The settings that people ask about first. @param {Answers["topic"]} answer */
function summary({ settings: all, total, rows, recordCount }) {
  const names = {
    "min.insync.replicas": "Minimum in sync",
    "cleanup.policy": "Cleanup",
    "retention.ms": "Retention",
    "retention.bytes": "Size limit",
  };
  const known = Object.entries(names).flatMap(([name, label]) =>
    all.filter((one) => one.name === name).map((one) => [label, settingText(one)]),
  );
  const isCompacted = all.some(({ name, value }) => name === "cleanup.policy" && value.includes("compact"));
  const records = `${isCompacted && recordCount ? "at most " : ""}${count(recordCount)}`;
  const facts = [
    ["Records", records],
    ["Partitions", count(total)],
    ["Replicas", count(rows[0].replicas.length)],
    ...known,
  ];
  return el("p", { class: "facts" }, ...facts.map(([label, text]) => el("span", {}, `${label} `, el("b", {}, text))));
}

/** @param {Answers["consumers"]} answer */
function consumers({ rows, total }) {
  return [
    table(
      rows,
      {
        Group: (one) => link(one.group, "group", { group: one.group }),
        "#Members": (one) => count(one.memberCount),
        "#Lag": (one) => count(one.lag),
        "#Behind by": (one) => behind(one.lagSeconds),
      },
      noneOf("consumers of this topic", "No group has committed offsets in this topic."),
    ),
    total > rows.length
      ? el("p", { class: "faint" }, `${count(total - rows.length)} more groups are less behind.`)
      : "",
  ];
}

/** @param {string} name @param {PartitionRow[]} rows */
function partitions(name, rows) {
  /** @param {PartitionRow} one @param {number} id */
  const standing = (one, id) =>
    one.eligible.includes(id) ? ", but eligible" : one.doubtful.includes(id) ? ", and doubtful since its restart" : "";
  /** @param {PartitionRow} one */
  const replicas = (one) =>
    one.replicas.flatMap((id) => [
      one.isr.includes(id)
        ? id
        : el("s", { class: "bad", title: `Broker ${id} is not in sync${standing(one, id)}` }, id),
      " ",
    ]);
  const isHeldBack = rows.some((one) => one.lastStableOffset !== one.highWatermark);
  return table(
    rows,
    {
      Partition: (one) => link(one.partition, "records", { topic: name, partition: String(one.partition) }),
      State: (one) => state(one.state),
      Leader: (one) => (one.leader < 0 ? "–" : one.leader),
      Replicas: (one) => el("span", { class: "ids" }, ...replicas(one)),
      "#Log start": (one) => count(one.logStart),
      "#High watermark": (one) => count(one.highWatermark),
      "#Size": (one) => bytes(one.sizeBytes),
      ...(isHeldBack ? { "Open transaction": openTransaction } : {}),
    },
    "None.",
    (one) => (one.leader < 0 ? "bad" : ""),
    (one) => findings(`${name}-${one.partition}`, one.findings),
  );
}

/** @type {Page} */
export const topicSettings = (params, left) => {
  const { top, part } = topicFrame("topic-settings", params, left);
  return [
    top,
    part((answer) => [
      settings(answer.settings, (one) => actions(...settingActions(params.topic, one, answer.denials.configure))),
    ]),
  ];
};
