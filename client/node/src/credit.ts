// How much a broker may send ahead to a subscription.

export const INITIAL_BYTES = 1 << 20;
const BYTES_MAX = 16 << 20;
const ROUND_MS_MAX = 1_000;

/**
 * Doubles the window whenever the application has handled all of it within a second, and has still had to wait. So a
 * long link gets a large window, and a slow application keeps a small one, here and at the broker.
 */
export class GrowingCredit {
  #window = INITIAL_BYTES;
  #round = { began: -Infinity, handled: 0, hasWaited: false };

  /** The credit to give for a handled response. The buffer is dry if no other response waits. */
  refill(used: number, now: number, isDry: boolean): number {
    const nextRound = { began: now, handled: 0, hasWaited: false };
    if (now - this.#round.began > ROUND_MS_MAX) this.#round = nextRound;
    else this.#round.handled += used;
    this.#round.hasWaited ||= isDry;
    if (this.#round.handled < this.#window || !this.#round.hasWaited || this.#window === BYTES_MAX) return used;
    const growth = this.#window;
    this.#window += growth;
    this.#round = nextRound;
    return used + growth;
  }
}
