"""Writes records in batches, in order and once each, through the failures of brokers."""

import contextlib
import functools
import math
import queue
import threading
import time
import uuid
from collections.abc import Callable

from . import _process
from ._connection import LOG, Connection, Retries
from ._errors import LograftError
from ._handler_sends import TRACKERS, observe_failures, track
from ._named_outbox import NamedOutbox
from ._outbox import Outbox
from ._promise import Promise
from ._publish_stream import PublishStream
from ._queued import Queued
from ._records import encode_place
from .v1 import log_service_pb2 as log

# A larger request would end the whole stream.
_RECORD_BYTES_MAX = (16 << 20) - 1024
_SEQUENCE_MAX = 2**46 - 1
_TICK = 0.1
# An idle stream is closed, which frees its place at the broker.
_IDLE_SECONDS = 30.0
# A broker answers each record within 30 seconds, if only with a failure.
_SILENT_SECONDS = 45.0
_LOG_SECONDS = 10.0
_EXIT_SECONDS = 10.0


class Waiter(Promise[None]):
    """Completes once its condition holds, and the callbacks up to then have run. Cancelling loses nothing."""

    def __init__(self, holds: Callable[[int], bool]) -> None:
        """:param holds: gets the number of the last record that was published before the wait."""
        self.holds = holds
        self.last_number = 0
        self.is_abandoned = False

    def cancel(self) -> bool:
        self.is_abandoned = True
        return False


class Publisher:
    """A named producer, whose name is random unless one is given. Each record has a sequence, so none is written twice.

    An application's thread may be interrupted at any point. So it takes no lock, and hands a record or a waiter over in
    one step. Only the publisher's thread changes the outbox, and it runs the futures' callbacks.
    """

    def __init__(self, connection: Connection, timeout: float, name: str | None = None) -> None:
        self.current_sender: Callable[[], object] = threading.current_thread
        self._connection = connection
        self._name = name or f"python-{uuid.uuid4()}"
        self._inbox: list[Queued] = []
        self._new_waiters: queue.SimpleQueue[Waiter | None] = queue.SimpleQueue()
        """Each item wakes the thread. Unlike an Event, this queue may be used by a signal handler."""
        self._wake = functools.partial(self._new_waiters.put, None)
        self._give_up_times: list[float] = []
        """Each call that closes adds one."""
        self._last_sequence = 0
        self._has_new_records = False
        """False while the exit of the process has waited for all records."""
        # The thread sets these, and others read them.
        self._outbox: Outbox | NamedOutbox = NamedOutbox(name, timeout) if name else Outbox(timeout)
        self._room_records, self._room_bytes = self._outbox.room()
        """Callers subtract their bytes. If that goes wrong, the thread corrects it in its next round."""
        self._is_asleep = self._has_ended = False
        # The rest belongs to the thread.
        self._waiters: list[Waiter] = []
        self._stream: PublishStream | None = None
        self._retries = Retries()
        self._cause: LograftError | None = None
        self._heard_at = self._reopen_at = self._tick_at = self._log_at = 0.0
        self._thread = threading.Thread(target=self._run, name="lograft-publish", daemon=True)
        self._thread.start()
        _process.at_exit.add(self._before_exit)

    def publish(
        self, topic: str, partition: int | None, key: bytes | None, encoded: bytes, sequence: int | None = None
    ) -> Queued:
        """Queues a record from :func:`encode`. It has a sequence if a name was given."""
        size = len(encoded)
        if size > _RECORD_BYTES_MAX:
            raise LograftError("RECORD_TOO_LARGE", f"the record has {size} bytes; the limit is {_RECORD_BYTES_MAX}")
        encode_place(topic, partition)  # A wrong type is raised to the caller.
        # A future's callback runs on the thread that makes room, so it must not wait.
        while not self.has_room() and not self.is_caller():
            self._wait(self.room(), None)
        if self._give_up_times:
            raise self._closed_error()
        if sequence is not None:
            self._check_sequence(sequence)
        record = Queued(topic, partition, key, encoded, self.current_sender(), sequence or 0)
        self._room_bytes -= size
        self._has_new_records = True
        if trackers := TRACKERS.get():
            record.is_of_job = any(each.is_open and each.is_of_job for each in trackers)
        try:
            self._inbox.append(record)
            if sequence is not None:
                self._last_sequence = sequence
            if self._is_asleep:
                self._wake()
        except BaseException:
            self._wake()
            raise
        if self._has_ended and not record.done():
            raise self._closed_error()
        if trackers:
            track(record)
        return record

    def _check_sequence(self, sequence: int) -> None:
        if isinstance(self._outbox, NamedOutbox) and self._outbox.end:
            raise self._outbox.end
        if not self._last_sequence < sequence <= _SEQUENCE_MAX:
            raise ValueError(f"sequences must increase, so {sequence} is not in {self._last_sequence + 1}..{_SEQUENCE_MAX}")

    def _closed_error(self) -> ValueError:
        return ValueError("the producer is closed" if isinstance(self._outbox, NamedOutbox) else "the cluster is closed")

    def is_caller(self) -> bool:
        """True in a future's callback."""
        return threading.current_thread() is self._thread

    def has_room(self) -> bool:
        """Also True once the publisher is closing, so that a record is refused at once."""
        return (len(self._inbox) < self._room_records and self._room_bytes > 0) or bool(self._give_up_times)

    def flush(self, timeout: float | None = None) -> None:
        if not self._wait(self.flushed(), timeout):
            self.raise_if_waiting()
        self.raise_failure(self.current_sender())

    def close(self, timeout: float = math.inf) -> None:
        self._wait(self.closed(timeout), None)
        self.raise_failure(self.current_sender())

    def room(self) -> Waiter:
        return self._when(lambda _: self.has_room())

    def flushed(self) -> Waiter:
        return self._when(self._outbox.is_settled_up_to)

    def closed(self, timeout: float) -> Waiter:
        """Takes no more records, and fails those that are left after the timeout."""
        if not self._has_ended:
            self._give_up_times.append(time.monotonic() + timeout)
        return self._when(lambda _: False)

    def _when(self, holds: Callable[[int], bool]) -> Waiter:
        """The end of the publisher completes each waiter."""
        waiter = Waiter(holds)
        if not self._has_ended:
            self._new_waiters.put(waiter)
        if self._has_ended:
            waiter.set_result(None)
        return waiter

    def raise_if_waiting(self) -> None:
        if count := self._count_waiting():
            raise LograftError("REQUEST_TIMED_OUT", f"the flush ran out of time; {count} records are still retried")

    def _count_waiting(self) -> int:
        return len(self._inbox) + self._outbox.count

    def raise_failure(self, sender: object) -> None:
        if error := self._outbox.failures.take_for_flush(sender):
            observe_failures()
            raise error

    def _wait(self, waiter: Waiter, timeout: float | None) -> bool:
        try:
            if self.is_caller():
                raise RuntimeError("a future's callback must not flush or close, because it would wait for itself")
            return waiter.wait(timeout)
        finally:
            waiter.cancel()

    def _before_exit(self) -> None:
        if self._has_new_records:
            self._has_new_records = False
            if not self._wait(self.flushed(), _EXIT_SECONDS):
                LOG.error("the process exits, and %d unacknowledged records may be lost", self._count_waiting())
        self._log_failures()

    def _run(self) -> None:
        while not self._is_over():
            arrived = self._sleep()
            now = time.monotonic()
            self._take_records(now)
            self._add_waiters(arrived)
            try:
                self._receive(now)
                self._send(now)
            except LograftError as error:
                self._recover(error, now)
            except Exception as bug:  # If this thread ended, flush would wait for ever.
                self._recover(LograftError("INTERNAL", repr(bug)), now)
            self._settle(now)
        self._end()

    def _is_over(self) -> bool:
        return bool(self._give_up_times) and not self._count_waiting()

    def _sleep(self) -> list[Waiter | None]:
        """Waits for anything to do, and returns the new waiters."""
        arrived = []
        self._is_asleep = True
        if not self._inbox:
            with contextlib.suppress(queue.Empty):
                arrived.append(self._new_waiters.get(timeout=self._sleep_seconds()))
        self._is_asleep = False
        return arrived + self._take_waiters()

    def _take_waiters(self) -> list[Waiter | None]:
        return [self._new_waiters.get() for _ in range(self._new_waiters.qsize())]

    def _take_records(self, now: float) -> None:
        """The records stay in the inbox until the outbox has them, so that no count leaves them out."""
        if records := self._inbox[:]:
            self._outbox.add(records, now)
            self._room_records -= len(records)
            del self._inbox[: len(records)]

    def _add_waiters(self, arrived: list[Waiter | None]) -> None:
        for waiter in filter(None, arrived):
            waiter.last_number = self._outbox.last_number
            self._waiters.append(waiter)

    def _sleep_seconds(self) -> float | None:
        if self._outbox.count or self._outbox.failures.unlogged_count:
            return _TICK
        return max(0.0, self._heard_at + _IDLE_SECONDS - time.monotonic()) if self._stream else None

    def _receive(self, now: float) -> None:
        if (stream := self._stream) is None:
            return
        for event in stream.events():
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
        stream = self._stream = self._stream or PublishStream(self._connection.open(), self._name, self._wake)
        if self._outbox.is_drained:
            self._heard_at = now
        if not stream.is_describing and (topics := self._outbox.topics_to_describe(now)):
            stream.describe(topics)
        if not stream.is_spent:
            for request in iter(self._outbox.next_request, None):
                stream.send(request)

    def _recover(self, error: LograftError, now: float) -> None:
        if self._stream and error.retriable:
            self._connection.avoid(self._stream.link)
        self._disconnect()
        if self._retries.allows(error):
            self._cause = error
            self._reopen_at = now + self._retries.pause("publishing", error)
        else:
            self._outbox.give_up(math.inf, "at all", error)

    def _disconnect(self) -> None:
        stream, self._stream = self._stream, None
        if stream:
            stream.close()
            self._outbox.on_stream_end(was_refused=stream.was_refused)

    def _settle(self, now: float) -> None:
        """Fails the records that are out of time, and tells the application of all outcomes."""
        if now >= self._tick_at:
            self._tick_at = now + _TICK
            self._outbox.on_tick(now, self._cause)
        if now >= min(self._give_up_times, default=math.inf):
            self._outbox.give_up(math.inf, "before the cluster was closed", self._cause)
        self._notify_records()
        if self._outbox.failures.unlogged_count and now >= self._log_at:
            self._log_at = now + _LOG_SECONDS
            self._log_failures()
        self._room_records, room_bytes = self._outbox.room()
        self._room_bytes = room_bytes - sum(len(each.encoded) for each in self._inbox[:])
        waiters, self._waiters = self._waiters, []
        for waiter in waiters:
            if waiter.holds(waiter.last_number):
                waiter.set_result(None)
            elif not waiter.is_abandoned:
                self._waiters.append(waiter)

    def _notify_records(self) -> None:
        records, self._outbox.to_notify = self._outbox.to_notify, []
        for record in records:
            if record.watchers or isinstance(record.outcome, LograftError):
                record.notify()

    def _end(self) -> None:
        """A caller looks at `_has_ended` after it has handed something over, so either it or this thread deals with that."""
        self._disconnect()
        self._log_failures()
        self._has_ended = True
        self._take_records(time.monotonic())
        self._outbox.give_up(math.inf, "before the cluster was closed", None)
        self._notify_records()
        self._log_failures()
        self._add_waiters(self._take_waiters())
        for waiter in self._waiters:
            waiter.set_result(None)
        _process.at_exit.discard(self._before_exit)

    def _log_failures(self) -> None:
        if message := self._outbox.failures.take_for_log():
            LOG.warning("%s", message)
