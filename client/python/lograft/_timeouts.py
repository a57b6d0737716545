"""The timeouts after which a reader loses its work, and what the package does to stay within them."""

import math
from collections.abc import Mapping
from types import MappingProxyType

DEFAULT_TIMEOUTS: Mapping[str, float] = MappingProxyType({"session_timeout": 30.0, "max_poll_interval": 300.0})
"""The defaults of these options, in seconds."""

POLL_INTERVAL_MAX = 86_400
"""The longest that a broker accepts."""

# Proxies end a stream after a minute of silence.
_HEARTBEAT_SECONDS_MAX = 5.0


def heartbeat_interval(session_timeout: float) -> float:
    return min(session_timeout / 6, _HEARTBEAT_SECONDS_MAX)


class Pace:
    """Decides when a subscription shows progress, and how many records the application can handle in its poll interval."""

    def __init__(self, max_poll_interval: float, *, may_extend: bool = False) -> None:
        """:param max_poll_interval: 0 if there is none."""
        self._may_extend = may_extend
        self._single_seconds = 0.0
        """How long the last batch took, if it was a single record."""
        self.interval = max_poll_interval or math.inf
        self.records_max = 1 << 31
        self.progress_due = 0.0

    def is_progress_due(self, now: float) -> bool:
        """Returns True once in each period. The caller then shows progress."""
        if now < self.progress_due:
            return False
        self.progress_due = now + self._progress_period
        return True

    def extend(self) -> bool:
        """For a new stream. Returns True if the interval is now longer, because a single record has outlasted it."""
        seconds, self._single_seconds = self._single_seconds, 0.0
        # The broker counts from the last progress, which may have been shown before the record was taken.
        if not self._may_extend or seconds < self.interval - self._progress_period or self.interval >= POLL_INTERVAL_MAX:
            return False
        self.interval = min(2 * seconds, POLL_INTERVAL_MAX)
        return True

    @property
    def _progress_period(self) -> float:
        return min(1.0, self.interval / 10)

    def on_handled(self, count: int, seconds: float) -> None:
        """A batch that outlasts the interval is not committed. At the same size it would be repeated for ever."""
        self._single_seconds = seconds if count == 1 else 0.0
        if seconds > 0.8 * self.interval:
            self.records_max = max(1, int(count * self.interval / 2 / seconds))
        elif count == self.records_max and seconds < self.interval / 4:
            self.records_max *= 2
