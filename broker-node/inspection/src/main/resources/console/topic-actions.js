// The dialogs that create, change, delete and restore a topic, and that write a record.
import { address, choice, el, field, lines, row } from "./elements.js";
import { amount } from "./format.js";
import { ask } from "./requests.js";

/** @import { Action } from "./actions.js" */

/** @param {string | null} denial @returns {Action} */
export const createTopic = (denial) => ({
  label: "Create topic",
  title: "Create topic",
  isMain: true,
  denial,
  fields: () => [
    field("Name", "topic", {}, "text"),
    row(
      field("Partitions", "partitions", {}, "number", "default"),
      field("Replicas", "replicas", {}, "number", "default"),
    ),
    lines("Settings, one on each line", "settings", "retention.ms=7d\ncleanup.policy=compact"),
  ],
  run: async (values) => {
    await ask("create-topic", values, "POST");
    location.hash = address("topic", { topic: values.topic });
    return `Topic ${values.topic} is created.`;
  },
});

/** @param {string} topic @param {string} id @param {string | null} denial @returns {Action} */
export const restoreTopic = (topic, id, denial) => ({
  label: "Restore",
  title: `Restore topic ${topic}`,
  denial,
  fields: () => [
    el("p", {}, "It gets back its settings, its records and the offsets of its groups."),
    el("p", {}, "If another topic has taken its name, that one is renamed, unless you choose a new name here."),
    field("New name", "as", {}, "text", topic),
  ],
  run: async (values) => {
    const name = values.as || topic;
    const { warnings } = await ask("restore-topic", { topic, id, as: name }, "POST");
    location.hash = address("topic", { topic: name });
    return [`Topic ${name} is restored.`, ...warnings].join(" ");
  },
});

/** @param {string} topic @param {string} id @param {string | null} denial @returns {Action} */
export const purgeTopic = (topic, id, denial) => ({
  label: "Purge",
  title: `Purge the deleted topic ${topic}`,
  denial,
  warning: "Its records leave the brokers and remote storage. This cannot be undone.",
  typed: topic,
  run: async () => {
    await ask("purge-topic", { topic, id }, "POST");
    return `The deleted topic ${topic} is purged.`;
  },
});

/** @param {string} topic @param {Answers["topic"]} answer @returns {Action[]} */
export const topicActions = (topic, { denials, total }) => [
  {
    label: "Produce",
    title: `Produce a record to ${topic}`,
    isMain: true,
    denial: denials.produce,
    fields: () => [
      row(
        field("Key", "key", {}, "text", "none"),
        choice("Key is", "keyFormat", {}, { text: "text", hex: "hexadecimal" }),
      ),
      lines("Value", "value", "", 6),
      row(
        choice("Value is", "valueFormat", {}, { text: "text", hex: "hexadecimal", null: "null (a tombstone)" }),
        field("Partition", "partition", {}, "number", "by key"),
      ),
      lines("Headers, one on each line", "headers", "name=value"),
    ],
    run: async (values) => {
      const { partition, offset } = await ask("produce", { ...values, topic }, "POST");
      dispatchEvent(new Event("produced"));
      return `The record is at offset ${offset} of partition ${partition}.`;
    },
  },
  {
    label: "Add partitions",
    title: `Add partitions to ${topic}`,
    denial: denials.grow,
    fields: () => [
      el(
        "p",
        { class: "banner warn" },
        `The topic has ${amount(total, "partition")}. Partitions cannot be removed again, and keys will go to other partitions than before. In a queue with order by key, new records may overtake unfinished ones.`,
      ),
      field("Partitions in all", "partitions", { partitions: String(total + 1) }, "number"),
    ],
    run: async (values) => {
      await ask("grow-topic", { ...values, topic }, "POST");
      return `Topic ${topic} has ${values.partitions} partitions.`;
    },
  },
  {
    label: "Delete",
    title: `Delete topic ${topic}`,
    denial: denials.delete,
    warning: `All records in its ${amount(total, "partition")} are deleted. This cannot be undone.`,
    typed: topic,
    run: async () => {
      await ask("delete-topic", { topic }, "POST");
      location.hash = "topics";
      return `Topic ${topic} is deleted.`;
    },
  },
];

/** @param {string} topic @param {Setting} setting @param {string | null} denial @returns {Action[]} */
export function settingActions(topic, { name, value, source }, denial) {
  const deletes = /retention|cleanup\.policy/.test(name);
  const loss = "Records that the new value does not keep are deleted. This cannot be undone.";
  /** @type {Action} */
  const edit = {
    label: "Change",
    title: `Change ${name}`,
    denial,
    fields: () => [
      deletes ? el("p", { class: "banner warn" }, loss) : "",
      field("Value", "to", { to: value }, "text"),
      /\.ms$/.test(name) ? el("p", { class: "faint" }, "Milliseconds, or with a unit: 30s, 12h, 7d.") : "",
    ],
    run: async ({ to }) => {
      await ask("configure-topic", { topic, setting: name, to }, "POST");
      return `${name} is changed.`;
    },
  };
  /** @type {Action} */
  const unset = {
    label: "Unset",
    title: `Unset ${name}`,
    denial,
    fields: () => [
      el("p", {}, "The topic will use the brokers' value."),
      deletes ? el("p", { class: "banner warn" }, loss) : "",
    ],
    run: async () => {
      await ask("configure-topic", { topic, setting: name }, "POST");
      return `${name} is unset.`;
    },
  };
  return source === "topic" ? [unset, edit] : [edit];
}
