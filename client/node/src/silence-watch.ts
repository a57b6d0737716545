// Notices that the broker of a stream is gone, without the pings of gRPC. Node.js cannot ping a connection after a GOAWAY,
// and gRPC then ends its streams. A broker sends a GOAWAY when a certificate expires, also if the streams were renewed.

import { LograftError, textOf } from "./errors";

const CHECK_MS = 1_000;
// Longer than the time between two heartbeats, so a broker that answers them is not probed.
const PROBE_AFTER_CHECKS = 7;
// A probe may take a newer connection than the stream, so it can miss the loss of only the older one.
const SILENT_CHECKS_MAX = 60;

/** Probes the broker of a silent stream. Silence alone proves little: a large response may take long on a slow network. */
export class SilenceWatch {
  readonly #timer = setInterval(() => void this.#check(), CHECK_MS).unref();
  #silentChecks = 0;
  #responseCount = 0;
  #isProbing = false;

  constructor(
    private readonly probe: () => Promise<void>,
    private readonly onLost: (reason: string) => void,
  ) {}

  heard(): void {
    this.#silentChecks = 0;
    this.#responseCount++;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #check(): Promise<void> {
    if (++this.#silentChecks >= SILENT_CHECKS_MAX) {
      return this.onLost(`no heartbeat was answered for ${SILENT_CHECKS_MAX * CHECK_MS} ms`);
    }
    if (this.#silentChecks % PROBE_AFTER_CHECKS !== 0 || this.#isProbing) return;
    const responseCount = this.#responseCount;
    this.#isProbing = true;
    try {
      await this.probe();
    } catch (error) {
      // A refusal, such as that of an expired token, shows that the broker is there.
      const isRefused = error instanceof LograftError && !["UNAVAILABLE", "REQUEST_TIMED_OUT"].includes(error.code);
      if (!isRefused && responseCount === this.#responseCount)
        this.onLost(`the broker does not answer: ${textOf(error)}`);
    } finally {
      this.#isProbing = false;
    }
  }
}
