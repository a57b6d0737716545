"""Finds out whether the application traces, without importing OpenTelemetry for one that does not."""

import contextlib
import dataclasses
import logging
import sys
from collections import deque
from collections.abc import Iterable, Sequence
from concurrent.futures import Future
from typing import TYPE_CHECKING

from ._connection import LOG, Connection
from ._errors import LograftError
from ._publisher import Publisher
from ._queued import Queued
from ._records import Message, Published, Record, as_bytes, encode

if TYPE_CHECKING:
    from ._spans import Send

_UNTRACED = contextlib.nullcontext()
_failure_level = logging.WARNING


def is_traced(connection: Connection) -> bool:
    """True once the application has set a provider. Many have the API only as a dependency of another library."""
    trace = sys.modules.get("opentelemetry.trace")
    if trace is None or not connection.tracing:
        return False
    try:
        return type(trace.get_tracer_provider()) not in (trace.ProxyTracerProvider, trace.NoOpTracerProvider)
    except Exception as error:  # The API may be too old, or fail to load the provider that the environment names.
        report_failure(error)
        return False


def processing(connection: Connection, record: Record, group: str, attempt: int = 0) -> contextlib.AbstractContextManager[None]:
    """The span of a record's handler, or nothing if the application does not trace."""
    if not is_traced(connection):
        return _UNTRACED
    from ._spans import process_span

    return process_span(record, group, attempt)


def publish_traced(publisher: Publisher, message: Message, sequence: int | None = None) -> "Future[Published]":
    """Queues a record in a span, which its result ends."""
    send, traced = _start_send(message)
    try:
        key = as_bytes(traced.key)
        encoded = encode(traced.value, key, traced.headers, traced.timestamp_ms, traced.deliver_at_ms)
        future = publisher.publish(traced.topic, traced.partition, key, encoded, sequence)
    except BaseException as error:
        send.failed(error)
        raise
    future.watch(lambda: _end(send, future))
    return future


def _end(send: "Send", done: Queued) -> None:
    if isinstance(done.outcome, LograftError):  # A call of `exception` would count as the handler's own.
        send.failed(done.outcome)
    else:
        send.written(done.result())


def _start_send(message: Message) -> tuple["Send", Message]:
    from ._spans import Send

    send = Send(message.topic, message.headers)
    return send, dataclasses.replace(message, headers=send.headers)


class TransactionSends:
    """The spans of messages that wait for their transactions. Those that are left at the end of a `with` have failed."""

    def __init__(self, connection: Connection) -> None:
        self._is_traced = is_traced(connection)
        self._waiting: deque[Send] = deque()

    def __enter__(self) -> "TransactionSends":
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        while self._waiting:
            self._waiting.popleft().failed(error or LograftError("TRANSACTION_ABORTED", "the transaction was not confirmed"))

    def start(self, messages: Iterable[Message]) -> Iterable[Message]:
        """Returns the messages with the contexts of their spans."""
        if not self._is_traced:
            return messages
        traced = []
        for message in messages:
            send, with_context = _start_send(message)
            self._waiting.append(send)
            traced.append(with_context)
        return traced

    def written(self, count: int, places: Sequence[Published] = ()) -> None:
        """Ends the spans of the oldest messages."""
        for index in range(count if self._is_traced else 0):
            self._waiting.popleft().written(places[index] if places else None)


def report_failure(error: Exception) -> None:
    """Warns of the first failure. Each record may have the same one."""
    global _failure_level
    level, _failure_level = _failure_level, logging.DEBUG
    LOG.log(level, "tracing failed, which affects no record; later failures are logged at the level DEBUG", exc_info=error)
