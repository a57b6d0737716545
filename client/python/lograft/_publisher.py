"""Writes records in order and once each, through the failures of brokers."""

import threading
import time
import uuid
from collections import deque
from collections.abc import Iterator
from concurrent.futures import Future
from dataclasses import dataclass

from ._connection import Connection, Link, Retries
from ._errors import LograftError, of_failure
from ._records import Message, Published, to_wire
from .v1 import log_service_pb2 as log

_BUFFER_BYTES = 32 << 20
_BUFFER_RECORDS = 10_000
# A larger request would end the whole stream.
_RECORD_BYTES_MAX = (16 << 20) - 1024


@dataclass
class _Pending:
    request: log.PublishRequest
    size: int
    deadline: float
    future: "Future[Published]"


class Publisher:
    """A named producer with a random name. Each record has a sequence, so brokers drop what is sent again.

    A thread of its own opens the streams and reads the responses. One condition guards all state.
    """

    def __init__(self, connection: Connection, timeout: float) -> None:
        self._connection = connection
        self._timeout = timeout
        self._name = f"python-{uuid.uuid4()}"
        self._changed = threading.Condition()
        self._unsent: deque[_Pending] = deque()
        self._in_flight: deque[_Pending] = deque()
        self._sending_on: Link | None = None
        self._sequence = 0
        self._settled = 0
        self._bytes = 0
        self._unreported: LograftError | None = None
        self._is_closed = False
        self._thread = threading.Thread(target=self._run, name="lograft-publish", daemon=True)
        self._thread.start()

    def publish(self, message: Message) -> "Future[Published]":
        request = log.PublishRequest(topic=message.topic, partition=message.partition, record=to_wire(message))
        size = request.ByteSize()
        if size > _RECORD_BYTES_MAX:
            raise LograftError("RECORD_TOO_LARGE", f"the record has {size} bytes; the limit is {_RECORD_BYTES_MAX}")
        future: Future[Published] = Future()
        future.set_running_or_notify_cancel()  # A record cannot be taken back.
        with self._changed:
            self._changed.wait_for(self._has_room)
            if self._is_closed:
                raise ValueError("the cluster is closed")
            self._sequence += 1
            request.sequence = self._sequence
            self._bytes += size
            self._unsent.append(_Pending(request, size, time.monotonic() + self._timeout, future))
            self._changed.notify_all()
        return future

    def flush(self) -> None:
        with self._changed:
            last = self._sequence
            self._changed.wait_for(lambda: self._settled >= last)
            error, self._unreported = self._unreported, None
        if error:
            raise error

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()
        self._thread.join()
        self.flush()

    def _has_room(self) -> bool:
        # A future's callback runs on the thread that makes room, so it must not wait.
        return threading.current_thread() is self._thread or (
            self._bytes < _BUFFER_BYTES and self._sequence - self._settled < _BUFFER_RECORDS
        )

    def _run(self) -> None:
        retries = Retries()
        while self._await_records():
            try:
                self._stream(retries)
            except LograftError as error:
                if retries.allows(error):
                    self._give_up(time.monotonic(), error)
                    time.sleep(retries.pause("publishing", error))
                else:
                    self._give_up(float("inf"), error)
            except Exception as bug:  # If this thread ended, flush would wait for ever.
                self._give_up(float("inf"), LograftError("INTERNAL", repr(bug)))

    def _await_records(self) -> bool:
        with self._changed:
            self._changed.wait_for(lambda: self._unsent or self._is_closed)
            return bool(self._unsent)

    def _stream(self, retries: Retries) -> None:
        link = self._connection.open()
        self._sending_on = link
        try:
            for response in link.stream("LogService/Publish", self._requests(link), log.PublishResponse):
                self._on_response(response)
                retries.succeeded()
        except LograftError as error:
            if error.retriable:
                self._connection.avoid(link)
            raise
        finally:
            with self._changed:
                self._sending_on = None
                self._unsent.extendleft(reversed(self._in_flight))
                self._in_flight.clear()
                self._changed.notify_all()
            link.close()

    def _requests(self, link: Link) -> Iterator[log.PublishRequest]:
        name = self._name
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._unsent or self._is_closed or self._sending_on is not link)
                if self._sending_on is not link or not self._unsent:
                    return
                pending = self._unsent.popleft()
                self._in_flight.append(pending)
                pending.request.producer_name, name = name, ""
            yield pending.request

    def _on_response(self, response: log.PublishResponse) -> None:
        error = of_failure(response.failure) if response.HasField("failure") else None
        if error and error.retriable:
            raise error
        with self._changed:
            pending = self._in_flight.popleft()
            if error:
                # The stream may now refuse this partition for good, so further records take a new one.
                self._sending_on = None
        offset = response.offset if response.offset >= 0 else None
        self._settle(pending, error or Published(pending.request.topic, response.partition, offset))

    def _give_up(self, due: float, cause: LograftError) -> None:
        """Fails the records whose deadline is before `due`."""
        if cause.retriable:
            cause = LograftError(
                "OUTCOME_UNKNOWN", f"no acknowledgement within {self._timeout:g} s, so it may be written: {cause}"
            )
        with self._changed:
            late = []
            while self._unsent and self._unsent[0].deadline <= due:
                late.append(self._unsent.popleft())
        for pending in late:
            self._settle(pending, cause)

    def _settle(self, pending: _Pending, outcome: Published | LograftError) -> None:
        if isinstance(outcome, LograftError):
            pending.future.set_exception(outcome)
        else:
            pending.future.set_result(outcome)
        with self._changed:
            if isinstance(outcome, LograftError):
                self._unreported = self._unreported or outcome
            self._settled += 1
            self._bytes -= pending.size
            self._changed.notify_all()
