// What applications write and read.

import { LograftError } from "./errors";
import type { Header, Header__Output } from "./generated/lograft/v1/Header";
import type { LogRecord__Output } from "./generated/lograft/v1/LogRecord";
import type { PackedRecords__Output } from "./generated/lograft/v1/PackedRecords";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";

// For the tags and lengths of a field, and for the numbers of a record.
const FIELD_BYTES = 16;
// Of each record in PackedRecords.entries.
const ENTRY_BYTES = 28;

/** About what the objects of a queued record take. */
export const RECORD_OVERHEAD_BYTES = 500;
/** A larger request would end the whole stream. */
export const REQUEST_BYTES_MAX = (16 << 20) - 1024;

/** Text is written as UTF-8. */
export type Data = Uint8Array | string | null;

/** A record to write. */
export interface Message {
  topic: string;
  /** Null is a tombstone. */
  value: Data;
  key?: Data;
  headers?: Readonly<Record<string, Data>> | ReadonlyArray<readonly [string, Data]>;
  /** By default the key chooses the partition, as in Kafka's Java client. */
  partition?: number;
  /** By default the time at which the broker receives the record. */
  timestampMs?: number;
  /** Queues deliver the record no earlier than this, in milliseconds since 1970. */
  deliverAtMs?: number;
}

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface Position extends TopicPartition {
  offset: number;
}

/** Where a record was written. */
export interface Published {
  topic: string;
  /** -1 if a transaction was repeated after it had been written, and its message named no partition. */
  partition: number;
  /** Null if the record was resent, and the broker no longer knows the offset of the first attempt. */
  offset: number | null;
}

/** A record that was read. */
export interface LogRecord extends Position {
  key: Buffer | null;
  value: Buffer | null;
  headers: Array<[string, Buffer | null]>;
  timestampMs: number;
}

let lastNamed = { topic: "", partition: 0, name: "-0" };

/** Such as "orders-0". Records come in runs of one partition, and a map finds a string faster if it has seen it before. */
export function nameOf({ topic, partition }: TopicPartition): string {
  if (topic !== lastNamed.topic || partition !== lastNamed.partition)
    lastNamed = { topic, partition, name: `${topic}-${partition}` };
  return lastNamed.name;
}

/** Copies the bytes, so that the caller may reuse its buffers while the record is retried. */
export function toWire({
  topic,
  value,
  key,
  headers,
  partition,
  timestampMs,
  deliverAtMs,
}: Message): PublishOneRequest {
  if (typeof topic !== "string") throw new TypeError("a message needs a topic");
  if (value === undefined) throw new TypeError("a message needs a value; null writes a tombstone");
  if (!Number.isInteger(partition ?? 0) || Math.abs(partition ?? 0) >= 2 ** 31)
    throw new TypeError("a partition is a whole number");
  if (!isTime(timestampMs) || !isTime(deliverAtMs))
    throw new TypeError("timestampMs and deliverAtMs are numbers of milliseconds");
  if (deliverAtMs && deliverAtMs > 0 && deliverAtMs < Date.UTC(1973, 0)) {
    throw new RangeError(
      `deliverAtMs ${deliverAtMs} is before 1973; give milliseconds since 1970, not seconds or a delay`,
    );
  }
  return {
    topic,
    partition,
    record: {
      key: bytes(key),
      value: bytes(value),
      headers: headers && headersToWire(headers),
      timestampMs: timestampMs && Math.floor(timestampMs),
      deliverAtMs: deliverAtMs && Math.ceil(deliverAtMs),
    },
  };
}

function isTime(ms: number | undefined): boolean {
  return Number.isFinite(ms ?? 0) && Math.abs(ms ?? 0) <= Number.MAX_SAFE_INTEGER;
}

function headersToWire(headers: NonNullable<Message["headers"]>): Header[] {
  const pairs: Array<readonly [string, Data]> = Symbol.iterator in headers ? [...headers] : Object.entries(headers);
  return pairs.map(([name, data]) => ({ key: String(name), value: bytes(data) }));
}

/** At least the encoded size. */
export function sizeOf({ topic = "", record }: PublishOneRequest): number {
  let size = Buffer.byteLength(topic) + (record?.key?.length ?? 0) + (record?.value?.length ?? 0) + 4 * FIELD_BYTES;
  if (record?.headers)
    for (const { key = "", value } of record.headers)
      size += Buffer.byteLength(key) + (value?.length ?? 0) + FIELD_BYTES;
  return size;
}

/** As {@link sizeOf}, but throws for a record that no request can carry. */
export function sizeToPublish(record: PublishOneRequest): number {
  const size = sizeOf(record);
  if (size > REQUEST_BYTES_MAX)
    throw new LograftError("RECORD_TOO_LARGE", `the record has ${size} bytes; the limit is ${REQUEST_BYTES_MAX}`);
  return size;
}

export function fromWire({ topic, partition, offset, key, value, headers, timestampMs }: LogRecord__Output): LogRecord {
  return {
    topic,
    partition,
    offset,
    key: key ?? null,
    value: value ?? null,
    headers: headers.map(pairOf),
    timestampMs,
  };
}

/** The keys and values share the memory of the response. */
export function unpack({ runs, entries, contents, headers }: PackedRecords__Output): LogRecord[] {
  const view = new DataView(entries.buffer, entries.byteOffset, entries.length);
  const long = (at: number) => view.getUint32(at, true) + view.getInt32(at + 4, true) * 2 ** 32;
  let [position, headerIndex] = [0, 0];
  const nextBytes = (size: number) => (size < 0 ? null : contents.subarray(position, (position += size)));
  const nextHeaders = (count: number) =>
    count > 0 ? headers.slice(headerIndex, (headerIndex += count)).map(pairOf) : [];
  const records: LogRecord[] = [];
  for (const { topic, partition, count } of runs) {
    for (let left = count; left > 0; left--) {
      const at = records.length * ENTRY_BYTES;
      records.push({
        topic,
        partition,
        offset: long(at),
        key: nextBytes(view.getInt32(at + 16, true)),
        value: nextBytes(view.getInt32(at + 20, true)),
        headers: nextHeaders(view.getInt32(at + 24, true)),
        timestampMs: long(at + 8),
      });
    }
  }
  return records;
}

function pairOf({ key, value }: Header__Output): [string, Buffer | null] {
  return [key, value ?? null];
}

function bytes(data: Data | undefined): Buffer | undefined {
  if (data === null || data === undefined) return undefined;
  if (typeof data === "string" || data instanceof Uint8Array) return Buffer.from(data);
  throw new TypeError(`keys, values and headers are strings, bytes or null, not ${typeof data}; try JSON.stringify`);
}
