"""Runs a handler to its end, whatever kind of function it is, and finds what that means for its record."""

import asyncio
import inspect
import math
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import AbstractContextManager
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, SupportsFloat

from ._connection import LOG
from ._handler_sends import SendTracker
from ._records import Record
from .v1 import log_service_pb2 as log

_REASON_LENGTH = 200
_PAUSE_MS_MAX = 2**53

CALLED_BY: ContextVar[object] = ContextVar("lograft_called_by", default=None)
"""The worker or subscription whose handler is running. A handler's coroutines inherit it."""


@dataclass(frozen=True)
class Delivery:
    """A record of a queue."""

    record: Record
    attempt: int
    """1 for the first delivery."""


class Retry(Exception):
    """Raised by a handler to choose the pause before the next attempt, in seconds or as a timedelta."""

    def __init__(self, reason: str = "", *, after: float | timedelta | None = None) -> None:
        super().__init__(reason)
        self.after = after


class Reject(Exception):
    """Raised by a handler to send the record to the dead-letter topic at once. Its text is the reason."""


class UnusableHandler(TypeError):
    """The handler is a generator, so calling it does none of its work."""

    def __init__(self) -> None:
        super().__init__("the handler is a generator, whose body would not run; use a function or an async function")


def check_handler(handler: Callable[[Any], object]) -> None:
    if inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise UnusableHandler()


def check_result(result: object) -> None:
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise UnusableHandler()


class Handling:
    """One handler, for use by several threads. All its coroutines share one event loop, as asyncio's clients need."""

    def __init__(self, handler: Callable[[Any], object]) -> None:
        check_handler(handler)
        self._handler = handler
        self._lock = threading.Lock()
        self._thread: threading.Thread | None = None
        self._started: Future[tuple[asyncio.AbstractEventLoop, asyncio.Event]] = Future()

    def outcome(self, delivery: Delivery, span: AbstractContextManager[None]) -> log.WorkRequest.Settle:
        """Runs the handler in the span. Raises UnusableHandler, and what is no Exception, such as SystemExit."""
        try:
            with span:
                self._call_and_await_sends(delivery)
        except UnusableHandler:
            raise
        except Reject as rejection:
            return log.WorkRequest.Settle(action="WORK_ACTION_REJECT", reason=_reason(rejection, str))
        except Retry as retry:
            pause_ms = _pause_ms(retry.after)
            return log.WorkRequest.Settle(action="WORK_ACTION_RETRY", reason=_reason(retry, str), pause_ms=pause_ms)
        except (Exception, asyncio.CancelledError) as error:
            at = delivery.record
            LOG.warning("the handler failed on %s-%d@%d", at.topic, at.partition, at.offset, exc_info=True)
            return log.WorkRequest.Settle(action="WORK_ACTION_RETRY", reason=_reason(error, repr))
        return log.WorkRequest.Settle(action="WORK_ACTION_ACK")

    def call(self, argument: object) -> None:
        """Also waits for the work that the handler has only begun."""
        result = self._handler(argument)
        while inspect.isawaitable(result) or isinstance(result, Future):
            result = (result if isinstance(result, Future) else self._on_loop(result)).result()
        check_result(result)

    def close(self) -> None:
        """Ends the event loop, after the last call."""
        if self._thread is not None:
            loop, closing = self._started.result()
            loop.call_soon_threadsafe(closing.set)
            self._thread.join()

    def _call_and_await_sends(self, delivery: Delivery) -> None:
        tracker = SendTracker(is_of_job=True)
        tracker.join()
        tracker.is_open = True
        try:
            self.call(delivery)
            sends = tracker.take()
        finally:
            tracker.finish()
        if sends:
            sends.wait()

    def _on_loop(self, work: Awaitable[object]) -> "Future[object]":
        ended: Future[object] = Future()

        async def run() -> None:
            try:
                result = await work
                await let_tasks_begin()
                ended.set_result(result)
            except BaseException as error:  # SystemExit would end the loop, and the other handlers with it.
                ended.set_exception(error)

        async def serve() -> None:
            closing = asyncio.Event()
            self._started.set_result((asyncio.get_running_loop(), closing))
            await closing.wait()

        with self._lock:
            if self._thread is None:
                self._thread = threading.Thread(target=asyncio.run, args=(serve(),), name="lograft-async", daemon=True)
                self._thread.start()
        asyncio.run_coroutine_threadsafe(run(), self._started.result()[0]).result()
        return ended


async def finished(result: object) -> object:
    """Awaits the work that a handler on the application's event loop has only begun."""
    while inspect.isawaitable(result) or isinstance(result, Future):
        result = await (asyncio.wrap_future(result) if isinstance(result, Future) else result)
    await let_tasks_begin()
    return result


def may_tasks_wait() -> bool:
    """False if the running event loop is known to have nothing else to do. A needless round costs more than a record."""
    return bool(getattr(asyncio.get_running_loop(), "_ready", True))


async def let_tasks_begin() -> None:
    """For the end of a handler, so that the sends of the tasks that it has created count as its own."""
    if may_tasks_wait():
        await asyncio.sleep(0)


def _pause_ms(after: object) -> int | None:
    """None stands for the queue's own pause."""
    seconds = after.total_seconds() if isinstance(after, timedelta) else after
    if isinstance(seconds, SupportsFloat) and -math.inf < float(seconds) < math.inf:
        return int(min(max(0.0, float(seconds) * 1000), _PAUSE_MS_MAX))
    if after is not None:
        LOG.warning("the pause %r is no number of seconds, so the record is retried after the queue's own pause", after)
    return None


def _reason(error: BaseException, print_error: Callable[[object], str]) -> str:
    """A message takes only valid Unicode. An error that cannot be printed is given by the name of its class."""
    try:
        text = print_error(error)
    except Exception:
        text = type(error).__name__
    return text[:_REASON_LENGTH].encode(errors="replace").decode()
