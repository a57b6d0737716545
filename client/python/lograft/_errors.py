"""Turns the failures of brokers and of gRPC into one exception."""

import re

import grpc

from .v1 import common_pb2

_PREFIX = "ERROR_CODE_"

# A missing topic and a damaged batch are left out: waiting does not fix them.
_RETRIABLE = frozenset(
    """
    BUSY REQUEST_TIMED_OUT UNAVAILABLE NOT_ENOUGH_REPLICAS NOT_ENOUGH_REPLICAS_AFTER_APPEND OUTCOME_UNKNOWN DISK_FULL
    STORAGE_ERROR OFFSET_NOT_AVAILABLE NOT_LEADER FENCED_LEADER_EPOCH UNKNOWN_LEADER_EPOCH LEADER_NOT_AVAILABLE
    NOT_CONTROLLER CONTROLLER_UNAVAILABLE BROKER_FENCED NO_ELIGIBLE_LEADER NOT_COORDINATOR COORDINATOR_NOT_AVAILABLE
    REBALANCE_IN_PROGRESS
    """.split()
)

# At these limits a broker refuses a stream before it writes any of its records.
_ADMISSION_LIMIT = re.compile(r"\(limit (publish-streams|open-calls|max\.connections(\.per\.ip)?)\)$")

_CODES_OF_GRPC = {
    "UNAUTHENTICATED": "UNAUTHENTICATED",
    "UNIMPLEMENTED": "UNSUPPORTED_VERSION",
    "RESOURCE_EXHAUSTED": "RECORD_TOO_LARGE",
    "DEADLINE_EXCEEDED": "REQUEST_TIMED_OUT",
}

# Brokers advise users of the command line and of bare streams. This package has other means.
_ADVICE = (
    (re.compile(r"; all records of .* on have failed: send them again with another producer or stream"), ""),
    (re.compile(r"with --security DIR or LOGRAFT_SECURITY"), "with connect(security=DIR) or LOGRAFT_SECURITY"),
)


class LograftError(Exception):
    """A failure, with a `code` from the manual's list of errors, such as "UNKNOWN_TOPIC"."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"

    @property
    def retriable(self) -> bool:
        """True if the same request may succeed later."""
        return self.code in _RETRIABLE


def refuses_stream(error: LograftError) -> bool:
    """True if a stream that ended with this error has written nothing."""
    return error.code == "BUSY" and bool(_ADMISSION_LIMIT.search(error.message))


def refuses_producer(error: LograftError) -> bool:
    """True if the broker has retried a record in vain, because its leader takes no new producer."""
    return error.code == "BUSY" and "(limit max.producer.states)" in error.message


def of_failure(failure: common_pb2.Failure) -> LograftError:
    known = common_pb2.DESCRIPTOR.enum_types_by_name["ErrorCode"].values_by_number.get(failure.code)
    code = known.name.removeprefix(_PREFIX) if known else f"ERROR_{failure.code}"
    return LograftError(code, _in_own_words(failure.message))


def of_call(error: grpc.RpcError, address: str) -> LograftError:
    # The details are a google.rpc.Status. Finding the code in its bytes saves a dependency.
    details = dict(error.trailing_metadata() or ()).get("grpc-status-details-bin", b"")
    reason = re.search(rb"ERROR_CODE_([A-Z_]+)\x12\x0alograft\.io", details)
    if reason:
        return LograftError(reason.group(1).decode(), _in_own_words(error.details()))
    return LograftError(_CODES_OF_GRPC.get(error.code().name, "UNAVAILABLE"), f"{address}: {error.details()}")


def _in_own_words(message: str) -> str:
    for advice, own in _ADVICE:
        message = advice.sub(own, message)
    return message
