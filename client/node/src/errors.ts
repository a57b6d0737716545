// Turns the failures of brokers and of gRPC into one error.

import { type StatusObject, status } from "@grpc/grpc-js";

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

/** A failure, with a `code` from the manual's list of errors, such as "UNKNOWN_TOPIC". */
export class LograftError extends Error {
  override readonly name = "LograftError";

  constructor(
    readonly code: string,
    message: string,
  ) {
    super(`${code}: ${message}`);
  }

  /** True if the same request may succeed later. */
  get retriable(): boolean {
    return RETRIABLE.has(this.code);
  }
}

/** True if a stream that ended with this error has written nothing: at these limits a broker does not admit it. */
export function refusesStream(error: unknown): boolean {
  const limit = /\(limit (publish-streams|open-calls|max\.connections(\.per\.ip)?)\)$/;
  return error instanceof LograftError && error.code === "BUSY" && limit.test(error.message);
}

/** True if the broker has retried a record in vain, because its leader takes no new producer. */
export function refusesProducer(error: LograftError): boolean {
  return error.code === "BUSY" && error.message.includes("(limit max.producer.states)");
}

export function ofFailure(failure: { code: string | number; message: string }): LograftError {
  return new LograftError(String(failure.code).replace("ERROR_CODE_", ""), inOwnWords(failure.message));
}

export function ofCall(ended: StatusObject, address: string): LograftError {
  // The details are a google.rpc.Status. Finding the code in its bytes saves a dependency.
  const details = ended.metadata?.get("grpc-status-details-bin")[0]?.toString("latin1") ?? "";
  const reason = /ERROR_CODE_([A-Z_]+)\x12\nlograft\.io/.exec(details);
  return reason
    ? new LograftError(reason[1], inOwnWords(ended.details))
    : new LograftError(CODES_OF_GRPC[ended.code] ?? "UNAVAILABLE", `${address}: ${ended.details}`);
}

/** Brokers advise users of the command line and of bare streams. This package has other means. */
function inOwnWords(message: string): string {
  return message
    .replace(/; all records of .* on have failed: send them again with another producer or stream/, "")
    .replace("with --security DIR or LOGRAFT_SECURITY", "with connect({ security: DIR }) or LOGRAFT_SECURITY");
}

/** Passes a LograftError through, and throws anything else, which is no failure of the cluster. */
export function known(error: unknown): LograftError {
  if (error instanceof LograftError) return error;
  throw error;
}
