// The page about transactions, and the open transaction of a partition.
import { choice, el, field, heading, link, pager, search, table } from "./elements.js";
import { count, duration } from "./format.js";
import { live } from "./requests.js";
import { noneOf } from "./viewer.js";

/** @import { Page } from "./requests.js" */

const KINDS = { "": "open transactions", all: "all transactional ids" };

/** @type {Page} */
export const transactions = (params, left) => [
  heading("Transactions"),
  search("transactions", {}, field("Transactional id", "filter", params), choice("Show", "show", params, KINDS)),
  live("transactions", params, left, (answer) => [
    table(
      answer.rows,
      {
        "Transactional id": (one) => one.transactionalId,
        State: (one) => one.state,
        "#Open for": (one) => duration(one.ageMs),
        "#Timeout": (one) => duration(one.timeoutMs),
        Partitions: partitions,
        Groups: (one) => el("span", {}, ...one.groups.flatMap((group) => [link(group, "group", { group }), " "])),
        Coordinator: (one) => `Broker ${one.coordinator}`,
      },
      params.filter || params.show
        ? "No transactional id matches."
        : noneOf("open transactions", "No transaction is open."),
    ),
    pager(answer, "transactions", params),
  ]),
];

/** @param {TransactionRow} transaction */
function partitions({ partitions: shown, partitionCount }) {
  const links = shown.flatMap(({ topic, partition }) => [link(`${topic}-${partition}`, "topic", { topic }), " "]);
  return el(
    "span",
    {},
    ...links,
    partitionCount > shown.length ? `and ${count(partitionCount - shown.length)} more` : "",
  );
}

/** Says which transaction holds the readers of a partition back. @param {PartitionRow} partition */
export function openTransaction({ transaction, lastStableOffset, highWatermark }) {
  if (transaction === null) return lastStableOffset === highWatermark ? "–" : `from offset ${count(lastStableOffset)}`;
  const id = transaction.transactionalId;
  const name = id === null ? `Producer ${transaction.producerId}` : link(id, "transactions", { filter: id });
  return el("span", {}, name, ` from offset ${count(transaction.firstOffset)}, for ${duration(transaction.ageMs)}`);
}
