"""Gives open streams a renewed credential, so that they outlast the one with which they began."""

import logging
import threading
import time
from collections import defaultdict
from collections.abc import Callable

from ._errors import LograftError
from ._security import Security

_LOG = logging.getLogger("lograft")
_CHECK_SECONDS = 1.0


class Renewal:
    """A thread looks at the credentials while streams are open. Only the package's own threads use this class."""

    def __init__(self, current: Callable[[], Security | None], renew: Callable[[str, Security | None, list[str]], None]) -> None:
        """:param renew: presents credentials at an address, for the streams with these tickets."""
        self._current = current
        self._renew = renew
        self._lock = threading.Lock()
        self._streams: dict[str, tuple[str, Security | None]] = {}
        """The broker of each stream, and the credentials that it has accepted last, by the stream's ticket."""
        self._is_running = False
        self._has_warned = False

    def add(self, ticket: str, address: str, security: Security | None) -> None:
        with self._lock:
            self._streams[ticket] = address, security
            if not self._is_running:
                threading.Thread(target=self._run, name="lograft-renew", daemon=True).start()
                self._is_running = True

    def remove(self, ticket: str) -> None:
        with self._lock:
            self._streams.pop(ticket, None)

    def _run(self) -> None:
        while self._continues():
            time.sleep(_CHECK_SECONDS)
            self.check()

    def _continues(self) -> bool:
        with self._lock:
            self._is_running = bool(self._streams)
            return self._is_running

    def check(self) -> None:
        """Renews the streams whose credentials have changed. Those that fail are tried again at the next check."""
        failure = None
        try:
            security = self._current()
        except LograftError as error:
            failure = error
        else:
            for address, tickets in self._outdated(security).items():
                try:
                    self._renew(address, security, tickets)
                    self._note(address, security, tickets)
                except LograftError as error:
                    failure = error
        if failure and not self._has_warned:
            _LOG.warning("the renewal of the open streams' credentials is retried: %s", failure)
        self._has_warned = failure is not None

    def _outdated(self, security: Security | None) -> dict[str, list[str]]:
        tickets = defaultdict(list)
        with self._lock:
            for ticket, (address, accepted) in self._streams.items():
                if accepted != security:
                    tickets[address].append(ticket)
        return tickets

    def _note(self, address: str, security: Security | None, tickets: list[str]) -> None:
        with self._lock:
            self._streams.update((each, (address, security)) for each in tickets if each in self._streams)
