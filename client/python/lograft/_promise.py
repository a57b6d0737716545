"""A future that an interrupted thread cannot damage.

A signal handler or a time limit may raise an exception between any two steps of an application's thread. The standard
future could then stay locked, and the thread that completes it would hang, with all other records. This one has no lock.
"""

import concurrent.futures
import contextlib
import functools
import logging
import math
import threading
import time
from collections.abc import Callable
from typing import Any, TypeVar

_T = TypeVar("_T")
_LOG = logging.getLogger("lograft")
_PENDING: Any = object()
# A signal that has reached another thread does not wake the main thread, which alone runs its handler.
_SIGNAL_SECONDS = 0.25


class Promise(concurrent.futures.Future[_T]):
    """Runs from the start, so it cannot be cancelled. One thread completes it, and any may wait for it."""

    outcome: Any = _PENDING
    """The result or the exception. If you set it yourself, call :meth:`notify` afterwards."""
    watchers: list[Callable[[], object]] | None = None
    """The thread that removes a watcher from this list calls it."""

    def __init__(self) -> None:
        """Leaves out the standard state, which costs more than all the rest of publishing a record."""

    def __repr__(self) -> str:
        return f"<Future at {id(self):#x} state={'finished' if self.done() else 'running'}>"

    def set_result(self, result: _T) -> None:
        self.outcome = result
        self.notify()

    def set_exception(self, exception: BaseException | None) -> None:
        self.outcome = exception
        self.notify()

    def notify(self) -> None:
        while self.watchers:
            try:
                watcher = self.watchers.pop(0)
            except IndexError:
                return
            try:
                watcher()
            except BaseException:  # SystemExit would end the thread that completes all futures.
                _LOG.exception("a future's callback failed")

    def done(self) -> bool:
        return self.outcome is not _PENDING

    def running(self) -> bool:
        return self.outcome is _PENDING

    def cancel(self) -> bool:
        return False

    def cancelled(self) -> bool:
        return False

    def result(self, timeout: float | None = None) -> _T:
        if (error := self.exception(timeout)) is not None:
            raise error
        return self._value()

    def exception(self, timeout: float | None = None) -> BaseException | None:
        if not self.wait(timeout):
            raise concurrent.futures.TimeoutError()
        return self.outcome if isinstance(self.outcome, BaseException) else None

    def add_done_callback(self, fn: Callable[[concurrent.futures.Future[_T]], object]) -> None:
        self.watch(functools.partial(fn, self))

    def watch(self, watcher: Callable[[], object]) -> None:
        """Calls the function once the future is done."""
        self._watchers().append(watcher)
        if self.done() and self._remove(watcher):
            try:
                watcher()
            except Exception:
                _LOG.exception("a future's callback failed")

    def wait(self, timeout: float | None = None) -> bool:
        """Returns True once the future is done, or False after the timeout."""
        if self.outcome is _PENDING:
            gate = threading.Lock()
            gate.acquire()
            self._watchers().insert(0, gate.release)  # A slow callback must not hold up a thread that waits.
            deadline = math.inf if timeout is None else time.monotonic() + timeout
            longest = _SIGNAL_SECONDS if threading.current_thread() is threading.main_thread() else threading.TIMEOUT_MAX
            while self.outcome is _PENDING and (seconds := deadline - time.monotonic()) > 0:
                gate.acquire(timeout=min(seconds, longest))
            self._remove(gate.release)
        return self.outcome is not _PENDING

    def _value(self) -> _T:
        value: _T = self.outcome
        return value

    def _watchers(self) -> list[Callable[[], object]]:
        watchers: list[Callable[[], object]] = vars(self).setdefault("watchers", [])
        return watchers

    def _remove(self, watcher: Callable[[], object]) -> bool:
        with contextlib.suppress(ValueError):
            self._watchers().remove(watcher)
            return True
        return False

    def _get_snapshot(self) -> tuple[bool, bool, _T | None, BaseException | None]:
        """From Python 3.15 on, asyncio asks this way whether a future is done or cancelled, and for its outcome."""
        if not self.done():
            return False, False, None, None
        error = self.exception()
        return True, False, None if error else self._value(), error

    @property
    def _condition(self) -> threading.Condition:  # type: ignore[override]
        """Gives `concurrent.futures.wait` and `as_completed` the standard state, of which they use this part first."""
        state = vars(self)
        if "is_standard" not in state:
            state.setdefault("condition", threading.Condition())
            state.setdefault("_waiters", [])
            state.setdefault("_state", "RUNNING")
            self.watch(lambda: self._finish_standard_state(state["condition"]))
            state["is_standard"] = True
        condition: threading.Condition = state["condition"]
        return condition

    def _finish_standard_state(self, condition: threading.Condition) -> None:
        with condition:
            if self._state != "FINISHED":
                self._state = "FINISHED"
                for waiter in self._waiters:
                    (waiter.add_exception if isinstance(self.outcome, BaseException) else waiter.add_result)(self)
