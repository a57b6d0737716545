"""One Subscribe stream, on which the application can wait for an answer while it holds records."""

import time
from collections import deque
from collections.abc import Callable

from ._connection import Link
from ._errors import LograftError
from ._reading import TICK, Reading
from ._shield import is_aborted
from ._stream import QueuedStream
from .v1 import log_service_pb2 as log

_ANSWER_TIMEOUT = 30.0


class SubscribeStream(QueuedStream[log.SubscribeResponse]):
    """Responses that arrive during a wait are kept in order, because no partition may be released at that time."""

    def __init__(self, link: Link, on_failure: Callable[[LograftError], None]) -> None:
        self._deferred: deque[log.SubscribeResponse] = deque()
        super().__init__(link, "LogService/Subscribe", log.SubscribeResponse, log.SubscribeRequest(), on_failure)
        self.is_quiet = self._responses.empty
        """Once :meth:`next_response` has returned None: True until another response comes, or the stream ends."""

    def next_response(self, timeout: float) -> log.SubscribeResponse | None:
        return self._deferred.popleft() if self._deferred else self.receive(timeout)

    def show_progress(self) -> None:
        self.send(log.SubscribeRequest(credit_bytes=0))

    def await_commits(self, reading: Reading, timeout: float = _ANSWER_TIMEOUT) -> None:
        """Commits what was handled, and raises LograftError if that fails."""
        reading.commit_failure = None
        reading.commit()
        self._await(reading, "commit", lambda: reading.unanswered_commits <= 0 or is_aborted(), timeout)
        if reading.commit_failure:
            raise reading.commit_failure

    def await_seeks(self, reading: Reading) -> None:
        def is_answered() -> bool:
            return sum(len(each.sought) for each in self._deferred) >= reading.unanswered_seeks or is_aborted()

        self._await(reading, "seek", is_answered)

    def leave(self, reading: Reading, timeout: float) -> None:
        """Closes the sending side, and waits for the answers to the last commits."""
        self.finish()
        self._await(reading, "last commit", lambda: self.has_ended, timeout)

    def _await(self, reading: Reading, what: str, is_answered: Callable[[], bool], timeout: float = _ANSWER_TIMEOUT) -> None:
        deadline = time.monotonic() + timeout
        while not is_answered():
            if time.monotonic() > deadline or self.has_ended:
                raise LograftError("REQUEST_TIMED_OUT", f"the {what} was not answered")
            if response := self.receive(TICK):
                committed = log.SubscribeResponse(committed=response.committed)
                response.ClearField("committed")
                self._deferred.append(response)
                reading.on_response(committed)
