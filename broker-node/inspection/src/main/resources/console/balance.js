// What the controller is healing and balancing, as a part of the cluster's page.
import { el, link, table } from "./elements.js";
import { bytes, duration } from "./format.js";
import { live } from "./requests.js";

/** @import { Page } from "./requests.js" */

const MOVES_SHOWN_MAX = 20;

/** @type {Page} */
export const balance = (params, left) => [
  live("balance", params, left, ({ status, sentences }) => {
    if (status === null) return [];
    const lines = [...sentences, ...status.notes];
    const look = status.holdups.some((one) => one.blocking) ? "bad" : "warn";
    return [
      el("h2", {}, "Healing and balancing"),
      el(
        "p",
        { class: "faint" },
        `balance.mode is ${status.mode}.${lines.length > 0 ? "" : " Nothing needs to move."}`,
      ),
      lines.length > 0 ? el("ul", { class: `banner ${look}` }, ...lines.map((text) => el("li", {}, text))) : "",
      status.moves.length > 0 ? moves(status.moves.slice(0, MOVES_SHOWN_MAX)) : "",
    ];
  }),
];

/** @param {ExplainedMove[]} all */
function moves(all) {
  return table(all, {
    Partition: (one) => link(`${one.topic}-${one.partition}`, "topic", { topic: one.topic }),
    From: (one) => one.formerReplicas.join(", "),
    To: (one) => one.targetReplicas.join(", "),
    Because: (one) => (one.advice ? `${one.why} (advice only)` : one.why),
    "#To copy": (one) => bytes(one.bytesLeft),
    "#Time left": (one) => (one.waitsFor === null ? duration(one.timeLeftMs) : `waits for broker ${one.waitsFor}`),
  });
}
