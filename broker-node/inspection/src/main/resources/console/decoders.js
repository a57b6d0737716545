// The ways to read the bytes of a key, a value or a header.
import { el } from "./elements.js";
import { bytes, time } from "./format.js";
import { line, parse, tree } from "./json.js";

/** @import { Content } from "./elements.js" */

/**
 * @typedef {object} Reading
 * @property {string} tag how the bytes were read, if that is not plain to see
 * @property {string} text for the clipboard
 * @property {() => Content} line
 * @property {() => Content} whole
 */

export const DECODERS = { "": "automatic", text: "text", json: "JSON", hex: "hex", integer: "integer", float: "float" };

const LINE_CHARS_MAX = 240;
const LINE_BYTES_MAX = 10;
const DUMP_WIDTH = 16;

/** The broker sends UTF-8 as text, and other bytes as hexadecimal digits. @param {Shown} shown */
export function bytesOf({ text, isBinary }) {
  return isBinary
    ? Uint8Array.from(text.split(" "), (pair) => Number.parseInt(pair, 16))
    : new TextEncoder().encode(text);
}

/** @param {Shown | null} shown @param {string} decoder one of DECODERS @returns {Reading} */
export function read(shown, decoder) {
  if (shown === null || shown.sizeBytes === 0) {
    const word = () => el("i", { class: "faint" }, shown === null ? "null" : "empty");
    return { tag: "", text: "", line: word, whole: word };
  }
  const text = () => (shown.isBinary ? new TextDecoder().decode(bytesOf(shown)) : shown.text);
  switch (decoder) {
    case "text":
      return plain(text());
    case "json":
      return structured(text()) ?? plain(text(), "not JSON");
    case "hex":
      return hex(shown);
    case "integer":
      return shown.sizeBytes <= 8 ? integer(shown) : hex(shown, "not an integer");
    case "float":
      return float(shown);
    default:
      return guess(shown);
  }
}

/** Small numbers are valid UTF-8 too, but no text has these control characters. @param {Shown} shown */
function isText({ text, isBinary }) {
  return !isBinary && ![...text.slice(0, 64)].some((char) => char < "\t");
}

/** @param {Shown} shown */
function guess(shown) {
  const { schema } = shown;
  if (schema?.json) {
    const tag = `${schema.format} ${schema.id}`;
    return structured(schema.json, tag) ?? plain(schema.json, tag);
  }
  if (isText(shown)) return structured(shown.text) ?? plain(shown.text);
  // Kafka's serializers for numbers write these sizes, mostly with a first byte of 0, as a schema's id has.
  if (shown.sizeBytes === 4 || shown.sizeBytes === 8) return integer(shown);
  return hex(shown, schema ? `schema ${schema.id}` : "binary");
}

/** Frameworks such as Spring write numbers of any size, and times, into headers. @param {string} name @param {Shown | null} shown @param {string} decoder */
export function readHeader(name, shown, decoder) {
  if (decoder || shown === null || isText(shown) || shown.sizeBytes > 8) return read(shown, decoder);
  const number = integer(shown);
  return /timestamp$/i.test(name) ? plain(time(Number(number.text)), "time") : number;
}

/** @param {string} text @returns {Reading} */
function plain(text, tag = "") {
  return { tag, text, line: () => text.slice(0, LINE_CHARS_MAX), whole: () => el("pre", {}, text) };
}

/** @param {string} text @returns {Reading | null} */
function structured(text, tag = "") {
  const json = parse(text);
  return json && { tag, text, line: () => line(json, LINE_CHARS_MAX), whole: () => tree(json) };
}

/** Signed and big-endian, as Java writes it. @param {Shown} shown */
function integer(shown) {
  const bits = shown.sizeBytes * 8;
  return plain(String(BigInt.asIntN(bits, BigInt(`0x${digits(bytesOf(shown), "")}`))), `int${bits}`);
}

/** @param {Shown} shown */
function float(shown) {
  const view = new DataView(bytesOf(shown).buffer);
  if (shown.sizeBytes === 4) return plain(String(view.getFloat32(0)), "float");
  return shown.sizeBytes === 8 ? plain(String(view.getFloat64(0)), "double") : hex(shown, "not a float");
}

/** @param {Shown} shown @returns {Reading} */
function hex(shown, tag = "") {
  const all = bytesOf(shown);
  const start = `${digits(all.subarray(0, LINE_BYTES_MAX))}${all.length > LINE_BYTES_MAX ? " …" : ""}`;
  const dump = () => {
    const rows = [];
    for (let at = 0; at < all.length; at += DUMP_WIDTH) {
      const part = all.subarray(at, at + DUMP_WIDTH);
      rows.push(`${at.toString(16).padStart(5, "0")}  ${digits(part).padEnd(DUMP_WIDTH * 3)} ${letters(part)}`);
    }
    return el("pre", { class: "dump" }, rows.join("\n"));
  };
  return {
    tag,
    text: digits(all),
    line: () => el("span", {}, el("span", { class: "name" }, start), " ", letters(all.subarray(0, LINE_CHARS_MAX))),
    whole: dump,
  };
}

/** @param {Uint8Array} all */
function digits(all, between = " ") {
  return Array.from(all, (byte) => byte.toString(16).padStart(2, "0")).join(between);
}

/** @param {Uint8Array} all */
function letters(all) {
  return Array.from(all, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : "·")).join("");
}

/** Says what is not shown of a part. @param {Shown | null} shown */
export function shortfall(shown) {
  return shown?.isCut || shown?.schema?.isCut ? `cut, ${bytes(shown.sizeBytes)} in all` : "";
}
