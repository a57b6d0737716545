"""Writes records in batches, in order and once each, through the failures of brokers."""

import contextlib
import functools
import math
import queue
import threading
import time
import uuid
from collections.abc import Callable
from concurrent.futures import Future

from . import _process
from ._connection import LOG, Connection, Retries
from ._errors import LograftError
from ._named_outbox import NamedOutbox
from ._outbox import Outbox, Queued
from ._publish_stream import Call, PublishStream, in_batches, one_by_one
from ._records import Published
from .v1 import log_service_pb2 as log

# A larger request would end the whole stream.
_RECORD_BYTES_MAX = (16 << 20) - 1024
_TICK = 0.1
# An idle stream is closed, which frees its place at the broker.
_IDLE_SECONDS = 30.0
# A broker answers each record within 30 seconds, if only with a failure.
_SILENT_SECONDS = 45.0
_LOG_SECONDS = 10.0
_EXIT_SECONDS = 10.0


class Publisher:
    """A named producer, whose name is random unless one is given. Each record has a sequence, so none is written twice.

    A thread of its own drives the outbox and runs the futures' callbacks. One lock guards the outbox and the waiters.
    """

    def __init__(self, connection: Connection, timeout: float, name: str | None = None) -> None:
        self.current_sender: Callable[[], object] = threading.current_thread
        self._connection = connection
        self._name = name or f"python-{uuid.uuid4()}"
        self._lock = threading.RLock()
        self._changed = threading.Condition(self._lock)
        # Unlike an Event, this queue may be used by a signal handler.
        self._wakes: queue.SimpleQueue[None] = queue.SimpleQueue()
        self._wake = functools.partial(self._wakes.put, None)
        self._outbox: Outbox | NamedOutbox = NamedOutbox(name, timeout, self._wake) if name else Outbox(timeout, self._wake)
        self._waiters: dict[Future[None], Callable[[], bool]] = {}
        self._last_number = self._number_at_exit = 0
        self._give_up_at: float | None = None
        """Is set once the publisher is closing."""
        self._has_ended = False
        # The rest belongs to the thread.
        self._stream: PublishStream | None = None
        self._call: Call = in_batches
        self._retries = Retries()
        self._cause: LograftError | None = None
        self._heard_at = self._reopen_at = self._tick_at = self._log_at = 0.0
        self._thread = threading.Thread(target=self._run, name="lograft-publish", daemon=True)
        _process.at_exit.add(self._before_exit)
        self._thread.start()

    def publish(
        self, topic: str, partition: int | None, key: bytes | None, encoded: bytes, sequence: int | None = None
    ) -> "Future[Published]":
        """Queues a record from :func:`encode`. It has a sequence if a name was given."""
        if len(encoded) > _RECORD_BYTES_MAX:
            raise LograftError("RECORD_TOO_LARGE", f"the record has {len(encoded)} bytes; the limit is {_RECORD_BYTES_MAX}")
        with self._lock:
            # A future's callback runs on the thread that makes room, so it must not wait.
            if not self._outbox.has_room() and threading.current_thread() is not self._thread:
                self._changed.wait_for(self.has_room)
            if self._give_up_at is not None:
                raise ValueError("the cluster is closed" if sequence is None else "the producer is closed")
            if not self._outbox.count:
                self._wake()
            number = self._last_number + 1 if sequence is None else sequence
            future = self._outbox.add(Queued(topic, partition, key, encoded, self.current_sender(), time.monotonic(), number))
            self._last_number = number
            return future

    def is_caller(self) -> bool:
        """True in a future's callback, and in a signal handler that has interrupted a call. Others cannot publish then."""
        return threading.current_thread() is self._thread or bool(self._lock._is_owned())  # type: ignore[attr-defined]

    def has_room(self) -> bool:
        return self._outbox.has_room()

    def flush(self, timeout: float | None = None) -> None:
        if not self._wait(self.flushed(), timeout):
            self.raise_if_waiting()
        self.raise_failure(self.current_sender())

    def close(self, timeout: float = math.inf) -> None:
        self._wait(self.closed(timeout), None)
        self.raise_failure(self.current_sender())

    def flushed(self) -> "Future[None]":
        last = self._last_number
        return self.when(lambda: self._outbox.is_settled_up_to(last))

    def closed(self, timeout: float) -> "Future[None]":
        """Takes no more records, and fails those that are left after the timeout."""
        with self._lock:
            self._give_up_at = min(time.monotonic() + timeout, self._give_up_at or math.inf)
        return self.when(lambda: self._has_ended)

    def when(self, condition: Callable[[], bool]) -> "Future[None]":
        """Completes once the condition holds, and the callbacks up to then have run. Cancelling loses nothing."""
        future: Future[None] = Future()
        with self._lock:
            if self._has_ended:
                future.set_result(None)
            else:
                self._waiters[future] = condition
        self._wake()
        return future

    def raise_if_waiting(self) -> None:
        if count := self._outbox.count:
            raise LograftError("REQUEST_TIMED_OUT", f"the flush ran out of time; {count} records are still retried")

    def raise_failure(self, sender: object) -> None:
        with self._lock:
            error = self._outbox.failures.take_for_flush(sender)
        if error:
            raise error

    def _wait(self, future: "Future[None]", timeout: float | None) -> bool:
        try:
            if threading.current_thread() is self._thread:
                raise RuntimeError("a future's callback must not flush or close, because it would wait for itself")
            with self._lock:
                return self._changed.wait_for(future.done, timeout)
        finally:
            future.cancel()

    def _before_exit(self) -> None:
        if self._number_at_exit < self._last_number:
            self._number_at_exit = self._last_number
            if not self._wait(self.flushed(), _EXIT_SECONDS):
                LOG.error("the process exits, and %d unacknowledged records may be lost", self._outbox.count)
        self._log_failures()

    def _run(self) -> None:
        while not self._has_ended:
            with contextlib.suppress(queue.Empty):
                self._wakes.get(timeout=self._sleep_seconds())
            for _ in range(self._wakes.qsize()):
                self._wakes.get()
            now = time.monotonic()
            try:
                self._receive(now)
                self._send(now)
            except LograftError as error:
                self._recover(error, now)
            except Exception as bug:  # If this thread ended, flush would wait for ever.
                self._recover(LograftError("INTERNAL", repr(bug)), now)
            self._settle(now)
        _process.at_exit.discard(self._before_exit)

    def _sleep_seconds(self) -> float | None:
        if self._outbox.count or self._outbox.failures.unlogged_count:
            return _TICK
        return max(0.0, self._heard_at + _IDLE_SECONDS - time.monotonic()) if self._stream else None

    def _receive(self, now: float) -> None:
        if (stream := self._stream) is None:
            return
        for event in stream.events():
            with self._lock:
                if isinstance(event, log.PublishBatchResponse):
                    stream.to_retry = self._outbox.on_response(event, stream.is_spent) or stream.to_retry
                    self._heard_at, self._cause = now, stream.to_retry
                    if not stream.to_retry:
                        self._retries.succeeded()
                else:
                    for topic in event.topics:
                        self._outbox.on_described(topic, time.monotonic())
        is_drained = self._outbox.is_drained
        if stream.to_retry and is_drained:
            raise stream.to_retry
        if now - self._heard_at >= _SILENT_SECONDS and not is_drained:
            raise LograftError("REQUEST_TIMED_OUT", f"{stream.link.address} answered nothing for {_SILENT_SECONDS:g} s")
        if (stream.is_spent and is_drained) or (not self._outbox.count and now - self._heard_at >= _IDLE_SECONDS):
            self._disconnect()

    def _send(self, now: float) -> None:
        if not self._outbox.count or now < self._reopen_at:
            return
        stream = self._stream = self._stream or PublishStream(self._connection.open(), self._call, self._name, self._wake)
        with self._lock:
            if self._outbox.is_drained:
                self._heard_at = now
            topics = [] if stream.is_describing else self._outbox.topics_to_describe(now)
            requests = [] if stream.is_spent else list(iter(self._outbox.next_request, None))
        if topics:
            stream.describe(topics)
        for request in requests:
            stream.send(request)

    def _recover(self, error: LograftError, now: float) -> None:
        if self._stream and error.retriable:
            self._connection.avoid(self._stream.link)
        self._disconnect()
        if error.code == "UNSUPPORTED_VERSION" and self._call is in_batches:
            self._call = one_by_one
        elif self._retries.allows(error):
            self._call = in_batches  # The next broker may be newer.
            self._cause = error if error.retriable else None
            self._reopen_at = now + self._retries.pause("publishing", error)
        else:
            with self._lock:
                self._outbox.give_up(math.inf, "at all", error)

    def _disconnect(self) -> None:
        stream, self._stream = self._stream, None
        if stream:
            stream.close()
            with self._lock:
                self._outbox.on_stream_end(was_refused=stream.was_refused)

    def _settle(self, now: float) -> None:
        """Fails the records that are out of time, and tells the application of all outcomes."""
        with self._lock:
            if now >= self._tick_at:
                self._tick_at = now + _TICK
                self._outbox.on_tick(now, self._cause)
            if self._give_up_at is not None and now >= self._give_up_at:
                self._outbox.give_up(math.inf, "before the cluster was closed", self._cause)
            completions, self._outbox.completions = self._outbox.completions, []
            is_over = self._give_up_at is not None and not self._outbox.count
        for complete in completions:
            try:
                complete()
            except BaseException:  # A future lets SystemExit through, which would end this thread.
                LOG.exception("a future's callback failed")
        if self._outbox.failures.unlogged_count and (is_over or now >= self._log_at):
            self._log_at = now + _LOG_SECONDS
            self._log_failures()
        if is_over:
            self._disconnect()
        with self._lock:
            self._has_ended = is_over
            for future in [each for each, holds in self._waiters.items() if each.cancelled() or holds()]:
                del self._waiters[future]
                if future.set_running_or_notify_cancel():
                    future.set_result(None)
            self._changed.notify_all()

    def _log_failures(self) -> None:
        with self._lock:
            message = self._outbox.failures.take_for_log()
        if message:
            LOG.warning("%s", message)
