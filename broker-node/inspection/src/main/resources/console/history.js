// The charts of the last hour, from the series that the brokers keep.
import { chart } from "./charts.js";
import { el } from "./elements.js";
import { bytes, count, duration, rate } from "./format.js";
import { live } from "./requests.js";

/** @import { Line, Look } from "./charts.js" */
/** @import { Params } from "./elements.js" */

const REFRESH_MS = 10_000;
const LINES_MAX = 5;
/** A cluster that has just started fills a chart of five minutes better than one of an hour. */
const STEPS_MIN = 31;
const NO_TRAFFIC = "No traffic in the last hour.";
const NO_LAG = "No lag in the last hour.";

/** @typedef {(series: Series[]) => Line[]} Lines */
/** @typedef {Look & { title: string, lines: Lines }} Chart */

/** @param {number} one @param {number} other */
const sum = (one, other) => one + other;

/**
 * Joins the series of a measure that have the same name, such as the parts of several brokers.
 * @param {string} measure @param {(series: Series) => string} name @param {(one: number, other: number) => number} join
 * @returns {Lines}
 */
export function by(measure, name, join = sum) {
  return (all) => {
    /** @type {Map<string, (number | null)[]>} */
    const lines = new Map();
    for (const series of all.filter((one) => one.measure === measure)) {
      const joined = lines.get(name(series));
      const values = series.values.map((own, step) => {
        // A busy broker may miss one sample, which would look like a drop.
        const value = own ?? ((series.values[step + 1] ?? null) === null ? null : (series.values[step - 1] ?? null));
        const other = joined?.[step] ?? null;
        return value === null || other === null ? (value ?? other) : join(value, other);
      });
      lines.set(name(series), values);
    }
    /** @param {Line} line */
    const peak = (line) => Math.max(...line.values.map((value) => value ?? 0));
    // The highest are chosen, but drawn in order of their names, so that each keeps its colour.
    return [...lines]
      .map(([text, values]) => ({ name: text, values }))
      .sort((one, other) => peak(other) - peak(one))
      .slice(0, LINES_MAX)
      .sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
  };
}

/** @param {Lines[]} parts @returns {Lines} */
function together(...parts) {
  return (all) => parts.flatMap((part) => part(all));
}

/** @type {Chart} */
export const THROUGHPUT = {
  title: "Throughput",
  lines: together(
    by("produced_bytes", () => "written"),
    by("fetched_bytes", () => "read"),
  ),
  unit: (value) => `${bytes(value)}/s`,
  none: NO_TRAFFIC,
};

/** @type {Chart} */
export const RECORDS = {
  title: "Records written",
  lines: by("produced_records", () => "records"),
  unit: rate,
  none: NO_TRAFFIC,
};

/** @type {Chart} */
export const LATENCY = {
  title: "Commit latency, slowest broker",
  lines: together(
    by("commit_ms_p50", () => "median", Math.max),
    by("commit_ms_p99", () => "99 %", Math.max),
  ),
  unit: duration,
  none: "No write with acks=all in the last hour.",
};

/** @param {(series: Series) => string} name @returns {Chart} */
export const lagTime = (name) => ({
  title: "Lag in time",
  lines: by("lag_seconds", name, Math.max),
  unit: (seconds) => duration(seconds * 1000),
  sizes: [1, 60, 3600, 86_400],
  none: NO_LAG,
});

/** @param {(series: Series) => string} name @returns {Chart} */
export const lagRecords = (name) => ({
  title: "Lag in records",
  lines: by("lag_records", name),
  unit: count,
  none: NO_LAG,
});

const NOT_MEASURED = "Not measured yet.";

/** @type {Chart[]} */
export const OF_PROCESS = [
  {
    title: "CPU, in percent of one core",
    lines: (all) =>
      by(
        "cpu_cores",
        () => "in use",
      )(all).map((line) => ({ ...line, values: line.values.map((cores) => cores && cores * 100) })),
    unit: (percent) => `${count(percent)} %`,
    none: NOT_MEASURED,
  },
  { title: "Heap memory", lines: by("heap_bytes", () => "in use"), unit: bytes, none: NOT_MEASURED },
];

/**
 * @param {Params} subject a topic, a group, a broker, or nothing for the cluster
 * @param {AbortSignal} left
 * @param {Chart[]} charts
 */
export function lastHour({ broker, ...subject }, left, ...charts) {
  /** @param {Answers["history"]} answer */
  const show = ({ series: all, endMs, stepMs, silentBrokers, isIncomplete }) => {
    if (silentBrokers.includes(Number(broker))) {
      return [el("p", { class: "none" }, "There are no charts, because only the broker itself has its measurements.")];
    }
    const series = all.filter((one) => broker === undefined || String(one.brokerId) === broker);
    const known = series.map(({ values }) => {
      const first = values.findIndex((value) => value !== null);
      return first < 0 ? 0 : values.length - first;
    });
    const span = { endMs, stepMs, steps: Math.max(STEPS_MIN, ...known) };
    const notes = [
      silentBrokers.length > 0 && broker === undefined
        ? `The charts lack what broker ${silentBrokers.join(", ")} measured.`
        : "",
      isIncomplete ? "There are more active topics and groups than the brokers keep a history for." : "",
    ].filter((note) => note !== "");
    return [
      el("div", { class: "charts" }, ...charts.map((one) => chart(one.title, one.lines(series), span, one))),
      notes.length > 0 ? el("p", { class: "faint" }, notes.join(" ")) : "",
    ];
  };
  return live("history", subject, left, show, REFRESH_MS);
}
