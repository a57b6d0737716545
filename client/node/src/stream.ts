import type { EventEmitter } from "node:events";
import { type StatusObject, status } from "@grpc/grpc-js";
import { type LograftError, ofCall } from "./errors";

/** What a stream needs of a call of gRPC. */
interface Call<Request> extends Pick<EventEmitter, "on"> {
  readonly writableEnded: boolean;
  write(request: Request): unknown;
  end(): unknown;
}

/** A stream whose responses wait in a queue. The queue is not limited, so the protocol must be: by credit, for example. */
export class QueuedStream<Request, Response> {
  /** Is told of a failure at once, even if no one waits for the stream. */
  onFailure?: (error: LograftError) => void;
  readonly #call: Call<Request>;
  readonly #responses: Response[] = [];
  #error?: LograftError;
  #isOver = false;
  #wake = () => {};

  constructor(call: Call<Request>, address: string) {
    this.#call = call;
    call.on("data", (response: Response) => {
      this.#responses.push(response);
      this.wake();
    });
    call.on("error", (ended: Error & StatusObject) => {
      this.#error = ofCall(ended, address);
      this.onFailure?.(this.#error);
      this.wake();
    });
    // A failed stream has an "end" too, so only both events together mean success.
    let missing = 2;
    const count = () => {
      this.#isOver = --missing === 0;
      this.wake();
    };
    call.on("end", count).on("status", ({ code }: StatusObject) => code === status.OK && count());
  }

  /** True once the broker has ended the stream without an error, and all responses are taken. */
  get hasEnded(): boolean {
    return this.#isOver && this.#responses.length === 0;
  }

  /** Is set as soon as the stream has failed, though responses may still wait. */
  get failure(): LograftError | undefined {
    return this.#error;
  }

  /** True if the stream is open, and no response waits. */
  get isQuiet(): boolean {
    return this.#responses.length === 0 && !this.#error && !this.#isOver;
  }

  send(request: Request): void {
    if (!this.#error && !this.#isOver && !this.#call.writableEnded) this.#call.write(request);
  }

  /** The next response that is there. Throws the error with which the stream ended. */
  poll(): Response | undefined {
    if (this.#responses.length === 0 && this.#error) throw this.#error;
    return this.#responses.shift();
  }

  /** Waits until something happens on the stream, {@link wake} is called, or the time is over. For one caller at a time. */
  async changed(timeoutMs: number): Promise<void> {
    if (!this.isQuiet) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      timer = setTimeout(resolve, timeoutMs);
    });
    clearTimeout(timer);
  }

  wake(): void {
    this.#wake();
  }

  /** Closes the sending side. The broker then answers what is open, and ends the stream. */
  finish(): void {
    this.#call.end();
  }
}
