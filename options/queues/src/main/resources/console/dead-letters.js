// Dead letters: why their records failed, and the dialog that redrives chosen ones.
import { action } from "./actions.js";
import { read } from "./decoders.js";
import { el, link, table } from "./elements.js";
import { amount, newestFirst, time } from "./format.js";
import { ask, live } from "./requests.js";

/** @import { Action } from "./actions.js" */

const NEWEST_COUNT = 5;
const REFRESH_MS = 15_000;

/** @param {ConsoleRecordView} letter */
const idOf = ({ partition, offset }) => `${partition}@${offset}`;

/** A link to the record that died. @param {DeadLetterDetails | null} death */
function origin(death) {
  if (!death?.topic || !death.partition || !death.offset) return "";
  const { topic, partition, offset } = death;
  return link(`${topic}-${partition}@${offset}`, "records", { topic, partition, from: offset });
}

/**
 * The line below a queue's dead letter in a list of records.
 * @param {ConsoleRecordView} letter @param {DeadLetterDetails} death @param {HTMLElement} reason
 */
export function deathLine(letter, death, reason) {
  if (death.queue === null) return null;
  const box = el("input", { type: "checkbox", "aria-label": `Choose dead letter ${idOf(letter)}` });
  const attempts = death.attempts ? ` after ${death.attempts} ${death.attempts === "1" ? "attempt" : "attempts"}` : "";
  const queue = link(death.queue, "queue", { queue: death.queue });
  return el("div", {}, box, reason, el("span", { class: "faint" }, origin(death), " died in ", queue, attempts));
}

/** @param {string} topic that has the letters @param {ConsoleRecordView[]} letters @returns {Action} */
export const redriveLetters = (topic, letters) => ({
  label: `Redrive ${letters.length} chosen`,
  confirm: "Redrive",
  title: `Redrive ${amount(letters.length, "dead letter")}`,
  isMain: true,
  denial: letters.find(({ death }) => death?.denial)?.death?.denial,
  fields: () => [
    el("p", {}, "Each record is offered again, to its queue alone. The other letters stay for a later redrive."),
    table(letters, {
      Letter: idOf,
      Queue: ({ death }) => death?.queue ?? "",
      Reason: ({ death }) => death?.reason ?? "",
    }),
  ],
  run: async () => {
    const outcomes = [];
    for (const queue of new Set(letters.map(({ death }) => death?.queue ?? ""))) {
      const own = letters.filter(({ death }) => death?.queue === queue).map(idOf);
      outcomes.push(
        `${queue}: ${(await ask("redrive-letters", { queue, topic, letters: own.join() }, "POST")).outcome}.`,
      );
    }
    return outcomes.join(" ");
  },
});

/** The newest dead letters of a queue. @param {string} queue @param {string} topic @param {AbortSignal} left */
export function newestLetters(queue, topic, left) {
  const search = { topic, header: `__dlq.errors.group=${queue}` };
  /** @param {ConsoleRecordView} letter */
  const redrive = (letter) =>
    action({
      ...redriveLetters(topic, [letter]),
      label: "Redrive",
      title: `Redrive dead letter ${idOf(letter)}`,
      isMain: false,
    });
  /** @param {Answers["records"]} answer */
  const show = ({ records, recordsLeft }) => [
    table(
      records.toSorted(newestFirst).slice(0, NEWEST_COUNT),
      {
        Died: (one) => el("time", {}, time(one.timestampMs)),
        Record: (one) => origin(one.death),
        Key: (one) => el("code", {}, read(one.key, "").line()),
        "#Attempts": (one) => one.death?.attempts ?? "–",
        Reason: (one) => one.death?.reason || "–",
        "#": redrive,
      },
      recordsLeft > 0 ? `None among the newest records of ${topic}.` : "None.",
    ),
  ];
  return [
    el("h2", {}, "Newest dead letters"),
    live("records", search, left, show, REFRESH_MS),
    el("p", {}, link("Search and choose among all dead letters", "records", search)),
  ];
}
