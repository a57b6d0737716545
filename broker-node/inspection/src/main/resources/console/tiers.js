// The part of a topic's page that shows which records are in remote storage, and which on the brokers.
import { el, table } from "./elements.js";
import { amount, bytes, count } from "./format.js";

const TIERS = { remote: "only in the store", both: "in the store and on the brokers", local: "not uploaded yet" };

/** Nothing unless a partition has uploaded records. @param {Partition[]} rows */
export function tiers(rows) {
  const uploaded = rows.filter((one) => one.remoteEnd !== undefined);
  if (uploaded.length === 0) return [];
  const legend = Object.entries(TIERS).map(([tier, text]) => el("span", {}, el("i", { class: `tier ${tier}` }), text));
  return [
    el("h2", {}, "Tiers"),
    table(uploaded, {
      Partition: (one) => one.partition,
      Records: bar,
      "#Log start": (one) => count(one.logStart),
      "#Local start": (one) => count(one.localStart ?? null),
      "#Remote end": (one) => count(one.remoteEnd ?? null),
      "#Log end": (one) => count(one.logEnd),
      "#In the store": (one) => bytes(one.remoteBytes ?? null),
      "#On the leader": (one) => bytes(one.sizeBytes),
    }),
    el("p", { class: "facts" }, ...legend),
  ];
}

/** The partition's offsets from its start to its end, divided by where the records are. @param {Partition} one */
function bar({ logStart, localStart = 0, remoteEnd = 0, logEnd, offsetGaps = [] }) {
  /** Without the offsets that a restore has skipped. @param {number} offset */
  const below = (offset) => offsetGaps.reduce((sum, bound, at) => sum + (-1) ** at * Math.min(bound, offset), offset);
  const bothEnd = below(Math.max(localStart, remoteEnd));
  const counts = [below(localStart) - below(logStart ?? 0), bothEnd - below(localStart), below(logEnd ?? 0) - bothEnd];
  const parts = Object.entries(TIERS)
    .map(([tier, text], index) => ({
      tier,
      records: counts[index],
      title: `${amount(counts[index], "record")} ${text}`,
    }))
    .filter(({ records }) => records > 0);
  const pieces = parts.map(({ tier, records, title }) => {
    const piece = el("i", { class: `tier ${tier}`, title });
    piece.style.flexGrow = String(records);
    return piece;
  });
  const label = parts.map(({ title }) => title).join(", ") || "No records";
  return el("div", { class: "tiers", role: "img", "aria-label": label }, ...pieces);
}
