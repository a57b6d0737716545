"""Notes what a handler publishes, so that its record is confirmed only when that is written."""

import math
import time
from collections import deque
from contextvars import ContextVar

from ._queued import Queued

_REPORT_TICK = 0.001
_CHECKED_COUNT_MIN = 1024


class HandlerSends:
    """The records that one handler has published. A failure counts unless the handler has dealt with it."""

    def __init__(self) -> None:
        self.records: deque[Queued] = deque()
        self._checked_count = _CHECKED_COUNT_MIN

    def add(self, record: Queued) -> None:
        self.records.append(record)
        if len(self.records) >= self._checked_count:  # One handler may publish more than the memory holds.
            self.excuse_seen_failures()
            self._checked_count = 2 * len(self.records) + _CHECKED_COUNT_MIN

    def excuse_seen_failures(self) -> None:
        """For the end of the handler. A later look at a failure does not help its record."""
        for record in list(self.records):
            record.is_excused |= record.has_failed() and record.is_seen
        self._forget_successes()

    def wait(self, timeout: float = math.inf) -> bool:
        """Returns True once all are written, or False after the timeout. Raises a failure that is not excused.

        Each record has an outcome within the publisher's timeout.
        """
        deadline = time.monotonic() + timeout
        self._forget_successes()
        while self.records:
            first, seconds = self.records[0], deadline - time.monotonic()
            if first.is_reported and not first.is_excused:
                raise first.outcome
            if seconds <= 0:
                return False
            if first.done():
                time.sleep(_REPORT_TICK)  # Its callbacks may still deal with the failure.
            first.wait(seconds)
            self._forget_successes()
        return True

    def _forget_successes(self) -> None:
        while self.records and _is_harmless(self.records[0]):
            self.records.popleft()


def _is_harmless(record: Queued) -> bool:
    return record.is_excused or (record.done() and not record.has_failed())


class SendTracker:
    """Collects the sends of the handlers of one reader, which run one after the other.

    A send belongs to the reader if its thread or task has joined, or was started by a task that had.
    """

    def __init__(self, *, is_of_job: bool = False) -> None:
        self.is_of_job = is_of_job
        self.is_open = False
        """True while a handler runs."""
        self.sends: HandlerSends | None = None
        """None until the handler publishes."""
        self._is_finished = False

    def join(self) -> None:
        if self not in TRACKERS.get():
            TRACKERS.set((*(each for each in TRACKERS.get() if not each._is_finished), self))

    def take(self) -> HandlerSends | None:
        """For the end of a handler."""
        sends = self.sends
        if sends:
            self.sends = None
            sends.excuse_seen_failures()
        return sends

    def finish(self) -> None:
        self.is_open, self.sends, self._is_finished = False, None, True


TRACKERS: ContextVar[tuple[SendTracker, ...]] = ContextVar("lograft_send_trackers", default=())
"""A thread has several if it holds records of several subscriptions."""


def track(record: Queued) -> None:
    for tracker in TRACKERS.get():
        if tracker.is_open:
            if (sends := tracker.sends) is None:
                sends = tracker.sends = HandlerSends()
            sends.add(record)


def observe_failures() -> None:
    """For a flush that raises a failure. The handler that has called it then knows that its records may have failed."""
    for tracker in TRACKERS.get():
        for record in list(tracker.sends.records) if tracker.sends else ():
            record.is_excused |= record.is_reported
