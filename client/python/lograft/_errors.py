"""Turns the failures of brokers and of gRPC into one exception."""

from __future__ import annotations

from collections.abc import Mapping

import grpc

from ._error_info import read_error_info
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
_ADMISSION_LIMITS = frozenset(["publish-streams", "open-calls", "max.connections", "max.connections.per.ip"])

_CODES_OF_GRPC = {
    "UNAUTHENTICATED": "UNAUTHENTICATED",
    "UNIMPLEMENTED": "UNSUPPORTED_VERSION",
    "RESOURCE_EXHAUSTED": "RECORD_TOO_LARGE",
    "DEADLINE_EXCEEDED": "REQUEST_TIMED_OUT",
}

# What follows the reason, for each remedy. A broker's own advice is for the command line and for bare streams.
_ADVICE = {
    "PROVIDE_CREDENTIALS": "; pass the client's files with connect(security=DIR) or LOGRAFT_SECURITY",
    "RESEND_RECORDS": "",  # The publisher opens a new stream by itself.
}


class LograftError(Exception):
    """A failure, with a `code` from the manual's list of errors, such as "UNKNOWN_TOPIC".

    `remedy`, `limit` and `details` are the data that the broker sent beside the message. They may be empty.
    """

    def __init__(
        self, code: str, message: str, *, remedy: str = "", limit: str = "", details: Mapping[str, str] | None = None
    ) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.remedy = remedy
        self.limit = limit
        self.details = dict(details or {})

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"

    @property
    def retriable(self) -> bool:
        """True if the same request may succeed later."""
        return self.code in _RETRIABLE


def refuses_stream(error: LograftError) -> bool:
    """True if a stream that ended with this error has written nothing."""
    is_at_limit = error.code == "BUSY" and error.limit in _ADMISSION_LIMITS and "may_be_written" not in error.details
    return is_at_limit or error.code == "UNAUTHENTICATED"


def refuses_producer(error: LograftError) -> bool:
    """True if the broker has retried a record in vain, because its leader takes no new producer."""
    return error.code == "BUSY" and error.limit == "max.producer.states"


def of_failure(failure: common_pb2.Failure) -> LograftError:
    known = common_pb2.DESCRIPTOR.enum_types_by_name["ErrorCode"].values_by_number.get(failure.code)
    code = known.name.removeprefix(_PREFIX) if known else f"ERROR_{failure.code}"
    return _with_advice(code, failure)


def of_call(error: grpc.RpcError, address: str) -> LograftError:
    info = read_error_info(dict(error.trailing_metadata() or ()).get("grpc-status-details-bin", b""))
    if info is None:
        return LograftError(_CODES_OF_GRPC.get(error.code().name, "UNAVAILABLE"), f"{address}: {error.details()}")
    code, details = info
    reason, remedy, limit = (details.pop(name, "") for name in ("reason", "remedy", "limit"))
    failure = common_pb2.Failure(message=error.details(), reason=reason, remedy=remedy, limit=limit, details=details)
    return _with_advice(code.removeprefix(_PREFIX), failure)


def broker_too_old(address: str) -> LograftError:
    """For a broker whose response shows that it has ignored a part of the request."""
    return LograftError("UNSUPPORTED_VERSION", f"this package needs brokers of Lograft 0.8.0 or later, and {address} is older")


def _with_advice(code: str, failure: common_pb2.Failure) -> LograftError:
    advice = _ADVICE.get(failure.remedy)
    message = failure.message if advice is None else (failure.reason or failure.message) + advice
    return LograftError(code, message, remedy=failure.remedy, limit=failure.limit, details=failure.details)
