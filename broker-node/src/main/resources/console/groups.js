// The pages about groups, and the reset of their offsets.
import { button, choice, el, field, form, link, pager, search, table } from "./elements.js";
import { count, millis } from "./format.js";
import { ask, attempt, live } from "./requests.js";

/** @import { Params } from "./elements.js" */
/** @import { Page } from "./requests.js" */

const TARGETS = {
  earliest: "the oldest record",
  latest: "the end",
  time: "a time",
  offset: "an offset",
  shift: "a number of records forward or back",
};

/** @type {Page} */
export const groups = (params, left) => [
  el("h1", {}, "Groups"),
  search("groups", {}, field("Name", "filter", params)),
  live("groups", params, left, (answer) => [
    table(answer.rows, {
      Group: (one) => link(one.group, "group", { group: one.group }),
      State: (one) => one.state,
      Coordinator: (one) => `Broker ${one.coordinator}`,
      "#Members": (one) => count(one.memberCount),
      "#Lag": (one) => count(one.lag),
    }),
    pager(answer, "groups", params),
  ]),
];

/** @type {Page} */
export const group = (params, left) => [
  el("h1", {}, `Group ${params.group}`),
  live("group", params, left, (answer) => [
    el("p", {}, `State: ${answer.state}`),
    table(answer.rows, {
      Partition: (one) =>
        link(`${one.topic}-${one.partition}`, "records", {
          topic: one.topic,
          partition: String(one.partition),
          from: String(one.committed ?? ""),
        }),
      "#Committed": (one) => count(one.committed),
      "#End": (one) => count(one.logEnd),
      "#Lag": (one) => count(one.lag),
      "#Lag in seconds": (one) => count(one.lagSeconds),
      Member: (one) => one.memberId ?? "–",
    }),
    pager(answer, "group", params),
    el("h2", {}, "Members"),
    table(answer.members, {
      Member: (one) => one.memberId,
      Host: (one) => one.host,
      "#Partitions": (one) => one.partitionCount,
    }),
  ]),
  el("h2", {}, "Reset offsets"),
  reset(params.group),
];

/** Shows what would change first, and changes it with a second press. @param {string} groupId */
function reset(groupId) {
  const failure = el("div");
  const plan = el("div");
  /** @param {OffsetMove[]} moves @param {Node} below */
  const show = (moves, below) =>
    plan.replaceChildren(
      table(moves, {
        Partition: (one) => one.partition,
        "#Before": (one) => count(one.before),
        "#After": (one) => count(one.after),
      }),
      below,
    );
  /** @param {Params} values */
  const preview = async (values) => {
    const { moves, offsets } = await ask("reset-plan", { ...values, group: groupId, time: millis(values.time) });
    const change = async () => {
      const { former } = await ask("reset", { group: groupId, offsets }, "POST");
      show(moves, el("p", { class: "banner good", role: "status" }, `The offsets are reset. They were ${former}`));
    };
    const confirm = button("Reset", () => attempt(failure, change));
    const refusal = el(
      "p",
      {},
      "Only a browser on the broker's machine may change offsets. From here: lograft group reset-offsets",
    );
    show(moves, (await ask("access")).mayChange ? confirm : refusal);
  };
  const fields = form(
    "Preview",
    (values) => attempt(failure, () => preview(values)),
    choice("Move to", "to", {}, TARGETS),
    field("Time", "time", {}, "datetime-local"),
    field("Offset or number", "number", {}, "number"),
    field("Only this topic, or topic:partition", "topic", {}),
  );
  fields.addEventListener("input", () => plan.replaceChildren());
  return el("div", {}, fields, failure, plan);
}
