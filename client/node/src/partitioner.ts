// Chooses a record's partition once, so that a resent record goes to the same one even if the topic has grown.

import { BATCH_BYTES, BATCH_RECORDS } from "./send-window";

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

/** The hash of the Java SDK and of Kafka's Java client, without its sign bit. */
export function murmur2(key: Buffer): number {
  const whole = key.length & ~3;
  let hash = SEED ^ key.length;
  for (let at = 0; at < whole; at += 4) {
    const word = Math.imul(key.readInt32LE(at), MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(word ^ (word >>> 24), MULTIPLIER);
  }
  if (whole < key.length) hash = Math.imul(hash ^ key.readUIntLE(whole, key.length - whole), MULTIPLIER);
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return (hash ^ (hash >>> 15)) & 0x7fff_ffff;
}

/** For one topic, as a broker described it at one time. */
export class Partitioner {
  #sticky: number;
  #recordsLeft = 0;
  #bytesLeft = 0;

  constructor(
    private readonly hasLeader: readonly boolean[],
    private readonly isStalled: (partition: number) => boolean,
    readonly describedAt: number,
  ) {
    this.#sticky = Math.floor(Math.random() * hasLeader.length);
  }

  has(partition: number): boolean {
    return partition >= 0 && partition < this.hasLeader.length;
  }

  /** Records without a key stay with a partition for a batch's worth, and avoid those that do not work. */
  choose(key: Buffer | undefined, size: number): number {
    const count = this.hasLeader.length;
    if (key) return murmur2(key) % count;
    if (this.#recordsLeft === 0 || this.#bytesLeft < size || this.isStalled(this.#sticky)) {
      for (let step = 0; step < count; step++) {
        this.#sticky = (this.#sticky + 1) % count;
        if (this.hasLeader[this.#sticky] && !this.isStalled(this.#sticky)) break;
      }
      this.#recordsLeft = BATCH_RECORDS;
      this.#bytesLeft = BATCH_BYTES;
    }
    this.#recordsLeft--;
    this.#bytesLeft -= size;
    return this.#sticky;
  }
}
