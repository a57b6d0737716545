"""A subscription for asyncio, which drives the blocking one."""

import asyncio
import contextlib
import functools
import operator
import queue
import time
import weakref
from collections import deque
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Iterable, Iterator
from concurrent.futures import Future
from typing import Any, Concatenate, ParamSpec, TypeVar, overload

from . import _subscription
from ._handling import CALLED_BY, check_handler, check_result, finished, let_tasks_begin, may_tasks_wait
from ._records import Message, Partition, Record
from ._subscription_state import State
from ._thread_pool import ThreadPool, run_into

_P = ParamSpec("_P")
_T = TypeVar("_T")
_Transformation = Callable[[Record], Iterable[Message] | Awaitable[Iterable[Message]]]

# A loop over buffered records lets the other tasks run after this time.
_TURN_SECONDS = 0.005


def _on_own_thread(method: Callable[Concatenate[Any, _P], _T]) -> Callable[Concatenate[Any, _P], Coroutine[Any, Any, _T]]:
    """The same method for :class:`Subscription`."""

    @functools.wraps(method)
    async def call(self: "Subscription", /, *arguments: _P.args, **options: _P.kwargs) -> _T:
        bound: Callable[..., _T] = getattr(self._blocking, method.__name__)
        return await self._call_soon(lambda: bound(*arguments, **options))

    return call


class Subscription:
    """As :class:`lograft.Subscription`. A record whose task is cancelled is delivered again. Callbacks may be async."""

    def __init__(self, blocking: _subscription.Subscription) -> None:
        self._blocking = blocking
        # The blocking subscription belongs to one thread.
        self._thread = ThreadPool(1, "lograft-subscription", daemon=True)
        self._loop: asyncio.AbstractEventLoop | None = None
        self._nested_calls: queue.SimpleQueue[Callable[[], None] | None] | None = None
        """While that thread waits for a callback or a transformation's function, it makes their calls."""
        self._waiting_calls: deque[Callable[[], None]] = deque()
        """That thread makes them as soon as it waits for records, or else in their turn."""
        blocking._while_waiting = functools.partial(_make_calls, self._waiting_calls)
        self._task: asyncio.Task[Any] | None = None
        """The task that has asked for records last."""
        self._iterator: weakref.ref[AsyncGenerator[Any, None]] | None = None
        """It is gone as soon as the loop is left, although its clean-up runs later."""
        self._closing: Future[None] | None = None
        self._is_end_polled = False
        self._is_transforming = self._is_handling = False
        self._open_calls: set[Future[Any]] = set()
        """The event loop may use the blocking subscription only while its thread has no call."""

    async def __aenter__(self) -> "Subscription":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    def __aiter__(self) -> AsyncGenerator[Record, None]:
        return self._iterate(State.ITERATING, 1, operator.itemgetter(0))

    def batches(self, max_records: int = 500) -> AsyncGenerator[list[Record], None]:
        """As :meth:`lograft.Subscription.batches`."""
        return self._iterate(State.ITERATING, max_records, list)

    async def process(self, handler: Callable[[Record], object]) -> None:
        """As :meth:`lograft.Subscription.process`. The handler may be async."""

        async def traced(record: Record) -> None:
            with self.trace(record):
                await _handled(handler(record))

        check_handler(handler)
        await self._process(self._iterate(State.HANDLING, 1, operator.itemgetter(0)), traced)

    async def process_batches(self, handler: Callable[[list[Record]], object], *, max_records: int = 500) -> None:
        """As :meth:`lograft.Subscription.process_batches`. The handler may be async."""
        check_handler(handler)
        await self._process(self._iterate(State.HANDLING, max_records, list), lambda records: _handled(handler(records)))

    async def _process(self, items: AsyncGenerator[_T, None], handle: Callable[[_T], Awaitable[None]]) -> None:
        async with contextlib.aclosing(items):
            async for item in items:
                called_by = CALLED_BY.set(self)
                try:
                    self._is_handling = True
                    await handle(item)
                finally:
                    self._is_handling = False
                    CALLED_BY.reset(called_by)

    def poll(self, timeout: float = 1.0, max_records: int = 500) -> Coroutine[Any, Any, list[Record]]:
        """As :meth:`lograft.Subscription.poll`. If it is cancelled, the next poll returns its records."""
        # The caller joins here, because asyncio.wait_for may run the coroutine in another task.
        self._blocking._sends.join()
        return self._poll(timeout, max_records)

    async def _poll(self, timeout: float, max_records: int) -> list[Record]:
        await let_tasks_begin()
        if self._closing is not None:
            if self._is_end_polled:
                raise ValueError(_subscription.POLLED_AFTER_END)
            self._is_end_polled = True
            return []
        self._task = asyncio.current_task()
        self._blocking._sends.join()
        polled: list[list[Record]] = []
        try:
            await self._call(lambda: polled.append(self._blocking.poll(timeout, max_records)))
            return polled[0]
        except BaseException:
            if self._closing is None:
                self._submit(lambda: self._blocking._put_back() if polled else None)
            raise

    @overload
    async def transform(self, function: _Transformation, /, *, max_records: int = 500) -> None: ...

    @overload
    async def transform(self, transactional_id: str, function: _Transformation, *, max_records: int = 500) -> None: ...

    async def transform(self, transactional_id: Any = None, function: Any = None, *, max_records: int = 500) -> None:
        """As :meth:`lograft.Subscription.transform`. The function may be async."""
        chosen_id: Any
        chosen_id, function = _subscription.id_and_function(transactional_id, function)
        on_loop = functools.partial(self._call_back, function)
        self._is_transforming = True
        try:
            await self._call(lambda: self._blocking.transform(chosen_id, on_loop, max_records=max_records))
        finally:
            self._is_transforming = False
            await self.close()

    async def commit(self) -> None:
        """As :meth:`lograft.Subscription.commit`."""
        await let_tasks_begin()
        if self._closing is None or self._nested_calls is not None:
            return await self._call_soon(self._blocking.commit)
        await self.close()
        self._blocking.commit()  # Without a stream this does not block.

    seek = _on_own_thread(_subscription.Subscription.seek)
    seek_to_beginning = _on_own_thread(_subscription.Subscription.seek_to_beginning)
    seek_to_end = _on_own_thread(_subscription.Subscription.seek_to_end)
    seek_to_time = _on_own_thread(_subscription.Subscription.seek_to_time)
    pause = _on_own_thread(_subscription.Subscription.pause)
    resume = _on_own_thread(_subscription.Subscription.resume)

    def trace(self, record: Record) -> contextlib.AbstractContextManager[None]:
        """As :meth:`lograft.Subscription.trace`, for a plain `with`."""
        return self._blocking.trace(record)

    def assignment(self) -> list[Partition]:
        """As :meth:`lograft.Subscription.assignment`."""
        return self._blocking.assignment()

    @property
    def has_ended(self) -> bool:
        """As :attr:`lograft.Subscription.has_ended`."""
        return self._blocking.has_ended

    def stop(self) -> None:
        """Ends the loop after the current record, which is committed."""
        self._blocking.stop()

    async def close(self, timeout: float | None = None) -> None:
        """Commits what was handled, and leaves the group. The end of the loop does that too."""
        if closing := self._begin_closing(timeout):
            await asyncio.shield(asyncio.wrap_future(closing))

    def _begin_closing(self, timeout: float | None) -> "Future[None] | None":
        self.stop()
        if self._is_transforming or self._is_called_back():
            return None  # The caller may be its function or a callback, and the subscription closes when it has stopped.
        if self._closing is None:
            self._closing = self._submit(lambda: self._blocking.close(timeout))
            self._thread.finish()
        return self._closing

    def _iterate(self, state: State, max_records: int, present: Callable[[list[Record]], _T]) -> AsyncGenerator[_T, None]:
        async def iterate() -> AsyncGenerator[_T, None]:
            blocking, turn_ends = self._blocking, 0.0
            batches = blocking._iterate(state, max_records, list)
            none: list[Record] = []
            following: Iterator[Record] = iter(none)
            try:
                while True:
                    if may_tasks_wait():  # As let_tasks_begin, without a coroutine for each record.
                        await asyncio.sleep(0)
                    if self._closing is not None:
                        break
                    self._task = asyncio.current_task()
                    # A change of threads costs ten times as much as the rest of reading a record.
                    if max_records == 1 and time.monotonic() < turn_ends and not self._open_calls and next(following, None):
                        yield present(blocking._current)
                        continue
                    blocking._sends.join()
                    if not (records := await self._call(lambda: next(batches, none))):
                        break
                    turn_ends, following = time.monotonic() + _TURN_SECONDS, blocking._following()
                    yield present(records)
            finally:
                await self.close()

        self._blocking._sends.join()  # asyncio.wait_for may run each step in another task.
        iterator = iterate()
        self._iterator = weakref.ref(iterator)
        return iterator

    def _is_looping(self) -> bool:
        return self._closing is None and self._task is not None and bool(self._iterator and self._iterator())

    def _is_called_back(self) -> bool:
        return (self._nested_calls is not None or self._is_handling) and CALLED_BY.get() is self

    def _is_busy(self, caller: object) -> bool:
        """True while another task reads."""
        is_reading = self._task is not None and self._task is not caller and not self._task.done() and self._closing is None
        is_left = self._iterator is not None and not self._is_looping()
        return self._is_transforming or (is_reading and not is_left and self._blocking._is_busy())

    def _call(self, step: Callable[[], _T]) -> "asyncio.Future[_T]":
        self._loop = asyncio.get_running_loop()
        if self._nested_calls is not None:
            future: Future[_T] = Future()
            self._nested_calls.put(functools.partial(run_into, future, step))
            return asyncio.wrap_future(future)
        if self._closing is not None:
            raise ValueError("the subscription is closed")
        return asyncio.wrap_future(self._submit(step))

    def _submit(self, step: Callable[[], _T]) -> Future[_T]:
        future = self._thread.submit(step)
        self._open_calls.add(future)
        future.add_done_callback(self._open_calls.discard)
        return future

    def _call_soon(self, step: Callable[[], _T]) -> "asyncio.Future[_T]":
        """As :meth:`_call`, but the step does not queue behind another task's wait for records."""
        if self._nested_calls is not None or self._closing is not None:
            return self._call(step)
        future: Future[_T] = Future()
        call, waiting = functools.partial(run_into, future, step), self._waiting_calls
        waiting.append(call)
        self._call(lambda: waiting.popleft()() if waiting and waiting[0] is call else None)
        return asyncio.wrap_future(future)

    def _call_back(self, function: Callable[[_T], object], argument: _T) -> Any:
        """Runs the application's function on the event loop, for the subscription's thread."""
        calls: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()

        async def run() -> object:
            CALLED_BY.set(self)
            outer, self._nested_calls = self._nested_calls, calls
            try:
                return await finished(function(argument))
            finally:
                self._nested_calls = outer

        assert self._loop is not None
        result = asyncio.run_coroutine_threadsafe(run(), self._loop)
        result.add_done_callback(lambda _: calls.put(None))
        while call := calls.get():
            call()
        return result.result()


def _make_calls(calls: deque[Callable[[], None]]) -> None:
    while calls:
        calls.popleft()()


async def _handled(result: object) -> None:
    check_result(await finished(result))
