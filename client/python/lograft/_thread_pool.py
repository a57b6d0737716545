"""Threads for the calls that an application's thread waits for."""

import queue
import threading
import weakref
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any, TypeVar

_T = TypeVar("_T")
_Calls = queue.SimpleQueue[tuple[Future[Any], Callable[[], object]] | None]


class ThreadPool:
    """As ThreadPoolExecutor, which refuses all work once the main thread has returned, although other threads run on.

    Only one thread at a time may submit. With `daemon=None`, the threads are daemons if that thread is one.
    """

    def __init__(self, size: int, name: str, *, daemon: bool | None = None) -> None:
        self._size = size
        self._name = name
        self._daemon = daemon
        self._threads: list[threading.Thread] = []
        self._idle = threading.Semaphore(0)
        self._calls: _Calls = queue.SimpleQueue()
        weakref.finalize(self, self._calls.put, None).atexit = False  # type: ignore[misc]

    def submit(self, call: Callable[[], _T]) -> Future[_T]:
        if not self._idle.acquire(blocking=False) and len(self._threads) < self._size:
            name = f"{self._name}_{len(self._threads)}"
            thread = threading.Thread(target=_serve, args=(self._calls, self._idle), name=name, daemon=self._daemon)
            thread.start()
            self._threads.append(thread)
        future: Future[_T] = Future()
        self._calls.put((future, call))
        return future

    def finish(self) -> None:
        """Lets the threads end after the submitted calls. That also happens if the pool is garbage collected."""
        # The finalizer cannot do this, because it does nothing in an application's exit hook.
        self._calls.put(None)

    def close(self) -> None:
        """Finishes, and waits for the threads."""
        self.finish()
        for thread in self._threads:
            thread.join()


def _serve(calls: _Calls, idle: threading.Semaphore) -> None:
    while submitted := calls.get():
        run_into(*submitted)
        del submitted  # The call may refer to the owner of the pool, which could then not be collected.
        idle.release()
    calls.put(None)


def run_into(future: Future[_T], call: Callable[[], _T]) -> None:
    if future.set_running_or_notify_cancel():
        try:
            future.set_result(call())
        except BaseException as error:
            future.set_exception(error)
