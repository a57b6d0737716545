"""Keeps links between calls, because a new connection costs more CPU time than a small transaction."""

import contextlib
import os
import weakref

from ._connection import Connection, Link
from ._registry import Registry

_all: "Registry[IdleLinks]" = Registry()


class IdleLinks:
    """Has at most as many links as were in use at one time. Safe for use by several threads."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._links: list[Link] = []
        _all.add(self)
        weakref.finalize(self, close_each, self._links).atexit = False  # type: ignore[misc]

    def take(self) -> Link | None:
        """Returns a link whose credentials are the current ones."""
        try:
            link = self._links.pop()
        except IndexError:
            return None
        with contextlib.ExitStack() as unless_returned:
            unless_returned.callback(link.close)
            if self._connection.is_current(link):
                unless_returned.pop_all()
                return link
        return None

    def keep(self, link: Link) -> None:
        self._links.append(link)
        if self._connection.closed.done():
            self.close()

    def close(self) -> None:
        close_each(self._links)


def close_each(links: list[Link]) -> None:
    with contextlib.suppress(IndexError):
        while True:
            links.pop().close()


def _close_all() -> None:
    """An idle process stays out of gRPC, so that it may fork."""
    for idle in _all.alive():
        idle.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_close_all)
