"""Remembers failed records until the application has been told, whether or not it looks at their futures."""

import weakref
from collections.abc import Iterable

from ._errors import LograftError

_Numbered = tuple[int, LograftError]


class Failures:
    """The next flush reports a failure. So does the next flush of its sender, which is a thread or a task.

    Otherwise one request of a web server could take the failure of another, whose flush would then succeed.
    """

    def __init__(self) -> None:
        self._first: _Numbered | None = None
        self._first_by_sender: weakref.WeakKeyDictionary[object, _Numbered] = weakref.WeakKeyDictionary()
        self._last: LograftError | None = None
        self.unlogged_count = 0

    def add(self, error: LograftError, count: int, number: int, senders: Iterable[object]) -> None:
        def earlier(known: _Numbered | None) -> _Numbered:
            return known if known and known[0] <= number else (number, error)

        self._first = earlier(self._first)
        for sender in senders:
            self._first_by_sender[sender] = earlier(self._first_by_sender.get(sender))
        self._last = error
        self.unlogged_count += count

    def take_for_flush(self, sender: object) -> LograftError | None:
        found, self._first = self._first_by_sender.pop(sender, self._first), None
        return found[1] if found else None

    def take_for_log(self) -> str | None:
        count, self.unlogged_count = self.unlogged_count, 0
        return f"{count} of the published records failed, the last with {self._last}" if count else None
