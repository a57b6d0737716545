// Hands new credentials to open streams, which the broker would otherwise end when the old ones expire.

import { textOf } from "./errors";

export const TICKET_HEADER = "lograft-renewal-ticket";
const CHECK_MS = 1_000;

/** What a renewal needs of its link. */
interface Credentials {
  /** Changes with the credentials. */
  identity(): Promise<string>;
  /** Calls RenewCredentials, signed in with the current credentials. */
  renew(tickets: string[]): Promise<unknown>;
}

/** Looks at the credentials once a second, while its link has streams with tickets. */
export class Renewal {
  /** The identity of the credentials that each ticket's stream has. */
  readonly #streams = new Map<string, string>();
  #timer?: NodeJS.Timeout;
  #isChecking = false;
  #failures = 0;

  constructor(
    private readonly credentials: Credentials,
    private readonly warn: (message: string) => void,
  ) {}

  add(ticket: string, identity: string): void {
    this.#streams.set(ticket, identity);
    this.#timer ??= setInterval(() => void this.#check(), CHECK_MS).unref();
  }

  remove(ticket: string): void {
    this.#streams.delete(ticket);
    if (this.#streams.size === 0) this.clear();
  }

  clear(): void {
    this.#streams.clear();
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #check(): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      const identity = await this.credentials.identity();
      const outdated = [...this.#streams].filter(([, used]) => used !== identity).map(([ticket]) => ticket);
      if (outdated.length > 0) await this.credentials.renew(outdated);
      for (const ticket of outdated) if (this.#streams.has(ticket)) this.#streams.set(ticket, identity);
      this.#failures = 0;
    } catch (error) {
      // One failure is usual while the files are being replaced. The second and every 30th are worth a warning.
      if (this.#streams.size > 0 && this.#failures++ % 30 === 1) {
        this.warn(`renewing the credentials of a stream is retried: ${textOf(error)}`);
      }
    } finally {
      this.#isChecking = false;
    }
  }
}
