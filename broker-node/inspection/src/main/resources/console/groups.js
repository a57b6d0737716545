// The pages about groups.
import { actions } from "./actions.js";
import { behind, el, field, findings, heading, link, pager, pill, search, table } from "./elements.js";
import { count } from "./format.js";
import { groupActions } from "./group-actions.js";
import { lagRecords, lagTime, lastHour } from "./history.js";
import { feed, live } from "./requests.js";
import { noneOf } from "./viewer.js";

/** @import { Page } from "./requests.js" */

/** "Stable" says only that no rebalance is going on, so it is not green. @param {string} text */
const groupState = (text) => pill(text, text === "Stable" || text === "Empty" ? "" : "warn");

/** @type {Page} */
export const groups = (params, left) => [
  heading("Groups"),
  search("groups", {}, field("Name", "filter", params)),
  live("groups", params, left, (answer) => [
    table(
      answer.rows,
      {
        Group: (one) => link(one.group, "group", { group: one.group }),
        State: (one) => groupState(one.state),
        Coordinator: (one) => `Broker ${one.coordinator}`,
        "#Members": (one) => count(one.memberCount),
        "#Lag": (one) => count(one.lag),
        "#Behind by": (one) => behind(one.lag === 0 ? 0 : one.lagSeconds),
      },
      params.filter ? "No group matches the filter." : noneOf("groups", "No groups yet."),
    ),
    pager(answer, "groups", params),
  ]),
];

/** @type {Page} */
export const group = (params, left) => {
  const { failure, part } = feed("group", params, left);
  /** @param {Series} series */
  const topic = (series) => series.topic;
  return [
    heading(
      `Group ${params.group}`,
      part((answer) => [
        answer.findings.length > 0 ? pill("Needs attention", "warn") : "",
        " ",
        groupState(answer.state),
      ]),
      part((answer) => [actions(...groupActions(params.group, answer))]),
    ),
    failure,
    part((answer) => [findings("The group", answer.findings)]),
    lastHour({ group: params.group }, left, lagRecords(topic), lagTime(topic)),
    part((answer) => [
      el("h2", {}, "Partitions"),
      partitions(answer.rows),
      pager(answer, "group", params),
      el("h2", {}, "Members"),
      table(answer.members, {
        Member: (one) => el("code", {}, one.memberId),
        "Client id": (one) => one.clientId || "–",
        Host: (one) => one.host,
        "#Partitions": (one) => one.partitionCount,
      }),
    ]),
  ];
};

/** @param {GroupProgress[]} rows */
function partitions(rows) {
  return table(
    rows,
    {
      Partition: (one) =>
        link(`${one.topic}-${one.partition}`, "records", {
          topic: one.topic,
          partition: String(one.partition),
          from: String(one.committed ?? ""),
        }),
      "#Committed": (one) => count(one.committed),
      "#End": (one) => count(one.logEnd),
      "#Lag": (one) =>
        one.totalLag === one.lag ? count(one.lag) : `${count(one.lag)} (${count(one.totalLag)} with open transactions)`,
      "#Behind by": (one) => behind(one.lagSeconds),
      Member: (one) => el("code", {}, one.memberId ?? "–"),
    },
    "The group has no offsets.",
    (one) => (one.hasFinding ? "warn" : ""),
  );
}
