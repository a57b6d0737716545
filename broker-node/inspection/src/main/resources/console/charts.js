// A line chart over time. Its legend has the newest values, or those under the pointer.
import { el } from "./elements.js";
import { time } from "./format.js";

/** @typedef {{ name: string, values: (number | null)[] }} Line */
/** @typedef {{ endMs: number, stepMs: number, steps: number }} Span the newest steps of the lines, which are drawn */
/**
 * @typedef {object} Look
 * @property {(value: number) => string} unit
 * @property {string} none what stands in place of lines
 * @property {number[]} [sizes] of the units in which the axis is round, if they are not powers of ten
 */

const HEIGHT = 100;
const COLOURS = 6;

/**
 * @param {string} title
 * @param {Line[]} lines
 * @param {Span} span
 * @param {Look} look
 */
export function chart(title, lines, span, { unit, none, sizes = [1] }) {
  const drawn = lines
    .map(({ name, values }) => ({ name, values: values.slice(-span.steps) }))
    .filter(({ values }) => values.some((value) => value !== null));
  const caption = el("figcaption", {}, el("h3", {}, title));
  if (drawn.length === 0) return el("figure", { class: "chart" }, caption, el("p", { class: "faint" }, none));

  const last = span.steps - 1;
  const peak = Math.max(...drawn.flatMap(({ values }) => values.map((value) => value ?? 0)));
  const size = sizes.findLast((one) => one <= peak) ?? 1;
  const top = roundUp(peak / size) * size;
  /** @param {number} step */
  const timeOf = (step) => time(span.endMs - (last - step) * span.stepMs);
  const cursor = svg("line", { class: "cursor", y1: "0", y2: String(HEIGHT), x1: "-9", x2: "-9" });
  const plot = svg(
    "svg",
    { viewBox: `0 0 ${last} ${HEIGHT}`, preserveAspectRatio: "none", role: "img" },
    ...[0, HEIGHT / 2, HEIGHT].map((y) => svg("path", { class: "grid", d: `M0 ${y}H${last}` })),
    ...drawn.map(({ values }, index) => curve(values, top, index)),
    cursor,
  );
  plot.ariaLabel = `${title}, at most ${unit(peak)}`;
  const pointed = el("time", { class: "faint" });
  const legend = el("ul");
  /** @param {number | null} step null for the newest */
  const point = (step) => {
    for (const end of ["x1", "x2"]) cursor.setAttribute(end, String(step ?? -9));
    pointed.textContent = step === null ? "" : timeOf(step).slice(11, 19);
    legend.replaceChildren(
      ...drawn.map(({ name, values }, index) => {
        const value = step === null ? (values[last] ?? values[last - 1]) : values[step];
        const text = el("b", {}, value === null ? "–" : unit(value));
        return el("li", { class: `line-${index % COLOURS}` }, el("span", { title: name }, name), text);
      }),
    );
  };
  plot.addEventListener("pointermove", ({ clientX }) => {
    const { left, width } = plot.getBoundingClientRect();
    point(Math.min(last, Math.max(0, Math.round(((clientX - left) / width) * last))));
  });
  plot.addEventListener("pointerleave", () => point(null));
  point(null);
  caption.append(pointed);
  /** @param {string} look @param {string[]} labels */
  const axis = (look, labels) => el("div", { class: look }, ...labels.map((label) => el("span", {}, label)));
  const times = [0, last / 2, last].map((step) => timeOf(step).slice(11, 16));
  return el(
    "figure",
    { class: "chart" },
    caption,
    el("div", { class: "plot" }, axis("y", [unit(top), unit(top / 2), "0"]), plot, axis("x", times)),
    legend,
  );
}

/** A top of the axis that has a round half. @param {number} peak */
function roundUp(peak) {
  const power = 10 ** Math.floor(Math.log10(Math.max(peak, 1)));
  return power * ([2, 4, 6, 8, 10].find((factor) => factor * power >= peak) ?? 10);
}

/** The line has a gap where nothing was measured. @param {(number | null)[]} values @param {number} top @param {number} index */
function curve(values, top, index) {
  /** @type {[number, number][][]} */
  const runs = [];
  values.forEach((value, step) => {
    if (value === null) return;
    if ((values[step - 1] ?? null) === null) runs.push([]);
    runs[runs.length - 1].push([step, HEIGHT - (value / top) * HEIGHT]);
  });
  /** @param {[number, number][]} run */
  const through = (run) => `M${run.map(([x, y]) => `${x} ${y.toFixed(1)}`).join("L")}h0`;
  return svg(
    "g",
    { class: `line-${index % COLOURS}` },
    svg("path", { class: "area", d: runs.map((run) => `${through(run)}V${HEIGHT}H${run[0][0]}Z`).join("") }),
    svg("path", { class: "stroke", d: runs.map(through).join("") }),
  );
}

/**
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag @param {Record<string, string>} attributes @param {Node[]} children
 */
function svg(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return /** @type {SVGElementTagNameMap[Tag]} */ (element);
}
