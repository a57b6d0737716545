"""Remembers failed records until the application has been told, whether or not it looks at their futures."""

import weakref
from collections.abc import Sequence

from ._errors import LograftError
from ._queued import Queued


class Failures:
    """The next flush reports a failure. So does the next flush of its sender, which is a thread or a task.

    Otherwise one request of a web server could take the failure of another, whose flush would then succeed. The
    publisher's thread adds failures, and any thread may take them.
    """

    def __init__(self) -> None:
        self._firsts: weakref.WeakKeyDictionary[object, tuple[int, LograftError]] = weakref.WeakKeyDictionary()
        """With the number of its record, by sender. The key `self` stands for any sender."""
        self._last: LograftError | None = None
        self.unlogged_count = 0

    def add(self, error: LograftError, records: Sequence[Queued]) -> None:
        number = records[0].number
        senders = {each.sender for each in records}
        if not all(each.is_of_job for each in records):  # The queue deals with the others.
            senders.add(self)
        for sender in senders:
            known = self._firsts.get(sender)
            if known is None or known[0] > number:
                self._firsts[sender] = number, error
        self._last = error
        self.unlogged_count += len(records)

    def take_for_flush(self, sender: object) -> LograftError | None:
        found = self._firsts.pop(sender, self._firsts.pop(self, None))
        return found[1] if found else None

    def take_for_log(self) -> str | None:
        count, self.unlogged_count = self.unlogged_count, 0
        return f"{count} of the published records failed, the last with {self._last}" if count else None
