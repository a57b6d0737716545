// The dialogs that pause, resume, throttle, check, end and delete a mirror.
import { el, field } from "./elements.js";
import { amount } from "./format.js";
import { ask } from "./requests.js";

/** @import { Action } from "./actions.js" */

/** Those that fit the mirror's state. @param {Answers["mirror"]} answer @returns {Action[]} */
export function mirrorActions({ name: mirror, state, failedPartitionCount, throttleBytesPerSecond, denial }) {
  /** @param {"pause-mirror" | "resume-mirror"} path @param {string} outcome */
  const change = (path, outcome) => async () => {
    await ask(path, { mirror }, "POST");
    return `Mirror ${mirror} is ${outcome}.`;
  };
  const isEnded = state === "ended";
  /** @type {[boolean, Action][]} */
  const all = [
    [
      state === "running",
      {
        label: "Pause",
        title: `Pause mirror ${mirror}`,
        fields: () => [el("p", {}, "Copying stops, and the topics stay read-only. Retention goes on at the source.")],
        run: change("pause-mirror", "paused"),
      },
    ],
    [
      !isEnded && (state === "paused" || failedPartitionCount > 0),
      {
        label: "Resume",
        title: `Resume mirror ${mirror}`,
        fields: () => [el("p", {}, "Copying continues, and failed partitions are checked again.")],
        run: change("resume-mirror", "resumed"),
      },
    ],
    [
      !isEnded,
      {
        label: "Throttle",
        title: `Throttle mirror ${mirror}`,
        fields: () => [
          el("p", {}, "The limit applies to each broker. 0 removes it."),
          field("Bytes per second", "throttle", { throttle: String(throttleBytesPerSecond) }, "number"),
        ],
        run: async (values) => {
          await ask("throttle-mirror", { ...values, mirror }, "POST");
          return `The throttle of mirror ${mirror} is changed.`;
        },
      },
    ],
    [
      true,
      {
        label: "Check",
        title: `Check mirror ${mirror}`,
        fields: () => [
          el("p", {}, "This compares the source with this cluster, and watches its producers for a few seconds."),
        ],
        run: async () => {
          const { safe, findings } = await ask("check-mirror", { mirror }, "POST");
          const outcome = `${safe ? "Nothing" : "Something"} would be lost or locked out by a change-over.`;
          return report(outcome, findings.map(finding));
        },
      },
    ],
    [
      !isEnded,
      {
        label: "Promote",
        title: `Promote mirror ${mirror}`,
        warning:
          "Stop the source's producers first. When everything is copied, all topics become writable here. This cannot be undone.",
        typed: mirror,
        fields: () => [field("Problems to accept", "accept", {}, "search", "kinds, as a refusal names them")],
        run: async (values) => ending(mirror, await ask("promote-mirror", { ...values, mirror }, "POST")),
      },
    ],
    [
      !isEnded,
      {
        label: "Fail over",
        title: `Fail over mirror ${mirror}`,
        warning:
          "All topics become writable here at once. Records that were not copied yet are missing. This cannot be undone.",
        typed: mirror,
        run: async () => ending(mirror, await ask("fail-over-mirror", { mirror }, "POST")),
      },
    ],
    [
      true,
      {
        label: "Delete",
        title: `Delete mirror ${mirror}`,
        warning: "The mirror is removed, and its topics stay. It must have no read-only topics.",
        run: async () => {
          await ask("delete-mirror", { mirror }, "POST");
          location.hash = "mirrors";
          return `Mirror ${mirror} is deleted.`;
        },
      },
    ],
  ];
  return all.filter(([fits]) => fits).map(([, what]) => ({ ...what, denial }));
}

/** @param {string} mirror @param {MirrorEnding} ended @returns {string | Action} */
function ending(mirror, { partitions, notes, groupsAtRisk, skippedRecords, findings }) {
  const outcome = `Mirror ${mirror} has made ${amount(partitions.length, "partition")} writable.`;
  const items = [
    ...groupsAtRisk.map(({ name, rewindCommand }) =>
      el(
        "li",
        {},
        `Group ${name} could skip records. Before its consumers start, run on this cluster: `,
        el("code", {}, rewindCommand),
      ),
    ),
    ...skippedRecords.map(({ name, recordCount, topics }) =>
      el("li", {}, `Group ${name} skips up to ${amount(recordCount, "deleted record")} of ${topics.join(", ")}.`),
    ),
    ...notes.map((note) => el("li", {}, note)),
    ...findings.map(finding),
  ];
  return report(outcome, items);
}

/** @param {MirrorDifference} difference */
const finding = ({ serious, problem, cure }) =>
  el("li", {}, el("strong", {}, serious ? "Problem: " : "Note: "), `${problem}. What to do: ${cure}`);

/** What the operator must still do stays in a dialog until it is closed. @param {string} outcome @param {HTMLElement[]} items @returns {string | Action} */
function report(outcome, items) {
  if (items.length === 0) return outcome;
  return {
    label: "Done",
    title: outcome,
    fields: () => [el("ul", { class: "banner warn" }, ...items)],
    run: async () => outcome,
  };
}
