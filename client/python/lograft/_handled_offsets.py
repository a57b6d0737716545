"""The offsets of handled records on their way to a commit."""

from collections import deque

from ._errors import LograftError
from ._handler_sends import HandlerSends
from ._records import Partition

# So many handlers may have returned while the sends of the first one are not written.
_WAITING_MAX = 10_000


class HandledOffsets:
    """An offset may be committed once the sends of its handler, and of all earlier ones, are written.

    The next record does not wait for that, which would allow only one record in a round trip.
    """

    def __init__(self) -> None:
        self.ready: dict[Partition, int] = {}
        self.newest = self.ready
        """Takes the offsets of the handler that has returned last."""
        self.failure: LograftError | None = None
        """That of a send. No later offset becomes ready."""
        self._waiting: deque[tuple[HandlerSends, dict[Partition, int]]] = deque()

    @property
    def is_full(self) -> bool:
        return len(self._waiting) >= _WAITING_MAX

    def hold(self, sends: HandlerSends) -> None:
        """Holds the following offsets back until these sends are written."""
        self.newest = {}
        self._waiting.append((sends, self.newest))
        self.collect()

    def collect(self, timeout: float = 0.0) -> bool:
        """Makes offsets ready, and waits so long for the oldest sends. Returns True if none is left to wait for."""
        while self._waiting and self.failure is None:
            sends, offsets = self._waiting[0]
            try:
                if not sends.wait(timeout):
                    return False
            except LograftError as error:
                self.failure = error
                break
            timeout = 0.0
            self.ready.update(offsets)
            self._waiting.popleft()
        if not self._waiting:
            self.newest = self.ready
        return True

    def drop(self, partitions: set[Partition]) -> None:
        for offsets in self.ready, *(each for _, each in self._waiting):
            for partition in partitions & offsets.keys():
                del offsets[partition]
