"""Writes records in batches, in order and once each, through the failures of brokers."""

import threading
import time
import uuid
from collections import deque
from collections.abc import Iterator, Sequence
from concurrent.futures import Future

from ._batch import Batch, Outcome
from ._connection import Connection, Link, Retries
from ._errors import LograftError, of_failure, refuses_producer, refuses_stream
from ._records import Published
from .v1 import log_service_pb2 as log

_BUFFER_BYTES = 32 << 20
_BUFFER_RECORDS = 10_000
_BATCH_RECORDS = 1_000
_BATCH_BYTES = 512 << 10
# The records of a batch share a deadline, so they must be of about one age.
_BATCH_SECONDS = 1.0
# No timer delays a record. Batches grow while this many wait for their response.
_IN_FLIGHT_MAX = 5
# A full batch gains nothing by waiting, and a long link needs many.
_FULL_IN_FLIGHT_MAX = 16
# A larger request would end the whole stream.
_RECORD_BYTES_MAX = (16 << 20) - 1024
# An idle stream is closed, which frees its place at the broker.
_IDLE_SECONDS = 30.0
# Sequences from here on tell brokers that the name ends with this process, so they may forget it after ten idle minutes.
_TEMPORARY_FROM = 0x3A5C_8000_0000
_TEMPORARY_TIMEOUT_MAX = 300.0


class Publisher:
    """A named producer with a random name. Each record has a sequence, so brokers drop what is sent again.

    A thread of its own opens the streams and reads the responses. One lock guards all state.
    """

    def __init__(self, connection: Connection, timeout: float) -> None:
        self._connection = connection
        self._timeout = timeout
        self._name = f"python-{uuid.uuid4()}"
        self._lock = threading.RLock()
        self._changed = threading.Condition(self._lock)
        self._unsent: deque[Batch] = deque()
        self._in_flight: deque[Batch] = deque()
        self._filling: Batch | None = None
        """The last of the unsent batches, if it has never been sent."""
        self._sending_on: Link | None = None
        self._takes_batches = True
        self._sequence = _TEMPORARY_FROM if timeout <= _TEMPORARY_TIMEOUT_MAX else 0
        self._settled = self._sequence
        self._bytes = 0
        self._unreported: LograftError | None = None
        self._is_closed = False
        self._thread = threading.Thread(target=self._run, name="lograft-publish", daemon=True)
        self._thread.start()

    def publish(self, topic: str, encoded: bytes) -> "Future[Published]":
        """Queues a record from :func:`encode`."""
        size = len(encoded)
        if size > _RECORD_BYTES_MAX:
            raise LograftError("RECORD_TOO_LARGE", f"the record has {size} bytes; the limit is {_RECORD_BYTES_MAX}")
        with self._lock:
            if not self.has_room():
                self.await_room()
            if self._is_closed:
                raise ValueError("the cluster is closed")
            self._sequence += 1
            self._bytes += size
            batch, now = self._filling, time.monotonic()
            if (
                batch is None
                or batch.count == _BATCH_RECORDS
                or batch.size + size > _BATCH_BYTES
                or now - batch.opened_at > _BATCH_SECONDS
            ):
                batch = self._filling = Batch(self._sequence, now)
                self._unsent.append(batch)
                self._changed.notify_all()
            return batch.add(topic, encoded)

    def has_room(self) -> bool:
        return self._bytes < _BUFFER_BYTES and self._sequence - self._settled < _BUFFER_RECORDS

    def await_room(self) -> None:
        # A future's callback runs on the thread that makes room, so it must not wait.
        if threading.current_thread() is not self._thread:
            with self._lock:
                self._changed.wait_for(self.has_room)

    def flush(self) -> None:
        with self._lock:
            last = self._sequence
            self._changed.wait_for(lambda: self._settled >= last)
            error, self._unreported = self._unreported, None
        if error:
            raise error

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
            self._changed.notify_all()
        self._thread.join()
        self.flush()

    def _run(self) -> None:
        retries = Retries()
        while self._await_records():
            try:
                self._stream(retries)
            except LograftError as error:
                if error.code == "UNSUPPORTED_VERSION" and self._takes_batches:
                    self._takes_batches = False
                elif retries.allows(error):
                    self._takes_batches = True  # The next broker may be newer.
                    self._give_up(time.monotonic(), error)
                    time.sleep(retries.pause("publishing", error))
                else:
                    self._give_up(float("inf"), error)
            except Exception as bug:  # If this thread ended, flush would wait for ever.
                self._give_up(float("inf"), LograftError("INTERNAL", repr(bug)))

    def _await_records(self) -> bool:
        with self._lock:
            self._changed.wait_for(lambda: self._unsent or self._is_closed)
            return bool(self._unsent)

    def _stream(self, retries: Retries) -> None:
        link = self._connection.open()
        self._sending_on = link
        is_answered = is_refused = False
        try:
            for response in (_in_batches if self._takes_batches else _one_by_one)(link, self._requests(link)):
                is_answered = True
                self._on_response(response)
                retries.succeeded()
        except LograftError as error:
            is_refused = not is_answered and refuses_stream(error)
            if error.retriable:
                self._connection.avoid(link)
            raise
        finally:
            with self._lock:
                self._sending_on = None
                for batch in self._in_flight:
                    batch.may_be_written |= not is_refused
                self._unsent.extendleft(reversed(self._in_flight))
                self._in_flight.clear()
                self._changed.notify_all()
            link.close()

    def _requests(self, link: Link) -> Iterator[log.PublishBatchRequest]:
        def is_due() -> bool:
            if self._sending_on is not link:
                return True
            limit = _FULL_IN_FLIGHT_MAX if len(self._unsent) > 1 else _IN_FLIGHT_MAX
            return len(self._in_flight) < limit if self._unsent else self._is_closed

        name = self._name
        while True:
            with self._lock:
                while not self._changed.wait_for(is_due, _IDLE_SECONDS):
                    if not self._in_flight:
                        return
                if self._sending_on is not link or not self._unsent:
                    return
                batch = self._take_unsent()
                self._in_flight.append(batch)
                request, name = batch.request(name), ""
            yield request

    def _take_unsent(self) -> Batch:
        if self._unsent[0] is self._filling:
            self._filling = None
        return self._unsent.popleft()

    def _on_response(self, response: log.PublishBatchResponse) -> None:
        """Settles the next records of the oldest batch. Raises the first retriable failure, from which on all are resent."""
        if not response.failed_count:
            self._settle_oldest(response.results, None)
            return
        with self._lock:
            # The stream may now refuse a partition for good, so further records take a new one.
            self._sending_on = None
            takes_refusal = self._timeout <= _TEMPORARY_TIMEOUT_MAX and not self._in_flight[0].may_be_written
        outcomes: list[Outcome] = []
        first_error = None
        for result in response.results:
            error = of_failure(result.failure) if result.HasField("failure") else None
            if error and error.retriable and not (takes_refusal and refuses_producer(error)):
                self._settle_oldest(outcomes, first_error)
                raise error
            outcomes.append(error or result)
            first_error = first_error or error
        self._settle_oldest(outcomes, first_error)

    def _settle_oldest(self, outcomes: Sequence[Outcome], first_error: LograftError | None) -> None:
        with self._lock:
            batch = self._in_flight[0]
            if len(outcomes) == batch.unsettled:
                self._in_flight.popleft()
        self._settle(batch, outcomes, first_error)

    def _give_up(self, due: float, cause: LograftError) -> None:
        """Fails the records whose deadline is before `due`."""
        in_doubt = cause
        if cause.retriable:
            in_doubt = LograftError(
                "OUTCOME_UNKNOWN", f"no acknowledgement within {self._timeout:g} s, so it may be written: {cause}"
            )
        with self._lock:
            late = []
            while self._unsent and self._unsent[0].opened_at + self._timeout <= due:
                late.append(self._take_unsent())
        for batch in late:
            error = cause if refuses_stream(cause) and not batch.may_be_written else in_doubt
            self._settle(batch, [error] * batch.unsettled, error)

    def _settle(self, batch: Batch, outcomes: Sequence[Outcome], first_error: LograftError | None) -> None:
        batch.settle(outcomes)
        with self._lock:
            self._unreported = self._unreported or first_error
            self._settled += len(outcomes)
            if not batch.unsettled:
                self._bytes -= batch.size
            self._changed.notify_all()


def _in_batches(link: Link, batches: Iterator[log.PublishBatchRequest]) -> Iterator[log.PublishBatchResponse]:
    return link.stream("LogService/PublishBatch", batches, log.PublishBatchResponse)


def _one_by_one(link: Link, batches: Iterator[log.PublishBatchRequest]) -> Iterator[log.PublishBatchResponse]:
    """For a broker of version 0.3.0 or older."""
    requests = (
        log.PublishRequest(
            topic=each.topic,
            partition=each.partition if each.HasField("partition") else None,
            record=each.record,
            producer_name=batch.producer_name if index == 0 else "",
            sequence=batch.first_sequence + index,
        )
        for batch in batches
        for index, each in enumerate(batch.records)
    )
    for response in link.stream("LogService/Publish", requests, log.PublishResponse):
        yield log.PublishBatchResponse(results=[response], failed_count=int(response.HasField("failure")))
