"""How much a broker may send ahead to a subscription."""

import math

INITIAL_BYTES = 1 << 20
_BYTES_MAX = 16 << 20
_ROUND_SECONDS_MAX = 1.0


class GrowingCredit:
    """Doubles the window whenever the application has handled all of it within a second, and has still had to wait.

    So a long link gets a large window, and a slow application keeps a small one, here and at the broker.
    """

    def __init__(self) -> None:
        self._window = INITIAL_BYTES
        self._handled = 0
        self._round_began = -math.inf
        self._has_waited = False

    def refill(self, used: int, now: float, *, is_dry: bool) -> int:
        """The credit to give for a handled response. The buffer is dry if no other response waits."""
        if now - self._round_began > _ROUND_SECONDS_MAX:
            self._round_began, self._handled, self._has_waited = now, 0, False
        else:
            self._handled += used
        self._has_waited |= is_dry
        if self._handled < self._window or not self._has_waited or self._window == _BYTES_MAX:
            return used
        growth = self._window
        self._window += growth
        self._round_began, self._handled, self._has_waited = now, 0, False
        return used + growth
