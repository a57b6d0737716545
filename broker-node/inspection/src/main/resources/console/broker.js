// The page about one broker, also while it is down.
import { actions } from "./actions.js";
import { brokerActions, brokerSettingActions } from "./broker-actions.js";
import { el, figures, heading, state, table, trouble } from "./elements.js";
import { bytes, count, duration, time } from "./format.js";
import { LATENCY, lastHour, OF_PROCESS, RECORDS, THROUGHPUT } from "./history.js";
import { feed } from "./requests.js";
import { settings } from "./settings.js";

/** @import { Page } from "./requests.js" */

/** @param {Broker} one */
export const isDown = (one) => one.state === "fenced";

/** The word for these verdicts, or the other word if there are none. @param {Sickness[]} all @param {string} otherwise */
export function sickOr(all, otherwise) {
  if (all.length === 0) return otherwise;
  return all.every((one) => one.stage === "probation") ? "on probation" : "sick";
}

/** @param {Broker} one */
export const brokerState = (one) => state(isDown(one) ? "down" : sickOr(one.sicknesses, one.state));

/** @param {Broker} one */
export const addressOf = ({ host, port }) => `${host.includes(":") ? `[${host}]` : host}:${port}`;

/** @type {Page} */
export const broker = (params, left) => {
  const { failure, part } = feed("broker", params, left);
  return [
    heading(
      `Broker ${params.id}`,
      part((answer) => [brokerState(answer)]),
      part((answer) => [actions(...brokerActions(answer))]),
    ),
    failure,
    part((answer) => [
      absence(answer),
      ...answer.sicknesses.map(sickness),
      answer.fate ? el("p", { class: "banner warn" }, `Broker ${answer.brokerId} ${answer.fate.outlook}.`) : "",
      answer.silence ? trouble(`The broker counts as live, but does not answer: ${answer.silence}`) : "",
      summary(answer),
    ]),
    lastHour({ broker: params.id }, left, THROUGHPUT, RECORDS, { ...LATENCY, title: "Commit latency" }, ...OF_PROCESS),
    part(({ brokerId, own }) =>
      own
        ? [
            el("h2", {}, "Disks"),
            disks(own.directories),
            el("h2", {}, "Settings"),
            settings(own.settings, (one) => actions(...brokerSettingActions(brokerId, one, own.choices))),
          ]
        : [],
    ),
  ];
};

/** Since when the broker takes no part, why, and what to do. @param {Answers["broker"]} answer */
function absence(answer) {
  if (answer.absence === null) return "";
  const { sinceMs, ageMs, reason } = answer.absence;
  const since =
    sinceMs === null
      ? "since before this console's broker started"
      : `for ${duration(ageMs)}, since ${time(sinceMs).slice(0, 19)}`;
  return el(
    "div",
    { class: `banner ${isDown(answer) ? "bad" : "warn"}` },
    el("b", {}, `Broker ${answer.brokerId} has been ${isDown(answer) ? "down" : "drained"} ${since}.`),
    el("div", {}, `Reason: ${reason}.`),
    el("ol", {}, ...answer.nextSteps.map(step)),
  );
}

/** @param {Sickness} one */
function sickness({ stage, description, sinceMs, next }) {
  return el(
    "div",
    { class: `banner ${stage === "probation" ? "warn" : "bad"}` },
    el("b", {}, `${description.replace(/^b/, "B")}.`),
    el("div", {}, `The controller noticed it at ${time(sinceMs).slice(0, 19)}.`),
    next ? el("div", { class: "next" }, `→ ${next}`) : "",
  );
}

/** A command at the end is set apart. @param {string} text */
function step(text) {
  const [, words, command] = /^(.*?)((?<=: )lograft [^.]*)?$/.exec(text) ?? [];
  return el("li", {}, words ?? text, command ? el("code", {}, command) : "");
}

/** @param {Answers["broker"]} answer */
function summary(answer) {
  const process = answer.own?.process;
  const facts = [
    addressOf(answer),
    answer.rack ? `rack ${answer.rack}` : "",
    answer.controller ? "the controller" : answer.voter ? "a voter of the metadata quorum" : "",
    process ? `Lograft ${process.version} on Java ${process.javaVersion}` : "",
  ];
  const running = process && {
    "Running for": duration(process.uptimeMs),
    Cores: count(process.coreCount),
    [`Heap, of ${bytes(process.heapMaxBytes)}`]: bytes(process.heapUsedBytes),
  };
  return el(
    "div",
    {},
    el("p", { class: "faint" }, facts.filter(Boolean).join(" · ")),
    figures({ Replicas: count(answer.replicaCount), Leaders: count(answer.leaderCount), ...running }),
  );
}

/** @param {Directory[]} all */
function disks(all) {
  return table(all, {
    "Log directory": (one) => el("code", {}, one.path),
    State: (one) => state(one.state),
    "#Replicas": (one) => count(one.replicaCount),
    "#Logs": (one) => bytes(one.sizeBytes),
    "#Free": (one) => `${bytes(one.usableBytes)} of ${bytes(one.totalBytes)}`,
    Used: (one) =>
      one.totalBytes > 0 ? el("meter", { value: String(1 - one.usableBytes / one.totalBytes), high: "0.85" }) : "–",
  });
}
