"""A record from the call that publishes it to its outcome."""

import asyncio
import threading
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any

from ._errors import LograftError
from ._promise import Promise
from ._records import Published


class Queued(Promise[Published]):
    """The application's future. Once it is handed over, only the publisher's thread changes the record.

    Its outcome is an error, a :class:`Published`, or the broker's result, which most applications never look at.
    """

    at = 0.0
    """When the publisher's thread has taken it."""
    is_reported = False
    """True once it has failed, and its callbacks have run."""
    is_of_job = False
    """True if the handler of a queue has published it, so that its failure retries that handler's record."""
    is_excused = False
    """True once its handler or a callback has dealt with its failure."""
    raised_in: "asyncio.Task[Any] | None" = None
    """The task that has got its failure."""

    def __init__(
        self, topic: str, partition: int | None, key: bytes | None, encoded: bytes, sender: object, number: int = 0
    ) -> None:
        """:param number: a named producer's sequence. The records of other publishers are counted."""
        self.topic = topic
        self.partition = partition
        self.key = key
        self.encoded = encoded
        self.sender = sender
        self.number = number

    @property
    def is_seen(self) -> bool:
        """True if the application has got the failure. A task that has died of it unnoticed does not count."""
        return bool(self._seen_by()) and not getattr(self.raised_in, "_log_traceback", False)

    def exception(self, timeout: float | None = None) -> BaseException | None:
        error = super().exception(timeout)
        if error is not None:
            self._seen_by().add(threading.get_ident())
        return error

    def add_done_callback(self, fn: Callable[[Future[Published]], object]) -> None:
        """A callback deals with a failure if it looks at it and returns."""

        def call() -> None:
            if not self.has_failed():
                fn(self)
                return
            thread = threading.get_ident()
            try:
                fn(self)
            except BaseException:
                self._seen_by().discard(thread)
                raise
            self.is_excused |= thread in self._seen_by()

        self.watch(call)

    def has_failed(self) -> bool:
        return isinstance(self.outcome, LograftError)

    def _seen_by(self) -> set[int]:
        threads: set[int] = vars(self).setdefault("threads", set())
        return threads

    def notify(self) -> None:
        super().notify()
        self.is_reported = self.has_failed()

    def forget_content(self) -> None:
        """A future that the application keeps must not keep the record."""
        self.key = self.sender = None
        self.encoded = b""

    def _value(self) -> Published:
        if not isinstance(self.outcome, Published):
            assert self.partition is not None
            self.outcome = Published(self.topic, self.partition, self.outcome.offset if self.outcome.offset >= 0 else None)
        return super()._value()
