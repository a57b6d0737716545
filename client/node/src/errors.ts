// Turns the failures of brokers and of gRPC into one error.

import { inspect, types } from "node:util";
import { type StatusObject, status } from "@grpc/grpc-js";
import { readErrorInfo } from "./error-info";

// A missing topic and a damaged batch are left out: waiting does not fix them.
const RETRIABLE = new Set(
  `BUSY REQUEST_TIMED_OUT UNAVAILABLE NOT_ENOUGH_REPLICAS NOT_ENOUGH_REPLICAS_AFTER_APPEND OUTCOME_UNKNOWN DISK_FULL
  STORAGE_ERROR OFFSET_NOT_AVAILABLE NOT_LEADER FENCED_LEADER_EPOCH UNKNOWN_LEADER_EPOCH LEADER_NOT_AVAILABLE
  NOT_CONTROLLER CONTROLLER_UNAVAILABLE BROKER_FENCED NO_ELIGIBLE_LEADER NOT_COORDINATOR COORDINATOR_NOT_AVAILABLE
  REBALANCE_IN_PROGRESS`.split(/\s+/),
);

const CODES_OF_GRPC: Partial<Record<status, string>> = {
  [status.UNAUTHENTICATED]: "UNAUTHENTICATED",
  [status.UNIMPLEMENTED]: "UNSUPPORTED_VERSION",
  [status.RESOURCE_EXHAUSTED]: "RECORD_TOO_LARGE",
  [status.DEADLINE_EXCEEDED]: "REQUEST_TIMED_OUT",
};

// At these limits a broker refuses a stream before it writes any of its records.
const ADMISSION_LIMITS = new Set(["publish-streams", "open-calls", "max.connections", "max.connections.per.ip"]);

// What follows the reason, for each remedy. A broker's own advice is for the command line and for bare streams.
const ADVICE = new Map([
  ["PROVIDE_CREDENTIALS", "; pass the client's files with connect({ security: DIR }) or LOGRAFT_SECURITY"],
  ["RESEND_RECORDS", ""], // The publisher opens a new stream by itself.
]);

/** What a broker sends beside a failure's code and message. */
interface FailureFields {
  reason?: string;
  remedy?: string;
  limit?: string;
  details?: Record<string, string>;
}

/** A failure, with a `code` from the manual's list of errors, such as "UNKNOWN_TOPIC". */
export class LograftError extends Error {
  override readonly name = "LograftError";
  /** What fixes the failure, such as "PROVIDE_CREDENTIALS". It may be empty. */
  readonly remedy: string;
  /** The name of the broker's limit that was reached, or empty. */
  readonly limit: string;
  readonly details: Readonly<Record<string, string>>;

  constructor(
    readonly code: string,
    message: string,
    { remedy = "", limit = "", details = {} }: FailureFields = {},
  ) {
    super(`${code}: ${message}`);
    this.remedy = remedy;
    this.limit = limit;
    this.details = details;
  }

  /** True if the same request may succeed later. */
  get retriable(): boolean {
    return RETRIABLE.has(this.code);
  }
}

/** True if a stream that ended with this error has written nothing, because the broker did not admit it. */
export function refusesStream(error: unknown): boolean {
  if (!(error instanceof LograftError)) return false;
  const isAtLimit = error.code === "BUSY" && ADMISSION_LIMITS.has(error.limit) && !error.details.may_be_written;
  return isAtLimit || error.code === "UNAUTHENTICATED";
}

/** True if the broker has retried a record in vain, because its leader takes no new producer. */
export function refusesProducer(error: LograftError): boolean {
  return error.code === "BUSY" && error.limit === "max.producer.states";
}

export function ofFailure(failure: { code: string | number; message: string } & FailureFields): LograftError {
  const advice = ADVICE.get(failure.remedy ?? "");
  const message = advice === undefined ? failure.message : (failure.reason || failure.message) + advice;
  const code = String(failure.code).replace("ERROR_CODE_", "");
  return new LograftError(code, message, failure);
}

/** For a broker whose response shows that it has ignored a part of the request. */
export function brokerTooOld(address: string): LograftError {
  const message = `this package needs brokers of Lograft 0.8.0 or later, and ${address} is older`;
  return new LograftError("UNSUPPORTED_VERSION", message);
}

export function ofCall(ended: StatusObject, address: string): LograftError {
  const trailer = ended.metadata?.get("grpc-status-details-bin")[0];
  const info = Buffer.isBuffer(trailer) ? readErrorInfo(trailer) : undefined;
  if (!info) return new LograftError(CODES_OF_GRPC[ended.code] ?? "UNAVAILABLE", `${address}: ${ended.details}`);
  const { reason, remedy, limit, ...details } = info.metadata;
  return ofFailure({ code: info.code, message: ended.details, reason, remedy, limit, details });
}

/** A handler may throw anything, also a value that cannot be turned into a string. */
export function textOf(thrown: unknown): string {
  try {
    return String(thrown);
  } catch {
    // Node.js reads the getters of an error, but not those of other objects.
    return types.isNativeError(thrown) ? "an error without a text" : inspect(thrown, { customInspect: false });
  }
}

/** Passes a LograftError through, and throws anything else, which is no failure of the cluster. */
export function known(error: unknown): LograftError {
  if (error instanceof LograftError) return error;
  throw error;
}
