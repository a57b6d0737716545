// The dialogs that reset and delete a group's offsets, and delete the group.
import { choice, field, row, table } from "./elements.js";
import { count, millis } from "./format.js";
import { ask } from "./requests.js";

/** @import { Action } from "./actions.js" */

const TARGETS = {
  earliest: "the oldest record",
  latest: "the end",
  time: "a time",
  offset: "an offset",
  shift: "a number of records forward or back",
};
const NO_PLACE = "Its consumers will start where auto.offset.reset says. This cannot be undone.";

/** @param {string} group @param {Answers["group"]} answer @returns {Action[]} */
export const groupActions = (group, { denials }) => [
  {
    label: "Reset offsets",
    confirm: "Preview",
    title: `Reset offsets of ${group}`,
    denial: denials.reset,
    fields: () => [
      choice("Move to", "to", {}, TARGETS),
      row(field("Time", "time", {}, "datetime-local"), field("Offset or number", "number", {}, "number")),
      field("Only this topic, or topic:partition", "topic", {}, "text", "all"),
    ],
    run: async (values) => reset(group, await ask("reset-plan", { ...values, group, time: millis(values.time) })),
  },
  {
    label: "Delete offsets",
    title: `Delete offsets of ${group}`,
    denial: denials.delete,
    warning: `The group forgets how far it has read there. ${NO_PLACE}`,
    fields: () => [field("Topic, or topic:partition", "topic", {}, "text")],
    run: async ({ topic }) => {
      await ask("delete-offsets", { group, topic }, "POST");
      return `The offsets in ${topic} are deleted.`;
    },
  },
  {
    label: "Delete",
    title: `Delete group ${group}`,
    denial: denials.delete,
    warning: `All its offsets are deleted. ${NO_PLACE}`,
    run: async () => {
      await ask("delete-group", { group }, "POST");
      location.hash = "groups";
      return `Group ${group} is deleted.`;
    },
  },
];

/** The second step, which makes exactly the changes that it shows. @param {string} group @param {Answers["reset-plan"]} plan @returns {Action} */
const reset = (group, { moves, offsets }) => ({
  label: "Reset",
  title: `New offsets of ${group}`,
  warning: "The group will skip records, or read them again.",
  fields: () => [
    table(moves, {
      Partition: (one) => one.partition,
      "#Before": (one) => count(one.before),
      "#After": (one) => count(one.after),
    }),
  ],
  run: async () => `The offsets are reset. They were ${(await ask("reset", { group, offsets }, "POST")).former}`,
});
