// Spans for sends and handlers, if the application has OpenTelemetry's API and has registered a provider.

import type * as OpenTelemetry from "@opentelemetry/api";
import type { Connection } from "./connection";
import { LograftError } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import { version } from "./generated/version";
import type { LogRecord } from "./records";

type Api = typeof OpenTelemetry;
type Headers = Iterable<readonly [string, unknown]>;

/** Where a record was written, as far as that is known. */
interface Place {
  partition: number;
  offset: number | null;
}

const NAME = "@lograft/client";
const PARTITION = "messaging.destination.partition.id";
const OFFSET = "messaging.lograft.offset";

/** Null if the API is not installed, and undefined before the first attempt to load it. */
let loaded: Api | null | undefined;
const tracers = new WeakMap<Connection, Tracer>();

/** Undefined if nothing is traced. Many applications have the API only as a dependency of another library. */
export function tracerOf(connection: Connection): Tracer | undefined {
  if (!connection.tracing) return undefined;
  if (loaded === undefined) loaded = load(connection);
  if (loaded === null) return undefined;
  let tracer = tracers.get(connection);
  if (!tracer) tracers.set(connection, (tracer = new Tracer(loaded, connection.warn)));
  return tracer.hasProvider ? tracer : undefined;
}

function load({ warn }: Connection): Api | null {
  try {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- The dependency is optional.
    return require("@opentelemetry/api") as Api;
  } catch (error) {
    const isAbsent = (error as NodeJS.ErrnoException).code === "MODULE_NOT_FOUND";
    if (!isAbsent) warn(`nothing is traced, because OpenTelemetry's API does not load: ${String(error)}`);
    return null;
  }
}

/** The span of one send. */
export interface Send {
  written(place?: Place): void;
  failed(error: unknown): void;
}

/** Samplers, processors and propagators are the application's code. If one throws, the record continues without that step. */
export class Tracer {
  #hasWarned = false;
  #hasProvider = false;

  constructor(
    private readonly api: Api,
    private readonly warn: (message: string) => void,
  ) {}

  /** The application may register its provider after it has connected. */
  get hasProvider(): boolean {
    this.#hasProvider ||= this.#guarded(this.#findsProvider) ?? false;
    return this.#hasProvider;
  }

  readonly #findsProvider = (): boolean => {
    const provider = this.api.trace.getTracerProvider();
    return (
      !(provider instanceof this.api.ProxyTracerProvider) || provider.getDelegateTracer(NAME, version) !== undefined
    );
  };

  /**
   * Starts a span, and writes its context into the request's headers. The parent is the active span. Without one it is the
   * context that the record already has, so that the relay of an outbox continues the trace of each row.
   */
  startSend(request: PublishOneRequest): Send {
    const { context, SpanKind } = this.api;
    const sender = context.active();
    const own = this.#read(
      sender,
      (request.record?.headers ?? []).map(({ key = "", value }) => [key, value] as const),
    );
    const parent = this.#spanIn(sender) ? sender : own;
    const span = this.#start("send", request.topic ?? "", SpanKind.PRODUCER, parent, own);
    this.#guarded(() => this.#write(this.#within(parent, span), request));
    return { written: (place) => this.#end(span, place), failed: (error) => this.#fail(span, error) };
  }

  /**
   * Runs the work in a span that is a child of the record's send. The active span is only linked. As the parent of records
   * without a context, it would collect all that a reader ever handles in one trace.
   */
  async process<Result>(
    record: LogRecord,
    reader: { group?: string; attempt?: number },
    work: () => Result,
  ): Promise<Awaited<Result>> {
    const { context, ROOT_CONTEXT, SpanKind } = this.api;
    const parent = this.#read(ROOT_CONTEXT, record.headers);
    const span = this.#start("process", record.topic, SpanKind.CONSUMER, parent, context.active(), {
      ...placeAttributes(record),
      ...(reader.group && { "messaging.consumer.group.name": reader.group }),
      ...(reader.attempt && { "messaging.lograft.attempt": reader.attempt }),
    });
    try {
      const result = await context.with(this.#within(parent, span), work);
      this.#end(span);
      return result;
    } catch (error) {
      this.#guarded(() => span?.recordException(error instanceof Error ? error : String(error)));
      this.#fail(span, error);
      throw error;
    }
  }

  #start(
    operation: string,
    topic: string,
    kind: OpenTelemetry.SpanKind,
    parent: OpenTelemetry.Context,
    related: OpenTelemetry.Context,
    more = {},
  ) {
    return this.#guarded(() => {
      const linked = this.#spanIn(related);
      const links = linked && linked.spanId !== this.#spanIn(parent)?.spanId ? [{ context: linked }] : [];
      const attributes = {
        "messaging.system": "lograft",
        "messaging.operation.name": operation,
        "messaging.operation.type": operation,
        "messaging.destination.name": topic,
        ...more,
      };
      return this.api.trace
        .getTracer(NAME, version)
        .startSpan(`${operation} ${topic}`, { kind, links, attributes }, parent);
    });
  }

  #end(span: OpenTelemetry.Span | undefined, place?: Place): void {
    this.#guarded(() => span?.setAttributes(place ? placeAttributes(place) : {}).end());
  }

  #fail(span: OpenTelemetry.Span | undefined, error: unknown): void {
    this.#guarded(() => {
      const type =
        error instanceof LograftError ? error.code : error instanceof Error ? error.constructor.name : "_OTHER";
      span?.setAttribute("error.type", type).setStatus({ code: this.api.SpanStatusCode.ERROR, message: String(error) });
    });
    this.#end(span);
  }

  #spanIn(context: OpenTelemetry.Context): OpenTelemetry.SpanContext | undefined {
    const found = this.api.trace.getSpanContext(context);
    return found && this.api.isSpanContextValid(found) ? found : undefined;
  }

  /** If the span could not be started, its parent is passed on, so that the trace has only a gap. */
  #within(parent: OpenTelemetry.Context, span: OpenTelemetry.Span | undefined): OpenTelemetry.Context {
    return span ? this.api.trace.setSpan(parent, span) : parent;
  }

  /** The last header of a name counts, in any case. Propagators ignore values that they cannot parse. */
  #read(base: OpenTelemetry.Context, headers: Headers): OpenTelemetry.Context {
    const values = new Map([...headers].map(([name, value]) => [name.toLowerCase(), value]));
    const getter = {
      keys: () => [...values.keys()],
      get: (_: unknown, name: string) => values.get(name.toLowerCase())?.toString(),
    };
    return this.#guarded(() => this.api.propagation.extract(base, values, getter)) ?? base;
  }

  #write(context: OpenTelemetry.Context, { record }: PublishOneRequest): void {
    const fields: Record<string, string> = {};
    this.api.propagation.inject(context, fields);
    const replaced = new Set(Object.keys(fields).map((name) => name.toLowerCase()));
    // The state belongs to the parent that is replaced, and an empty new state writes no header.
    if (replaced.has("traceparent")) replaced.add("tracestate");
    const kept = (record?.headers ?? []).filter(({ key = "" }) => !replaced.has(key.toLowerCase()));
    if (record)
      record.headers = [...kept, ...Object.entries(fields).map(([key, value]) => ({ key, value: Buffer.from(value) }))];
  }

  #guarded<Result>(step: () => Result): Result | undefined {
    try {
      return step();
    } catch (error) {
      if (this.#hasWarned) this.api.diag.debug("lograft: tracing failed", error);
      else
        this.warn(
          `tracing failed, which affects no record; later failures go to OpenTelemetry's debug log: ${String(error)}`,
        );
      this.#hasWarned = true;
      return undefined;
    }
  }
}

function placeAttributes({ partition, offset }: Place): OpenTelemetry.Attributes {
  return { ...(partition >= 0 && { [PARTITION]: String(partition) }), ...(offset !== null && { [OFFSET]: offset }) };
}

/** Ends the spans with the outcome of their records, and passes that on. `places` finds each record's place in the result. */
export async function endedBy<Result>(
  sends: Send[],
  outcome: Promise<Result>,
  places: (result: Result) => Place[],
): Promise<Result> {
  try {
    const result = await outcome;
    const written = places(result);
    sends.forEach((send, index) => send.written(written[index]));
    return result;
  } catch (error) {
    for (const send of sends) send.failed(error);
    throw error;
  }
}
