"""The records that go out in one request, and their futures."""

import threading
from collections.abc import Sequence
from concurrent.futures import Future
from typing import TYPE_CHECKING, Union

from ._errors import LograftError
from ._records import Published
from .v1 import log_service_pb2 as log

Outcome = Union[log.PublishResponse, LograftError]


class Batch:
    """Records with consecutive sequences. The publisher adds them under its lock, and settles them in order."""

    def __init__(self, first_sequence: int, opened_at: float) -> None:
        self.opened_at = opened_at
        self.count = 0
        self.size = 0
        self.may_be_written = False
        self._first_sequence = first_sequence
        self._encoded: list[bytes] = []
        self._topics: list[str] = []
        self._lock = threading.RLock()
        """Guards the outcomes and the futures, which any thread may look at."""
        self._outcomes: Sequence[Outcome] = ()
        self._watched: dict[int, Future[Published]] = {}

    @property
    def unsettled(self) -> int:
        return self.count - len(self._outcomes)

    def add(self, topic: str, encoded: bytes) -> "Future[Published]":
        self._encoded.append(encoded)
        self._topics.append(topic)
        self.size += len(encoded)
        self.count += 1
        return _LazyFuture(self, self.count - 1)

    def request(self, producer_name: str) -> log.PublishBatchRequest:
        """For the records without an outcome."""
        settled = len(self._outcomes)
        # Protobuf reads messages that follow each other as one, with all of their records.
        request: log.PublishBatchRequest = log.PublishBatchRequest.FromString(b"".join(self._encoded[settled:]))
        request.producer_name = producer_name
        request.first_sequence = self._first_sequence + settled
        return request

    def settle(self, outcomes: Sequence[Outcome]) -> None:
        """Takes the outcomes of the next records, and runs the callbacks of their futures."""
        with self._lock:
            start = len(self._outcomes)
            self._outcomes = [*self._outcomes, *outcomes] if start else outcomes
            due = [(i, self._watched.pop(i)) for i in range(start, len(self._outcomes)) if i in self._watched]
        if not self.unsettled:
            self._encoded.clear()  # A future that the application keeps must not keep the records.
        for index, future in due:
            self._complete(future, index)

    def _set_up(self, lazy: "_LazyFuture") -> None:
        with self._lock:
            if lazy.is_set_up:
                return
            future: Future[Published] = Future()
            future.set_running_or_notify_cancel()  # A record cannot be taken back.
            if lazy.index < len(self._outcomes):
                self._complete(future, lazy.index)
            else:
                self._watched[lazy.index] = lazy
            # In one step, so that another thread sees all of the state or none.
            vars(lazy).update(vars(future))
            lazy.is_set_up = True

    def _complete(self, future: "Future[Published]", index: int) -> None:
        outcome = self._outcomes[index]
        if isinstance(outcome, LograftError):
            future.set_exception(outcome)
        else:
            future.set_result(Published(self._topics[index], outcome.partition, outcome.offset if outcome.offset >= 0 else None))


class _LazyFuture(Future[Published]):
    """Gets a future's state when it is first used. That state costs more than all the rest of publishing a record."""

    __slots__ = ("batch", "index", "is_set_up")

    def __init__(self, batch: Batch, index: int) -> None:
        self.batch = batch
        self.index = index
        self.is_set_up = False

    if not TYPE_CHECKING:

        def __getattr__(self, name):
            object.__getattribute__(self, "batch")._set_up(self)
            return object.__getattribute__(self, name)
