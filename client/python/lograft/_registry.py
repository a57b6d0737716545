"""Remembers objects without keeping them alive."""

import weakref
from typing import Generic, TypeVar

_T = TypeVar("_T")


class Registry(Generic[_T]):
    """Unlike a WeakSet, it needs no lock when one thread adds and another one reads."""

    def __init__(self) -> None:
        self._references: set[weakref.ref[_T]] = set()

    def add(self, item: _T) -> None:
        self._references.add(weakref.ref(item, self._references.discard))

    def alive(self) -> list[_T]:
        return [item for each in self._references.copy() if (item := each()) is not None]
