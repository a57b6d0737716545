"""Gives open streams a renewed credential, so that they outlast the one with which they began."""

import logging
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from typing import Protocol

from ._errors import LograftError
from ._security import Security

_LOG = logging.getLogger("lograft")
_CHECK_SECONDS = 1.0


class RenewedLink(Protocol):
    address: str
    accepted: Security | None
    """The credentials that the broker has accepted last for the link's stream."""


class Renewal:
    """A thread looks at the credentials while streams are open. Only the package's own threads use this class."""

    def __init__(self, current: Callable[[], Security | None], renew: Callable[[str, Security | None, list[str]], None]) -> None:
        """:param renew: presents credentials at an address, for the streams with these tickets."""
        self._current = current
        self._renew = renew
        self._lock = threading.Lock()
        self._streams: dict[str, RenewedLink] = {}
        """By their tickets."""
        self._is_running = False
        self._has_warned = False

    def add(self, ticket: str, link: RenewedLink) -> None:
        with self._lock:
            self._streams[ticket] = link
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
            for address, links in self._outdated(security).items():
                try:
                    self._renew(address, security, list(links))
                    for link in links.values():
                        link.accepted = security
                except LograftError as error:
                    failure = error
        if failure and not self._has_warned:
            _LOG.warning("the renewal of the open streams' credentials is retried: %s", failure)
        self._has_warned = failure is not None

    def _outdated(self, security: Security | None) -> dict[str, dict[str, RenewedLink]]:
        by_address: dict[str, dict[str, RenewedLink]] = defaultdict(dict)
        with self._lock:
            for ticket, link in self._streams.items():
                if link.accepted != security:
                    by_address[link.address][ticket] = link
        return by_address
