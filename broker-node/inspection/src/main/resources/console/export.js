// Takes records out of the page: to the clipboard, or into a file that `lograft produce --input json` reads.
import { notify } from "./actions.js";
import { bytesOf } from "./decoders.js";
import { el } from "./elements.js";
import { ask } from "./requests.js";

/** @param {ConsoleRecordView} record */
function isCut({ key, value, headers, headerCount }) {
  const parts = [key, value, ...headers.flatMap((header) => [header.key, header.value])];
  return headerCount > headers.length || parts.some((part) => part?.isCut);
}

/** The list has only the start of long records. @param {string} topic @param {ConsoleRecordView} record */
export async function inFull(topic, record) {
  if (!isCut(record) && !record.key?.schema?.isCut && !record.value?.schema?.isCut) return record;
  const place = { topic, partition: String(record.partition), from: String(record.offset), alone: "true" };
  const [found] = (await ask("records", place)).records;
  if (found?.offset !== record.offset) throw new Error(`The record at offset ${record.offset} cannot be read now.`);
  return found;
}

/** A record as `lograft consume --output json` prints it. @param {string} topic @param {ConsoleRecordView} listed */
export async function jsonLine(topic, listed) {
  const record = await inFull(topic, listed);
  const { partition, offset, timestampMs } = record;
  if (isCut(record)) {
    throw new Error(`The record at offset ${offset} of partition ${partition} is too large. Use lograft consume.`);
  }
  const headers = record.headers.map(({ key, value }) => ({ key: key.text, ...part("value", value) }));
  const parts = { ...part("key", record.key), ...part("value", record.value) };
  return JSON.stringify({ topic, partition, offset, timestampMs, ...parts, headers });
}

/** @param {string} name @param {Shown | null} shown */
function part(name, shown) {
  if (!shown?.isBinary) return { [name]: shown?.text ?? null };
  return { [`${name}Base64`]: btoa(Array.from(bytesOf(shown), (byte) => String.fromCharCode(byte)).join("")) };
}

/** In the order of the log, so that producing the file keeps that order. @param {string} topic @param {ConsoleRecordView[]} records */
export async function download(topic, records) {
  const lines = [];
  for (const record of records.toSorted((one, other) => one.partition - other.partition || one.offset - other.offset)) {
    lines.push(`${await jsonLine(topic, record)}\n`);
  }
  const href = URL.createObjectURL(new Blob(lines, { type: "application/x-ndjson" }));
  el("a", { href, download: `${topic}.jsonl` }).click();
  URL.revokeObjectURL(href);
}

/** @param {string} text */
export async function copy(text) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
  } else {
    // Browsers keep that interface from pages without TLS on other machines.
    const fill = (/** @type {ClipboardEvent} */ event) => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    addEventListener("copy", fill);
    const isCopied = document.execCommand("copy");
    removeEventListener("copy", fill);
    if (!isCopied) throw new Error("The browser does not allow copying here.");
  }
  notify("Copied.");
}
