"""Keeps interrupts away from work that must not be left half done."""

import contextvars
import threading
from collections.abc import Callable
from typing import TypeVar

from ._promise import Promise

_T = TypeVar("_T")


class _ShieldThread(threading.Thread):
    """No application knows this thread, so none interrupts it."""

    def __init__(self, run: Callable[[], None], aborted: Promise[None]) -> None:
        # The context has the caller's current span.
        super().__init__(target=contextvars.copy_context().run, args=(run,), name="lograft-call")
        self.aborted = aborted


def is_aborted() -> bool:
    """True in shielded work whose caller was interrupted. The work should then stop waiting."""
    thread = threading.current_thread()
    return isinstance(thread, _ShieldThread) and thread.aborted.done()


def shielded(work: Callable[[], _T], abort: Callable[[], object] = lambda: None) -> _T:
    """Runs the work on a thread of its own, and waits for it.

    If the wait is interrupted, the work either never begins, or runs to its end before the interrupt is raised. `abort`
    or :func:`is_aborted` must make it end soon. A second interrupt ends the wait at once.
    """
    if isinstance(threading.current_thread(), _ShieldThread):
        return work()
    ended: Promise[_T] = Promise()
    aborted: Promise[None] = Promise()
    unclaimed = [work]

    def claim() -> bool:
        try:
            return unclaimed.pop() is work
        except IndexError:
            return False

    def run() -> None:
        if claim():
            try:
                ended.set_result(work())
            except BaseException as error:
                ended.set_exception(error)

    try:
        # The caller keeps no reference. If it freed the thread, an interrupt could be lost in a callback of that.
        _ShieldThread(run, aborted).start()
        ended.wait()
    except BaseException as error:
        if not claim():
            aborted.set_result(None)
            abort()
            ended.wait()
        elif _refuses_threads(error):
            return work()
        raise
    return ended.result()


def _refuses_threads(error: BaseException) -> bool:
    """From version 3.12 on, Python starts no threads in exit hooks."""
    return isinstance(error, RuntimeError) and "interpreter shutdown" in str(error)
