"""Records of one partition that go out together, and their futures."""

import functools
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from typing import TYPE_CHECKING

from ._errors import LograftError
from ._records import Partition, Published
from .v1 import log_service_pb2 as log

Outcome = log.PublishResponse | LograftError

BATCH_RECORDS = 1_000
BATCH_BYTES = 512 << 10


def running_future() -> "Future[Published]":
    future: Future[Published] = Future()
    future.set_running_or_notify_cancel()  # A record cannot be taken back.
    return future


class Batch:
    """The publisher adds records under its lock until the batch is first sent, and settles them in order."""

    def __init__(self, partition: Partition, number: int, opened_at: float) -> None:
        self.partition = partition
        self.number = number
        """That of its first record, among all of the publisher."""
        self.opened_at = opened_at
        self.sequence = 0
        """That of the first record without an outcome, or 0 before the batch is sent. The others follow without a gap."""
        self.unsettled = 0
        self.size = 0
        self.may_be_written = False
        self.senders: set[object] = set()
        self._encoded: list[bytes] = []
        self._lock = threading.RLock()
        """Guards the outcomes and the futures, which any thread may look at."""
        self._outcomes: list[Outcome] = []
        self._watched: dict[int, Future[Published]] = {}

    def add(self, framed: bytes, size: int, sender: object, future: "Future[Published] | None") -> "Future[Published]":
        """Makes a future for the record, unless it has one."""
        index = self.unsettled
        self._encoded.append(framed)
        self.senders.add(sender)
        self.size += size
        self.unsettled += 1
        return _LazyFuture(self, index) if future is None else self._watched.setdefault(index, future)

    def encoded(self) -> bytes:
        """The records without an outcome."""
        return b"".join(self._encoded)

    def follows(self, other: "Batch") -> bool:
        """True if the sequences let this batch come next in a request."""
        return self.sequence == (other.sequence + other.unsettled if other.sequence else 0)

    def settle(self, outcomes: Sequence[Outcome]) -> list[Callable[[], None]]:
        """Takes the outcomes of the next records. Returns the calls that complete their futures."""
        del self._encoded[: len(outcomes)]  # A future that the application keeps must not keep the records.
        self.unsettled -= len(outcomes)
        self.sequence += len(outcomes)
        with self._lock:
            self._outcomes += outcomes
            due = sorted(index for index in self._watched if index < len(self._outcomes))
            return [functools.partial(self._complete, self._watched.pop(index), index) for index in due]

    def _set_up(self, lazy: "_LazyFuture") -> None:
        with self._lock:
            if lazy.is_set_up:
                return
            future = running_future()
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
            future.set_result(Published(*self.partition, outcome.offset if outcome.offset >= 0 else None))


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
