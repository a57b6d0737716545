"""The timeouts after which a reader loses its work, and what the package does to stay within them."""

import math
from collections.abc import Mapping
from types import MappingProxyType

DEFAULT_TIMEOUTS: Mapping[str, float] = MappingProxyType({"session_timeout": 30.0, "max_poll_interval": 300.0})
"""The defaults of these options, in seconds."""

# Proxies end a stream after a minute of silence, and brokers up to version 0.6.0 after 30 seconds.
_HEARTBEAT_SECONDS_MAX = 5.0


def heartbeat_interval(session_timeout: float) -> float:
    return min(session_timeout / 6, _HEARTBEAT_SECONDS_MAX)


class Pace:
    """Decides when a subscription shows progress, and how many records the application can handle in its poll interval."""

    def __init__(self, max_poll_interval: float) -> None:
        """:param max_poll_interval: 0 if there is none."""
        self.interval = max_poll_interval or math.inf
        self.records_max = 1 << 31
        self._progress_due = 0.0

    def is_progress_due(self, now: float) -> bool:
        """Returns True once in each period. The caller then shows progress."""
        if now < self._progress_due:
            return False
        self._progress_due = now + min(1.0, self.interval / 10)
        return True

    def on_handled(self, count: int, seconds: float) -> None:
        """A batch that outlasts the interval is not committed. At the same size it would be repeated for ever."""
        if seconds > 0.8 * self.interval:
            self.records_max = max(1, int(count * self.interval / 2 / seconds))
        elif count == self.records_max and seconds < self.interval / 4:
            self.records_max *= 2
