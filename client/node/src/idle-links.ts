// Keeps the links of finished calls for the next ones, because a new connection costs more CPU time than a call.

import type { Connection, Link } from "./connection";

// A broker may have gone unnoticed during a pause, above all while the event loop was busy. A call would then have an unknown
// outcome, so only a call that follows the last one at once goes without a probe.
const TRUSTED_MS = 10;
const IDLE_MS = 5_000;

/** A link is used by one caller at a time. An idle one does not keep the process alive. */
export class IdleLinks {
  readonly #idle: Array<{ link: Link; since: number; timer: NodeJS.Timeout }> = [];
  #isClosed = false;

  constructor(private readonly connection: Connection) {}

  /** A link that is not trusted has to be probed before a call that must not be repeated. */
  take(): { link: Link; isTrusted: boolean } {
    for (let idle = this.#idle.pop(); idle; idle = this.#idle.pop()) {
      const { link, since, timer } = idle;
      clearTimeout(timer);
      if (link.isReady && link.address === this.connection.address)
        return { link, isTrusted: performance.now() - since < TRUSTED_MS };
      link.close();
    }
    return { link: this.connection.open(), isTrusted: false };
  }

  /** Takes back a link whose last call has succeeded. */
  keep(link: Link): void {
    if (this.#isClosed) return link.close();
    // The timers expire in the order of the list.
    const timer = setTimeout(() => this.#idle.shift()?.link.close(), IDLE_MS).unref();
    this.#idle.push({ link, since: performance.now(), timer });
  }

  close(): void {
    this.#isClosed = true;
    for (const { link, timer } of this.#idle.splice(0)) {
      clearTimeout(timer);
      link.close();
    }
  }
}
