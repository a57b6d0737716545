// The dialogs that create, change, reset and delete a queue, and that offer its records again.
import { address, choice, el, field, lines, row, table } from "./elements.js";
import { amount, count, millis } from "./format.js";
import { ask } from "./requests.js";

/** @import { Action } from "./actions.js" */
/** @import { Params } from "./elements.js" */

const TARGETS = { earliest: "the oldest record", latest: "the end", time: "a time" };

/** @param {string | null} denial @returns {Action} */
export const createQueue = (denial) => ({
  label: "Create queue",
  title: "Create queue",
  isMain: true,
  denial,
  fields: () => [
    row(field("Name", "queue", {}, "text"), field("Topics", "topics", {}, "text")),
    row(
      choice("Order", "order", {}, { none: "none", key: "by key" }),
      field("Attempts", "attempts", {}, "number", "10"),
    ),
    lines("Settings, one on each line", "settings", "share.retry.backoff.max.ms=1h\nshare.auto.offset.reset=latest"),
  ],
  run: async (values) => {
    await ask("create-queue", values, "POST");
    location.hash = address("queue", { queue: values.queue });
    return `Queue ${values.queue} is created.`;
  },
});

/** @param {Params} params */
const retry = async (params) => `${amount((await ask("retry-queue", params, "POST")).retried, "pause")} ended.`;

/** @param {string} queue @param {Answers["queue"]} answer @returns {Action[]} */
export const queueActions = (queue, { denials }) => [
  {
    label: "Retry now",
    title: `End all pauses of ${queue}`,
    denial: denials.read,
    fields: () => [el("p", {}, "Failed records are delivered at once. If they fail again, that uses up an attempt.")],
    run: () => retry({ queue }),
  },
  {
    label: "Redrive all",
    title: `Redrive the dead letters of ${queue}`,
    denial: denials.read,
    fields: () => [el("p", {}, "Their records are offered again, to this queue alone. Each is offered once.")],
    run: async () => `Done: ${(await ask("redrive-queue", { queue }, "POST")).outcome}.`,
  },
  {
    label: "Reset",
    confirm: "Preview",
    title: `Reset queue ${queue}`,
    denial: denials.read,
    fields: () => [choice("Continue at", "to", {}, TARGETS), field("Time", "time", {}, "datetime-local")],
    run: async ({ to, time }) => reset(queue, await ask("queue-reset-plan", { queue, to, time: millis(time) })),
  },
  {
    label: "Delete",
    title: `Delete queue ${queue}`,
    denial: denials.delete,
    warning: "The queue forgets which records are finished. Its topics stay. This cannot be undone.",
    run: async () => {
      await ask("delete-queue", { queue }, "POST");
      location.hash = "queues";
      return `Queue ${queue} is deleted.`;
    },
  },
];

/** The second step, which makes exactly the changes that it shows. @param {string} queue @param {Answers["queue-reset-plan"]} plan @returns {Action} */
const reset = (queue, { moves, offsets }) => ({
  label: "Reset",
  title: `New offsets of ${queue}`,
  warning: "All records from these offsets on are delivered, and none before them. This cannot be undone.",
  fields: () => [table(moves, { Partition: (one) => one.partition, "#Offset": (one) => count(one.after) })],
  run: async () => {
    await ask("reset-queue", { queue, offsets }, "POST");
    return `Queue ${queue} is reset.`;
  },
});

/** @param {string} queue @param {BlockedRecordRow} holdup @param {string | null} denial @returns {Action} */
export const retryKey = (queue, { shownKey, keyBase64 }, denial) => ({
  label: "Retry now",
  title: `End the pause of key ${shownKey}`,
  denial,
  run: () => retry({ queue, key: keyBase64 ?? "" }),
});

/** @param {string} queue @param {string} setting @param {string} value @param {string | null} denial @returns {Action} */
export const changeSetting = (queue, setting, value, denial) => ({
  label: "Change",
  title: `Change ${setting}`,
  denial,
  fields: () => [
    field("Value", "to", { to: value }, "text"),
    /\.ms$/.test(setting) ? el("p", { class: "faint" }, "Milliseconds, or with a unit: 30s, 12h, 7d.") : "",
  ],
  run: async ({ to }) => {
    await ask("configure-queue", { queue, setting, to }, "POST");
    return `${setting} is changed.`;
  },
});
