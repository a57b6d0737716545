// The table of a topic's or a broker's settings, with durations and sizes in units.
import { el, table } from "./elements.js";
import { duration } from "./format.js";
import { withContact } from "./viewer.js";

/** @import { Content } from "./elements.js" */

const LONG_MAX = "9223372036854775807";
const MS_BY_SUFFIX = new Map(Object.entries({ ms: 1, seconds: 1000, minutes: 60_000, hours: 3_600_000 }));

/** The value as people say it; empty if it has no unit. @param {Pick<Setting, "name" | "value">} setting */
function inUnits({ name, value }) {
  if (value === LONG_MAX || (value === "-1" && /retention\.(ms|bytes|minutes|hours)$/.test(name))) return "no limit";
  if (value === "-2" && name.includes("local.retention.")) return `same as ${name.replace("local.", "")}`;
  if (!/^[1-9]\d*$/.test(value)) return "";
  const ms = MS_BY_SUFFIX.get(name.slice(name.lastIndexOf(".") + 1));
  if (ms) return duration(Number(value) * ms);
  if (!/\bbytes\b/.test(name)) return "";
  // Such settings are mostly powers of two.
  const step = Math.min(4, Math.floor(Math.log2(Number(value)) / 10));
  const size = `${Number((Number(value) / 1024 ** step).toFixed(1))} ${["B", "KiB", "MiB", "GiB", "TiB"][step]}`;
  return name.endsWith("per.second") ? `${size}/s` : size;
}

/** @param {Pick<Setting, "name" | "value">} setting */
export function settingText(setting) {
  return inUnits(setting) || setting.value || "–";
}

/** Those that someone has set come first. @param {Setting[]} all @param {(setting: Setting) => Content} [change] */
export function settings(all, change) {
  /** @param {Setting} one */
  const isDefault = (one) => one.source === "default";
  return table(
    all.toSorted((one, other) => Number(isDefault(one)) - Number(isDefault(other))),
    {
      Setting: (one) => el("code", { class: "setting" }, one.name),
      Value: (one) => el(isDefault(one) ? "span" : "b", { class: "value", title: one.value }, settingText(one)),
      Source: (one) => el("span", { class: isDefault(one) ? "faint" : "" }, one.source),
      ...(change ? { "#": change } : {}),
    },
    withContact("You may not see these settings"),
  );
}
